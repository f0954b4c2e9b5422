// Provides the user-level locks of this instance, which GET_LOCK() and the related functions use.
#pragma once

#include <cstdint>

#include "core/engine/plan/services/shared_user_locks.h"

namespace sixfold::plan {
class SessionContext;
}

namespace sixfold::exec {

/// Runs `request` for `session` and returns the result of its operation. Throws
/// ER_USER_LOCK_DEADLOCK (3058), and the errors of an interrupted wait. Thread-safe.
int64_t RunUserLockRequest(plan::SessionContext& session, const plan::UserLockRequest& request);

/// Returns the connection that holds the user-level lock for which `waiter` waits, or 0 if there is
/// none. Thread-safe.
uint64_t UserLockBlocker(uint64_t waiter);

}  // namespace sixfold::exec
