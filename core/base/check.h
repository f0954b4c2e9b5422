// Defines the assertion macros.
//
// CHECK and its variants are active in release builds. On failure they print the condition, with
// the compared values or a formatted message, and abort. DCHECK is active only in debug builds. Use
// them for conditions that the program itself guarantees. Bytes from disk or the network are input,
// and invalid input must produce a Status instead.
#pragma once

#include <fmt/format.h>

#include <string>

namespace sixfold::internal {

/// Prints the failed condition to standard error and aborts the process.
[[noreturn]] void CheckFailed(const char* file, int line, const char* condition,
                              const std::string& detail);

}  // namespace sixfold::internal

#define CHECK(condition, ...)                                          \
  do {                                                                 \
    if (!(condition)) [[unlikely]]                                     \
      ::sixfold::internal::CheckFailed(__FILE__, __LINE__, #condition, \
                                       ::fmt::format("" __VA_ARGS__)); \
  } while (false)

#define SIXFOLD_CHECK_OP(a, op, b)                                                   \
  do {                                                                               \
    const auto& check_a = (a);                                                       \
    const auto& check_b = (b);                                                       \
    if (!(check_a op check_b)) [[unlikely]]                                          \
      ::sixfold::internal::CheckFailed(__FILE__, __LINE__, #a " " #op " " #b,        \
                                       ::fmt::format("{} vs {}", check_a, check_b)); \
  } while (false)
#define CHECK_EQ(a, b) SIXFOLD_CHECK_OP(a, ==, b)
#define CHECK_NE(a, b) SIXFOLD_CHECK_OP(a, !=, b)
#define CHECK_LE(a, b) SIXFOLD_CHECK_OP(a, <=, b)
#define CHECK_LT(a, b) SIXFOLD_CHECK_OP(a, <, b)
#define CHECK_GE(a, b) SIXFOLD_CHECK_OP(a, >=, b)
#define CHECK_GT(a, b) SIXFOLD_CHECK_OP(a, >, b)

#ifdef NDEBUG
#define DCHECK(condition, ...)    \
  do {                            \
    if (false) (void)(condition); \
  } while (false)
#else
#define DCHECK(...) CHECK(__VA_ARGS__)
#endif
