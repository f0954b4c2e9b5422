// Changes catalog rows in a transaction of their own, independently of any session's transaction.
#pragma once

#include <functional>

namespace sixfold::txn {

class PendingChanges;
class TransactionManager;

/// Commits the rows that `change` writes. They are durable when the call returns. Throws
/// ER_OPTION_PREVENTS_STATEMENT (1290) on a reader instance, the error of CommitRefusedError() if
/// the volume has no write quorum or no space, and ER_ERROR_DURING_COMMIT (1180) if the outcome is
/// unknown.
void ChangeCatalog(TransactionManager& manager, const std::function<void(PendingChanges&)>& change);

}  // namespace sixfold::txn
