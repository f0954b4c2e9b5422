#include "core/engine/txn/commit_and_wait.h"

#include <memory>
#include <optional>

#include "core/base/blocking.h"
#include "core/base/check.h"
#include "core/base/mutex.h"

namespace sixfold::txn {

/// Passes the result of one commit from its callback to the waiting thread.
template <typename Result>
class CommitFuture {
 public:
  void Set(Result result) {
    MutexLock lock(mutex_);
    CHECK(!result_.has_value(), "the callback of a commit runs exactly once");
    result_ = result;
    decided_.NotifyOne();
  }

  Result Wait() {
    MutexLock lock(mutex_);
    while (!result_.has_value()) decided_.Wait(mutex_);
    return *result_;
  }

 private:
  Mutex mutex_;
  ConditionVariable decided_;
  std::optional<Result> result_ ABSL_GUARDED_BY(mutex_);
};

CommitResult CommitAndWaitFor(Transaction& transaction) {
  CommitFuture<CommitResult> future;
  transaction.Commit([&future](CommitResult result) { future.Set(result); });
  BlockingScope blocking;
  const CommitResult result = future.Wait();
  if (result == CommitResult::kOk) transaction.CommitTemporaryTables();
  return result;
}

CommitDecision CommitAndWaitFor(storage::VolumeWriter& writer,
                                const storage::CommitRequest& request) {
  return SubmittedCommit(writer, request).Wait();
}

SubmittedCommit::SubmittedCommit(storage::VolumeWriter& writer,
                                 const storage::CommitRequest& request)
    : future_(std::make_shared<CommitFuture<CommitDecision>>()) {
  writer.Commit(request, [future = future_](storage::CommitOutcome outcome, Lsn lsn) {
    future->Set({outcome, lsn});
  });
}

CommitDecision SubmittedCommit::Wait() {
  BlockingScope blocking;
  return future_->Wait();
}

}  // namespace sixfold::txn
