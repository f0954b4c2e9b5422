#include "core/control/cluster/pause/pause_controller.h"

#include "core/base/log.h"
#include "core/cluster/config/feature_conflicts.h"
#include "core/cluster/messages/proxy_commands.h"
#include "core/control/cluster/backup/backup_monitor.h"
#include "core/control/cluster/failover/election.h"
#include "core/control/cluster/pause/pause_preparation.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/host/peers/storage_daemons.h"
#include "core/control/host/peers/topology_store.h"
#include "core/control/host/supervisor/endpoint_sockets.h"
#include "core/control/host/supervisor/supervisor.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kPauseRetryMs = 1'000;
constexpr uint64_t kRequestedPauseRetryMs = 50;
/// A requested pause outwaits brief obstacles, such as a connection that is being closed.
constexpr uint64_t kRequestedPauseTimeoutMs = 5'000;
constexpr uint64_t kHoldProxyTimeoutMs = 2'000;
constexpr uint64_t kRemotePauseTimeoutMs = 120'000;
/// After this time, a resume is complete without its readers, and missing processes are reported.
constexpr uint64_t kSlowResumeMs = 10'000;
constexpr uint64_t kResumeTimeoutMs = 60'000;

/// Asks the leader to pause the cluster.
struct PauseCommand {
  static constexpr char kCommand[] = "pause";
};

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
      started_us_(parts_.clock.WallMicros()),
      protocol_(parts_.clock, *this, record.has_value()) {
  parts_.peers.AddCommand<PauseStepCommand>([this](const auto& command, const Call::Done& answer) {
    protocol_.Handle(command, ReplyOnSuccess(answer, "{}"));
  });
  parts_.peers.AddCommand<PauseCommand>([this](const auto&, const Call::Done& answer) {
    if (!parts_.store.is_leader())
      return answer(Unavailable("it is no longer the leader; try again"));
    Pause(ReplyOnSuccess(answer, "{}"));
  });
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
  status_.enabled = parts_.config.serverless && parts_.config.serverless->pauses();
  protocol_.Poll();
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
  for (const std::string& host : parts_.peers.Names()) {
    const HostReport* const report = parts_.peers.report(host);
    if (report != nullptr && report->is_leader && state() == PauseState::kRunning)
      status.obstacle = report->pause.obstacle;
  }
  return status;
}

PauseReport PauseController::Report() const {
  return {protocol_.running(), parts_.clock.MonotonicMillis() - activity_.used_ms(),
          status_.obstacle};
}

// Pausing.

void PauseController::Pause(StatusCallback done) {
  if (state() == PauseState::kPaused) return done(OkStatus());
  if (const Status allowed = CheckConfigAllowsPause(parts_.config); !allowed.ok())
    return done(WithContext(allowed, fmt::format("cluster {} cannot pause", parts_.config.id)));
  if (!parts_.store.is_leader()) return ForwardPause(done);
  pause_requests_.push_back(std::move(done));
  request_deadline_ms_ = parts_.clock.MonotonicMillis() + kRequestedPauseTimeoutMs;
  next_attempt_ms_ = 0;
}

void PauseController::ForwardPause(const StatusCallback& done) {
  if (!parts_.store.has_leader())
    return done(
        Unavailable("cluster {} cannot pause while no host is the leader; see `sixfoldctl status`",
                    parts_.config.id));
  parts_.peers.CallHost(
      parts_.store.leader(), EncodeCommand(PauseCommand{}), kRemotePauseTimeoutMs,
      [done](const StatusOr<std::string>& reply) {
        const Status& status = reply.status();
        done(IsAnswerOfHost(status) ? FailedPrecondition("{}", MessageOf(status)) : status);
      });
}

PauseController::Hold PauseController::KeepRunning() {
  AbandonPreparation();
  if (!parts_.supervisor.suspended()) protocol_.Wake();
  return hold_;
}

void PauseController::PollRunning(uint64_t now_ms) {
  if (hold_.use_count() > 1) activity_.RecordUse(now_ms);
  if (activity_.Observe(now_ms)) AbandonPreparation();
  if (preparation_ != nullptr || protocol_.coordinating() || now_ms < next_attempt_ms_) return;
  if (!IsIdle(now_ms) && pause_requests_.empty()) return status_.obstacle.clear();
  if (const Status possible = CheckCanPause(); !possible.ok()) return Postpone(possible);
  if (parts_.store.is_leader()) {
    preparation_ = std::make_unique<PausePreparation>(
        parts_, std::bind_front(&PauseController::OnPrepared, this));
    return;
  }
  status_.obstacle.clear();
  next_attempt_ms_ = now_ms + kPauseRetryMs;
  AnswerAll(pause_requests_, Unavailable("this host is no longer the leader; try again"));
}

bool PauseController::IsIdle(uint64_t now_ms) const {
  if (!status_.enabled) return false;
  uint64_t idle_ms = now_ms - std::min(now_ms, activity_.used_ms());
  for (const std::string& host : parts_.peers.Names())
    if (const HostReport* const report = parts_.peers.report(host))
      idle_ms = std::min(idle_ms, report->pause.idle_ms);
  return idle_ms >= parts_.config.serverless->pause_after_s * 1000;
}

Status PauseController::CheckCanPause() const {
  RETURN_IF_ERROR(CheckConfigAllowsPause(parts_.config));
  if (parts_.supervisor.replicator().settings())
    RETURN_IF_ERROR(CheckCompatible({Feature::kGlobalMember}, Feature::kPause));
  if (const uint64_t sessions = activity_.sessions(); sessions > 0)
    return FailedPrecondition("it has {} open connection{}", sessions, sessions == 1 ? "" : "s");
  if (hold_.use_count() > 1) return FailedPrecondition("an administrative request is using it");
  const bool is_leader = parts_.store.is_leader();  // The backup runs on the leader.
  RETURN_IF_ERROR(CheckNoBackgroundWork(parts_.config.id, hooks_.check_health(),
                                        is_leader ? parts_.backup.Describe() : BackupStatus(),
                                        parts_.operations, started_us_));
  if (!is_leader) return OkStatus();
  for (const std::string& host : parts_.peers.Names()) {
    const HostReport* const report = parts_.peers.report(host);
    if (report == nullptr) return FailedPrecondition("host {} is unreachable", host);
    if (!report->pause.obstacle.empty())
      return FailedPrecondition("host {}: {}", host, report->pause.obstacle);
  }
  return OkStatus();
}

void PauseController::AbandonPreparation() {
  if (preparation_ != nullptr) Postpone(FailedPrecondition("it is in use"));
}

void PauseController::Postpone(const Status& obstacle) {
  preparation_.reset();
  const uint64_t now_ms = parts_.clock.MonotonicMillis();
  status_.obstacle = MessageOf(obstacle);
  next_attempt_ms_ = now_ms + (pause_requests_.empty() ? kPauseRetryMs : kRequestedPauseRetryMs);
  if (now_ms >= request_deadline_ms_)
    AnswerAll(pause_requests_, FailedPrecondition("cluster {} cannot pause: {}", parts_.config.id,
                                                  status_.obstacle));
}

void PauseController::OnPrepared(const Status& prepared) {
  if (!prepared.ok()) return Postpone(prepared);
  preparation_.reset();
  protocol_.Coordinate(parts_.config.this_host,
                       std::bind_front(&PauseController::OnAttemptFinished, this));
}

void PauseController::OnAttemptFinished(const Status& paused) {
  if (paused.ok()) return AnswerAll(pause_requests_, OkStatus());
  if (state() == PauseState::kRunning) return Postpone(paused);
  log::Info("cluster {}: the pause was cancelled: {}", parts_.config.id, MessageOf(paused));
  AnswerAll(pause_requests_, FailedPrecondition("the pause of cluster {} was cancelled: {}",
                                                parts_.config.id, MessageOf(paused)));
}

void PauseController::HoldProxy(StatusCallback done) {
  if (state() != PauseState::kRunning) return done(FailedPrecondition("it is still resuming"));
  AbandonPreparation();
  Enter(PauseState::kPausing);
  const auto check = [this, done = std::move(done)](const StatusOr<std::string>& reply) {
    if (!reply.ok()) return done(WithContext(reply.status(), "the proxy is unreachable"));
    if (!StatusOfReply(reply).ok())
      return done(FailedPrecondition("the proxy is serving a client"));
    // The proxy may have handed off a client just before it was held.
    const uint64_t now_ms = parts_.clock.MonotonicMillis();
    for (const auto& instance : parts_.supervisor.instances()) instance->Poll(now_ms);
    done(activity_.Observe(now_ms) ? FailedPrecondition("it is in use") : CheckCanPause());
  };
  proxy_call_ = Call::OnSocket(parts_.loop, parts_.config.ProxyControlSocket(),
                               EncodeCommand(messages::HoldCommand{}), kHoldProxyTimeoutMs, check);
}

void PauseController::Confirm(StatusCallback done) {
  confirmation_ = RequestResumeTime(
      parts_, [this, done = std::move(done)](const StatusOr<int64_t>& resume_at_us) {
        status_.resume_at_us = resume_at_us.value_or(0);
        done(resume_at_us.status());
      });
}

void PauseController::StopInstances(StatusCallback done) {
  if (parts_.supervisor.stopping()) return done(Unavailable("the cluster is shutting down"));
  log::Info("cluster {}: pausing", parts_.config.id);
  status_.obstacle.clear();
  AwaitClient();
  parts_.supervisor.Suspend([done = std::move(done)] { done(OkStatus()); });
}

void PauseController::StopStorage(const std::optional<PauseRecord>& agreed,
                                  ResultCallback<PauseRecord> done) {
  if (parts_.supervisor.stopping()) return done(Unavailable("the cluster is shutting down"));
  parts_.supervisor.SuspendStorage([=, this, instances_stopped_us = parts_.clock.WallMicros()] {
    const StatusOr<PauseRecord> record = MakeRecord(agreed, instances_stopped_us);
    const Status stored = record.ok() ? StorePauseRecord(parts_.state, *record) : record.status();
    if (!stored.ok()) return done(stored);
    ++status_.pauses;
    EnterPaused(*record);
    log::Info("cluster {}: paused", parts_.config.id);
    hooks_.record_event("paused");
    done(record);
  });
}

StatusOr<PauseRecord> PauseController::MakeRecord(const std::optional<PauseRecord>& agreed,
                                                  int64_t instances_stopped_us) {
  if (!resume_cause_.empty()) return Aborted("it is needed for {}", resume_cause_);
  const int64_t now_us = parts_.clock.WallMicros();
  if (!agreed) {
    RETURN_IF_ERROR(parts_.backup.CheckCoversTime(instances_stopped_us));
    return PauseRecord{now_us, status_.resume_at_us, parts_.storage.monitor().SaveReplies(),
                       parts_.backup.SaveReport()};
  }
  PauseRecord record = *agreed;  // Its times are converted, because this host's clock may be wrong.
  if (record.resume_at_us != 0) record.resume_at_us += now_us - record.paused_us;
  record.paused_us = now_us;
  return record;
}

void PauseController::EnterPaused(const PauseRecord& record) {
  status_.state = PauseState::kPaused;
  parts_.storage.monitor().set_paused(true);
  status_.paused_us = record.paused_us;
  status_.resume_at_us = record.resume_at_us;
  parts_.backup.RestoreReport(record.backup);
  CheckOtherHosts();
}

// The other hosts.

void PauseController::CheckOtherHosts() {
  Health health;
  ReportPausedHosts(parts_.config, parts_.peers, &health);
  parts_.sockets.set_ready(health.writable);
  parts_.backup.SetPaused(!health.degraded());  // Unreachable hosts may have resumed.
}

void PauseController::Broadcast(const PauseStepCommand& command, StatusCallback done) {
  parts_.peers.CallHosts(parts_.peers.Names(), EncodeCommand(command), kRemotePauseTimeoutMs,
                         /*retries=*/0, [done = std::move(done)](const HostReplies& replies) {
                           Status first;
                           for (const auto& [host, reply] : replies) first.Update(reply.status());
                           done(first);
                         });
}

bool PauseController::IsReachable(const std::string& host) const {
  return host == parts_.config.this_host || parts_.peers.report(host) != nullptr;
}

bool PauseController::AnotherHostRuns(uint64_t since_ms) const {
  return std::ranges::any_of(parts_.peers.Names(), [&](const std::string& host) {
    const HostReport* const report = parts_.peers.report(host);
    return report != nullptr && report->pause.is_running &&
           parts_.peers.report_requested_ms(host) > since_ms;
  });
}

// Resuming.

void PauseController::AwaitClient() {
  parts_.sockets.AwaitClient(
      [this](const std::string& endpoint) { RequestResume("a client of endpoint " + endpoint); });
}

void PauseController::PollPaused() {
  CheckOtherHosts();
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
  protocol_.Wake();
}

void PauseController::Run() {
  if (parts_.supervisor.stopping() || state() == PauseState::kResuming) return;
  status_.resume_at_us = 0;
  if (parts_.supervisor.suspended()) return Resume();
  proxy_call_ = Call::OnSocket(parts_.loop, parts_.config.ProxyControlSocket(),
                               EncodeCommand(messages::ReleaseCommand{}), kHoldProxyTimeoutMs,
                               [](const auto&) {});
  resume_cause_.clear();
  Enter(PauseState::kRunning);
  AnswerAll(resume_requests_, OkStatus());
}

void PauseController::Resume() {
  if (state() == PauseState::kPaused) {
    log::Info("cluster {}: resuming for {}", parts_.config.id,
              resume_cause_.empty() ? "another host" : resume_cause_);
    DeletePauseRecord(parts_.state);  // It is durable before the first process starts.
    parts_.backup.SetPaused(false);
  }
  started_us_ = parts_.clock.WallMicros();
  parts_.sockets.set_ready(true);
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
