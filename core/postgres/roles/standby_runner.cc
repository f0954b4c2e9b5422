#include "core/postgres/roles/standby_runner.h"

#include "core/base/log.h"
#include "core/postgres/roles/replication_password.h"

namespace sixfold::postgres {
namespace {

constexpr int64_t kAwaitWriterUs = 100'000;
constexpr int64_t kRetryFailedStartUs = 5'000'000;
constexpr uint64_t kRecentObservationUs = 1'000'000;

}  // namespace

StandbyRunner::StandbyRunner(const Standby::Dependencies& dependencies, PrepareLaunch prepare,
                             int64_t delay_us)
    : parts_(dependencies), prepare_(std::move(prepare)) {
  parts_.status.observed_us = parts_.clock.MonotonicNanos() / 1000;
  thread_ = BackgroundThread([this, delay_us] {
    for (int64_t pause_us = delay_us; stop_.Sleep(pause_us);) pause_us = RunOnce();
  });
}

StandbyRunner::~StandbyRunner() {
  stop_.End(OkStatus());
  Suspend();
}

int64_t StandbyRunner::RunOnce() {
  if (!Register(nullptr) || !ReadReplicationPassword(parts_.reader, parts_.volume).ok())
    return kAwaitWriterUs;
  StatusOr<Launch> launch = prepare_();
  std::optional<Standby> standby;
  if (launch.ok()) standby.emplace(parts_, std::move(*launch));
  const Status end = standby && Register(&*standby) ? standby->Run() : launch.status();
  is_first_start_ = false;
  parts_.status.overlay_bytes = 0;
  if (!Register(nullptr)) return kAwaitWriterUs;
  if (standby && standby->has_served()) {
    log::Warning("restarting PostgreSQL: {}", MessageOf(end));
    ++parts_.status.restarts;
    return 0;
  }
  log::Error("this reader cannot serve clients, because PostgreSQL has not started: {}",
             MessageOf(end));
  return kRetryFailedStartUs;
}

/// Returns false while the runner is suspended.
bool StandbyRunner::Register(Standby* standby) {
  MutexLock lock(mutex_);
  standby_ = is_suspended_ ? nullptr : standby;
  return !is_suspended_;
}

void StandbyRunner::Suspend() {
  MutexLock lock(mutex_);
  is_suspended_ = true;
  if (standby_ != nullptr) standby_->Kill(Aborted("the instance is changing its role"));
}

void StandbyRunner::Resume() {
  MutexLock lock(mutex_);
  is_suspended_ = false;
}

void StandbyRunner::Restart(const Status& reason) {
  MutexLock lock(mutex_);
  if (standby_ != nullptr) standby_->Kill(reason);
}

void StandbyRunner::Signal(int number) {
  MutexLock lock(mutex_);
  if (standby_ != nullptr) standby_->Signal(number);
}

uint64_t StandbyRunner::LagMicros() const {
  const uint64_t observed_us = parts_.status.observed_us, lag_us = parts_.status.lag_us;
  const uint64_t age_us = parts_.clock.MonotonicNanos() / 1000 - observed_us;
  return age_us > kRecentObservationUs ? lag_us + age_us : lag_us;
}

}  // namespace sixfold::postgres
