// Divides a thread's stack between two kinds of recursion.
//
// A recursion whose depth is not known in advance (a parser, a call of a stored program) calls
// CheckStack() at each level, and may use half of the stack, at most 8 MiB. The rest is reserved
// for code that walks a tree of bounded depth (core/engine/types/error/tree_depth.h) without
// checking.
#pragma once

#include <cstddef>

namespace sixfold {

/// The stack that one level of recursion may need, unoptimized and with sanitizers.
inline constexpr size_t kStackReserveBytes = 192 * 1024;

/// Gives threads that start from now on enough stack to run statements, whatever `ulimit -s` says.
void UseStatementThreadStacks();

/// Returns the lowest address that checked recursion may reach on the calling thread.
const char* ThreadStackLimit();

/// Returns true if checked recursion may go one level deeper.
inline bool CheckStack() {
  const char* here = static_cast<const char*>(__builtin_frame_address(0));
  return here - ThreadStackLimit() > static_cast<std::ptrdiff_t>(kStackReserveBytes);
}

}  // namespace sixfold
