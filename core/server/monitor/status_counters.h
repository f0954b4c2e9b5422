// The counters reported by SHOW STATUS.
//
// StatusCounters holds the counters of the instance. They are atomics and thread-safe.
// SessionCounters holds those of one session and may be used only by the thread that runs the
// session. Every increment of a session counter is also applied to the instance's counter.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>

namespace sixfold::txn {
struct StatementWork;
}

namespace sixfold::server {

/// The status counters that exist both for each session and for the instance.
enum class Counted : uint16_t {
  kQuestions,
  kSlowQueries,
  kBytesReceived,  // Bytes on the wire, after compression and encryption.
  kBytesSent,
  kSelects,
  kInserts,
  kReplaces,
  kUpdates,
  kDeletes,
  kLoads,
  kBegins,
  kCommits,
  kRollbacks,
  kSets,
  kShows,
  kPrepares,
  kReprepares,
  kExecutes,
  kFetches,
  kLongData,
  kResets,
  kCloses,
  kHandlerCommits,    // Statements that use tables, and explicit transactions.
  kHandlerRollbacks,  // Counted like kHandlerCommits.
  kHandlerPrepares,
  kHandlerSavepoints,
  kHandlerSavepointRollbacks,
  kTimeLimitsSet,
  kTimeLimitsExceeded,
  kParallelAttempted,
  kParallelExecuted,
  kParallelFailed,
  kParallelNotChosen,
  kParallelThrottled,
  // These counters are added from txn::StatementWork when a statement finishes.
  kRowsRead,
  kRowsInserted,
  kRowsUpdated,
  kRowsDeleted,
  kFullScans,
  kSorts,
  kSortedRows,
  kSortsOnDisk,
  kInternalTables,
  kInternalTablesOnDisk,
  kTemporaryFiles,
  kIndexSeeks,
  kSeeksToFirst,
  kSeeksToLast,
  kReadsForward,
  kReadsBackward,
  kReadsByPosition,
  kReadsInScan,
  kRangeScans,
  kRangeJoins,
  kFullJoins,
  kImmediateTableLocks,
  kPushedScans,
  kPushdownFallbacks,
  kFirstShow,  // The first of one counter per sql::ShowKind.
  /// The first of one counter per sql::Statement::Kind that has no counter above.
  kFirstOtherStatement = kFirstShow + 64,
  /// The first of one counter per entry of StatementVariantNames().
  kFirstVariant = kFirstOtherStatement + 128,
  kCount = kFirstVariant + 40,
};
constexpr size_t kCountedCount = static_cast<size_t>(Counted::kCount);

/// Returns the counter for a sql::ShowKind.
constexpr Counted CountedShow(size_t kind) {
  return static_cast<Counted>(static_cast<size_t>(Counted::kFirstShow) + kind);
}
/// Returns the counter for a sql::Statement::Kind that has no dedicated counter.
constexpr Counted CountedOtherStatement(size_t kind) {
  return static_cast<Counted>(static_cast<size_t>(Counted::kFirstOtherStatement) + kind);
}
/// Returns the counter for an index into StatementVariantNames().
constexpr Counted CountedVariant(size_t variant) {
  return static_cast<Counted>(static_cast<size_t>(Counted::kFirstVariant) + variant);
}

/// The status counters of the instance.
class StatusCounters {
 public:
  using Counter = std::atomic<uint64_t>;

  Counter connections{0};
  Counter aborted_connects{0};
  Counter aborted_clients{0};
  Counter accept_errors{0};
  Counter max_connections_errors{0};
  Counter peer_address_errors{0};
  Counter locked_connects{0};
  Counter max_used_connections{0};
  Counter queries{0};
  Counter prepared_statements{0};
  /// Plans that sessions took from the shared plan cache.
  Counter adopted_plans{0};
  Counter parallel_scans_in_progress{0};
  Counter errors{0};
  Counter flushes{0};
  Counter flushed_status_ms{0};  // The monotonic time of the last FLUSH STATUS, or 0.

  /// The statement categories that the exported metrics distinguish.
  enum class Work : uint8_t { kSelect, kInsert, kUpdate, kDelete, kDdl, kCommit, kOther, kCount };
  static constexpr size_t kWorkCount = static_cast<size_t>(Work::kCount);
  /// The number of statements and their total duration in microseconds, indexed by Work.
  std::array<Counter, kWorkCount> work_count{}, work_us{};

  /// Returns the total of a counter over all sessions, including closed ones.
  uint64_t Get(Counted what) const { return session_totals_[static_cast<size_t>(what)].load(); }

  static void Add(Counter& counter, uint64_t by = 1) {
    counter.fetch_add(by, std::memory_order_relaxed);
  }

 private:
  friend class SessionCounters;
  std::array<Counter, kCountedCount> session_totals_{};
};

/// The status counters of one session.
class SessionCounters {
 public:
  explicit SessionCounters(StatusCounters& instance) : instance_(instance) {}

  /// Adds `by` to the counter of the session and to that of the instance. Most statements leave
  /// most counters unchanged, so adding 0 does not touch shared memory.
  void Add(Counted what, uint64_t by = 1) {
    if (by == 0) return;
    own_[static_cast<size_t>(what)] += by;
    StatusCounters::Add(instance_.session_totals_[static_cast<size_t>(what)], by);
  }
  /// Adds the row and index access counts of a finished statement.
  void AddWork(const txn::StatementWork& work);
  uint64_t Get(Counted what) const { return own_[static_cast<size_t>(what)]; }
  /// Resets the session's counters. The instance's counters are not affected.
  void Clear() { own_.fill(0); }

 private:
  StatusCounters& instance_;
  std::array<uint64_t, kCountedCount> own_{};
};

}  // namespace sixfold::server
