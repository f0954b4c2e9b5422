#include "core/control/cluster/pause/pause_protocol.h"

#include "core/base/check.h"

namespace sixfold::control {
namespace {

/// The coordinator must decide well before the hosts give up, and they before the holds expire.
constexpr uint64_t kPauseDecisionMs = 2'000;
constexpr uint64_t kLongestHoldMs = 4'000;
constexpr uint64_t kLongestStopMs = 120'000;

void IgnorePauseReply(const Status&) {}

}  // namespace

// The coordinator.

void PauseProtocol::Coordinate(const std::string& this_host, StatusCallback done) {
  CHECK(!coordinating());
  done_ = std::move(done);
  command_ = {.coordinator = this_host, .attempt = clock_.MonotonicNanos()};
  TakeStepOnAllHosts(Step::kHold, Then(&PauseProtocol::OnAllHeld));
}

StatusCallback PauseProtocol::Then(void (PauseProtocol::*next)()) {
  return [this, next](const Status& status) {
    if (!status.ok()) return Finish(status);
    if (!TakesPartIn(command_) || attempt_.is_needed) return Finish(Aborted("it is in use"));
    (this->*next)();
  };
}

void PauseProtocol::TakeStepOnAllHosts(Step step, const StatusCallback& done) {
  const auto result = std::make_shared<Status>();
  const auto collect = [result,
                        one_less = Countdown(2, [=] { done(*result); })](const Status& status) {
    result->Update(status);
    one_less();
  };
  command_.step = step;
  host_.Broadcast(command_, collect);
  Handle(command_, collect);
}

void PauseProtocol::OnAllHeld() { host_.Confirm(Then(&PauseProtocol::OnConfirmed)); }

void PauseProtocol::OnConfirmed() {
  if (clock_.MonotonicMillis() - entered_ms_ >= kPauseDecisionMs)
    return Finish(DeadlineExceeded("its processes respond too slowly"));
  TakeStepOnAllHosts(Step::kStopInstances, Then(&PauseProtocol::OnAllInstancesStopped));
}

void PauseProtocol::OnAllInstancesStopped() {
  const StatusCallback done = Enter(Phase::kPaused, Then(&PauseProtocol::OnOwnStorageStopped));
  host_.StopStorage(std::nullopt, [this, done](const StatusOr<PauseRecord>& record) {
    if (record.ok()) command_.record = *record;
    done(record.status());
  });
}

void PauseProtocol::OnOwnStorageStopped() {
  command_.step = Step::kStopStorage;
  host_.Broadcast(command_, std::bind_front(&PauseProtocol::Finish, this));
}

void PauseProtocol::Finish(const Status& status) {
  if (!status.ok()) TakeStepOnAllHosts(Step::kCancel, IgnorePauseReply);
  std::exchange(done_, nullptr)(status);
}

// All hosts.

bool PauseProtocol::TakesPartIn(const PauseStepCommand& command) const {
  return !running() && attempt_.coordinator == command.coordinator &&
         attempt_.number == command.attempt;
}

void PauseProtocol::Handle(const PauseStepCommand& command, const StatusCallback& answer) {
  Poll();  // The hold may have expired while this process was stalled.
  const auto follows = [&](Phase previous) {
    return TakesPartIn(command) && phase_ == previous && !is_working_;
  };
  switch (command.step) {
    case Step::kHold:
      if (!running()) break;
      attempt_ = {command.coordinator, command.attempt};
      return host_.HoldProxy(Enter(Phase::kHeld, answer));
    case Step::kStopInstances:
      if (!follows(Phase::kHeld)) break;
      return host_.StopInstances(Enter(Phase::kInstancesStopped, answer));
    case Step::kStopStorage:
      if (!follows(Phase::kInstancesStopped) || !command.record) break;
      return host_.StopStorage(command.record, [done = Enter(Phase::kPaused, answer)](
                                                   const auto& record) { done(record.status()); });
    case Step::kCancel:
    case Step::kResume:
      attempt_.is_needed |= command.step == Step::kResume;
      attempt_.is_cancelled |= TakesPartIn(command);
      Poll();
      return answer(OkStatus());
  }
  answer(Aborted("the attempt to pause was interrupted"));
}

StatusCallback PauseProtocol::Enter(Phase phase, StatusCallback answer) {
  phase_ = phase;
  entered_ms_ = clock_.MonotonicMillis();
  is_working_ = true;
  return [this, answer = std::move(answer)](const Status& status) {
    is_working_ = false;
    attempt_.is_cancelled |= !status.ok();
    Poll();
    answer(status);
  };
}

void PauseProtocol::Wake() {
  if (running() || std::exchange(attempt_.is_needed, true)) return;
  host_.Broadcast({Step::kResume}, IgnorePauseReply);
  Poll();
}

bool PauseProtocol::MustRun() const {
  const uint64_t elapsed_ms = clock_.MonotonicMillis() - entered_ms_;
  if (attempt_.is_cancelled) return true;
  if (phase_ == Phase::kHeld) return elapsed_ms >= kLongestHoldMs;
  if (host_.AnotherHostRuns(entered_ms_)) return true;
  if (phase_ == Phase::kPaused) return attempt_.is_needed;
  // After the longest hold, every host has either begun to stop its instances or given up.
  const bool gives_up = attempt_.is_needed || !host_.IsReachable(attempt_.coordinator);
  return elapsed_ms >= (gives_up ? kLongestHoldMs : kLongestStopMs);
}

void PauseProtocol::Poll() {
  if (running() || is_working_ || !MustRun()) return;
  phase_ = Phase::kRunning;
  host_.Run();
}

}  // namespace sixfold::control
