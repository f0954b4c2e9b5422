// Conversion of a floating-point number of any size to an integer.
#pragma once

#include <cmath>
#include <concepts>
#include <limits>

namespace sixfold::types {

/// Truncates `number`, and limits it to the range of `T`. NaN becomes 0. A plain cast is undefined
/// outside that range, and gives different results on x86-64 and arm64.
template <std::integral T>
T SaturatingCast(double number) {
  using Limits = std::numeric_limits<T>;
  if (std::isnan(number)) return 0;
  if (number <= static_cast<double>(Limits::min())) return Limits::min();
  if (number >= static_cast<double>(Limits::max())) return Limits::max();
  return static_cast<T>(number);
}

}  // namespace sixfold::types
