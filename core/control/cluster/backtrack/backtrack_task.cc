#include "core/control/cluster/backtrack/backtrack_task.h"

#include <nlohmann/json.hpp>

#include "core/base/utc_time.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/control/cluster/failover/election.h"
#include "core/control/host/supervisor/instance_list.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kBacktrackStepUs = 20'000;
constexpr int64_t kBacktrackBeginTimeoutUs = 60'000'000;
/// A reader that takes longer still restarts before it serves any newer state.
constexpr uint64_t kReaderRestartTimeoutMs = 5'000;

}  // namespace

Status BacktrackTask::CheckCancellable() const {
  if (!outcome_.has_value()) return OkStatus();
  return FailedPrecondition("the backtrack has completed already; a backtrack to {} undoes it",
                            FormatUtcTime(outcome_->started_us));
}

void BacktrackTask::Cancel() {
  cancellation_pending_ = true;
  // A request to start that is under way must reach the writer first.
  if (!stepping_) Step();
}

void BacktrackTask::Step() {
  stepping_ = true;
  if (phase_ == Phase::kAwaitingReaders) return AwaitReaders();
  if (cancellation_pending_) return RequestCancellation();
  if (phase_ == Phase::kRequesting) return RequestStart();
  AskForStatus(parts_.election.topology().writer,
               [this](const auto& status) { OnWriterStatus(status); });
}

void BacktrackTask::StepLater() {
  timer_ = parts_.loop.After(kBacktrackStepUs, [this] { Step(); });
}

void BacktrackTask::RequestStart() {
  const OperationRecord& record = context_.record();
  const StatusOr<int64_t> target_us = ParseUtcTime(record.parameters.Text("to"));
  if (!target_us.ok()) return context_.Finish(target_us.status());
  context_.ReportProgress({"waiting for the writer"});
  // The writer refuses the time 0, unless the backtrack with this id has begun already.
  const bool expired = parts_.clock.WallMicros() - record.started_us > kBacktrackBeginTimeoutUs;
  const std::string request =
      EncodeCommand(messages::BacktrackCommand{record.id, expired ? 0 : *target_us});
  Send(parts_.election.topology().writer, request, [this, expired](const auto& reply) {
    if (reply.ok()) phase_ = Phase::kFollowing;
    if (reply.ok() || absl::IsUnavailable(reply.status())) return StepLater();
    if (!expired) return context_.Finish(reply.status());
    context_.Finish(DeadlineExceeded(
        "no writer began the backtrack within a minute, and nothing was changed. Try again"));
  });
}

void BacktrackTask::RequestCancellation() {
  const std::string request = EncodeCommand(messages::CancelBacktrackCommand{context_.record().id});
  Send(parts_.election.topology().writer, request, [this](const auto& reply) {
    if (absl::IsNotFound(reply.status())) return context_.Finish(OperationCancelled());
    if (reply.ok() || absl::IsFailedPrecondition(reply.status())) {
      cancellation_pending_ = false;
      phase_ = Phase::kFollowing;
    }
    StepLater();
  });
}

void BacktrackTask::OnWriterStatus(const StatusOr<BacktrackStatus>& status) {
  StepLater();
  if (!status.ok()) return;
  observer_(*status);
  const std::string& id = context_.record().id;
  if (const auto& running = status->running; running.has_value() && running->id == id) {
    if (!status->error.empty()) return context_.ReportProgress({"stalled: " + status->error});
    return context_.ReportProgress({running->cancelled
                                        ? "cancelling, rows and index entries changed"
                                        : "rewinding, rows and index entries changed",
                                    running->keys});
  }
  const BacktrackEntry* const finished = status->FindFinished(id);
  if (finished == nullptr) return;
  context_.ReportProgress({"restarting the instances"});
  if (!status->serving) return;
  outcome_ = *finished;
  phase_ = Phase::kAwaitingReaders;
  readers_deadline_ms_ = parts_.clock.MonotonicMillis() + kReaderRestartTimeoutMs;
  for (const auto& instance : parts_.instances) unconfirmed_.push_back(instance->id());
}

void BacktrackTask::AwaitReaders() {
  std::erase_if(unconfirmed_, [this](const std::string& id) {
    const Instance* const instance = parts_.instances.Find(id);
    return instance == nullptr || instance->unknown();
  });
  const bool waits = parts_.clock.MonotonicMillis() < readers_deadline_ms_;
  // A restarted writer serves clients before the topology names it. Requests need that as well.
  if (waits && parts_.election.topology().writer.empty()) return StepLater();
  if (unconfirmed_.empty() || !waits) {
    if (outcome_->cancelled) return context_.Finish(OperationCancelled());
    return context_.Finish(JsonObject::Of(BacktrackEntryJson(*outcome_)));
  }
  AskForStatus(unconfirmed_.back(), [this](const StatusOr<BacktrackStatus>& status) {
    const Instance* const instance = parts_.instances.Find(unconfirmed_.back());
    const bool restarted = status.ok() && status->serving &&
                           status->FindFinished(outcome_->id) != nullptr && instance != nullptr &&
                           instance->serves_clients();
    if (restarted) unconfirmed_.pop_back();
    timer_ = parts_.loop.After(restarted ? 0 : kBacktrackStepUs, [this] { Step(); });
  });
  // An instance that hangs must not delay the end.
  timer_ = parts_.loop.After(kReaderRestartTimeoutMs * 1000, [this] { Step(); });
}

void BacktrackTask::AskForStatus(const std::string& instance_id,
                                 std::function<void(const StatusOr<BacktrackStatus>&)> done) {
  Send(instance_id, EncodeCommand(messages::BacktracksCommand{}),
       [done = std::move(done)](const auto& reply) {
         done(ParseReply<BacktrackStatus>(reply, "the description of the backtracks"));
       });
}

void BacktrackTask::Send(const std::string& instance_id, const std::string& request,
                         Call::Done done) {
  call_ =
      SendBacktrackRequest(parts_.loop, parts_.instances, instance_id, request, std::move(done));
}

}  // namespace sixfold::control
