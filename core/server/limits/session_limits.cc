#include "core/server/limits/session_limits.h"

#include <unistd.h>

#include <algorithm>

#include "core/server/session/session.h"
#include "core/sql/ast/ast.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"

namespace sixfold::server {
namespace {

constexpr uint64_t kMaxDefaultMemoryBytes = 16ull << 30;
constexpr uint64_t kMaxMemoryBytes = 1ull << 60;
constexpr uint64_t kMinSessionBytes = 16 << 20;
constexpr int64_t kGuaranteedSessionBytes = 1 << 20;
constexpr int64_t kGuaranteedStatementBytes = 256 << 10;

uint64_t DefaultMemoryBytes() {
  const auto machine_bytes =
      static_cast<uint64_t>(::sysconf(_SC_PHYS_PAGES)) * static_cast<uint64_t>(::getpagesize());
  return std::min(machine_bytes, kMaxDefaultMemoryBytes);
}

bool ReleasesMemory(const sql::Statement& statement) {
  using enum sql::Statement::Kind;
  switch (statement.kind) {
    case kCommit:
    case kRollback:
    case kXa:
    case kDeallocate:
    case kDropTable:
    case kTruncateTable:
    case kUnlockTables:
    case kKill:
      return true;
    default:
      return false;
  }
}

bool RetainsLittleMemory(const sql::Statement& statement) {
  using enum sql::Statement::Kind;
  return statement.kind == kSelect || statement.kind == kShow || statement.kind == kSetVariables ||
         statement.kind == kGetDiagnostics || statement.kind == kRollbackToSavepoint;
}

}  // namespace

MemoryLimits MemoryLimits::ForInstance(uint64_t memory_bytes) {
  memory_bytes = memory_bytes == 0 ? DefaultMemoryBytes() : std::min(memory_bytes, kMaxMemoryBytes);
  const uint64_t session_bytes = std::max(memory_bytes / 4, kMinSessionBytes);
  // The last quarter is for the catalog cache, statistics and commits in flight.
  const uint64_t total_bytes = std::max(memory_bytes / 4 * 3, kMinSessionBytes);
  return {.session_bytes = static_cast<int64_t>(session_bytes),
          .total_bytes = static_cast<int64_t>(total_bytes),
          .cache_bytes = session_bytes / 8,
          .pool = std::make_shared<MemoryPool>()};
}

SessionLimits::SessionLimits(Session& session, const MemoryLimits& limits)
    : session_(session), limits_(limits), account_(MemoryAccount::Open(limits.pool)) {}

bool SessionLimits::IsWithin(int64_t more_bytes, int64_t session_bytes, int64_t total_bytes) const {
  const int64_t bytes = account_->bytes() + more_bytes;
  if (bytes <= kGuaranteedSessionBytes) return true;
  return bytes <= session_bytes && limits_.pool->bytes() + more_bytes <= total_bytes;
}

bool SessionLimits::HasRoom(size_t bytes) const {
  return IsWithin(static_cast<int64_t>(bytes), limits_.session_bytes, limits_.total_bytes);
}

void SessionLimits::Admit(const sql::Statement& statement) const {
  if (HasRoom() || ReleasesMemory(statement)) return;
  if (RetainsLittleMemory(statement) &&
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
                      "or raise memory_bytes or the instance class",
                      limits_.session_bytes, limits_.total_bytes)};
}

}  // namespace sixfold::server
