#include "core/server/auth/account_usage.h"

#include "core/base/check.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"

namespace sixfold::server {
namespace {

using catalog::Account;
using catalog::AccountName;
using catalog::PasswordPolicy;

constexpr int64_t kHourSeconds = 3600;
constexpr int64_t kDayMicros = 86'400'000'000;

/// Increments `*used`, or throws ER_USER_LIMIT_REACHED (1226) if it has reached a nonzero limit.
void Spend(uint64_t* used, uint64_t limit, const Account& account, const char* resource) {
  if (limit != 0 && *used >= limit) {
    throw MakeError(ErrorCode::kUserLimitReached, account.user, resource, limit);
  }
  ++*used;
}

}  // namespace

AccountUsage::Use& AccountUsage::Of(const Account& account, int64_t now_s) {
  Use& use = uses_[{account.user, account.host}];
  if (now_s - use.hour_s >= kHourSeconds) {
    use.hour_s = now_s;
    use.questions = use.updates = use.connections = 0;
  }
  return use;
}

void AccountUsage::CountLogin(const Account& account, std::string_view host, bool allowed,
                              int64_t now_us) {
  const PasswordPolicy& policy = account.policy;
  if (policy.failed_logins == 0 || policy.lock_days == 0) return;
  MutexLock lock(mutex_);
  Use& use = Of(account, now_us / 1'000'000);
  const bool unbounded = policy.lock_days == PasswordPolicy::kUnbounded;
  const bool over = !unbounded && (now_us - use.failed_us) / kDayMicros >= policy.lock_days;
  if (use.failed_us <= policy.unlocked_us || (use.closed && over)) {
    use.closed = false;
    use.failures = 0;
  }
  if (!use.closed) {
    use.failures = allowed ? 0 : use.failures + 1;
    use.failed_us = now_us;
    use.closed = use.failures >= static_cast<uint64_t>(policy.failed_logins);
    if (!use.closed) return;
  }
  const int64_t left = policy.lock_days - (now_us - use.failed_us) / kDayMicros;
  throw MakeError(ErrorCode::kUserAccessDeniedForUserAccountBlockedByPasswordLock, account.user,
                  host, unbounded ? "unlimited" : std::to_string(policy.lock_days),
                  unbounded ? "unlimited" : std::to_string(left), policy.failed_logins);
}

AccountUsage::Seat AccountUsage::Connect(const Account& account, uint64_t most_at_once,
                                         int64_t now_s) {
  MutexLock lock(mutex_);
  Use& use = Of(account, now_s);
  const uint64_t own = account.limits.user_connections;
  if (own == 0 && most_at_once != 0 && use.open >= most_at_once) {
    throw MakeError(ErrorCode::kTooManyUserConnections, account.user);
  }
  if (own != 0 && use.open >= own) {
    throw MakeError(ErrorCode::kUserLimitReached, account.user, "max_user_connections", own);
  }
  Spend(&use.connections, account.limits.connections, account, "max_connections_per_hour");
  ++use.open;
  const AccountName name{account.user, account.host};
  return Seat(static_cast<void*>(this), [this, name](void*) {
    MutexLock give_back(mutex_);
    Use& left = uses_[name];
    CHECK_GT(left.open, 0u);
    --left.open;
  });
}

void AccountUsage::CountStatement(const Account& account, bool changes_rows, int64_t now_s) {
  MutexLock lock(mutex_);
  Use& use = Of(account, now_s);
  Spend(&use.questions, account.limits.questions, account, "max_questions");
  if (changes_rows) Spend(&use.updates, account.limits.updates, account, "max_updates");
}

void AccountUsage::ResetHours() {
  MutexLock lock(mutex_);
  for (auto& [name, use] : uses_) use.hour_s = 0;
}

void AccountUsage::ForgetFailures() {
  MutexLock lock(mutex_);
  for (auto& [name, use] : uses_) {
    use.failures = 0;
    use.closed = false;
  }
}

}  // namespace sixfold::server
