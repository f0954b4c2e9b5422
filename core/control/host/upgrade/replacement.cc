#include "core/control/host/upgrade/replacement.h"

#include <algorithm>

#include "core/base/log.h"
#include "core/control/host/supervisor/supervisor.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kNewProcessTimeoutMs = 300'000;  // A storage daemon may have a long log to read.

}  // namespace

Supervised* Replacement::child() const {
  return context_.supervisor.processes().Find(*process_.kind, process_.subject);
}

size_t Replacement::az_index() const {
  const auto has_node = [this](const AzConfig& az) {
    return az.name == process_.subject ||
           std::ranges::contains(az.nodes, process_.subject, &StorageNodeConfig::name);
  };
  return std::ranges::find_if(context_.config.azs, has_node) - context_.config.azs.begin();
}

StatusOr<uint64_t> Replacement::StopOldProcess() {
  child()->ExpectExit();
  child()->Terminate();
  return 0;
}

StatusOr<bool> Replacement::Poll(uint64_t now_ms) {
  const Supervised* const row = child();
  if (row == nullptr || !row->wanted() || (!begun() && row->pid() != process_.pid)) return true;
  if (begun() && row->restarts() > failures_before_)
    return Aborted("the new process of {} exited: {} (log: {})", process_.name,
                   LastLogLine(row->log_file()), row->log_file());
  switch (phase_) {
    case Phase::kWaiting:
      RETURN_IF_ERROR(Begin(*row, now_ms));
      return false;
    case Phase::kStopping:
      AwaitExit(*row, now_ms);
      return false;
    case Phase::kStarting:
      RETURN_IF_ERROR(AwaitStart(*row, now_ms));
      return false;
    case Phase::kCatchingUp:
      return HasCaughtUp(now_ms);
  }
  return false;
}

Status Replacement::Begin(const Supervised& row, uint64_t now_ms) {
  if (const std::string prerequisite = Prerequisite(now_ms); !prerequisite.empty()) {
    activity_ = fmt::format("{}: waiting for {}", process_.name, prerequisite);
    return OkStatus();
  }
  log::Info("upgrade: replacing {} (process {})", process_.name, process_.pid);
  failures_before_ = row.restarts();
  ASSIGN_OR_RETURN(const uint64_t extra_ms, StopOldProcess());
  phase_ = Phase::kStopping;
  activity_ = process_.name + ": stopping the old process";
  deadline_ms_ = now_ms + extra_ms + context_.config.settings.stop_timeout_ms;
  return OkStatus();
}

void Replacement::AwaitExit(const Supervised& row, uint64_t now_ms) {
  if (row.pid() != process_.pid) {
    phase_ = Phase::kStarting;
    activity_ = process_.name + ": starting the new process";
    deadline_ms_ = now_ms + kNewProcessTimeoutMs;
  } else if (now_ms >= deadline_ms_) {
    log::Warning("upgrade: {} did not stop in time; killing it", process_.name);
    child()->Kill();
    deadline_ms_ = UINT64_MAX;
  }
}

Status Replacement::AwaitStart(const Supervised& row, uint64_t now_ms) {
  if (row.pid() != 0 && HasStarted(row.pid(), now_ms)) {
    phase_ = Phase::kCatchingUp;
    activity_ = process_.name + ": catching up";
  } else if (now_ms >= deadline_ms_) {
    return DeadlineExceeded("the new process of {} did not become ready within {} s (log: {})",
                            process_.name, kNewProcessTimeoutMs / 1000, row.log_file());
  }
  return OkStatus();
}

}  // namespace sixfold::control
