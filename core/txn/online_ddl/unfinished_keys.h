// Keys that a change of a definition commits ahead of it, under ids that no definition names yet:
// entries of new indexes, rows of a rebuilt table.
//
// Invariants:
//  1. Before the first such key is durable, its ids are: no later writer gives them out again.
//  2. So is a catalog row that names its prefix. That row goes with the commit that publishes the
//     ids, or with the one that drops the keys.
//  3. No change outlives its writer: what a new writer finds of these rows, it drops.
#pragma once

#include <string>
#include <vector>

#include "core/catalog/definitions.h"

namespace sixfold::storage {
class VolumeWriter;
}

namespace sixfold::txn {

class TransactionManager;
class VolumeTransaction;
struct TransactionParts;

class UnfinishedKeys {
 public:
  /// `prefixes`: of tables or indexes of `table`, which `transaction` is going to publish. Waits
  /// for a commit; throws 1836.
  UnfinishedKeys(const TransactionParts& transaction, const catalog::TableDef& table,
                 std::vector<std::string> prefixes);
  /// Drops the keys, unless they are finished.
  ~UnfinishedKeys();
  UnfinishedKeys(const UnfinishedKeys&) = delete;
  UnfinishedKeys& operator=(const UnfinishedKeys&) = delete;

  /// They stay if the transaction commits.
  void Finish();

 private:
  const TransactionParts& transaction_;
  std::vector<std::string> prefixes_;
};

/// Drops the keys without waiting. Where that fails, the next writer does it.
void AbandonUnfinished(TransactionManager& manager, std::vector<std::string> prefixes);

/// Commits a part of such keys and waits. Throws 1836 unless it is durable: what is undecided does
/// no harm there, so the statement may simply be repeated.
void CommitUnfinished(VolumeTransaction& part);

/// For a new writer, before anybody changes definitions. Does not wait for its commit.
void DropUnfinishedKeys(TransactionManager& manager, storage::VolumeWriter& writer);

}  // namespace sixfold::txn
