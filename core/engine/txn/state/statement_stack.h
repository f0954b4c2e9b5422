// StatementStack holds the state of the running statement, and of the statements that wait while a
// stored function or trigger runs an inner statement for them.
//
// Invariants:
//  1. Every statement has a higher number than all statements that began before it. Changes carry
//     that number, so an inner statement sees the changes of its callers.
//  2. A top-level statement begins only when no inner statement is running.
//
// Threads: one thread at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "core/base/ids.h"
#include "core/engine/txn/state/transaction_core.h"

namespace sixfold::txn {

/// Identifies a point in a transaction's changes that it can roll back to.
struct ChangeMark {
  size_t permanent = 0;  // WriteSet::Mark() of the changes to the volume
  size_t temporary = 0;  // WriteSet::Mark() of the changes to temporary tables
  size_t binlog = 0;     // BinlogCapture::Mark()
};

class StatementStack {
 public:
  /// Begins a top-level statement whose changes start at `start`.
  void Begin(ChangeMark start);
  /// Suspends the running statement and begins an inner one whose changes start at `start`.
  void BeginInner(ChangeMark start);
  /// Ends the inner statement and resumes its caller.
  void EndInner();
  bool in_inner_statement() const { return !callers_.empty(); }

  /// Returns the number that the changes of the running statement carry.
  uint32_t number() const { return number_; }

  /// Returns the point to which a rollback of the running statement returns.
  ChangeMark rollback_mark() const { return rollback_mark_; }
  void set_rollback_mark(ChangeMark mark) { rollback_mark_ = mark; }
  /// Moves the rollback mark back to `mark` if it lies after it. A statement continues after a
  /// ROLLBACK TO SAVEPOINT, and its mark must not point beyond the remaining changes.
  void LimitRollbackMark(ChangeMark mark);

  /// Returns true after Transaction::MarkPlanOnly() was called for this statement.
  bool only_plans() const { return only_plans_; }
  void set_only_plans() { only_plans_ = true; }
  /// Returns true after Transaction::MarkReadsForChanges() was called for this statement.
  bool reads_for_changes() const { return reads_for_changes_; }
  void set_reads_for_changes() { reads_for_changes_ = true; }
  /// Returns true after Transaction::MarkLockingReads() was called for the top-level statement.
  bool locks_reads() const { return locks_reads_; }
  void set_locks_reads() { locks_reads_ |= !in_inner_statement(); }

  /// Returns true after Transaction::AllowDependencies() was called for the running statement.
  bool allows_dependencies() const { return allows_dependencies_ && !in_inner_statement(); }
  void set_allows_dependencies() { allows_dependencies_ |= !in_inner_statement(); }

  /// Records that the statement changed the number of rows of `table` by `delta`.
  void AddRowDelta(TableId table, int64_t delta);
  /// Adds the recorded deltas to `totals` and clears them.
  void FlushRowDeltas(RowCountDeltas* totals);
  /// Discards the deltas of the top-level statement and its inner statements.
  void DiscardRowDeltas() { row_deltas_.clear(); }
  /// Discards the deltas recorded since BeginInner(). Call EndInner() next.
  void DiscardInnerRowDeltas();

 private:
  /// Holds the state of a statement at the time it began an inner statement.
  struct Caller {
    uint32_t number;
    ChangeMark rollback_mark;
    bool reads_for_changes;
    RowCountDeltas row_deltas;
  };

  uint32_t number_ = 1;
  uint32_t highest_number_ = 1;
  ChangeMark rollback_mark_;
  bool only_plans_ = false;
  bool reads_for_changes_ = false;
  bool locks_reads_ = false;
  bool allows_dependencies_ = false;
  RowCountDeltas row_deltas_;
  std::vector<Caller> callers_;  // outermost first
};

}  // namespace sixfold::txn
