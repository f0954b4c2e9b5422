#include "core/control/host/nodes/node_monitor.h"

#include <absl/strings/str_split.h>

#include <algorithm>

#include "core/cluster/messages/peer_commands.h"
#include "core/cluster/messages/storage_commands.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kNodePollMs = 1'000;
constexpr uint64_t kAbsentNodePollMs = 100;
constexpr uint64_t kNodeStatusTimeoutMs = 3'000;

/// Returns the first problem that a daemon reports about its copies and disks, or an empty string.
std::string ProblemOfDaemon(const StorageStatus& status) {
  if (!status.apply_error.empty()) return "it cannot apply the log: " + status.apply_error;
  for (const CopyStatus& copy : status.copies)
    if (!copy.reason.empty())
      return fmt::format("the copy in {} is {}: {}", copy.path, copy.state, copy.reason);
  for (const DiskStatus& disk : status.disks)
    if (disk.state == "missing") return fmt::format("mount {} is missing", disk.path);
  return "";
}

std::vector<std::string> NodesSharingADevice(const PlacementStatus& placement,
                                             const PlacedNodeStatus& node) {
  const auto devices_of = [](const PlacedNodeStatus& each) -> std::vector<std::string> {
    return absl::StrSplit(each.device, ',', absl::SkipEmpty());
  };
  std::vector<std::string> names;
  for (const PlacedNodeStatus& other : placement.nodes) {
    const auto devices = devices_of(other);
    const bool shares = std::ranges::find_first_of(devices, devices_of(node)) != devices.end();
    if (shares && other.az != node.az) names.push_back(other.name);
  }
  return names;
}

constexpr uint64_t kRosterIntervalMs = 500;
constexpr uint64_t kRosterCallTimeoutMs = 2'000;
constexpr uint64_t kDrainRequestLifetimeMs = 60'000;

}  // namespace

void NodeMonitor::Poll(uint64_t now_ms) {
  std::erase_if(polled_,
                [this](const auto& entry) { return !config_.FindStorageNode(entry.first); });
  for (const AzConfig& az : config_.azs) {
    for (const StorageNodeConfig& node : az.nodes) {
      Polled& polled = polled_[node.name];
      const bool serves = polled.status && polled.status->readable;
      if (polled.pending || now_ms < polled.sent_ms + (serves ? kNodePollMs : kAbsentNodePollMs))
        continue;
      polled.sent_ms = now_ms;
      polled.pending = true;
      RequestStatus(node);
    }
  }
}

void NodeMonitor::RequestStatus(const StorageNodeConfig& node) {
  storage_.SendToNode(node, EncodeCommand(messages::StatusCommand{}), kNodeStatusTimeoutMs,
                      [this, node](const StatusOr<std::string>& reply) {
                        const auto polled = polled_.find(node.name);
                        if (polled == polled_.end()) return;
                        const auto status = ParseStorageStatus(reply);
                        polled->second.pending = false;
                        polled->second.status = status.ok() ? std::optional(*status) : std::nullopt;
                        if (status.ok() && status->readable && config_.IsLocal(node) &&
                            ProblemOfDaemon(*status).empty())
                          supervisor_.nodes().RecordCreated(node.name);
                      });
}

size_t NodeMonitor::IndexOfAz(const std::string& az) const {
  return static_cast<size_t>(config_.FindAz(az) - config_.azs.data());
}

const PlacementStatus* NodeMonitor::PlacementOf(const std::string& az) const {
  const StorageMonitor& firsts = storage_.monitor();
  for (size_t step = 0; step < config_.azs.size(); ++step) {
    const size_t index = (IndexOfAz(az) + step) % config_.azs.size();
    const auto& last = firsts.last(index);
    if (last && last->readable && (firsts.answers(index) || firsts.paused()))
      return &last->placement;
  }
  return nullptr;
}

const StorageStatus* NodeMonitor::StatusOf(const StorageNodeConfig& node) const {
  if (node.name == node.az) {
    const size_t index = IndexOfAz(node.az);
    return storage_.monitor().answers(index) ? &*storage_.monitor().last(index) : nullptr;
  }
  const auto polled = polled_.find(node.name);
  return polled != polled_.end() && polled->second.status ? &*polled->second.status : nullptr;
}

std::string NodeMonitor::StateOf(const StorageNodeConfig& node,
                                 const PlacedNodeStatus* placed) const {
  if (storage_.monitor().paused()) return "paused";
  if (placed != nullptr && placed->state == "lost") return placed->state;
  if (StatusOf(node) == nullptr) return "unreachable";
  if (placed != nullptr) return placed->state;
  return node.name == node.az ? "active" : "joining";
}

NodeDescription NodeMonitor::DescribeNode(const StorageNodeConfig& node) const {
  const PlacementStatus* const placement = PlacementOf(node.az);
  const PlacedNodeStatus* const placed =
      placement != nullptr ? placement->Find(node.name) : nullptr;
  NodeDescription result{
      node.name, node.az, node.host, node.name == node.az, node.mounts, StateOf(node, placed)};
  const auto kind = node.name == node.az ? ProcessKind::kStorage : ProcessKind::kStorageNode;
  if (const Supervised* const daemon = supervisor_.processes().Find(kind, node.name))
    result.pid = daemon->identity().pid;
  if (const StorageStatus* const status = StatusOf(node)) {
    result.reason = ProblemOfDaemon(*status);
    result.ranges = result.first ? 1 : 0;
    result.groups = status->groups;
    result.bytes = status->bytes;
    result.moved_bytes = status->placement.moved_bytes;
    if (!status->disks.empty()) result.available_bytes = status->disks.front().available_bytes;
  }
  if (placed == nullptr) return result;
  if (result.reason.empty() && (placed->absent() || placed->state == "draining"))
    result.reason = placement->obstacle;
  result.rebalancing = !placement->settled;
  result.ranges = placed->ranges;
  result.bytes = placed->bytes;
  result.available_bytes = placed->available_bytes;
  result.lag_bytes = placed->lag_bytes;
  result.shares_device_with = NodesSharingADevice(*placement, *placed);
  // A removed node stays in the placement for a while.
  std::erase_if(result.shares_device_with,
                [this](const std::string& name) { return !config_.FindStorageNode(name); });
  return result;
}

std::vector<NodeDescription> NodeMonitor::Describe() const {
  std::vector<NodeDescription> nodes;
  for (const StorageNodeConfig& node : config_.StorageNodes()) nodes.push_back(DescribeNode(node));
  return nodes;
}

void NodeMonitor::Report(Health* health) const {
  if (!config_.HasAdditionalNodes()) return;
  for (const NodeDescription& node : Describe()) {
    const bool absent = node.state == "unreachable" || node.state == "joining";
    if (node.first || (!absent && node.state != "lost" && node.reason.empty())) continue;
    const std::string subject = "storage node " + node.name;
    std::string text = fmt::format("{} of {} is {}", subject, node.az, node.state);
    if (node.state == "lost")
      text += node.ranges > 0 ? ", and its ranges are being rebuilt" : "; repair or remove it";
    if (!node.reason.empty()) text += ": " + node.reason;
    const HealthReason reason{ReasonKind::kStorage, subject, text, node.state};
    absent ? health->AddMissing(reason) : health->Add(reason);
  }
}

void NodeRoster::RequestDraining(const StorageNodeConfig& node, bool draining) {
  const AzConfig& az = *config_.FindAz(node.az);
  if (config_.IsLocal(az)) return SetDraining(node.name, draining);
  const messages::DrainNodeCommand command{node.name, draining};
  peers_.CallHost(az.host, EncodeCommand(command), kRosterCallTimeoutMs, [](const auto&) {});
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
    messages::NodesCommand command;
    for (const StorageNodeConfig& node : az.nodes) {
      const char* const state = draining_until_ms_.contains(node.name) ? "draining" : "active";
      command.nodes.push_back({node.name, state});
    }
    storage_.Send(i, EncodeCommand(command), kRosterCallTimeoutMs, [](const auto&) {});
  }
}

}  // namespace sixfold::control
