// TableReader reads the rows of one table through one of its indexes, in batches or singly.
//
// A consistent read sees the statement's snapshot and the changes of the transaction's earlier
// statements. A locking read (any mode other than kNone) sees the latest committed rows instead of
// the snapshot, and takes record, gap and next-key locks as InnoDB does.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <unordered_set>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/row_batch.h"
#include "core/engine/types/value.h"

namespace sixfold::txn {

class ChunkFilter;

/// One bound of an index range. `values` holds the values of the leading key parts (see
/// EntryPart()), already converted to the column types. A NULL value matches NULL keys, and an
/// empty span means no bound. Bounds are in value order, even if the last part is descending. On a
/// key part that indexes a column prefix, both bounds include every value that has the prefix.
struct KeyBound {
  std::span<const types::Value> values;
  bool inclusive = true;
  /// True if the last value stands for all strings that start with it (see
  /// core/engine/types/text/sort_key_prefix.h).
  bool is_string_prefix = false;
};

/// A predicate on the requested columns of a row.
using RowTest = std::function<bool(std::span<const types::Value>)>;

/// Describes a scan. The caller owns the objects that the pointers refer to, and keeps them alive
/// until the scan ends.
struct ScanRequest {
  uint32_t index = 0;     // An ordinal in TableDef::indexes.
  KeyBound lower, upper;  // For an equality search, both bounds hold the same values.
  bool backward = false;
  /// True if rows must be in key order across all partitions, not only within each partition.
  bool ordered = false;
  /// If not null, the rows to read instead of the range, identified by ClusteredSuffix() of their
  /// keys. Rows that no longer exist are skipped.
  const std::vector<std::string>* rows = nullptr;
  /// If not null, receives the position in `rows` of each row that Next() returns.
  std::vector<uint32_t>* rows_found = nullptr;
  /// If not null, the clustered keys of the rows returned so far. The scan skips these rows and
  /// adds to the set, because a multi-valued index can lead to the same row more than once.
  std::unordered_set<std::string>* returned_keys = nullptr;
  /// The ordinals of the columns to read; column i of the batch receives columns[i]. The ordinal
  /// TableDef::columns.size() stands for the implicit row id.
  std::span<const uint32_t> columns;
  LockMode lock = LockMode::kNone;
  LockWait wait = LockWait::kWait;
  /// If not null, enables InnoDB's semi-consistent read. Under READ COMMITTED, a scan of the
  /// clustered index then waits for a locked row only if its last committed version satisfies this
  /// predicate.
  const RowTest* semi_consistent_filter = nullptr;
  /// If not null, a consistent scan returns only the rows of the range that lie in this slice.
  const KeySlice* slice = nullptr;
};

class TableReader {
 public:
  virtual ~TableReader() = default;
  /// Restricts later reads of a partitioned table to the stores (partitions or subpartitions) with
  /// these ordinals.
  virtual void SelectStores(std::span<const uint32_t> stores) {}
  /// Starts or restarts a scan. The spans in `request` are copied.
  virtual void Open(const ScanRequest& request) = 0;
  /// Appends rows to `batch`, up to its capacity. Returns false if it appended none, because the
  /// range is exhausted or the batch is full. The values are allocated in the batch's arena.
  virtual bool Next(types::RowBatch* batch) = 0;
  /// Asks the open scan to omit the rows that fail `filter`, and returns false if it cannot. If it
  /// can, Next() reads as many rows as before, and may return true without appending any. The
  /// filter must outlive the scan.
  virtual bool PushDown(const ChunkFilter& filter) { return false; }
  /// Lets an open locking scan lock and pass some of its next rows that fail `filter`, and returns
  /// their number. This has the effect of reading each with Next() and calling UnlockLast().
  virtual uint32_t SkipRejectedRows(const ChunkFilter& filter) { return 0; }
  /// Reads one row by all parts of a unique index, and sets row[i] to the value of columns[i].
  /// Returns false if there is no such row; a locking read then locks the gap, as InnoDB does.
  virtual bool Get(uint32_t index, std::span<const types::Value> key,
                   std::span<const uint32_t> columns, LockMode lock, LockWait wait,
                   types::Value* row, Arena* arena) = 0;
  /// Releases the lock on the row that a locking scan returned last, because the row did not match.
  /// Has an effect only under READ COMMITTED and below.
  virtual void UnlockLast() = 0;
};

}  // namespace sixfold::txn
