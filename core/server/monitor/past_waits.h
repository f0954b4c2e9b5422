// PastWaits holds the wait statistics of closed sessions, by account. Open sessions have their own
// statistics in a WaitMeter. PastWaits is thread-safe.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>

#include "core/base/mutex.h"
#include "core/server/monitor/wait_meter.h"

namespace sixfold::server {

class ConnectionRegistry;

/// The maximum number of accounts with their own statistics. The number of client hosts is
/// unbounded, so further accounts are counted under an empty user and host.
inline constexpr size_t kMaxPastAccounts = 1'000;

class PastWaits {
 public:
  using Account = std::pair<std::string, std::string>;  // The user and the client host.

  /// Adds the waits of a closed session to the totals of its account.
  void Add(Account account, const WaitsByKind& waits);
  /// Calls `visit` for each account. The mutex is held, so `visit` must not call this object.
  void ForEach(
      const std::function<void(const Account& account, const WaitsByKind& waits)>& visit) const;
  void Reset();

 private:
  mutable Mutex mutex_;
  std::map<Account, WaitsByKind> accounts_ ABSL_GUARDED_BY(mutex_);
};

/// Returns the combined wait statistics of all closed and open sessions.
WaitsByKind AllWaits(const PastWaits& past_waits, const ConnectionRegistry& connections);

}  // namespace sixfold::server
