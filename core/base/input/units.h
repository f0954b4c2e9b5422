// Parses the sizes and durations that users type, such as "64MiB" and "1h 30m".
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace sixfold {

/// Describes the unit in which a setting or an option is stored.
struct QuantityUnit {
  enum class Kind { kSize, kDuration } kind;
  uint64_t factor;        // In bytes or milliseconds.
  std::string_view name;  // The plural, for messages.
  std::string_view example;
};

namespace units {
inline constexpr QuantityUnit kBytes{QuantityUnit::Kind::kSize, 1, "bytes", "64MiB"};
inline constexpr QuantityUnit kMebibytes{QuantityUnit::Kind::kSize, 1 << 20, "MiB", "1GiB"};
inline constexpr QuantityUnit kMilliseconds{QuantityUnit::Kind::kDuration, 1, "milliseconds", "5s"};
inline constexpr QuantityUnit kSeconds{QuantityUnit::Kind::kDuration, 1'000, "seconds", "1m"};
inline constexpr QuantityUnit kHours{QuantityUnit::Kind::kDuration, 3'600'000, "hours", "30d"};
inline constexpr QuantityUnit kDays{QuantityUnit::Kind::kDuration, 86'400'000, "days", "7d"};
}  // namespace units

/// Converts one or more whole numbers, each followed by a unit, to their sum in `unit`. Sizes have
/// the units B, KiB, MiB, GiB and TiB, in any letter case; M and MB also mean MiB, and so on.
/// Durations have ms, seconds, minutes, hours and days, which may be abbreviated.
///
/// Returns nullopt for other text, including a number without a unit, and if the sum overflows or
/// is not a multiple of `unit`.
std::optional<uint64_t> ParseQuantity(std::string_view text, const QuantityUnit& unit);

/// Returns the unit that the end of a configuration key names, as in `hang_after_ms` and
/// `backtrack_bytes_max`, or nullopt if it names none.
std::optional<QuantityUnit> UnitOfKey(std::string_view key);

/// Returns a value as a plain number in the unit of its key, or unchanged if that is not possible.
std::string WithoutUnit(std::string_view key, const std::string& value);

}  // namespace sixfold
