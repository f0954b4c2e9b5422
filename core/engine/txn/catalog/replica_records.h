// Stores the state of replication from an external source as named records in the catalog
// (docs/internals/formats/replica.md). A record is part of the write set of its transaction, so a
// position commits together with the rows that were applied up to it.
//
// A transaction must have a running statement. All functions throw storage errors as SqlError.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace sixfold::storage {
class ReadView;
}

namespace sixfold::txn {

class Transaction;

/// Takes the lock that protects all records. A commit whose outcome is unknown keeps its locks, so
/// a snapshot that is taken after this call shows the final state. Throws the errors of a lock
/// wait, and ER_OPTION_PREVENTS_STATEMENT (1290) on a reader instance.
void LockReplicaRecords(Transaction& transaction);

/// Returns a record as of the transaction's snapshot, without its uncommitted changes.
std::optional<std::string> ReadReplicaRecord(Transaction& transaction, std::string_view name);
std::optional<std::string> ReadReplicaRecord(storage::ReadView& view, std::string_view name);

/// Creates or replaces a record. The caller holds the lock. `name` contains no zero byte.
void WriteReplicaRecord(Transaction& transaction, std::string_view name, std::string_view value);

/// Deletes the committed records whose names start with `prefix`. The caller holds the lock.
void DeleteReplicaRecords(Transaction& transaction, std::string_view prefix);

}  // namespace sixfold::txn
