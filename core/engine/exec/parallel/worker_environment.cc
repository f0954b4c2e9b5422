#include "core/engine/exec/parallel/worker_environment.h"

#include <algorithm>

#include "core/base/blocking.h"
#include "core/base/memory_account.h"

namespace sixfold::exec {

WorkerEnvironment::WorkerEnvironment(SessionContext& client, const std::atomic<bool>& canceled)
    : client_(client),
      limits_(client.parallel_workers()->monitor()),
      account_(client.parallel_workers()->memory_account()),
      canceled_(canceled),
      transaction_(client.transaction().ShareSnapshot(&work_.counters, &work_.uses)) {}

void WorkerEnvironment::ReleaseViews() {
  if (transaction_ != nullptr) transaction_->ReleaseViews();
}

void WorkerEnvironment::Check() {
  // The result of a slice that has raised a warning is discarded, so there is no need to finish it.
  if (canceled_.load(std::memory_order_relaxed) || diagnostics_.total() > 0) throw Stopped();
  if (!LeavesMemoryToSession(0)) throw Stopped();
  limits_.Check();
}

bool WorkerEnvironment::AllowsAllocation(size_t bytes) const {
  return LeavesMemoryToSession(bytes) && limits_.AllowsAllocation(bytes);
}

bool WorkerEnvironment::LeavesMemoryToSession(size_t more_bytes) const {
  const auto held_bytes = static_cast<uint64_t>(std::max<int64_t>(account_.bytes(), 0));
  const uint64_t max_bytes = client_.memory_limit_bytes() / 4;
  return held_bytes <= max_bytes && more_bytes <= max_bytes - held_bytes;
}

txn::Transaction& WorkerEnvironment::transaction() {
  if (transaction_ == nullptr) throw Stopped();
  return *transaction_;
}

void WorkerEnvironment::CheckInterrupted() {
  ReportLongWork();  // The session's own thread also runs workers.
  transaction().ReleaseExpiredViews();
  Check();
}

}  // namespace sixfold::exec
