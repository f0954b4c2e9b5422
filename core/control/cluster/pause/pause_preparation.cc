#include "core/control/cluster/pause/pause_preparation.h"

#include "core/cluster/messages/instance_commands.h"
#include "core/cluster/messages/proxy_commands.h"
#include "core/cluster/messages/storage_commands.h"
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

PausePreparation::PausePreparation(const Dependencies& dependencies, std::string writer,
                                   ResultCallback<int64_t> done)
    : parts_(dependencies), writer_(std::move(writer)), done_(std::move(done)) {
  timer_ = parts_.loop.After(0, [this] { CheckEvents(&PausePreparation::Checkpoint); });
}

void PausePreparation::CheckEvents(void (PausePreparation::*next)()) {
  Instance* const writer = parts_.supervisor.instances().Find(writer_);
  if (writer == nullptr) return Finish(FailedPrecondition("it has no writer"));
  call_ = writer->SendRequest(
      EncodeCommand(messages::ScheduledEventsCommand{}), kPauseRequestTimeoutMs,
      [this, next](const StatusOr<std::string>& reply) {
        const auto resume_at_us = ResumeTimeForEvents(reply, parts_.clock.WallMicros());
        if (!resume_at_us.ok()) return Finish(resume_at_us);
        resume_at_us_ = *resume_at_us;
        (this->*next)();
      });
}

void PausePreparation::Checkpoint() {
  const messages::CheckpointCommand command{messages::CheckpointCommand::kReleaseLog};
  for (size_t i = 0; i < parts_.config.azs.size(); ++i)
    parts_.storage.Send(i, EncodeCommand(command), [](const auto&) {});
  checkpoint_deadline_ms_ = parts_.clock.MonotonicMillis() + kPauseCheckpointTimeoutMs;
  const Instance* const writer = parts_.supervisor.instances().Find(writer_);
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
  CheckEvents(&PausePreparation::HoldProxy);
}

void PausePreparation::HoldProxy() {
  holds_proxy_ = true;
  call_ = Call::OnSocket(parts_.loop, parts_.config.ProxyControlSocket(),
                         EncodeCommand(messages::HoldCommand{}), kPauseRequestTimeoutMs,
                         [this](const StatusOr<std::string>& reply) {
                           if (!reply.ok())
                             return Finish(FailedPrecondition("the proxy is unreachable: {}",
                                                              MessageOf(reply.status())));
                           if (StatusOfReply(reply).ok()) return Finish(resume_at_us_);
                           Finish(FailedPrecondition("the proxy is serving a client"));
                         });
}

void PausePreparation::Finish(const StatusOr<int64_t>& result) {
  const ResultCallback<int64_t> done = done_;  // The callback may destroy this object.
  done(result);
}

}  // namespace sixfold::control
