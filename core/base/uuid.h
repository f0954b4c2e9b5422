// Provides the UUIDs that identify volumes and writers.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace sixfold {

class Random;

/// Holds a 128-bit UUID. The default value is the nil UUID, which is all zeros.
struct Uuid {
  std::array<uint8_t, 16> bytes{};

  /// Returns a new random UUID (RFC 4122 version 4).
  static Uuid Generate(Random& random);
  /// Parses the 36-character form with hyphens, in either case. Returns nullopt if it is malformed.
  static std::optional<Uuid> Parse(std::string_view text);
  /// Returns the 36-character form with hyphens, in lowercase.
  std::string ToString() const;
  /// Returns the 16 raw bytes.
  std::string_view view() const {
    return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
  }
  bool IsNil() const { return *this == Uuid{}; }
  auto operator<=>(const Uuid&) const = default;
};

}  // namespace sixfold
