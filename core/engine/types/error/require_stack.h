// Guards recursive code against stack overflow.
#pragma once

#include "core/base/stack_guard.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold {

/// Throws ER_STACK_OVERRUN_NEED_MORE (1436) if the thread's stack is nearly exhausted.
inline void RequireStack() {
  if (!CheckStack()) [[unlikely]] {
    throw MakeError(ErrorCode::kStackOverrunNeedMore, kStackReserveBytes, kStackReserveBytes,
                    kStackReserveBytes);
  }
}

}  // namespace sixfold
