#include "core/control/host/nodes/node_task.h"

#include <algorithm>

#include "core/cluster/messages/storage_commands.h"
#include "core/control/store/spec/host_edits.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kNodeStepUs = 200'000;
/// The placement reacts to a checkpoint within this time.
constexpr uint64_t kSettleMs = 1'500;
/// A removal fails if it has been impossible for this long.
constexpr uint64_t kObstacleMs = 15'000;

}  // namespace

void NodeTask::Wait(const std::string& phase, uint64_t done, uint64_t total) {
  if (!phase.empty()) context_.ReportProgress({phase, done, total});
  timer_ = parts_.loop.After(kNodeStepUs, [this] {
    parts_.storage.monitor().Refresh(lifetime_.Guard([this] {
      if (context_.record().finished()) return;
      if (parts_.config.FindAz(node_.az) != nullptr) return Step();
      context_.Finish(NotFound("the cluster no longer has an AZ {}", node_.az));
    }));
  });
}

void NodeTask::EditConfig(bool add, const StatusCallback& done) {
  parts_.editor.Edit(
      [add, node = node_](ClusterSpec& spec, const ClusterConfig&) {
        SetNodeListed(spec, node, add);
        return OkStatus();
      },
      {},
      lifetime_.Guard([done](const StatusOr<ChangeSummary>& summary) { done(summary.status()); }));
}

bool NodeTask::HasLasted(bool condition, uint64_t duration_ms,
                         std::optional<uint64_t>* since_ms) const {
  const uint64_t now_ms = parts_.clock.MonotonicMillis();
  *since_ms = condition ? std::optional(since_ms->value_or(now_ms)) : std::nullopt;
  return condition && now_ms >= **since_ms + duration_ms;
}

const StorageStatus* NodeTask::first_node() const {
  const StorageStatus* const status =
      parts_.monitor.StatusOf(parts_.config.azs[az_index()].FirstNode());
  return status != nullptr && status->readable ? status : nullptr;
}

Status AddNodeTask::CheckCancellable() const {
  if (!listed() && !editing_) return OkStatus();
  return FailedPrecondition(
      "storage node {0} is already in the configuration; run `sixfoldctl node remove {0}`",
      node_.name);
}

void AddNodeTask::Step() {
  if (!listed() && was_listed_)
    return context_.Finish(Aborted("storage node {} was removed in the meantime", node_.name));
  if (!listed()) {
    editing_ = true;
    return EditConfig(/*add=*/true, [this](const Status& status) {
      editing_ = false;
      if (!status.ok() && !absl::IsUnavailable(status)) return context_.Finish(status);
      Wait(std::string(MessageOf(status)));
    });
  }
  was_listed_ = true;
  const StorageStatus* const first = first_node();
  if (first == nullptr) return Wait("waiting for the storage daemon of " + node_.az);
  const PlacedNodeStatus* const placed = first->placement.Find(node_.name);
  if (placed == nullptr) return AwaitJoining();
  if (placed->absent()) return Wait("waiting for the node, which is " + placed->state);
  AwaitRebalancing(*first, *placed);
}

/// A node whose daemon cannot start is taken out of the configuration again.
void AddNodeTask::AwaitJoining() {
  const Supervised* const daemon =
      parts_.supervisor.processes().Find(ProcessKind::kStorageNode, node_.name);
  if (daemon == nullptr || daemon->restarts() < 2 || daemon->last_end()->exit_status <= 0)
    return Wait("waiting for the node to join");
  const std::string log = parts_.config.LogFile("storage", node_.name);
  const std::string failure =
      fmt::format("storage node {} cannot start: {} (log: {})", node_.name, LastLogLine(log), log);
  EditConfig(/*add=*/false, [this, failure](const Status& status) {
    context_.Finish(status.ok() ? FailedPrecondition("{}", failure)
                                : FailedPrecondition("{}. It remains in the configuration: {}",
                                                     failure, MessageOf(status)));
  });
}

/// Only checkpointed rows are moved, so the operation begins with a checkpoint.
void AddNodeTask::AwaitRebalancing(const StorageStatus& first, const PlacedNodeStatus& placed) {
  if (!checkpoint_lsn_) checkpoint_lsn_ = first.vdl;
  if (std::ranges::none_of(first.copies, [this](const CopyStatus& copy) {
        return copy.base_lsn >= *checkpoint_lsn_;
      })) {
    parts_.storage.Send(az_index(), EncodeCommand(messages::CheckpointCommand{}),
                        [](const auto&) {});
    return Wait("waiting for a checkpoint");
  }
  const PlacementStatus& placement = first.placement;
  if (!HasLasted(placement.settled || !placement.obstacle.empty(), kSettleMs, &settled_since_ms_)) {
    const StorageStatus* const own = parts_.monitor.StatusOf(node_);
    const uint64_t moved = own != nullptr ? own->placement.moved_bytes : 0;
    if (placement.pending_bytes == 0) return Wait("rebalancing");
    return Wait("moving ranges", moved, std::max(moved, placement.pending_bytes));
  }
  context_.Finish(JsonObject::Of({{"name", node_.name},
                                  {"az", node_.az},
                                  {"ranges", placed.ranges},
                                  {"bytes", placed.bytes}}));
}

Status RemoveNodeTask::CheckCancellable() const {
  if (listed() && !editing_) return OkStatus();
  return FailedPrecondition("storage node {} has already been emptied", node_.name);
}

void RemoveNodeTask::Abandon(const Status& reason) {
  if (parts_.config.FindAz(node_.az) != nullptr) parts_.roster.RequestDraining(node_, false);
  context_.Finish(reason);
}

void RemoveNodeTask::Step() {
  if (!listed()) {
    if (parts_.supervisor.nodes().Has(node_.name)) return Wait("stopping the node");
    return context_.Finish(JsonObject::Of({{"name", node_.name}, {"az", node_.az}}));
  }
  parts_.roster.RequestDraining(node_, true);
  const StorageStatus* const first = first_node();
  if (first == nullptr) return Wait("waiting for the storage daemon of " + node_.az);
  const PlacedNodeStatus* const placed = first->placement.Find(node_.name);
  if (placed == nullptr || placed->CanBeStopped()) return RemoveFromConfig();
  const std::string& obstacle = first->placement.obstacle;
  if (HasLasted(!obstacle.empty(), kObstacleMs, &obstacle_since_ms_))
    return Abandon(FailedPrecondition("cannot remove storage node {}: {}", node_.name, obstacle));
  if (!obstacle.empty()) return Wait(obstacle);
  if (placed->ranges == 0) return Wait("waiting for a checkpoint and for older transactions");
  const uint64_t pending = first->placement.pending_bytes;
  bytes_at_start_ = std::max(bytes_at_start_, pending);
  Wait(placed->absent() ? "rebuilding ranges" : "moving ranges", bytes_at_start_ - pending,
       bytes_at_start_);
}

/// Another host may refuse the change until it has seen that the node is empty.
void RemoveNodeTask::RemoveFromConfig() {
  if (!parts_.config.settings.api_writes_config)
    return Wait(
        "the node is empty; remove it from the configuration file and run `sixfoldctl apply "
        "--force`");
  editing_ = true;
  EditConfig(/*add=*/false, [this](const Status& status) {
    editing_ = false;
    if (HasLasted(!status.ok(), kObstacleMs, &refused_since_ms_)) return Abandon(status);
    Wait("updating the configuration");
  });
}

}  // namespace sixfold::control
