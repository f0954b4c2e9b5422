#include "core/cluster/topology/fork_coordinator.h"

#include <absl/strings/str_join.h>

#include <algorithm>

namespace sixfold::topology {
namespace {

constexpr uint64_t kCopiesToOpenClone = 4;
constexpr uint64_t kForkPrepareTimeoutMs = 5'000;
constexpr uint64_t kForkLocateTimeoutMs = 10'000;
constexpr uint64_t kForkSeedTimeoutMs = 600'000;  // It includes a checkpoint.
constexpr uint64_t kForkAbortTimeoutMs = 30'000;
constexpr uint64_t kForkRetryForMs = 30'000;
constexpr uint64_t kForkRetryDelayUs = 300'000;

bool IsTransientForkError(const Status& status) {
  return absl::IsUnavailable(status) || absl::IsAborted(status) || absl::IsDeadlineExceeded(status);
}

}  // namespace

ForkCoordinator::ForkCoordinator(TaskLoop& loop, const Clock& clock, ForkTarget target,
                                 std::vector<Az> azs, Send send, Done done)
    : loop_(loop),
      clock_(clock),
      target_(std::move(target)),
      send_(std::move(send)),
      done_(std::move(done)),
      retry_until_ms_(clock.MonotonicMillis() + kForkRetryForMs),
      attempt_(static_cast<uint64_t>(clock.WallMicros())) {
  for (Az& az : azs) participants_.push_back({std::move(az)});
  timer_ = loop_.After(1, [this] { Prepare(); });
}

void ForkCoordinator::RunStep(ForkStep step, uint64_t timeout_ms, void (ForkCoordinator::*next)()) {
  step_ = step;
  unanswered_ = std::make_shared<size_t>(0);
  const auto end_step = [this, next] {
    unanswered_.reset();
    const TaskLoop::Timer timeout = std::move(timer_);
    (this->*next)();
  };
  for (size_t i = 0; i < participants_.size(); ++i) {
    Participant& az = participants_[i];
    if (!az.prepared) continue;
    ++*unanswered_;
    RecordReply(az, DeadlineExceeded("no reply within {} s", timeout_ms / 1'000));
    send_(i, EncodeForkRequest({step, attempt_, target_, result_.point}), timeout_ms,
          [this, &az, end_step, weak = std::weak_ptr(unanswered_)](const auto& text) {
            if (weak.expired()) return;
            RecordReply(az, text);
            if (--*unanswered_ == 0 || (step_ == ForkStep::kLocate && az.reply.ok())) end_step();
          });
  }
  timer_ = loop_.After(*unanswered_ == 0 ? 1 : timeout_ms * 1'000, end_step);
}

void ForkCoordinator::RecordReply(Participant& az, const StatusOr<std::string>& text) {
  az.reached = text.ok();
  az.reply = text.ok() ? ParseForkReply(*text) : Unavailable("{}", MessageOf(text.status()));
  if (!az.reply.ok()) az.reply = WithContext(az.reply.status(), "storage in " + az.name);
}

void ForkCoordinator::Prepare() {
  ++attempt_;
  result_ = {};
  for (Participant& az : participants_) az.prepared = true;
  RunStep(ForkStep::kPrepare, kForkPrepareTimeoutMs, &ForkCoordinator::OnPrepared);
}

void ForkCoordinator::OnPrepared() {
  Status refusal;
  for (Participant& az : participants_) {
    az.prepared = az.reply.ok() && az.reply->copies > 0;
    if (az.reply.ok()) {
      az.may_hold_copy = false;
      result_.copies += az.reply->copies;
      result_.point.lsn = std::max(result_.point.lsn, az.reply->point.lsn);
    } else if (az.reached || az.may_hold_copy) {
      refusal.Update(az.reply.status());
    } else {
      result_.warnings.emplace_back(MessageOf(az.reply.status()));
    }
  }
  refusal.Update(CheckCopies(absl::StrJoin(result_.warnings, "; ")));
  if (!refusal.ok()) return Abort(refusal);
  RunStep(ForkStep::kLocate, kForkLocateTimeoutMs, &ForkCoordinator::OnLocated);
}

void ForkCoordinator::OnLocated() {
  Status failure;
  for (const Participant& az : participants_) {
    if (!az.prepared) continue;
    failure.Update(az.reply.status());
    if (!az.reply.ok()) continue;
    result_.point = az.reply->point;
    for (Participant& each : participants_) each.may_hold_copy = each.prepared;
    return RunStep(ForkStep::kSeed, kForkSeedTimeoutMs, &ForkCoordinator::OnSeeded);
  }
  Abort(failure);
}

void ForkCoordinator::OnSeeded() {
  Status failure;
  result_.copies = 0;
  for (const Participant& az : participants_) {
    if (!az.prepared) continue;
    failure.Update(az.reply.status());
    if (!az.reply.ok()) continue;
    result_.copies += az.reply->copies;
    if (!az.reply->warning.empty()) result_.warnings.push_back(az.reply->warning);
  }
  failure.Update(CheckCopies(absl::StrJoin(result_.warnings, "; ")));
  if (!failure.ok()) return Abort(failure);
  std::exchange(done_, nullptr)(ForkResult(result_));
}

Status ForkCoordinator::CheckCopies(const std::string& warnings) const {
  if (result_.copies >= kCopiesToOpenClone) return OkStatus();
  return Unavailable(
      "a clone needs {} healthy copies, but only {} are available{}; see sixfoldctl status",
      kCopiesToOpenClone, result_.copies, warnings.empty() ? "" : " (" + warnings + ")");
}

void ForkCoordinator::Abort(const Status& reason) {
  failure_ = reason;
  RunStep(ForkStep::kAbort, kForkAbortTimeoutMs, &ForkCoordinator::OnAborted);
}

void ForkCoordinator::OnAborted() {
  for (Participant& az : participants_) {
    if (az.prepared && az.reply.ok()) az.may_hold_copy = false;
  }
  if (!IsTransientForkError(failure_) || clock_.MonotonicMillis() >= retry_until_ms_)
    return std::exchange(done_, nullptr)(Status(failure_));
  // The delay varies, so that the forks for two clones do not keep refusing each other.
  const uint64_t delay_us = kForkRetryDelayUs + attempt_ * attempt_ % kForkRetryDelayUs;
  timer_ = loop_.After(delay_us, [this] { Prepare(); });
}

}  // namespace sixfold::topology
