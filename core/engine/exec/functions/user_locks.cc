#include "core/engine/exec/functions/user_locks.h"

#include <absl/cleanup/cleanup.h>

#include <algorithm>
#include <map>

#include "core/base/mutex.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::exec {
namespace {

/// The user-level locks of this instance, used by GET_LOCK and related functions. A lock is owned
/// by a connection, which may acquire it several times. This class is thread-safe.
class NamedLocks {
 public:
  bool TryLock(const std::string& name, uint64_t owner) {
    MutexLock guard(mutex_);
    Entry& entry = locks_[name];
    if (entry.count != 0 && entry.owner != owner) return false;
    entry.owner = owner;
    ++entry.count;
    return true;
  }
  /// Records that `waiter` waits for the lock `name` until EndWait() is called. Returns false and
  /// records nothing if waiting would deadlock, because the lock's owner waits for `waiter`
  /// directly or indirectly.
  bool BeginWait(const std::string& name, uint64_t waiter) {
    MutexLock guard(mutex_);
    const std::string* wanted = &name;
    for (size_t steps = 0; steps <= waits_.size(); ++steps) {
      const auto lock = locks_.find(*wanted);
      if (lock == locks_.end()) break;
      if (lock->second.owner == waiter) return false;
      const auto wait = waits_.find(lock->second.owner);
      if (wait == waits_.end()) break;
      wanted = &wait->second;
    }
    waits_[waiter] = name;
    return true;
  }
  void EndWait(uint64_t waiter) {
    MutexLock guard(mutex_);
    waits_.erase(waiter);
  }
  /// Releases the lock once. Returns 1 on success, 0 if another connection owns the lock, and -1 if
  /// the lock is not held.
  int Unlock(const std::string& name, uint64_t owner) {
    MutexLock guard(mutex_);
    const auto found = locks_.find(name);
    if (found == locks_.end()) return -1;
    if (found->second.owner != owner) return 0;
    if (--found->second.count == 0) locks_.erase(found);
    return 1;
  }
  uint64_t Owner(const std::string& name) {
    MutexLock guard(mutex_);
    const auto found = locks_.find(name);
    return found == locks_.end() ? 0 : found->second.owner;
  }
  uint64_t Blocker(uint64_t waiter) {
    MutexLock guard(mutex_);
    const auto wait = waits_.find(waiter);
    const auto lock = wait == waits_.end() ? locks_.end() : locks_.find(wait->second);
    return lock == locks_.end() ? 0 : lock->second.owner;
  }
  bool HasAny(uint64_t owner) {
    MutexLock guard(mutex_);
    return std::any_of(locks_.begin(), locks_.end(),
                       [owner](const auto& lock) { return lock.second.owner == owner; });
  }
  uint64_t UnlockAll(uint64_t owner) {
    MutexLock guard(mutex_);
    uint64_t released = 0;
    for (auto it = locks_.begin(); it != locks_.end();) {
      if (it->second.owner == owner) {
        released += it->second.count;
        it = locks_.erase(it);
      } else {
        ++it;
      }
    }
    return released;
  }

 private:
  struct Entry {
    uint64_t owner = 0;
    uint64_t count = 0;
  };
  Mutex mutex_;
  std::map<std::string, Entry> locks_ ABSL_GUARDED_BY(mutex_);
  std::map<uint64_t, std::string> waits_ ABSL_GUARDED_BY(mutex_);  // Keyed by waiter.
};

NamedLocks& Locks() {
  static NamedLocks locks;
  return locks;
}

bool AcquireUserLock(plan::SessionContext& session, const std::string& name, uint64_t timeout_ms) {
  const uint64_t owner = session.connection_id().value();
  if (Locks().TryLock(name, owner)) return true;
  if (timeout_ms == 0) return false;
  if (!Locks().BeginWait(name, owner)) throw MakeError(ErrorCode::kUserLockDeadlock);
  const absl::Cleanup waited = [owner] { Locks().EndWait(owner); };
  return session.WaitFor([&] { return Locks().TryLock(name, owner); }, timeout_ms);
}

}  // namespace

int64_t RunUserLockRequest(plan::SessionContext& session, const plan::UserLockRequest& request) {
  const uint64_t connection = session.connection_id().value();
  switch (request.operation) {
    case plan::UserLockOperation::kGet:
      return AcquireUserLock(session, request.name, request.timeout_ms);
    case plan::UserLockOperation::kRelease:
      return Locks().Unlock(request.name, connection);
    case plan::UserLockOperation::kReleaseAll:
      return static_cast<int64_t>(ReleaseNamedLocks(connection));
    case plan::UserLockOperation::kFindOwner:
      break;
  }
  return static_cast<int64_t>(Locks().Owner(request.name));
}

uint64_t UserLockBlocker(uint64_t waiter) { return Locks().Blocker(waiter); }
uint64_t ReleaseNamedLocks(uint64_t connection) { return Locks().UnlockAll(connection); }
bool HoldsNamedLocks(uint64_t connection) { return Locks().HasAny(connection); }

}  // namespace sixfold::exec
