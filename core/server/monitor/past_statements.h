// PastStatements holds the statement statistics that outlive sessions:
//
// - The totals of closed sessions, by account.
// - The most recent statements of all sessions, while the consumer events_statements_history_long
//   is enabled.
//
// PastStatements is thread-safe.
#pragma once

#include <atomic>
#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/base/mutex.h"
#include "core/server/monitor/statement_history.h"

namespace sixfold::server {

class PastStatements {
 public:
  using Account = std::pair<std::string, std::string>;  // The user and the client host.
  struct Totals {
    uint64_t connections = 0;
    StatsByEvent stats;
  };
  /// A connection id and a statement of that connection.
  using HistoryEntry = std::pair<uint64_t, FinishedStatement>;

  /// The value of performance_schema_events_statements_history_long_size.
  static constexpr size_t kMaxLongHistory = 10'000;

  /// Adds a closed session to the totals of its account. Once there are kMaxPastAccounts accounts,
  /// new ones are counted under an empty user and host.
  void AddSession(Account account, const StatsByEvent& stats);
  std::map<Account, Totals> accounts() const;
  /// Resets the statement statistics of all accounts. The connection counts are preserved.
  void ResetStats();

  bool long_history_enabled() const {
    return long_history_enabled_.load(std::memory_order_relaxed);
  }
  void set_long_history_enabled(bool long_history_enabled) {
    long_history_enabled_.store(long_history_enabled, std::memory_order_relaxed);
  }
  /// Appends a statement to the long history, evicting the oldest one if the history is full.
  void AddToLongHistory(HistoryEntry statement);
  /// Returns the long history, oldest first.
  std::vector<HistoryEntry> long_history() const;
  void ClearLongHistory();

 private:
  std::atomic<bool> long_history_enabled_{false};
  mutable Mutex mutex_;
  std::map<Account, Totals> accounts_ ABSL_GUARDED_BY(mutex_);
  std::deque<HistoryEntry> long_history_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server
