// Defines the requests behind GET_LOCK() and the related functions, and the interface through which
// a writer of a multi-master cluster sends them to the coordinator.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace sixfold::plan {

/// Lists the operations on user-level locks, each with its result.
enum class UserLockOperation : uint8_t {
  kGet,         // 1 if the lock was acquired, and 0 after a timeout.
  kRelease,     // 1 on success, 0 if another session owns the lock, and -1 if none does.
  kReleaseAll,  // The number of locks that were released.
  kFindOwner,   // The connection ID of the owner, or 0.
};

struct UserLockRequest {
  UserLockOperation operation = UserLockOperation::kGet;
  std::string name{};  // In lower case.
  uint64_t timeout_ms = 0;
};

class SharedUserLocks {
 public:
  virtual ~SharedUserLocks() = default;

  /// Returns the result of the operation, or nothing if the caller must use the locks of its own
  /// instance. Throws SqlError, for example ER_USER_LOCK_DEADLOCK (3058).
  virtual std::optional<int64_t> Run(const UserLockRequest& request) = 0;
  /// Returns true if the session holds locks of any kind on another instance.
  virtual bool holds_any() const = 0;
};

}  // namespace sixfold::plan
