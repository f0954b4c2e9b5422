#include "core/server/backtrack/backtrack_requests.h"

#include <unistd.h>

#include "core/cluster/config/feature_conflicts.h"
#include "core/cluster/messages/backtrack_status.h"
#include "core/cluster/messages/command.h"
#include "core/cluster/topology/replicator.h"
#include "core/engine/txn/binlog/binary_log.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/server/backtrack/backtrack_thread.h"
#include "core/server/instance.h"
#include "storage/backtrack/backtrack_guard.h"
#include "storage/backtrack/window_times.h"

namespace sixfold::server {
namespace {

constexpr size_t kMaxBacktrackIdBytes = 64;

StatusOr<BacktrackThread*> ThreadForRequest(Instance& instance, const std::string& id) {
  if (id.empty() || id.size() > kMaxBacktrackIdBytes)
    return InvalidArgument("the id of a backtrack must have 1 to {} bytes", kMaxBacktrackIdBytes);
  BacktrackThread* const thread = instance.backtrack_thread();
  if (thread == nullptr) return Unavailable("instance {} is not the writer", instance.id());
  return thread;
}

/// A backtrack would take back transactions that replicas have applied, and reuse their GTIDs.
Status RequireBinaryLogOff(Instance& instance) {
  if (!instance.transactions()->binlog().captures()) return OkStatus();
  return CheckCompatible({Feature::kBinaryLog}, Feature::kBacktrack);
}

BacktrackThread::Done ReplyWithoutResult(BacktrackReply reply) {
  return [reply = std::move(reply)](const Status& status) {
    if (!status.ok()) return reply(status);
    reply(EncodeSuccess());
  };
}

messages::BacktrackEntry BacktrackEntryOf(const storage::BacktrackRecord& record) {
  return {.id = record.id,
          .target_us = record.target_us,
          .started_us = record.started_us,
          .finished_us = record.finished_us,
          .keys = record.keys,
          .cancelled = record.canceled};
}

/// Returns nothing if the volume has no window.
StatusOr<std::optional<messages::BacktrackWindow>> BacktrackWindowOf(
    storage::VolumeHistory* history, storage::ReadView& view, int64_t now_us, int64_t window_us) {
  if (history == nullptr) return std::nullopt;
  const StatusOr<int64_t> earliest = storage::EarliestClockTime(*history, view, now_us);
  if (absl::IsFailedPrecondition(earliest.status())) return std::nullopt;
  RETURN_IF_ERROR(earliest.status());
  ASSIGN_OR_RETURN(const uint64_t bytes, history->Bytes());
  ASSIGN_OR_RETURN(const bool shortened, storage::WasWindowShortened(view));
  return messages::BacktrackWindow{.earliest_us = *earliest,
                                   .bytes = bytes,
                                   .shortened = shortened && *earliest > now_us - window_us};
}

}  // namespace

void StartBacktrack(Instance& instance, std::string id, int64_t target_us, BacktrackReply reply) {
  FeatureSet features = FeaturesOf(instance.cluster());
  if (::access(topology::ReplicatorSettingsFile(instance.cluster().data_dir).c_str(), F_OK) == 0)
    features.insert(Feature::kGlobalMember);
  if (const Status possible = CheckCompatible(features, Feature::kBacktrack); !possible.ok())
    return reply(possible);
  const StatusOr<BacktrackThread*> thread = ThreadForRequest(instance, id);
  if (!thread.ok()) return reply(thread.status());
  if (const Status status = RequireBinaryLogOff(instance); !status.ok()) return reply(status);
  (*thread)->Start(std::move(id), target_us, ReplyWithoutResult(std::move(reply)));
}

void CancelBacktrack(Instance& instance, std::string id, BacktrackReply reply) {
  const StatusOr<BacktrackThread*> thread = ThreadForRequest(instance, id);
  if (!thread.ok()) return reply(thread.status());
  (*thread)->Cancel(std::move(id), ReplyWithoutResult(std::move(reply)));
}

StatusOr<std::string> DescribeBacktracks(Instance& instance, const Clock& clock,
                                         std::optional<int64_t> target_us) {
  storage::BacktrackGuard& guard = instance.backtrack_guard();
  storage::VolumeReader& reader = guard.unguarded();
  ASSIGN_OR_RETURN(const auto view, reader.OpenView(reader.Progress().applied));
  ASSIGN_OR_RETURN(const auto marker, storage::ReadBacktrackMarker(*view));
  ASSIGN_OR_RETURN(const auto history, storage::ReadBacktrackHistory(*view));
  if (target_us.has_value()) {
    if (marker.has_value()) return storage::BacktrackInProgressError(*marker);
    RETURN_IF_ERROR(RequireBinaryLogOff(instance));
    RETURN_IF_ERROR(
        storage::ResolveBacktrackTarget(reader.history(), *view, clock.WallMicros(), *target_us)
            .status());
  }
  const auto window_us =
      static_cast<int64_t>(instance.cluster().settings.backtrack_window_s) * 1'000'000;
  messages::BacktrackStatus reply{.window_s = instance.cluster().settings.backtrack_window_s,
                                  .clock_us = clock.WallMicros(),
                                  .serving = !guard.Poll().refuses_views()};
  if (marker.has_value()) reply.running = BacktrackEntryOf(*marker);
  const auto window = BacktrackWindowOf(reader.history(), *view, clock.WallMicros(), window_us);
  reply.window = window.value_or(std::nullopt);
  for (const storage::BacktrackRecord& record : history.records)
    reply.history.push_back(BacktrackEntryOf(record));
  if (const BacktrackThread* const thread = instance.backtrack_thread())
    reply.error = MessageOf(thread->error());
  // During a backtrack, an error means that it is stalled.
  if (reply.error.empty() && !marker.has_value()) reply.error = MessageOf(window.status());
  return EncodeStruct(reply);
}

}  // namespace sixfold::server
