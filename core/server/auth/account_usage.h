// AccountUsage enforces the limits of each account: consecutive failed logins, simultaneous
// connections, and connections, statements and updates per hour.
//
// As in MySQL, the counters are in memory only. Each instance counts separately, and a restart
// resets the counters. The class is thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <memory>

#include "core/base/mutex.h"
#include "core/engine/catalog/accounts.h"

namespace sixfold::server {

class AccountUsage {
 public:
  /// Represents one open connection of an account. The connection counts against the limits until
  /// the last copy is destroyed.
  using ConnectionSlot = std::shared_ptr<void>;

  /// Records a login attempt for FAILED_LOGIN_ATTEMPTS. `allowed` is true if the password was
  /// correct. Throws ER_USER_ACCESS_DENIED_FOR_USER_ACCOUNT_BLOCKED_BY_PASSWORD_LOCK (3955) if the
  /// account is temporarily locked, or becomes locked by this attempt.
  void CountLogin(const catalog::Account& account, std::string_view host, bool allowed,
                  int64_t now_us);
  /// Counts a new connection and returns its slot. `max_user_connections` is the global limit, or 0
  /// for none. It applies if the account has no limit of its own. Throws
  /// ER_TOO_MANY_USER_CONNECTIONS (1203) at the global limit, and ER_USER_LIMIT_REACHED (1226) at a
  /// limit of the account.
  ConnectionSlot Connect(const catalog::Account& account, uint64_t max_user_connections,
                         int64_t now_s);
  /// Counts a statement against the account's hourly limits. Throws ER_USER_LIMIT_REACHED (1226) if
  /// one has been reached. Callers skip this for accounts without limits.
  void CountStatement(const catalog::Account& account, bool changes_rows, int64_t now_s);

  /// Resets the hourly counters of all accounts, for FLUSH USER_RESOURCES.
  void ResetHourlyCounters();
  /// Resets the failed logins of all accounts and ends their temporary locks, for FLUSH PRIVILEGES.
  void ResetFailedLogins();

 private:
  struct Usage {
    uint64_t failures = 0;  // The number of consecutive failed logins.
    int64_t failed_us = 0;  // The time of the last attempt that was counted.
    bool locked = false;    // True if the account has been locked since `failed_us`.
    int64_t hour_s = 0;     // The start of the hour that the next three counters cover.
    uint64_t questions = 0, updates = 0, connections = 0;
    uint64_t open = 0;  // The number of open connections.
  };

  /// Returns the account's counters. Resets the hourly ones first if their hour has passed.
  Usage& UsageOf(const catalog::Account& account, int64_t now_s)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  Mutex mutex_;
  std::map<catalog::AccountName, Usage> usage_by_account_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server
