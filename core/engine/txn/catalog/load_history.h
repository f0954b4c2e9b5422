// Stores the rows of mysql.aurora_s3_load_history as catalog rows. They commit and roll back with
// the load that they describe, and a volume needs no preparation to hold them.
//
// A key contains the ID of the transaction that wrote it, so loads never wait for each other.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>

namespace sixfold::txn {

class Transaction;
class TransactionManager;

struct LoadedObject {
  std::string load_uri;  // The URI in the statement, which may name a prefix or a manifest.
  std::string key;
  std::string version;  // It is empty if the bucket has no versioning.
  uint64_t bytes = 0;   // The stored size of the object.
  int64_t time_us = 0;  // The end of the load, in microseconds since 1970.
};

/// Records the objects of one load as changes of the running statement. Throws
/// ER_OPTION_PREVENTS_STATEMENT (1290) if the transaction may not write.
void RecordLoad(Transaction& transaction, std::span<const LoadedObject> objects);

/// Visits the history in the transaction's snapshot, with the loads of its earlier statements.
/// Throws ER_UNKNOWN_ERROR (1105) if a row cannot be decoded.
void ReadLoadHistory(Transaction& transaction,
                     const std::function<void(const LoadedObject&)>& visit);

/// Removes the committed history in transactions of its own. Errors are as for
/// WritePersistedVariable().
void ClearLoadHistory(TransactionManager& manager);

}  // namespace sixfold::txn
