// What an instance knows of statements beyond their sessions' lives: the sums of sessions that have
// gone, by account, and the last statements of all sessions while the consumer
// events_statements_history_long is on. Thread-safe.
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
  using Account = std::pair<std::string, std::string>;  // user, the client's host
  struct Totals {
    uint64_t connections = 0;
    SumsByEvent sums;
  };
  using Listed = std::pair<uint64_t, FinishedStatement>;  // with its connection's id

  /// performance_schema_events_statements_history_long_size
  static constexpr size_t kMaxListed = 10'000;

  void AddSession(Account account, const SumsByEvent& sums);
  std::map<Account, Totals> accounts() const;
  /// Connections stay counted.
  void ForgetSums();

  bool lists() const { return lists_.load(std::memory_order_relaxed); }
  void set_lists(bool lists) { lists_.store(lists, std::memory_order_relaxed); }
  /// The oldest one makes room.
  void List(Listed statement);
  std::vector<Listed> listed() const;
  void ForgetListed();

 private:
  std::atomic<bool> lists_{false};
  mutable Mutex mutex_;
  std::map<Account, Totals> accounts_ ABSL_GUARDED_BY(mutex_);
  std::deque<Listed> listed_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server
