// Commits that block the calling thread until the outcome is known. The server uses them for its
// own transactions, for the steps of online DDL and for XA. A client's COMMIT does not block.
#pragma once

#include <memory>

#include "core/base/ids.h"
#include "core/engine/txn/transaction.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

/// Holds the values that a VolumeWriter passes to the callback of a commit.
struct CommitDecision {
  storage::CommitOutcome outcome = storage::CommitOutcome::kRefused;
  Lsn lsn;
};

/// Commits `transaction` and waits for the result inside a BlockingScope (see
/// core/base/blocking.h). Applies the changes to temporary tables if the result is kOk.
CommitResult CommitAndWaitFor(Transaction& transaction);

/// Submits `request` to `writer` and waits for the outcome inside a BlockingScope. The caller is
/// responsible for reporting a durable commit to the TransactionManager.
CommitDecision CommitAndWaitFor(storage::VolumeWriter& writer,
                                const storage::CommitRequest& request);

template <typename Result>
class CommitFuture;

/// Splits CommitAndWaitFor() in two, so that the caller can work while the commit is in flight. The
/// commit proceeds even if this object is destroyed without Wait().
class SubmittedCommit {
 public:
  SubmittedCommit(storage::VolumeWriter& writer, const storage::CommitRequest& request);
  CommitDecision Wait();

 private:
  std::shared_ptr<CommitFuture<CommitDecision>> future_;  // Shared with the callback.
};

}  // namespace sixfold::txn
