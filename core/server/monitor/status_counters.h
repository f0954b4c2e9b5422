// What SHOW STATUS counts. StatusCounters are the instance's: relaxed atomics, thread-safe.
// SessionCounters are one session's, on the thread that has the session; what they count, the
// instance's count too.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>

namespace sixfold::txn {
struct StatementWork;
}

namespace sixfold::server {

/// The status variables that a session has a value of its own of.
enum class Counted : uint16_t {
  kQuestions,
  kSlowQueries,
  kBytesReceived,  // on the wire: compressed and encrypted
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
  kHandlerCommits,    // statements that use tables, and explicit transactions
  kHandlerRollbacks,  // likewise
  kHandlerPrepares,
  kHandlerSavepoints,
  kHandlerSavepointRollbacks,
  kTimeLimitsSet,
  kTimeLimitsExceeded,
  // Of txn::StatementWork, from the statements that are over.
  kRowsRead,
  kRowsInserted,
  kRowsUpdated,
  kRowsDeleted,
  kWholeScans,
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
  kFirstShow,                              // one for each sql::ShowKind
  kFirstOtherStatement = kFirstShow + 64,  // one for each sql::Statement::Kind that has none above
  kFirstVariant = kFirstOtherStatement + 128,  // one for each of StatementVariantNames()
  kCount = kFirstVariant + 32,
};
constexpr size_t kCountedCount = static_cast<size_t>(Counted::kCount);

constexpr Counted CountedShow(size_t kind) {
  return static_cast<Counted>(static_cast<size_t>(Counted::kFirstShow) + kind);
}
constexpr Counted CountedOtherStatement(size_t kind) {
  return static_cast<Counted>(static_cast<size_t>(Counted::kFirstOtherStatement) + kind);
}
constexpr Counted CountedVariant(size_t variant) {
  return static_cast<Counted>(static_cast<size_t>(Counted::kFirstVariant) + variant);
}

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
  Counter adopted_plans{0};
  Counter errors{0};
  Counter flushes{0};
  Counter flushed_status_ms{0};  // monotonic, of the last FLUSH STATUS; 0: none

  /// What metrics tell apart.
  enum class Work : uint8_t { kSelect, kInsert, kUpdate, kDelete, kDdl, kCommit, kOther, kCount };
  static constexpr size_t kWorks = static_cast<size_t>(Work::kCount);
  std::array<Counter, kWorks> work_count{}, work_us{};

  /// Of all sessions, past ones too.
  uint64_t Get(Counted what) const { return of_sessions_[static_cast<size_t>(what)].load(); }

  static void Add(Counter& counter, uint64_t by = 1) {
    counter.fetch_add(by, std::memory_order_relaxed);
  }

 private:
  friend class SessionCounters;
  std::array<Counter, kCountedCount> of_sessions_{};
};

class SessionCounters {
 public:
  explicit SessionCounters(StatusCounters& instance) : instance_(instance) {}

  /// Most statements have few of the figures: the others cost no access to shared memory.
  void Add(Counted what, uint64_t by = 1) {
    if (by == 0) return;
    own_[static_cast<size_t>(what)] += by;
    StatusCounters::Add(instance_.of_sessions_[static_cast<size_t>(what)], by);
  }
  void AddWork(const txn::StatementWork& work);
  uint64_t Get(Counted what) const { return own_[static_cast<size_t>(what)]; }
  /// The instance's go on.
  void Clear() { own_.fill(0); }

 private:
  StatusCounters& instance_;
  std::array<uint64_t, kCountedCount> own_{};
};

}  // namespace sixfold::server
