#include "core/postgres/server.h"

#include <csignal>

#include "core/base/log.h"

namespace sixfold::postgres {
namespace {

constexpr uint64_t kLeaseCheckUs = 20'000;
constexpr uint64_t kCertificateCheckUs = 1'000'000;
/// A postmaster counts as hung after this multiple of `hang_after_ms`. It can be slow to fork.
constexpr uint64_t kPostmasterHangFactor = 10;

}  // namespace

Status Server::Start() {
  ASSIGN_OR_RETURN(const Account account, SandboxAccount());
  RETURN_IF_ERROR(state_.Open(cluster_, self_.id));
  instance_.emplace(cluster_, self_, clock_, account, state_.status_page().page(),
                    [this] { loop_.Post([this] { OnPostmasterEnd(); }); });
  RETURN_IF_ERROR(instance_->OpenReader());
  sessions_.emplace(loop_, clock_, state_.status_page());
  RETURN_IF_ERROR(clients_.emplace(loop_, *instance_, state_, *sessions_).Listen());
  requests_.emplace(ControlRequests::Dependencies{loop_, clock_, *instance_, state_, *sessions_,
                                                  std::bind_front(&Server::Stop, this)});
  ASSIGN_OR_RETURN(control_, topology::ControlServer::Open(
                                 loop_, cluster_.ControlSocket(self_.id),
                                 std::bind_front(&ControlRequests::Serve, &*requests_)));
  WatchTimersAndSignals();
  state_.SetReady();
  log::Info("ready to be promoted");
  return OkStatus();
}

void Server::WatchTimersAndSignals() {
  for (const int number : {SIGTERM, SIGINT})
    watches_.push_back(loop_.OnSignal(number, [this] { Stop([] {}); }));
  watches_.push_back(loop_.Every(kCertificateCheckUs, [this] { CheckCertificate(); }));
  Tick();
}

void Server::CheckCertificate() {
  if (!instance_->is_writer() || std::exchange(is_checking_certificate_, true)) return;
  const auto check = [this] {
    if (const Status followed = instance_->FollowCertificate(); !followed.ok())
      log::Warning("PostgreSQL keeps its previous certificate: {}", MessageOf(followed));
  };
  certificate_checker_.Run(check, [this] { is_checking_certificate_ = false; });
}

int Server::Run() {
  loop_.Run();
  if (exit_status_ == 0) instance_->RemoveWorkDirectory();
  return *exit_status_;
}

void Server::Tick() {
  state_.Publish(*instance_);
  uint64_t period_us = tick_pace_.NextPeriodUs(state_.status_page().page());
  if (Postmaster* const postmaster = instance_->postmaster()) {
    if (postmaster->end()) return OnPostmasterEnd();
    if (const Status problem = CheckWriter(*postmaster); !problem.ok()) return Finish(problem);
    if (cluster_.is_multi_host()) period_us = std::min(period_us, kLeaseCheckUs);
  }
  tick_ = loop_.After(period_us, [this] { Tick(); });
}

Status Server::CheckWriter(Postmaster& postmaster) {
  if (instance_->fenced()) return Aborted("another instance has become the writer");
  const uint64_t now_ms = clock_.MonotonicMillis();
  const uint64_t lapsed_ms = now_ms - std::min(now_ms, instance_->lease_end_ms());
  if (lapsed_ms > cluster_.settings.quorum_loss_timeout_ms)
    return Unavailable("this instance has reached too few copies for {} ms", lapsed_ms);
  if (std::exchange(is_suspended_, lapsed_ms > 0) != is_suspended_) {
    postmaster.sandbox().Signal(is_suspended_ ? SIGSTOP : SIGCONT);
    log::Info("{}", is_suspended_ ? "suspending PostgreSQL, because the writer's lease has lapsed"
                                  : "resuming PostgreSQL");
  }
  if (is_suspended_) sessions_->ResetStall();
  if (sessions_->StalledMs() > kPostmasterHangFactor * cluster_.settings.hang_after_ms)
    return Unavailable("the postmaster has accepted no client for {} ms", sessions_->StalledMs());
  return OkStatus();
}

void Server::Stop(std::function<void()> then) {
  after_stop_.push_back(std::move(then));
  if (state_.shutting_down()) return;
  state_.BeginShutdown();
  // The exit of this process kills a PostgreSQL that is still recovering.
  if (instance_->postmaster() == nullptr) return Finish(OkStatus());
  instance_->postmaster()->sandbox().Signal(SIGINT);  // This requests a fast shutdown.
}

void Server::OnPostmasterEnd() {
  // The end of a PostgreSQL that is still starting fails the promotion instead.
  const Postmaster* const postmaster = instance_->postmaster();
  if (postmaster == nullptr || !postmaster->end()) return;
  const Status end = *postmaster->end();
  if (end.ok() && !state_.shutting_down()) return Finish(Aborted("PostgreSQL has shut down"));
  Finish(end);
}

void Server::Finish(const Status& reason) {
  if (exit_status_) return;
  exit_status_ = reason.ok() ? 0 : 1;
  if (Postmaster* const postmaster = instance_->postmaster()) postmaster->sandbox().Kill();
  state_.BeginShutdown();
  if (!reason.ok()) log::Warning("giving up the writer role: {}", MessageOf(reason));
  log::Info("stopping");
  for (const auto& then : after_stop_) then();
  loop_.Post([this] { loop_.Stop(); });  // The replies are sent first.
}

}  // namespace sixfold::postgres
