#include "core/postgres/server.h"

#include <csignal>

#include "core/base/log.h"
#include "core/cluster/topology/topology.h"

namespace sixfold::postgres {
namespace {

constexpr uint64_t kLeaseCheckUs = 20'000;
constexpr uint64_t kMaintenanceUs = 1'000'000;
constexpr uint64_t kAdmissionCheckMs = 10'000;
constexpr uint64_t kMaxStandbyWaitMs = 10'000;
constexpr int64_t kAwaitPromotionUs = 1'000'000;
constexpr uint64_t kMaxStandbyLagUs = 60'000'000;  // Aurora restarts a reader at this lag too.
/// A postmaster counts as hung after this multiple of `hang_after_ms`. It can be slow to fork.
constexpr uint64_t kPostmasterHangFactor = 10;

bool HasOtherWriter(const ClusterConfig& cluster, const std::string& self) {
  const auto record = topology::ReadTopology(cluster.TopologyFile());
  return record.ok() && !record->writer.empty() && record->writer != self;
}

}  // namespace

Status Server::Start() {
  ASSIGN_OR_RETURN(const Account account, SandboxAccount());
  RETURN_IF_ERROR(state_.Open(cluster_, self_.id));
  instance_.emplace(cluster_, self_, clock_, account, state_.status_page().page(),
                    [this] { loop_.Post([this] { OnPrimaryEnd(); }); });
  RETURN_IF_ERROR(instance_->OpenReader());
  sessions_.emplace(loop_, clock_, state_.status_page(), instance_->channel());
  RETURN_IF_ERROR(clients_.emplace(loop_, *instance_, state_, *sessions_).Listen());
  requests_.emplace(ControlRequests::Dependencies{loop_, clock_, *instance_, state_, *sessions_,
                                                  std::bind_front(&Server::Stop, this)});
  ASSIGN_OR_RETURN(control_, topology::ControlServer::Open(
                                 loop_, cluster_.ControlSocket(self_.id),
                                 std::bind_front(&ControlRequests::Serve, &*requests_)));
  StartStandby();
  WatchTimersAndSignals();
  return OkStatus();
}

/// If the cluster has no writer, this instance may be promoted next, which a standby would delay.
void Server::StartStandby() {
  const bool has_writer = HasOtherWriter(cluster_, self_.id);
  instance_->StartStandby(clients_->replication_port(), has_writer ? 0 : kAwaitPromotionUs);
  ready_by_ms_ = has_writer ? clock_.MonotonicMillis() + kMaxStandbyWaitMs : 0;
}

void Server::AnnounceReadiness() {
  if (!ready_by_ms_) return;
  if (clock_.MonotonicMillis() < *ready_by_ms_ && instance_->standby().is_first_start() &&
      HasOtherWriter(cluster_, self_.id))
    return;
  ready_by_ms_.reset();
  if (state_.accepts_clients()) state_.SetReady();
  log::Info("ready");
}

void Server::WatchTimersAndSignals() {
  for (const int number : {SIGTERM, SIGINT})
    watches_.push_back(loop_.OnSignal(number, [this] { Stop([] {}); }));
  watches_.push_back(loop_.Every(kMaintenanceUs, [this] { StartMaintenance(); }));
  Tick();
}

void Server::StartMaintenance() {
  if (!std::exchange(is_maintaining_, true))
    maintainer_.Run([this] { Maintain(); }, [this] { is_maintaining_ = false; });
}

void Server::Maintain() {
  if (!instance_->is_serving() || state_.shutting_down()) return;
  if (const Status followed = instance_->FollowCertificate(); !followed.ok())
    log::Warning("PostgreSQL keeps its previous certificate: {}", MessageOf(followed));
  if (const Status published = instance_->PublishInstances(); !published.ok())
    log::Warning("aurora_replica_status() is out of date: {}", MessageOf(published));
  if (Primary* const primary = instance_->primary()) AdmitReaders(*primary);
}

void Server::AdmitReaders(Primary& primary) {
  if (clock_.MonotonicMillis() < next_admission_ms_) return;
  next_admission_ms_ = clock_.MonotonicMillis() + kAdmissionCheckMs;
  auto session = instance_->OpenSession(kAdmissionCheckMs);
  const Status admitted = session.ok() ? primary.AdmitReaders(*session) : session.status();
  if (!admitted.ok() && !state_.shutting_down())
    log::Warning("cannot check that the readers may log in: {}", MessageOf(admitted));
}

int Server::Run() {
  loop_.Run();
  if (exit_status_ == 0) instance_->RemoveWorkDirectory();
  return *exit_status_;
}

void Server::Tick() {
  state_.Publish(*instance_);
  state_.status_page().page().engine_down = !instance_->is_serving();
  uint64_t period_us = tick_pace_.NextPeriodUs(state_.status_page().page());
  AnnounceReadiness();
  if (Primary* const primary = instance_->primary()) {
    if (primary->end()) return OnPrimaryEnd();
    if (!std::exchange(has_been_promoted_, true)) StartMaintenance();  // It admits the readers.
    if (const Status problem = CheckWriter(*primary); !problem.ok()) return Finish(problem);
    if (cluster_.is_multi_host()) period_us = std::min(period_us, kLeaseCheckUs);
  } else if (const Status problem = CheckReader(); !problem.ok()) {
    instance_->standby().Restart(problem);
  }
  tick_ = loop_.After(period_us, [this] { Tick(); });
}

Status Server::CheckWriter(Primary& primary) {
  if (instance_->fenced()) return Aborted("another instance has become the writer");
  const uint64_t now_ms = clock_.MonotonicMillis();
  const uint64_t lapsed_ms = now_ms - std::min(now_ms, instance_->lease_end_ms());
  if (lapsed_ms > cluster_.settings.quorum_loss_timeout_ms)
    return Unavailable("this instance has reached too few copies for {} ms", lapsed_ms);
  if (std::exchange(is_suspended_, lapsed_ms > 0) != is_suspended_) {
    primary.sandbox().Signal(is_suspended_ ? SIGSTOP : SIGCONT);
    log::Info("{}", is_suspended_ ? "suspending PostgreSQL, because the writer's lease has lapsed"
                                  : "resuming PostgreSQL");
  }
  return CheckPostmasterAccepts();
}

Status Server::CheckReader() {
  if (instance_->is_serving() && instance_->standby().LagMicros() > kMaxStandbyLagUs)
    return Unavailable("it is more than {} s behind the writer", kMaxStandbyLagUs / 1'000'000);
  return CheckPostmasterAccepts();
}

Status Server::CheckPostmasterAccepts() {
  if (is_suspended_ || !instance_->is_serving()) sessions_->ResetStall();
  if (sessions_->StalledMs() > kPostmasterHangFactor * cluster_.settings.hang_after_ms)
    return Unavailable("the postmaster has accepted no client for {} ms", sessions_->StalledMs());
  return OkStatus();
}

void Server::Stop(std::function<void()> then) {
  after_stop_.push_back(std::move(then));
  if (state_.shutting_down()) return;
  state_.BeginShutdown();
  // The exit of this process kills a standby, and a primary that is still recovering.
  if (instance_->primary() == nullptr) return Finish(OkStatus());
  instance_->primary()->sandbox().Signal(SIGINT);  // This requests a fast shutdown.
}

void Server::OnPrimaryEnd() {
  // The end of a PostgreSQL that is still starting fails the promotion instead.
  const Primary* const primary = instance_->primary();
  if (primary == nullptr || !primary->end()) return;
  const Status end = *primary->end();
  if (end.ok() && !state_.shutting_down()) return Finish(Aborted("PostgreSQL has shut down"));
  Finish(end);
}

void Server::Finish(const Status& reason) {
  if (exit_status_) return;
  exit_status_ = reason.ok() ? 0 : 1;
  if (Primary* const primary = instance_->primary()) primary->sandbox().Kill();
  instance_->standby().Suspend();
  state_.BeginShutdown();
  if (!reason.ok()) log::Warning("giving up the writer role: {}", MessageOf(reason));
  log::Info("stopping");
  for (const auto& then : after_stop_) then();
  loop_.Post([this] { loop_.Stop(); });  // The replies are sent first.
}

}  // namespace sixfold::postgres
