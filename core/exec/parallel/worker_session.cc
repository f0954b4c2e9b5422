#include "core/exec/parallel/worker_session.h"

#include "core/base/blocking.h"

namespace sixfold::exec {

WorkerSession::WorkerSession(SessionContext& client, const std::atomic<bool>& canceled)
    : client_(client),
      limits_(client.parallel_workers()->monitor()),
      canceled_(canceled),
      transaction_(client.transaction().ShareSnapshot(&work_.counters, &work_.uses)) {}

void WorkerSession::ReleaseViews() {
  if (transaction_ != nullptr) transaction_->ReleaseViews();
}

void WorkerSession::Check() {
  // The result of a slice that has raised a warning is discarded, so there is no need to finish it.
  if (canceled_.load(std::memory_order_relaxed) || diagnostics_.total() > 0) throw Stopped();
  limits_.Check();
}

txn::Transaction& WorkerSession::transaction() {
  if (transaction_ == nullptr) throw Stopped();
  return *transaction_;
}

void WorkerSession::CheckInterrupted() {
  ReportLongWork();  // The session's own thread also runs workers.
  transaction().ReleaseExpiredViews();
  Check();
}

}  // namespace sixfold::exec
