#include "core/control/cluster/backtrack/backtracks.h"

#include <algorithm>

#include "core/base/log.h"
#include "core/base/utc_time.h"
#include "core/cluster/config/feature_conflicts.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/control/cluster/backtrack/backtrack_task.h"
#include "core/control/cluster/failover/election.h"
#include "core/control/host/peers/host_report.h"
#include "core/control/host/supervisor/instance_list.h"
#include "core/control/store/operations/operations.h"

namespace sixfold::control {
namespace {

constexpr char kBacktrackKind[] = "backtrack";
constexpr uint64_t kBacktrackRequestTimeoutMs = 10'000;
constexpr uint64_t kBacktrackPollMs = 2'000;
constexpr uint64_t kBacktrackPollRetryMs = 200;
constexpr uint64_t kBacktrackStatusAgeMaxMs = 15'000;

/// Refuses a target that the user and the writer would take for different moments. The writer read
/// its clock while this host's went from `sent_us` to `received_us`.
Status CheckClocksAgree(const BacktrackStatus& status, int64_t target_us, int64_t sent_us,
                        int64_t received_us) {
  const bool is_undo =
      std::ranges::contains(status.history, target_us, &BacktrackEntry::started_us);
  const int64_t writer_us = status.clock_us.value_or(sent_us);
  if (is_undo || std::max(sent_us - writer_us, writer_us - received_us) <= kToleratedClockSkewUs)
    return OkStatus();
  return FailedPrecondition(
      "cannot backtrack to {}: that time is ambiguous, because the writer's clock shows {} and "
      "this "
      "host's shows {}. Synchronize the clocks first",
      FormatUtcTime(target_us), FormatUtcTime(writer_us), FormatUtcTime(received_us));
}

}  // namespace

Call SendBacktrackRequest(EventLoop& loop, const InstanceList& instances,
                          const std::string& instance_id, const std::string& request,
                          Call::Done done) {
  Instance* const instance = instances.Find(instance_id);
  if (instance == nullptr) return Call::Expiring(loop, 0, NoWriterError(), std::move(done));
  return instance->SendRequest(request, kBacktrackRequestTimeoutMs,
                               [=, done = std::move(done)](const auto& reply) {
                                 done(CheckInstanceReply(instance_id, reply));
                               });
}

Backtracks::Backtracks(const Dependencies& dependencies) : parts_(dependencies) {
  parts_.operations.Register(kBacktrackKind, [this](OperationContext& context) {
    return std::make_unique<BacktrackTask>(context, parts_,
                                           std::bind_front(&Backtracks::Remember, this));
  });
}

void Backtracks::Remember(const BacktrackStatus& status) {
  latest_ = status;
  latest_ms_ = parts_.clock.MonotonicMillis();
  const bool changes_soon =
      status.running.has_value() || (!status.window.has_value() && status.error.empty());
  next_poll_ms_ = latest_ms_ + (changes_soon ? kBacktrackPollRetryMs : kBacktrackPollMs);
}

void Backtracks::Poll(uint64_t now_ms) {
  if (now_ms > latest_ms_ + kBacktrackStatusAgeMaxMs) latest_.reset();
  if (window_s() == 0 || polling_ || now_ms < next_poll_ms_ || !parts_.election.steady()) return;
  polling_ = true;
  next_poll_ms_ = now_ms + kBacktrackPollRetryMs;
  Describe(std::nullopt, [this](const StatusOr<BacktrackStatus>&) { polling_ = false; });
}

Status Backtracks::CheckNoneInProgress() const {
  if (const auto running = parts_.operations.Unfinished(kBacktrackKind); !running.empty()) {
    return FailedPrecondition(
        "a backtrack is in progress; wait for it with `sixfoldctl operation wait {}`",
        running.front().id);
  }
  const Instance* const writer = parts_.instances.Find(parts_.election.topology().writer);
  if (writer == nullptr || !writer->backtracking()) return OkStatus();
  return FailedPrecondition("a backtrack is in progress; `sixfoldctl status` shows its progress");
}

void Backtracks::Describe(std::optional<int64_t> target_us, ResultCallback<BacktrackStatus> done) {
  if (const Status has = CheckEngineHas(*parts_.config.engine, Feature::kBacktrack); !has.ok())
    return done(has);
  if (parts_.election.read_only())
    return done(FailedPrecondition("a secondary of a global cluster cannot be backtracked"));
  const auto answered = [this, target_us, sent_us = parts_.clock.WallMicros(),
                         done = std::move(done)](const StatusOr<std::string>& reply) {
    const auto status = ParseReply<BacktrackStatus>(reply, "the description of the backtracks");
    if (status.ok()) Remember(*status);
    if (!status.ok() || !target_us) return done(status);
    const Status clocks = CheckClocksAgree(*status, *target_us, sent_us, parts_.clock.WallMicros());
    clocks.ok() ? done(status) : done(clocks);
  };
  calls_.Keep(SendBacktrackRequest(parts_.loop, parts_.instances, parts_.election.topology().writer,
                                   EncodeCommand(messages::BacktracksCommand{target_us}),
                                   answered));
}

void Backtracks::Start(int64_t target_us, ResultCallback<OperationRecord> done) {
  Describe(target_us, [this, target_us, done = std::move(done)](const auto& status) {
    if (!status.ok()) return done(status.status());
    if (!parts_.operations.Unfinished(kBacktrackKind).empty()) return done(CheckNoneInProgress());
    const std::string to = FormatUtcTime(target_us);
    log::Warning("backtracking cluster {} to {} at an administrator's request", parts_.config.id,
                 to);
    done(parts_.operations.Start(kBacktrackKind, parts_.config.id, JsonObject::Of({{"to", to}})));
  });
}

nlohmann::ordered_json BacktrackEntryJson(const BacktrackEntry& entry) {
  const bool finished = entry.finished_us != 0;
  const char* const state = finished ? (entry.cancelled ? "cancelled" : "succeeded")
                                     : (entry.cancelled ? "cancelling" : "running");
  nlohmann::ordered_json json{{"id", entry.id},
                              {"state", state},
                              {"to", FormatUtcTime(entry.target_us)},
                              {"undo_time", FormatUtcTime(entry.started_us)},
                              {"keys", entry.keys}};
  if (finished) json["finished_time"] = FormatUtcTime(entry.finished_us);
  return json;
}

nlohmann::ordered_json BacktrackStatusJson(const BacktrackStatus& status, uint64_t window_s,
                                           bool with_history) {
  nlohmann::ordered_json json{{"window_s", status.window_s.value_or(window_s)}};
  if (status.window) {
    json["earliest_time"] = FormatUtcTime(status.window->earliest_us);
    json["bytes"] = status.window->bytes;
    json["shortened"] = status.window->shortened;
  }
  if (status.running) json["running"] = BacktrackEntryJson(*status.running);
  if (!status.error.empty()) json["error"] = status.error;
  if (with_history) {
    auto& history = json["history"] = nlohmann::ordered_json::array();
    for (const BacktrackEntry& entry : status.history) history.push_back(BacktrackEntryJson(entry));
  }
  return json;
}

}  // namespace sixfold::control
