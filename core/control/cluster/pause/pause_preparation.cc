#include "core/control/cluster/pause/pause_preparation.h"

#include "core/cluster/messages/instance_commands.h"
#include "core/cluster/messages/storage_commands.h"
#include "core/control/cluster/failover/election.h"
#include "core/control/cluster/pause/pause_conditions.h"
#include "core/control/host/peers/storage_daemons.h"
#include "core/control/host/supervisor/instance_list.h"
#include "core/control/host/supervisor/supervisor.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kPauseCheckpointTimeoutMs = 30'000;
constexpr uint64_t kPauseCheckpointPollUs = 100'000;
constexpr uint64_t kPauseRequestTimeoutMs = 2'000;

}  // namespace

Call RequestResumeTime(const PauseController::Dependencies& parts, ResultCallback<int64_t> done) {
  const auto evaluate = [&clock = parts.clock,
                         done = std::move(done)](const StatusOr<std::string>& reply) {
    done(ResumeTimeForEvents(reply, clock.WallMicros()));
  };
  Instance* const writer = parts.supervisor.instances().Find(parts.election.topology().writer);
  if (writer == nullptr)
    return Call::Expiring(parts.loop, 0, Unavailable("there is no writer"), evaluate);
  return writer->SendRequest(EncodeCommand(messages::ScheduledEventsCommand{}),
                             kPauseRequestTimeoutMs, evaluate);
}

PausePreparation::PausePreparation(const Dependencies& dependencies, StatusCallback done)
    : parts_(dependencies), done_(std::move(done)) {
  call_ = RequestResumeTime(parts_, [this](const StatusOr<int64_t>& resume_at_us) {
    resume_at_us.ok() ? Checkpoint() : Finish(resume_at_us.status());
  });
}

void PausePreparation::Checkpoint() {
  const messages::CheckpointCommand command{messages::CheckpointCommand::kReleaseLog};
  for (size_t i = 0; i < parts_.config.azs.size(); ++i)
    parts_.storage.Send(i, EncodeCommand(command), [](const auto&) {});
  checkpoint_deadline_ms_ = parts_.clock.MonotonicMillis() + kPauseCheckpointTimeoutMs;
  const Instance* const writer =
      parts_.supervisor.instances().Find(parts_.election.topology().writer);
  if (writer != nullptr && writer->page()) checkpoint_lsn_ = writer->page()->applied_lsn;
  timer_ = parts_.loop.Every(kPauseCheckpointPollUs, [this] { AwaitCheckpoint(); });
}

bool PausePreparation::NeedsCheckpoint() const {
  for (size_t i = 0; i < parts_.config.azs.size(); ++i) {
    const auto& status = parts_.storage.monitor().last(i);
    if (!status) continue;
    for (const CopyStatus& copy : status->copies)
      if (!copy.log_only && copy.base_lsn < checkpoint_lsn_) return true;
  }
  return false;
}

/// The checkpoint only saves time, so the pause continues without it after a timeout.
void PausePreparation::AwaitCheckpoint() {
  if (NeedsCheckpoint() && parts_.clock.MonotonicMillis() < checkpoint_deadline_ms_)
    return parts_.storage.monitor().Refresh([] {});
  timer_.Cancel();
  Finish(OkStatus());
}

void PausePreparation::Finish(const Status& result) {
  const StatusCallback done = done_;  // The callback may destroy this object.
  done(result);
}

}  // namespace sixfold::control
