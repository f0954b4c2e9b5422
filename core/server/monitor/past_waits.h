// What sessions that have gone had waited for, by account. Those that are there have their own
// sums (WaitMeter). Thread-safe.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>

#include "core/base/mutex.h"
#include "core/server/monitor/wait_meter.h"

namespace sixfold::server {

class ConnectionRegistry;

/// Beyond so many they are nobody's: clients' hosts have no end.
inline constexpr size_t kMaxPastAccounts = 1'000;

class PastWaits {
 public:
  using Account = std::pair<std::string, std::string>;  // user, the client's host

  void Add(Account account, const WaitsByKind& waits);
  void ForEach(
      const std::function<void(const Account& account, const WaitsByKind& waits)>& visit) const;
  void Forget();

 private:
  mutable Mutex mutex_;
  std::map<Account, WaitsByKind> accounts_ ABSL_GUARDED_BY(mutex_);
};

/// With those of the sessions that are there.
WaitsByKind AllWaits(const PastWaits& past_waits, const ConnectionRegistry& connections);

}  // namespace sixfold::server
