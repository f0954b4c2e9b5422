// Enforces a session's memory limit, and lets KILL and max_execution_time reach code that does not
// know the session (core/base/work_monitor.h). docs/reference/limits.md describes the rules for
// users.
//
// A session is over its limit if it holds more than MemoryLimits::session_bytes, or if it holds
// more than 1 MiB while all sessions together hold more than MemoryLimits::total_bytes. Then:
//  1. A running statement fails once it has added more than 256 KiB.
//  2. A new statement is refused, so that many small statements cannot add up.
//  3. Queries, SHOW and SET are exempt from rule 2 up to an eighth above the limits.
//  4. Statements that release memory, such as ROLLBACK, are always exempt from rule 2.
//
// One thread at a time uses an object: the one that runs the session. The workers of a parallel
// query may call account() and the methods of WorkMonitor concurrently with it.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>

#include "core/base/memory_account.h"
#include "core/base/work_monitor.h"

namespace sixfold {
class SqlError;
}
namespace sixfold::sql {
struct Statement;
}

namespace sixfold::server {

class Session;

/// Raises the capacity of a serverless instance on demand.
class MemoryProvider {
 public:
  /// Makes room for all sessions together to hold `session_bytes`. It must not allocate.
  virtual void ProvideMemory(int64_t session_bytes) = 0;

 protected:
  ~MemoryProvider() = default;
};

/// Holds the memory limits of an instance's sessions and caches, which change with its class and
/// its capacity. The memory of a provisioned instance is always at its maximum.
struct MemoryLimits {
  explicit MemoryLimits(uint64_t memory_bytes);
  /// Derives the limits beyond which statements fail from the most memory that the instance can
  /// have.
  void SetMaximum(uint64_t memory_bytes);
  /// Derives the other limits from the memory that the instance has now.
  void SetCurrent(uint64_t memory_bytes);

  std::atomic<int64_t> session_bytes;  // The limit for one session.
  std::atomic<int64_t> total_bytes;    // The limit for all sessions together.
  std::atomic<size_t> cache_bytes;     // The limit for each new cache of plans or stored programs.
  /// The share of one session at the current capacity. It decides when operators spill to disk.
  std::atomic<int64_t> current_session_bytes;
  /// If all sessions together need more than this, `provider` must raise it.
  std::atomic<int64_t> current_total_bytes;
  MemoryProvider* provider = nullptr;  // It is set before the first session starts.
  /// Counts the memory that all sessions hold together.
  const std::shared_ptr<MemoryPool> pool = std::make_shared<MemoryPool>();
};

class SessionLimits final : public WorkMonitor {
 public:
  SessionLimits(Session& session, const MemoryLimits& limits);

  /// Returns the counter of the memory that this session holds.
  MemoryAccount& account() { return *account_; }
  /// Returns true if the session would be within its limit with `bytes` more. Raises the capacity
  /// of a serverless instance if that is necessary.
  bool HasRoom(size_t bytes = 0) const;

  /// Starts measuring the growth of a client's statement (rule 1).
  void BeginStatement() { statement_start_bytes_ = account_->bytes(); }
  /// Throws ER_OUT_OF_RESOURCES (1041) if the statement may not start (rules 2 to 4).
  void Admit(const sql::Statement& statement) const;
  /// Returns ER_OUT_OF_RESOURCES (1041) with a message that names the limits.
  SqlError OutOfMemoryError() const;

  // WorkMonitor
  void Check() override;
  bool AllowsAllocation(size_t bytes) const override { return HasRoom(bytes); }

 private:
  bool IsWithin(int64_t more_bytes, int64_t session_bytes, int64_t total_bytes) const;

  Session& session_;
  const MemoryLimits& limits_;
  const MemoryAccount::Handle account_;
  int64_t statement_start_bytes_ = 0;
};

}  // namespace sixfold::server
