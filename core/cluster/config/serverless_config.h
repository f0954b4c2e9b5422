// Describes the section `serverless` of a cluster's configuration.
#pragma once

#include <cstdint>
#include <string_view>

namespace sixfold {

/// The class of an instance whose capacity follows its load.
inline constexpr std::string_view kServerlessClass = "db.serverless";

/// One Aurora capacity unit (ACU) is this much memory, with a corresponding share of CPU.
inline constexpr uint64_t kBytesPerAcu = 2ull << 30;
inline constexpr double kAcuStep = 0.5;
inline constexpr double kMaxAcu = 256;

/// Holds the capacity range of a cluster's serverless instances. Both limits are multiples of
/// kAcuStep.
struct ServerlessConfig {
  double min_acu = 0.5;  // If it is 0, the cluster pauses while it is idle.
  double max_acu = 8;
  uint64_t pause_after_s = 300;  // The time without connections after which the cluster pauses.

  bool pauses() const { return min_acu == 0; }
  bool operator==(const ServerlessConfig&) const = default;
};

}  // namespace sixfold
