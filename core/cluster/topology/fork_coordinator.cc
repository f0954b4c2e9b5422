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
                                 std::vector<Node> nodes, Send send, Done done)
    : loop_(loop),
      clock_(clock),
      target_(std::move(target)),
      send_(std::move(send)),
      done_(std::move(done)),
      retry_until_ms_(clock.MonotonicMillis() + kForkRetryForMs),
      attempt_(static_cast<uint64_t>(clock.WallMicros())) {
  for (Node& node : nodes) participants_.push_back({std::move(node)});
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
    Participant& node = participants_[i];
    if (!node.prepared || (step == ForkStep::kLocate && !node.first)) continue;
    ++*unanswered_;
    RecordReply(node, DeadlineExceeded("no reply within {} s", timeout_ms / 1'000));
    send_(i, EncodeForkRequest({step, attempt_, target_, result_.point}), timeout_ms,
          [this, &node, end_step, weak = std::weak_ptr(unanswered_)](const auto& text) {
            if (weak.expired()) return;
            RecordReply(node, text);
            if (--*unanswered_ == 0 || (step_ == ForkStep::kLocate && node.reply.ok())) end_step();
          });
  }
  timer_ = loop_.After(*unanswered_ == 0 ? 1 : timeout_ms * 1'000, end_step);
}

void ForkCoordinator::RecordReply(Participant& node, const StatusOr<std::string>& text) {
  node.reached = text.ok();
  node.reply = text.ok() ? ParseForkReply(*text) : Unavailable("{}", MessageOf(text.status()));
  if (!node.reply.ok()) node.reply = WithContext(node.reply.status(), "storage in " + node.name);
}

void ForkCoordinator::Prepare() {
  ++attempt_;
  result_ = {};
  for (Participant& node : participants_) node.prepared = true;
  RunStep(ForkStep::kPrepare, kForkPrepareTimeoutMs, &ForkCoordinator::OnPrepared);
}

void ForkCoordinator::OnPrepared() {
  Status refusal;
  for (Participant& node : participants_) {
    node.prepared = node.reply.ok() && node.reply->copies > 0;
    if (node.reply.ok()) {
      node.may_hold_copy = false;
      result_.point.lsn = std::max(result_.point.lsn, node.reply->point.lsn);
      if (node.reply->owners.empty() && !std::ranges::all_of(participants_, &Node::first))
        refusal.Update(FailedPrecondition(
            "storage node {} runs an older release; run `sixfoldctl upgrade start`", node.name));
    } else if (node.reached || node.may_hold_copy) {
      refusal.Update(node.reply.status());
    } else {
      result_.warnings.emplace_back(MessageOf(node.reply.status()));
    }
  }
  refusal.Update(CountCopies());
  if (!refusal.ok()) return Abort(refusal);
  RunStep(ForkStep::kLocate, kForkLocateTimeoutMs, &ForkCoordinator::OnLocated);
}

void ForkCoordinator::OnLocated() {
  Status failure;
  for (const Participant& node : participants_) {
    if (!node.prepared || !node.first) continue;
    failure.Update(node.reply.status());
    if (!node.reply.ok()) continue;
    result_.point = node.reply->point;
    for (Participant& each : participants_) each.may_hold_copy = each.prepared;
    return RunStep(ForkStep::kSeed, kForkSeedTimeoutMs, &ForkCoordinator::OnSeeded);
  }
  Abort(failure);
}

void ForkCoordinator::OnSeeded() {
  Status failure;
  for (const Participant& node : participants_) {
    if (!node.prepared) continue;
    failure.Update(node.reply.status());
    if (!node.reply.ok()) continue;
    if (!node.reply->warning.empty()) result_.warnings.push_back(node.reply->warning);
  }
  failure.Update(CountCopies());
  if (!failure.ok()) return Abort(failure);
  std::exchange(done_, nullptr)(ForkResult(result_));
}

Status ForkCoordinator::CountCopies() {
  const auto copies_of = [this](const std::string& name) -> uint64_t {
    const auto node = std::ranges::find(participants_, name, &Node::name);
    return node != participants_.end() && node->reply.ok() ? node->reply->copies : 0;
  };
  result_.copies = 0;
  for (const Participant& node : participants_) {
    if (!node.first || !node.reply.ok()) continue;
    uint64_t copies = node.reply->copies;
    for (const std::string& owner : node.reply->owners) {
      copies = std::min(copies, copies_of(owner));
      const std::string absent = fmt::format("storage node {} is not in service", owner);
      if (copies_of(owner) == 0 && !std::ranges::contains(result_.warnings, absent))
        result_.warnings.push_back(absent);
    }
    result_.copies += copies;
  }
  if (result_.copies >= kCopiesToOpenClone) return OkStatus();
  const std::string warnings = absl::StrJoin(result_.warnings, "; ");
  return Unavailable(
      "a clone needs {} healthy copies, but only {} are available{}; see `sixfoldctl status`",
      kCopiesToOpenClone, result_.copies, warnings.empty() ? "" : " (" + warnings + ")");
}

void ForkCoordinator::Abort(const Status& reason) {
  failure_ = reason;
  RunStep(ForkStep::kAbort, kForkAbortTimeoutMs, &ForkCoordinator::OnAborted);
}

void ForkCoordinator::OnAborted() {
  for (Participant& node : participants_) {
    if (node.prepared && node.reply.ok()) node.may_hold_copy = false;
  }
  if (!IsTransientForkError(failure_) || clock_.MonotonicMillis() >= retry_until_ms_)
    return std::exchange(done_, nullptr)(Status(failure_));
  // The delay varies, so that the forks for two clones do not keep refusing each other.
  const uint64_t delay_us = kForkRetryDelayUs + attempt_ * attempt_ % kForkRetryDelayUs;
  timer_ = loop_.After(delay_us, [this] { Prepare(); });
}

}  // namespace sixfold::topology
