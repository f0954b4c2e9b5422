#include "core/server/session/session_workers.h"

#include "core/server/capacity/instance_capacity.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/monitoring.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server {

uint32_t SessionWorkers::CoreLimit() const {
  return session_.server().capacity().parallel_threads().cores();
}

int SessionWorkers::IdleCores() const {
  return session_.server().capacity().parallel_threads().IdleCores();
}

bool SessionWorkers::TryStart(std::function<void()> work) {
  return session_.server().capacity().parallel_threads().TryStart(std::move(work));
}

MemoryAccount& SessionWorkers::memory_account() { return session_.limits().account(); }

WorkMonitor& SessionWorkers::monitor() { return session_.limits(); }

void SessionWorkers::Count(plan::ParallelEvent event) {
  using enum plan::ParallelEvent;
  SessionCounters& counters = session_.counters();
  auto& in_progress = session_.server().monitoring().counters().parallel_scans_in_progress;
  switch (event) {
    case kNotChosen:
      return counters.Add(Counted::kParallelNotChosen);
    case kThrottled:
      return counters.Add(Counted::kParallelThrottled);
    case kStarted:
      ++in_progress;
      return counters.Add(Counted::kParallelAttempted);
    case kExecuted:
      --in_progress;
      return counters.Add(Counted::kParallelExecuted);
    case kFailed:
      --in_progress;
      return counters.Add(Counted::kParallelFailed);
  }
}

}  // namespace sixfold::server
