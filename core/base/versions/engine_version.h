// Defines the engine version: the series of MySQL as which a cluster behaves. It is stored in the
// volume. version_differences.h lists what depends on it.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace sixfold {

/// The enumerators are ordered by age, and index kEngineVersionNames.
enum class EngineVersion : uint8_t { k80, k84 };

inline constexpr EngineVersion kEngineVersions[] = {EngineVersion::k80, EngineVersion::k84};
inline constexpr std::string_view kEngineVersionNames[] = {"8.0", "8.4"};

/// The version of a new volume whose configuration names none.
inline constexpr EngineVersion kDefaultEngineVersion = EngineVersion::k84;
/// The version of the volumes and backups that were written before the version was stored.
inline constexpr EngineVersion kOriginalEngineVersion = EngineVersion::k80;
inline constexpr EngineVersion kNewestEngineVersion = EngineVersion::k84;

constexpr std::string_view ToString(EngineVersion version) {
  return kEngineVersionNames[static_cast<size_t>(version)];
}

/// Returns the version with this name, such as "8.4", or nullopt if there is none.
constexpr std::optional<EngineVersion> ParseEngineVersion(std::string_view name) {
  for (const EngineVersion version : kEngineVersions)
    if (ToString(version) == name) return version;
  return std::nullopt;
}

}  // namespace sixfold
