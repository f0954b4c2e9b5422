// Defines how far the clocks of the hosts may differ.
#pragma once

#include <cstdint>

namespace sixfold::control {

/// The clocks of two hosts may differ by this much before one of them counts as wrong.
inline constexpr int64_t kToleratedClockSkewUs = 5'000'000;

}  // namespace sixfold::control
