#include "core/control/upgrade/replacement.h"

#include "core/base/log.h"
#include "core/control/supervisor/supervisor.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kNewProcessTimeoutMs = 300'000;  // A storage daemon may have a long log to read.

}  // namespace

Supervised* Replacement::child() const { return context_.supervisor.FindProcess(process_.name); }

std::optional<Replacement::ProcessState> Replacement::Observe() {
  const Supervised* const supervised = child();
  if (supervised == nullptr) return std::nullopt;
  return ProcessState{supervised->identity().pid, supervised->restarts()};
}

StatusOr<bool> Replacement::Poll(uint64_t now_ms) {
  const std::optional<ProcessState> state = Observe();
  if (!state || (!begun() && state->pid != process_.pid)) return true;
  if (begun() && state->failures > failures_before_)
    return Aborted("the new process of {} exited: {} (log: {})", process_.name,
                   LastLogLine(process_.log_file), process_.log_file);
  switch (phase_) {
    case Phase::kWaiting:
      RETURN_IF_ERROR(Begin(*state, now_ms));
      return false;
    case Phase::kStopping:
      AwaitExit(*state, now_ms);
      return false;
    case Phase::kStarting:
      RETURN_IF_ERROR(AwaitStart(*state, now_ms));
      return false;
    case Phase::kCatchingUp:
      return HasCaughtUp(now_ms);
  }
  return false;
}

Status Replacement::Begin(const ProcessState& state, uint64_t now_ms) {
  if (const std::string prerequisite = Prerequisite(now_ms); !prerequisite.empty()) {
    activity_ = fmt::format("{}: waiting for {}", process_.name, prerequisite);
    return OkStatus();
  }
  log::Info("upgrade: replacing {} (process {})", process_.name, process_.pid);
  failures_before_ = state.failures;
  ASSIGN_OR_RETURN(const uint64_t extra_ms, StopOldProcess());
  phase_ = Phase::kStopping;
  activity_ = process_.name + ": stopping the old process";
  deadline_ms_ = now_ms + extra_ms + context_.config.settings.stop_timeout_ms;
  return OkStatus();
}

void Replacement::AwaitExit(const ProcessState& state, uint64_t now_ms) {
  if (state.pid != process_.pid) {
    phase_ = Phase::kStarting;
    activity_ = process_.name + ": starting the new process";
    deadline_ms_ = now_ms + kNewProcessTimeoutMs;
  } else if (now_ms >= deadline_ms_ && child() != nullptr) {
    log::Warning("upgrade: {} did not stop in time; killing it", process_.name);
    child()->Kill();
    deadline_ms_ = UINT64_MAX;
  }
}

Status Replacement::AwaitStart(const ProcessState& state, uint64_t now_ms) {
  if (state.pid != 0 && HasStarted(state.pid, now_ms)) {
    phase_ = Phase::kCatchingUp;
    activity_ = process_.name + ": catching up";
  } else if (now_ms >= deadline_ms_) {
    return DeadlineExceeded("the new process of {} did not become ready within {} s (log: {})",
                            process_.name, kNewProcessTimeoutMs / 1000, process_.log_file);
  }
  return OkStatus();
}

}  // namespace sixfold::control
