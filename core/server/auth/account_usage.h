// AccountUsage: what accounts do on this instance, against their limits: failed logins in a row,
// connections at a time, connections, statements and changes an hour. Kept in memory: every
// instance counts for itself and begins anew with its process, as MySQL's servers do. Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <memory>

#include "core/base/mutex.h"
#include "core/catalog/accounts.h"

namespace sixfold::server {

class AccountUsage {
 public:
  /// A connection's place among those of its account; given back by destroying it.
  using Seat = std::shared_ptr<void>;

  /// Whether the password was right counts towards FAILED_LOGIN_ATTEMPTS. Throws 3955 when the
  /// account is, or is now, closed for it.
  void CountLogin(const catalog::Account& account, std::string_view host, bool allowed,
                  int64_t now_us);
  /// Throws 1226 or 1203. `most_at_once`: the global max_user_connections; 0: no limit.
  Seat Connect(const catalog::Account& account, uint64_t most_at_once, int64_t now_s);
  /// Throws 1226. Only for accounts with limits.
  void CountStatement(const catalog::Account& account, bool changes_rows, int64_t now_s);

  /// FLUSH USER_RESOURCES.
  void ResetHours();
  /// FLUSH PRIVILEGES: closed accounts are open again.
  void ForgetFailures();

 private:
  struct Use {
    uint64_t failures = 0;  // in a row
    int64_t failed_us = 0;  // the last one that counted
    bool closed = false;    // since failed_us
    int64_t hour_s = 0;     // when the counters below began
    uint64_t questions = 0, updates = 0, connections = 0;
    uint64_t open = 0;  // connections now
  };

  Use& Of(const catalog::Account& account, int64_t now_s) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  Mutex mutex_;
  std::map<catalog::AccountName, Use> uses_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server
