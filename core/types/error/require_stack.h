// Error 1436 before the stack ends.
#pragma once

#include "core/base/stack_guard.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"

namespace sixfold {

inline void RequireStack() {
  if (!CheckStack()) [[unlikely]] {
    throw MakeError(ErrorCode::kStackOverrunNeedMore, kStackReserveBytes, kStackReserveBytes,
                    kStackReserveBytes);
  }
}

}  // namespace sixfold
