#include "core/control/host/nodes/node_roster.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kRosterIntervalMs = 500;
constexpr uint64_t kRosterCallTimeoutMs = 2'000;
constexpr uint64_t kDrainRequestLifetimeMs = 60'000;

}  // namespace

void NodeRoster::RequestDraining(const StorageNodeConfig& node, bool draining) {
  const AzConfig& az = *config_.FindAz(node.az);
  if (config_.IsLocal(az)) return SetDraining(node.name, draining);
  const nlohmann::json request = {
      {"cmd", kPeerCommand}, {"node", node.name}, {"draining", draining}};
  peers_.CallHost(az.host, FormatJson(request), kRosterCallTimeoutMs, [](const auto&) {});
}

void NodeRoster::SetDraining(const std::string& node, bool draining) {
  if (draining != draining_until_ms_.contains(node)) next_send_ms_ = 0;
  draining_until_ms_[node] = clock_.MonotonicMillis() + kDrainRequestLifetimeMs;
  if (!draining) draining_until_ms_.erase(node);
}

void NodeRoster::Poll(uint64_t now_ms) {
  std::erase_if(draining_until_ms_, [&](const auto& request) {
    return now_ms >= request.second || !config_.FindStorageNode(request.first);
  });
  if (now_ms < next_send_ms_) return;
  next_send_ms_ = now_ms + kRosterIntervalMs;
  for (size_t i = 0; i < config_.azs.size(); ++i) {
    const AzConfig& az = config_.azs[i];
    if (!config_.IsLocal(az) || !storage_.monitor().answers(i)) continue;
    if (az.nodes.empty() &&
        storage_.monitor().last(i)->placement.nodes.size() <= config_.azs.size())
      continue;
    nlohmann::json command = {{"cmd", "nodes"}, {"nodes", nlohmann::json::array()}};
    for (const StorageNodeConfig& node : az.nodes) {
      const char* const state = draining_until_ms_.contains(node.name) ? "draining" : "active";
      command["nodes"].push_back({{"name", node.name}, {"state", state}});
    }
    storage_.Send(i, FormatJson(command), kRosterCallTimeoutMs, [](const auto&) {});
  }
}

}  // namespace sixfold::control
