// Parses a cluster's `serverless` section.
#include <charconv>
#include <cmath>

#include "core/cluster/config/parse/sections.h"

namespace sixfold {
namespace {

constexpr uint64_t kMaxPauseAfterSeconds = 86'400;

Status ParseCapacity(const YamlReader& yaml, const YamlReader::Location& location, double min_acu,
                     double* acu) {
  if (!location.node.IsDefined()) return OkStatus();
  const std::string text = location.node.IsScalar() ? location.node.Scalar() : "";
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), *acu);
  if (error == std::errc() && end == text.data() + text.size() && *acu >= min_acu &&
      *acu <= kMaxAcu && std::fmod(*acu, kAcuStep) == 0)
    return OkStatus();
  return yaml.Expected(
      location, fmt::format("a capacity from {} to {} in steps of {}", min_acu, kMaxAcu, kAcuStep));
}

}  // namespace

StatusOr<ServerlessConfig> ParseServerless(const YamlReader& yaml,
                                           const YamlReader::Location& location) {
  RETURN_IF_ERROR(yaml.CheckMap(location, {"min_acu", "max_acu", "pause_after_s"}));
  ServerlessConfig range;
  RETURN_IF_ERROR(ParseCapacity(yaml, yaml.Key(location, "min_acu"), 0, &range.min_acu));
  RETURN_IF_ERROR(ParseCapacity(yaml, yaml.Key(location, "max_acu"), kAcuStep, &range.max_acu));
  if (range.max_acu < range.min_acu)
    return yaml.Error(location, "min_acu ({}) must not exceed max_acu ({})", range.min_acu,
                      range.max_acu);
  if (const auto at = yaml.Key(location, "pause_after_s"); at.node.IsDefined()) {
    ASSIGN_OR_RETURN(range.pause_after_s, yaml.Number(at, 1, kMaxPauseAfterSeconds));
  }
  return range;
}

}  // namespace sixfold
