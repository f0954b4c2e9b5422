#include "core/cluster/config/endpoints/endpoint_addresses.h"

#include <algorithm>
#include <cctype>

namespace sixfold {
namespace {

constexpr std::string_view kReadinessSuffix = "/readiness";  // No endpoint's name has a slash.
constexpr size_t kMaxDnsNameBytes = 253;

}  // namespace

std::vector<EndpointConfig> EndpointListeners(const ClusterConfig& config) {
  std::vector<EndpointConfig> listeners;
  for (const EndpointConfig& endpoint : config.endpoints) {
    listeners.push_back(endpoint);
    if (endpoint.readiness_port == 0) continue;
    EndpointConfig& check = listeners.emplace_back(endpoint);
    check.name += kReadinessSuffix;
    check.listen.port = endpoint.readiness_port;
  }
  return listeners;
}

const EndpointConfig* CheckedEndpoint(const ClusterConfig& config, std::string_view listener) {
  if (!listener.ends_with(kReadinessSuffix)) return nullptr;
  return config.FindEndpoint(listener.substr(0, listener.size() - kReadinessSuffix.size()));
}

bool IsServerName(const std::string& text) {
  if (NetworkRange::Parse(text)) return !text.contains('/');
  const std::string labels = "." + text.substr(text.starts_with("*.") ? 2 : 0) + ".";
  const auto is_allowed = [](unsigned char c) {
    return std::isalnum(c) || c == '-' || c == '_' || c == '.';
  };
  return text.size() <= kMaxDnsNameBytes && !labels.contains("..") &&
         std::ranges::all_of(labels, is_allowed);
}

}  // namespace sixfold
