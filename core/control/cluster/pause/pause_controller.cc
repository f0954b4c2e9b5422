#include "core/control/cluster/pause/pause_controller.h"

#include "core/base/log.h"
#include "core/cluster/messages/proxy_commands.h"
#include "core/control/cluster/backup/backup_monitor.h"
#include "core/control/cluster/failover/election.h"
#include "core/control/cluster/pause/pause_preparation.h"
#include "core/control/host/peers/storage_daemons.h"
#include "core/control/host/supervisor/endpoint_sockets.h"
#include "core/control/host/supervisor/supervisor.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kPauseRetryMs = 1'000;
constexpr uint64_t kRequestedPauseRetryMs = 50;
/// A requested pause outwaits brief obstacles, such as a connection that is being closed.
constexpr uint64_t kRequestedPauseTimeoutMs = 5'000;
constexpr uint64_t kReleaseProxyTimeoutMs = 5'000;
/// After this time, a resume is complete without its readers, and missing processes are reported.
constexpr uint64_t kSlowResumeMs = 10'000;
constexpr uint64_t kResumeTimeoutMs = 60'000;

void AnswerAll(std::vector<StatusCallback>& requests, const Status& status) {
  for (const StatusCallback& done : std::exchange(requests, {})) done(status);
}

}  // namespace

PauseController::PauseController(const Dependencies& dependencies, Hooks hooks,
                                 const std::optional<PauseRecord>& record)
    : parts_(dependencies),
      hooks_(std::move(hooks)),
      activity_(parts_.supervisor.instances(), parts_.clock.MonotonicMillis()),
      entered_ms_(parts_.clock.MonotonicMillis()),
      started_us_(parts_.clock.WallMicros()) {
  if (!record) return;
  log::Info("cluster {} is paused; the next connection resumes it", parts_.config.id);
  parts_.storage.monitor().RestoreReplies(record->storage_replies);
  status_.enabled = true;
  EnterPaused(*record);
  AwaitClient();
}

PauseController::~PauseController() { parts_.sockets.AwaitClient(nullptr); }

void PauseController::Enter(PauseState state) {
  status_.state = state;
  parts_.storage.monitor().set_paused(state != PauseState::kRunning);
  entered_ms_ = parts_.clock.MonotonicMillis();
  hooks_.hurry();
}

void PauseController::Poll(uint64_t now_ms) {
  const bool enabled = parts_.config.serverless && parts_.config.serverless->pauses();
  if (!std::exchange(status_.enabled, enabled) && enabled && parts_.config.is_multi_host())
    log::Warning("cluster {} has min_acu 0, but clusters on several hosts do not pause",
                 parts_.config.id);
  if (state() == PauseState::kRunning) return PollRunning(now_ms);
  if (state() == PauseState::kPaused) return PollPaused();
  if (state() == PauseState::kResuming) PollResuming(now_ms);
}

void PauseController::Stop() {
  preparation_.reset();
  parts_.sockets.AwaitClient(nullptr);
  const Status stopping = Unavailable("the cluster is shutting down");
  AnswerAll(pause_requests_, stopping);
  AnswerAll(resume_requests_, stopping);
}

PauseStatus PauseController::Describe() const {
  PauseStatus status = status_;
  const bool slow = parts_.clock.MonotonicMillis() - entered_ms_ >= kSlowResumeMs;
  status.explains_missing_processes =
      state() == PauseState::kResuming ? !slow : state() != PauseState::kRunning;
  status.denied = parts_.sockets.denied();
  return status;
}

// Pausing.

void PauseController::Pause(StatusCallback done) {
  if (state() == PauseState::kPaused) return done(OkStatus());
  if (const Status allowed = CheckConfigAllowsPause(parts_.config); !allowed.ok())
    return done(WithContext(allowed, fmt::format("cluster {} cannot pause", parts_.config.id)));
  pause_requests_.push_back(std::move(done));
  request_deadline_ms_ = parts_.clock.MonotonicMillis() + kRequestedPauseTimeoutMs;
  next_attempt_ms_ = 0;
}

PauseController::Hold PauseController::KeepRunning() {
  AbandonPreparation();
  return hold_;
}

void PauseController::PollRunning(uint64_t now_ms) {
  if (hold_.use_count() > 1) activity_.RecordUse(now_ms);
  if (activity_.Observe(now_ms)) AbandonPreparation();
  if (preparation_ != nullptr || now_ms < next_attempt_ms_) return;
  const bool idle = status_.enabled &&
                    now_ms >= activity_.used_ms() + parts_.config.serverless->pause_after_s * 1000;
  if (!idle && pause_requests_.empty()) return status_.obstacle.clear();
  if (const Status possible = CheckCanPause(); !possible.ok()) return Postpone(possible);
  Prepare();
}

Status PauseController::CheckCanPause() const {
  RETURN_IF_ERROR(CheckConfigAllowsPause(parts_.config));
  if (const uint64_t sessions = activity_.sessions(); sessions > 0)
    return FailedPrecondition("it has {} open connection{}", sessions, sessions == 1 ? "" : "s");
  if (hold_.use_count() > 1) return FailedPrecondition("an administrative request is using it");
  return CheckNoBackgroundWork(parts_.config.id, hooks_.check_health(), parts_.backup.Describe(),
                               parts_.operations, started_us_);
}

void PauseController::Prepare() {
  preparation_ = std::make_unique<PausePreparation>(
      parts_, parts_.election.topology().writer,
      [this](const StatusOr<int64_t>& resume_at_us) { OnPrepared(resume_at_us); });
}

void PauseController::AbandonPreparation() {
  if (preparation_ != nullptr) Postpone(FailedPrecondition("it is in use"));
}

void PauseController::Postpone(const Status& obstacle) {
  if (preparation_ != nullptr && preparation_->holds_proxy())
    release_ = Call::OnSocket(parts_.loop, parts_.config.ProxyControlSocket(),
                              EncodeCommand(messages::ReleaseCommand{}), kReleaseProxyTimeoutMs,
                              [](const auto&) {});
  preparation_.reset();
  const uint64_t now_ms = parts_.clock.MonotonicMillis();
  status_.obstacle = MessageOf(obstacle);
  next_attempt_ms_ = now_ms + (pause_requests_.empty() ? kPauseRetryMs : kRequestedPauseRetryMs);
  if (now_ms >= request_deadline_ms_)
    AnswerAll(pause_requests_, FailedPrecondition("cluster {} cannot pause: {}", parts_.config.id,
                                                  status_.obstacle));
}

void PauseController::OnPrepared(const StatusOr<int64_t>& resume_at_us) {
  if (!resume_at_us.ok()) return Postpone(resume_at_us.status());
  // The proxy may have handed off a client just before it was held.
  const uint64_t now_ms = parts_.clock.MonotonicMillis();
  for (const auto& instance : parts_.supervisor.instances()) instance->Poll(now_ms);
  if (activity_.Observe(now_ms)) return AbandonPreparation();
  if (const Status possible = CheckCanPause(); !possible.ok()) return Postpone(possible);
  status_.resume_at_us = *resume_at_us;
  status_.obstacle.clear();
  preparation_.reset();
  log::Info("cluster {}: pausing", parts_.config.id);
  Enter(PauseState::kPausing);
  AwaitClient();
  parts_.supervisor.Suspend([this] { instances_stopped_us_ = parts_.clock.WallMicros(); },
                            [this] { OnSuspended(); });
}

void PauseController::OnSuspended() {
  const PauseRecord record{parts_.clock.WallMicros(), status_.resume_at_us,
                           parts_.storage.monitor().SaveReplies()};
  Status paused = resume_cause_.empty() ? parts_.backup.CheckCoversTime(instances_stopped_us_)
                                        : Aborted("it is needed for {}", resume_cause_);
  if (paused.ok()) paused = StorePauseRecord(parts_.state, record);
  if (paused.ok()) {
    ++status_.pauses;
    EnterPaused(record);
    log::Info("cluster {}: paused", parts_.config.id);
    hooks_.record_event("paused");
    return AnswerAll(pause_requests_, OkStatus());
  }
  log::Info("cluster {}: the pause was cancelled: {}", parts_.config.id, MessageOf(paused));
  Resume();
  AnswerAll(pause_requests_, FailedPrecondition("the pause of cluster {} was cancelled: {}",
                                                parts_.config.id, MessageOf(paused)));
}

void PauseController::EnterPaused(const PauseRecord& record) {
  status_.state = PauseState::kPaused;
  parts_.storage.monitor().set_paused(true);
  status_.paused_us = record.paused_us;
  status_.resume_at_us = record.resume_at_us;
  parts_.backup.SetPaused(true);
}

// Resuming.

void PauseController::AwaitClient() {
  parts_.sockets.AwaitClient(
      [this](const std::string& endpoint) { RequestResume("a client of endpoint " + endpoint); });
}

void PauseController::PollPaused() {
  if (!CheckConfigAllowsPause(parts_.config).ok()) return RequestResume("a changed configuration");
  if (status_.resume_at_us != 0 && parts_.clock.WallMicros() >= status_.resume_at_us)
    RequestResume("a scheduled event");
}

void PauseController::WhenRunning(std::string_view cause, StatusCallback done) {
  if (parts_.supervisor.stopping()) return done(Unavailable("the cluster is shutting down"));
  activity_.RecordUse(parts_.clock.MonotonicMillis());
  AbandonPreparation();
  if (state() == PauseState::kRunning) return done(OkStatus());
  resume_requests_.push_back(std::move(done));
  RequestResume(cause);
}

bool PauseController::DefersChange(bool needs_processes, StatusCallback resumed) {
  if (!needs_processes && parts_.supervisor.suspended()) return false;
  const bool running = state() == PauseState::kRunning;
  WhenRunning("a change of the configuration", running ? [](const Status&) {} : std::move(resumed));
  return !running;
}

void PauseController::RequestResume(std::string_view cause) {
  if (resume_cause_.empty()) resume_cause_ = cause;
  if (state() != PauseState::kPaused) return;
  log::Info("cluster {}: resuming for {}", parts_.config.id, resume_cause_);
  DeletePauseRecord(parts_.state);  // It is durable before the first process starts.
  parts_.backup.SetPaused(false);
  Resume();
}

void PauseController::Resume() {
  started_us_ = parts_.clock.WallMicros();
  status_.resume_at_us = 0;
  parts_.sockets.AwaitClient(nullptr);
  Enter(PauseState::kResuming);
  parts_.election.Resume();
  parts_.supervisor.Resume();
}

void PauseController::PollResuming(uint64_t now_ms) {
  if (!parts_.supervisor.instances_started()) parts_.storage.monitor().Refresh([] {});
  const uint64_t elapsed_ms = now_ms - std::min(now_ms, entered_ms_);
  const Health health = hooks_.check_health();
  // A cluster that is complete need not be writable: super_read_only may have been turned on.
  const bool ready = elapsed_ms >= kSlowResumeMs ? health.writable || health.missing.empty()
                                                 : health.writable && health.missing.empty();
  if (!ready && elapsed_ms < kResumeTimeoutMs) return;
  resume_cause_.clear();
  activity_.RecordUse(now_ms);
  Enter(PauseState::kRunning);
  if (std::exchange(status_.paused_us, 0) != 0 && ready) {
    ++status_.resumes;
    status_.last_resume_ms = elapsed_ms;
    log::Info("cluster {}: resumed in {} ms", parts_.config.id, elapsed_ms);
    hooks_.record_event("resumed");
  }
  AnswerAll(resume_requests_,
            ready ? OkStatus()
                  : Unavailable("cluster {} has not resumed within {} s: {}", parts_.config.id,
                                kResumeTimeoutMs / 1000, health.reasons.front().text));
}

}  // namespace sixfold::control
