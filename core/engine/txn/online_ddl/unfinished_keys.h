// Tracks the keys that DDL commits before the definition that refers to them: the entries of new
// indexes and the rows of a rebuilt table.
//
// Invariants:
// 1. The ids of these keys are durable before the first key is, so no later writer issues them
//    again.
// 2. A marker row in the catalog that names their prefix is also durable before the first key is.
//    The commit that publishes the ids or drops the keys deletes the marker.
// 3. DDL does not survive a change of writer. A new writer drops the keys of every marker it finds.
#pragma once

#include <string>
#include <vector>

#include "core/engine/catalog/definitions.h"

namespace sixfold::storage {
class VolumeWriter;
}

namespace sixfold::txn {

class TransactionManager;
class VolumeTransaction;
struct TransactionParts;

class UnfinishedKeys {
 public:
  /// Commits a marker for each of `prefixes`, and waits for the commit. The prefixes belong to
  /// `table`, its partitions or its indexes, whose definition `transaction` will commit. Throws the
  /// error of CommitRefusedError() if the commit fails.
  UnfinishedKeys(const TransactionParts& transaction, const catalog::TableDef& table,
                 std::vector<std::string> prefixes);
  /// Drops the keys, unless Finish() was called.
  ~UnfinishedKeys();
  UnfinishedKeys(const UnfinishedKeys&) = delete;
  UnfinishedKeys& operator=(const UnfinishedKeys&) = delete;

  /// Hands the keys over to the transaction. They remain if it commits, and are dropped if it rolls
  /// back.
  void Finish();

 private:
  const TransactionParts& transaction_;
  std::vector<std::string> prefixes_;
};

/// Drops the keys under `prefixes` and their markers without waiting. If that fails, the next
/// writer drops them.
void AbandonUnfinished(TransactionManager& manager, std::vector<std::string> prefixes);

/// Commits a transaction that wrote unfinished keys, and waits. Throws the error of
/// CommitRefusedError() unless the commit is durable. An unknown outcome counts as a refusal: no
/// definition refers to the keys, so the statement can safely be retried.
void CommitUnfinished(VolumeTransaction& part);

/// Drops the unfinished keys that earlier writers left. A new writer calls this before it runs any
/// DDL. Does not wait for the commit.
void DropUnfinishedKeys(TransactionManager& manager, storage::VolumeWriter& writer);

}  // namespace sixfold::txn
