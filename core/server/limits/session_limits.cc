#include "core/server/limits/session_limits.h"

#include <unistd.h>

#include <algorithm>

#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/ast/statement_traits.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/instance/instance_memory.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

constexpr uint64_t kMinSessionBytes = 16 << 20;
constexpr int64_t kGuaranteedSessionBytes = 1 << 20;
constexpr int64_t kGuaranteedStatementBytes = 256 << 10;

int64_t ShareOfOneSession(uint64_t memory_bytes) {
  return static_cast<int64_t>(
      std::max(instance::EffectiveMemoryBytes(memory_bytes) / 4, kMinSessionBytes));
}

/// The last quarter is for the catalog cache, statistics and commits in flight.
int64_t ShareOfAllSessions(uint64_t memory_bytes) {
  return static_cast<int64_t>(
      std::max(instance::EffectiveMemoryBytes(memory_bytes) / 4 * 3, kMinSessionBytes));
}

}  // namespace

MemoryLimits::MemoryLimits(uint64_t memory_bytes) {
  SetMaximum(memory_bytes);
  SetCurrent(memory_bytes);
}

void MemoryLimits::SetMaximum(uint64_t memory_bytes) {
  session_bytes = ShareOfOneSession(memory_bytes);
  total_bytes = ShareOfAllSessions(memory_bytes);
  cache_bytes = static_cast<size_t>(session_bytes / 8);
}

void MemoryLimits::SetCurrent(uint64_t memory_bytes) {
  current_session_bytes = ShareOfOneSession(memory_bytes);
  current_total_bytes = ShareOfAllSessions(memory_bytes);
}

SessionLimits::SessionLimits(Session& session, const MemoryLimits& limits)
    : session_(session), limits_(limits), account_(MemoryAccount::Open(limits.pool)) {}

bool SessionLimits::IsWithin(int64_t more_bytes, int64_t session_bytes, int64_t total_bytes) const {
  const int64_t bytes = account_->bytes() + more_bytes;
  if (bytes <= kGuaranteedSessionBytes) return true;
  const int64_t pool_bytes = limits_.pool->bytes() + more_bytes;
  if (bytes > session_bytes || pool_bytes > total_bytes) return false;
  if (pool_bytes > limits_.current_total_bytes && limits_.provider != nullptr)
    limits_.provider->ProvideMemory(pool_bytes);
  return true;
}

bool SessionLimits::HasRoom(size_t bytes) const {
  return IsWithin(static_cast<int64_t>(bytes), limits_.session_bytes, limits_.total_bytes);
}

void SessionLimits::Admit(const sql::Statement& statement) const {
  if (HasRoom() || sql::HasTrait(statement, sql::Trait::kReleasesMemory)) return;
  if (sql::HasTrait(statement, sql::Trait::kRetainsLittleMemory) &&
      IsWithin(0, limits_.session_bytes / 8 * 9, limits_.total_bytes / 8 * 9)) {
    return;
  }
  throw OutOfMemoryError();
}

void SessionLimits::Check() {
  session_.CheckKilledOrTimedOut();
  if (account_->bytes() - statement_start_bytes_ > kGuaranteedStatementBytes && !HasRoom())
    throw OutOfMemoryError();
}

SqlError SessionLimits::OutOfMemoryError() const {
  return {ErrorCode::kOutOfResources, "HY000",
          fmt::format("Out of memory; a session may use {} bytes, and all sessions together {} "
                      "bytes. Use smaller statements or transactions, close prepared statements, "
                      "or raise memory_bytes, the instance class or max_acu",
                      limits_.session_bytes.load(), limits_.total_bytes.load())};
}

}  // namespace sixfold::server
