// Sequences takes AUTO_INCREMENT values, implicit row ids and definition ids for one transaction.
//
// The counters themselves are in the TransactionManager or, for temporary tables, in the session.
// This class remembers the highest number that the transaction took from each counter and writes it
// into the commit record, so that no later writer issues a committed number again.
//
// Threads: one thread at a time.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/state/transaction_context.h"
#include "core/engine/txn/write_set.h"

namespace sixfold::txn {

class Sequences {
 public:
  explicit Sequences(const TransactionContext& context)
      : context_(context), manager_(context.manager()) {}

  /// Reserves `count` AUTO_INCREMENT values of the form offset + n * increment and returns the
  /// first. For a permanent table, throws the errors of TransactionContext::RequireWritable().
  uint64_t ReserveAutoIncrement(const catalog::TableDef& table, uint64_t count, uint64_t increment,
                                uint64_t offset);
  /// Gives back the unused values from `from` to `reserved_to`, unless the counter has moved since.
  void ReturnAutoIncrement(const catalog::TableDef& table, uint64_t from, uint64_t reserved_to);
  /// Advances the AUTO_INCREMENT counter past a value that was inserted explicitly.
  void AdvanceAutoIncrement(const catalog::TableDef& table, uint64_t value);

  /// Returns the next implicit row id. All partitions of a table share one counter.
  uint64_t NewRowId(const catalog::TableDef& table);
  /// Returns an id for an out-of-row value that is unique on the volume.
  uint64_t NewBlobId();
  /// Returns an id for a permanent schema, table, index or definition version.
  uint64_t NewDefinitionId();

  /// Makes the commit raise the stored value of a sequence to at least `last`.
  void RecordHighest(SequenceKind kind, uint64_t id, uint64_t last);
  /// Returns the number of sequences that the commit raises.
  size_t size() const { return used_.size(); }
  /// Appends a mutation to `request` for each sequence that `changes` does not set itself. The
  /// mutations point into `bytes`, which must have spare capacity for 2 * size() strings.
  void Collect(const WriteSet& changes, storage::CommitRequest* request,
               std::vector<std::string>* bytes) const;

 private:
  struct UsedSequence {
    SequenceKind kind;
    uint64_t id;
    uint64_t last;
  };

  const TransactionContext& context_;
  TransactionManager& manager_;
  std::vector<UsedSequence> used_;
};

}  // namespace sixfold::txn
