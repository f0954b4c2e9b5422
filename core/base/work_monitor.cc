#include "core/base/work_monitor.h"

#include <utility>

namespace sixfold {
namespace {

constexpr int64_t kWorkBetweenChecks = 4096;

}  // namespace

void internal::RunWorkMonitor() {
  work_until_check = kWorkBetweenChecks;
  if (work_monitor != nullptr) work_monitor->Check();
}

WorkMonitorScope::WorkMonitorScope(WorkMonitor* monitor)
    : outer_(std::exchange(internal::work_monitor, monitor)) {
  if (monitor != nullptr) internal::work_until_check = kWorkBetweenChecks;
}

}  // namespace sixfold
