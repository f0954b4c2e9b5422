// Holds read locks on tables of the source for as long as this process and the cluster respond. If
// either hangs, the source ends the locking session, and the application's writes continue.
#pragma once

#include <absl/synchronization/notification.h>

#include <future>
#include <string>

#include "core/migrate/request.h"

namespace sixfold::migrate {

/// The seconds after which the source ends a silent session that blocks writes.
inline constexpr int kLockHolderTimeoutS = 30;

class TableLock {
 public:
  /// Executes `statement`, which is a LOCK TABLES statement, on a new connection to the source.
  TableLock(const Request& request, const std::string& statement);
  ~TableLock() { StopRenewing(); }

  /// Unlocks the tables. Throws if the locks were lost meanwhile.
  void Release();

 private:
  void Renew();
  void StopRenewing();

  Connection source_;  // Only `renewer_` uses the connections while it runs.
  Connection target_;
  absl::Notification stopping_;
  std::future<void> renewer_;
};

/// Limits the wait for a lock, because the application's writes queue up behind it.
void UseShortLockTimeouts(Connection& source);

}  // namespace sixfold::migrate
