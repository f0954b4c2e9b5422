#include "core/server/auth/account_usage.h"

#include "core/base/check.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::server {
namespace {

using catalog::Account;
using catalog::AccountName;
using catalog::PasswordPolicy;

constexpr int64_t kHourSeconds = 3600;
constexpr int64_t kDayMicros = 86'400'000'000;

/// Increments `*used`, or throws ER_USER_LIMIT_REACHED (1226) if it has reached a nonzero limit.
void CountAgainstLimit(uint64_t* used, uint64_t limit, const Account& account,
                       const char* resource) {
  if (limit != 0 && *used >= limit) {
    throw MakeError(ErrorCode::kUserLimitReached, account.user, resource, limit);
  }
  ++*used;
}

}  // namespace

AccountUsage::Usage& AccountUsage::UsageOf(const Account& account, int64_t now_s) {
  Usage& usage = usage_by_account_[{account.user, account.host}];
  if (now_s - usage.hour_s >= kHourSeconds) {
    usage.hour_s = now_s;
    usage.questions = usage.updates = usage.connections = 0;
  }
  return usage;
}

void AccountUsage::CountLogin(const Account& account, std::string_view host, bool allowed,
                              int64_t now_us) {
  const PasswordPolicy& policy = account.policy;
  if (policy.failed_logins == 0 || policy.lock_days == 0) return;
  MutexLock lock(mutex_);
  Usage& usage = UsageOf(account, now_us / 1'000'000);
  const bool unbounded = policy.lock_days == PasswordPolicy::kUnbounded;
  const bool over = !unbounded && (now_us - usage.failed_us) / kDayMicros >= policy.lock_days;
  if (usage.failed_us <= policy.unlocked_us || (usage.locked && over)) {
    usage.locked = false;
    usage.failures = 0;
  }
  if (!usage.locked) {
    usage.failures = allowed ? 0 : usage.failures + 1;
    usage.failed_us = now_us;
    usage.locked = usage.failures >= static_cast<uint64_t>(policy.failed_logins);
    if (!usage.locked) return;
  }
  const int64_t left = policy.lock_days - (now_us - usage.failed_us) / kDayMicros;
  throw MakeError(ErrorCode::kUserAccessDeniedForUserAccountBlockedByPasswordLock, account.user,
                  host, unbounded ? "unlimited" : std::to_string(policy.lock_days),
                  unbounded ? "unlimited" : std::to_string(left), policy.failed_logins);
}

AccountUsage::ConnectionSlot AccountUsage::Connect(const Account& account,
                                                   uint64_t max_user_connections, int64_t now_s) {
  MutexLock lock(mutex_);
  Usage& usage = UsageOf(account, now_s);
  const uint64_t own = account.limits.user_connections;
  if (own == 0 && max_user_connections != 0 && usage.open >= max_user_connections) {
    throw MakeError(ErrorCode::kTooManyUserConnections, account.user);
  }
  if (own != 0 && usage.open >= own) {
    throw MakeError(ErrorCode::kUserLimitReached, account.user, "max_user_connections", own);
  }
  CountAgainstLimit(&usage.connections, account.limits.connections, account,
                    "max_connections_per_hour");
  ++usage.open;
  const AccountName name{account.user, account.host};
  return ConnectionSlot(static_cast<void*>(this), [this, name](void*) {
    MutexLock release_lock(mutex_);
    Usage& left = usage_by_account_[name];
    CHECK_GT(left.open, 0u);
    --left.open;
  });
}

void AccountUsage::CountStatement(const Account& account, bool changes_rows, int64_t now_s) {
  MutexLock lock(mutex_);
  Usage& usage = UsageOf(account, now_s);
  CountAgainstLimit(&usage.questions, account.limits.questions, account, "max_questions");
  if (changes_rows)
    CountAgainstLimit(&usage.updates, account.limits.updates, account, "max_updates");
}

void AccountUsage::ResetHourlyCounters() {
  MutexLock lock(mutex_);
  for (auto& [name, usage] : usage_by_account_) usage.hour_s = 0;
}

void AccountUsage::ResetFailedLogins() {
  MutexLock lock(mutex_);
  for (auto& [name, usage] : usage_by_account_) {
    usage.failures = 0;
    usage.locked = false;
  }
}

}  // namespace sixfold::server
