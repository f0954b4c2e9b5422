#include "core/server/session/client_address.h"

#include <utility>

namespace sixfold::server {
namespace {

bool IsLoopback(std::string_view ip) {
  return ip.substr(0, 4) == "127." || ip == "::1" || ip.substr(0, 11) == "::ffff:127.";
}

}  // namespace

ClientAddress ClientAddress::Of(std::string ip, std::string port) {
  ClientAddress client;
  client.host = IsLoopback(ip) ? "localhost" : ip;
  client.ip = std::move(ip);
  client.port = std::move(port);
  return client;
}

ClientAddress ClientAddress::Parse(std::string_view text) {
  if (text.empty() || text == "localhost") return {};
  const size_t colon = text.rfind(':');
  std::string ip(text.substr(0, colon));
  if (ip.size() >= 2 && ip.front() == '[') ip = ip.substr(1, ip.size() - 2);
  return Of(std::move(ip),
            colon == std::string_view::npos ? "" : std::string(text.substr(colon + 1)));
}

}  // namespace sixfold::server
