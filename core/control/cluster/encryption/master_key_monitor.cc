#include "core/control/cluster/encryption/master_key_monitor.h"

#include <algorithm>

#include "core/base/log.h"
#include "core/control/monitoring/events/event_history.h"

namespace sixfold::control {
namespace {

// Key services charge for calls and audit them. A key file is checked at every poll.
constexpr uint64_t kKeyServiceProbeUs = 300'000'000;

}  // namespace

void MasterKeyMonitor::Poll(uint64_t elapsed_us) {
  due_in_us_ -= std::min(due_in_us_, elapsed_us);
  if (running_ != nullptr || (due_in_us_ > 0 && config_.encryption.key_file.empty())) return;
  due_in_us_ = kKeyServiceProbeUs;
  running_ = std::make_shared<bool>();
  const auto result = std::make_shared<StatusOr<std::string>>();
  const auto probe = [result, cluster = config_, stored = key_.stored] {
    *result = encryption::ProbeMasterKey(cluster, stored);
  };
  worker_.Run(probe, [this, result, running = std::weak_ptr(running_)] {
    if (!running.expired()) Record(*result);
  });
}

void MasterKeyMonitor::Reset() {
  running_.reset();
  problem_.clear();
  warning_.clear();
}

void MasterKeyMonitor::Record(const StatusOr<std::string>& current_id) {
  const bool had_problem = !problem_.empty(), had_warning = !warning_.empty();
  Reset();
  if (!current_id.ok()) {
    problem_ = fmt::format(
        "the master key is unusable, so do not stop the cluster until you have restored or "
        "replaced that key: {}",
        MessageOf(current_id.status()));
    if (had_problem) return;
    log::Warning("cluster {}: {}", config_.id, problem_);
    events_.RecordCluster(config_.id, EventCategory::kFailure,
                          fmt::format("Encryption problem: {}.", problem_));
  } else if (key_.stored && key_.stored->wrapped.master_key_id != *current_id) {
    warning_ = fmt::format(
        "the configured master key is {}, but the data still needs {}. Run `sixfoldctl encryption "
        "rotate --all`",
        *current_id, key_.stored->wrapped.master_key_id);
    if (!had_warning) log::Warning("cluster {}: {}", config_.id, warning_);
  }
}

}  // namespace sixfold::control
