// VolumeTableReader implements TableReader for an unpartitioned table or for one partition.
//
// A consistent read scans the snapshot view. A locking read scans the latest view one row at a
// time. It finds the next key and locks it, together with the preceding gap under REPEATABLE READ
// and above. If it had to wait, or if the view is older than the last commit to that key, it renews
// the view and searches again. A locking Next() returns one row per call, so that a statement locks
// no more rows than it consumes. A run of rows that fail the scan's filter can be locked with one
// request, if that needs no wait and the view turns out to be current.
//
// Gap locks end at the bounds of the range where possible, so that they do not block changes
// outside it. A search by all columns of a unique index locks only the record or, if there is none,
// the gap.
//
// core/engine/txn/state/read_views.h describes the snapshot view and the latest view.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/engine/txn/lock/lock_table.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/table/table_reader.h"
#include "core/engine/txn/table/table_store.h"

namespace sixfold::txn {

class ChunkDecoder;
class RowChunk;
class ViewSlot;
struct TransactionParts;

class VolumeTableReader final : public TableReader {
 public:
  VolumeTableReader(const TransactionParts& transaction, catalog::TablePtr table);
  ~VolumeTableReader() override;

  void Open(const ScanRequest& request) override;
  bool Next(types::RowBatch* batch) override;
  bool PushDown(const ChunkFilter& filter) override;
  uint32_t SkipRejectedRows(const ChunkFilter& filter) override;
  bool Get(uint32_t index, std::span<const types::Value> key, std::span<const uint32_t> columns,
           LockMode lock, LockWait wait, types::Value* row, Arena* arena) override;
  void UnlockLast() override;

  /// Makes reads also see the changes of the current statement, as foreign key actions require.
  void set_see_all() { see_all_ = true; }
  /// Makes non-locking reads use the latest view instead of the snapshot.
  void set_latest() { latest_ = true; }
  /// Makes Next() append the key of each row, without its index prefix, to `*keys`. Null turns this
  /// off.
  void set_row_keys(std::vector<std::string>* keys) { row_keys_ = keys; }

 private:
  /// The result of LockCandidate():
  /// - kReady: the row is locked and can be returned.
  /// - kSkip: another transaction has locked the row, and the scan passes over it.
  /// - kGapOnly: the record is not locked yet. The caller must search again.
  /// - kStale: everything is locked, but the view is out of date. The caller must search again.
  enum class Locked : uint8_t { kReady, kSkip, kGapOnly, kStale };

  /// Returns the lock mode to use, given the isolation level, the kind of table and the role of the
  /// instance.
  LockMode EffectiveLock(LockMode requested) const;
  /// Returns true if `request` repeats the previous consistent scan, apart from its range.
  bool IsRepeatedScan(const ScanRequest& request) const;
  /// Counts the start of a range scan and chooses row_counter_, as MySQL's Handler_read_* do.
  /// `seeks` is 0 if another slice of the scan counts the start.
  void CountSeek(const ScanRequest& request, uint64_t seeks);
  /// Sets `is_covering_` and fills `covering_` if the index contains all requested columns.
  void PlanCovering();
  void DecodeCovering(std::string_view key, types::Value* row, Arena* arena);
  ViewSlot& Slot();
  /// Returns the statement number below which the transaction's own changes are visible.
  uint32_t StatementLimit() const;
  const catalog::IndexDef& index() const { return table_->indexes[index_]; }

  void SeekStart();
  void SeekAfter(std::string_view key);
  void Advance();
  bool InRange(std::string_view key) const;
  /// Returns the number of rows that it found, including those that the filter rejected.
  uint32_t NextConsistent(types::RowBatch* batch);
  /// AppendClusteredRows() and AppendIndexEntries() decode `chunk_` into `batch`, and return the
  /// number of rows that they found.
  uint32_t AppendClusteredRows(storage::ReadView& view, types::RowBatch* batch);
  uint32_t AppendIndexEntries(storage::ReadView& view, types::RowBatch* batch);
  /// Reads, with a lock, a range that consists of one complete unique key.
  bool NextPoint(types::RowBatch* batch);
  /// Reads the rows that ScanRequest::rows lists.
  bool NextByPosition(types::RowBatch* batch);
  bool NextLocking(types::RowBatch* batch);
  void SeekLocking();
  /// Returns true if the scan is at a row from which SkipRejectedRows() may continue.
  bool CanSkipRows();
  /// Moves the cursor past rows that fail `filter` without locking them, and returns their number.
  /// Leaves the last of their keys in `candidate_`.
  uint32_t PassRejectedRows(const ChunkFilter& filter);
  /// Returns true if the last committed version of the current row, which another transaction has
  /// locked, satisfies the semi-consistent read predicate.
  bool CommittedVersionMatches();
  Locked LockCandidate(std::string_view key);
  /// GapBegin() and GapEnd() return the outer ends of the gaps before the range's first record and
  /// after its last. An empty string means the start or the end of the index.
  std::string GapBegin();
  std::string GapEnd() const;
  /// Locks the gap next to `key` and, if possible in the same request, its record. Returns false if
  /// the caller must lock the record separately.
  bool LockAdjacentGap(std::string_view key, LockOutcome* outcome);
  /// Locks the gap between the last row and the end of the range.
  void LockEnd();
  /// Returns the last key of the index below `key`, or an empty string if there is none.
  std::string NeighbourBelow(std::string_view key);
  /// Returns the first key of the index above all keys that start with `key`, or an empty string if
  /// there is none.
  std::string NeighbourAbove(std::string_view key);

  bool GetConsistent(std::string_view key, bool clustered, std::span<const uint32_t> columns,
                     types::Value* row, Arena* arena);
  bool GetLocking(std::string_view key, bool clustered, std::span<const uint32_t> columns,
                  types::Value* row, Arena* arena);
  /// Locks the gap in which the missing `key` would lie.
  void LockMissingGap(std::string_view key);
  /// Looks up the stored row that a secondary index entry refers to. Returns false if it does not
  /// exist.
  bool FollowSecondary(storage::ReadView& view, std::string_view key, std::string_view entry,
                       std::string_view* stored);
  void RequireMayLock() const;
  /// Returns true unless the scan has already returned the current row, and records it as returned.
  bool IsNew() {
    return returned_keys_ == nullptr || returned_keys_->insert(clustered_key_).second;
  }
  /// Finds the first index entry that starts with `prefix`. Returns false if there is none.
  bool FindUnique(storage::ReadView& view, std::string_view prefix, std::string* key,
                  std::string_view* entry);
  types::Value DecodeExternal(std::string_view cell, const types::DataType& type,
                              std::string_view clustered_key, Arena* arena,
                              storage::ReadView& view);
  /// Decodes `columns` of a stored row into `row`. Strings are copied into `arena`.
  void Decode(std::string_view stored, std::string_view clustered_key,
              std::span<const uint32_t> columns, types::Value* row, Arena* arena,
              storage::ReadView& view);

  const TransactionParts& transaction_;
  const catalog::TablePtr table_;
  const TableStore store_;
  bool see_all_ = false;
  bool latest_ = false;
  std::vector<std::string>* row_keys_ = nullptr;

  /// Describes one part of a secondary key. `targets` lists the positions in `row_` that receive
  /// its value, and is empty if the part is skipped.
  struct CoveringPart {
    uint32_t column;
    uint32_t prefix_length;
    bool descending;
    std::vector<uint32_t> targets;
  };

  // The open scan.
  uint32_t index_ = 0;
  std::vector<uint32_t> columns_;
  bool backward_ = false;
  LockMode lock_ = LockMode::kNone;
  LockWait wait_ = LockWait::kWait;
  const RowTest* semi_consistent_filter_ = nullptr;
  bool unique_point_ = false;  // The range is one value of all columns of a unique index.
  bool bounds_rows_ = false;   // A bound extends into the clustered key suffix.
  bool is_covering_ = false;
  std::vector<CoveringPart> covering_;  // The key parts up to the last requested one.
  /// The positions in `row_` that receive the implicit row id.
  std::vector<uint32_t> row_id_targets_;
  const std::vector<std::string>* rows_ = nullptr;  // ScanRequest::rows.
  std::vector<uint32_t>* rows_found_ = nullptr;
  std::unordered_set<std::string>* returned_keys_ = nullptr;
  size_t next_row_ = 0;
  uint32_t rows_until_skip_ = 0;  // The rows of a run that must be locked one at a time.
  bool done_ = true;
  bool whole_table_ = false;                        // The scan reads the whole table.
  uint64_t StatementWork::*row_counter_ = nullptr;  // Counts the rows read. Null for a point read.
  bool started_ = false;
  std::string begin_, end_;  // The key range [begin_, end_).
  uint32_t statement_limit_ = 0;
  std::unique_ptr<MergedCursor> cursor_;
  const ChunkFilter* filter_ = nullptr;
  /// The chunk and its decoder are created by the first consistent scan that needs them.
  std::unique_ptr<RowChunk> chunk_;
  std::unique_ptr<ChunkDecoder> decoder_;
  /// The ViewSlot::generation() at which the cursor was positioned.
  uint64_t generation_ = 0;
  std::string last_key_;       // The key of the row returned last.
  std::string candidate_;      // The key being locked.
  std::string clustered_key_;  // The clustered key of the current row.
  /// The key that UnlockLast() releases. Empty if its lock was already held.
  std::string locked_clustered_;
  std::vector<types::Value> row_;
};

}  // namespace sixfold::txn
