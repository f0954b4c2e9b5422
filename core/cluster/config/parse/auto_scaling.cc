// Parses a cluster's `auto_scaling` section, and the `class` key that it shares with `instances`.
#include "core/cluster/config/parse/sections.h"
#include "core/cluster/config/size_class.h"

namespace sixfold {
namespace {

constexpr uint64_t kMaxReaders = kMaxInstances - 1;
constexpr uint64_t kMaxCooldownSeconds = 86'400;
constexpr uint64_t kMaxPercent = 100;
constexpr uint64_t kMaxConnections = 1'000'000;

StatusOr<ScalingMetric> ParseMetric(const YamlReader& yaml, const YamlReader::Location& parent) {
  constexpr std::string_view kWhat = "cpu or connections";
  ASSIGN_OR_RETURN(const std::string text, yaml.Text(parent, "metric", kWhat));
  for (const auto metric : {ScalingMetric::kCpu, ScalingMetric::kConnections})
    if (text == ToString(metric)) return metric;
  return yaml.Expected(yaml.Key(parent, "metric"), kWhat);
}

}  // namespace

StatusOr<std::string> ParseSizeClass(const YamlReader& yaml, const YamlReader::Location& parent) {
  const auto size = yaml.Key(parent, "class");
  if (!size.node.IsDefined()) return std::string();
  std::string name = size.node.IsScalar() ? size.node.Scalar() : "";
  if (name == kServerlessClass || FindSizeClass(name) != nullptr) return name;
  return yaml.Expected(size,
                       "db.serverless, or a class from db.t3.small to db.t3.large or from "
                       "db.r6g.large to db.r6g.16xlarge");
}

StatusOr<AutoScalingConfig> ParseAutoScaling(const YamlReader& yaml,
                                             const YamlReader::Location& location) {
  RETURN_IF_ERROR(yaml.CheckMap(location, {"min", "max", "metric", "target", "scale_out_cooldown_s",
                                           "scale_in_cooldown_s", "class"}));
  AutoScalingConfig scaling;
  ASSIGN_OR_RETURN(scaling.metric, ParseMetric(yaml, location));
  ASSIGN_OR_RETURN(scaling.size_class, ParseSizeClass(yaml, location));
  for (const char* const key : {"max", "target"})
    if (!yaml.Key(location, key).node.IsDefined())
      return yaml.Missing(location, key, "a whole number");
  struct Number {
    const char* key;
    uint64_t AutoScalingConfig::*member;
    uint64_t min_value;
    uint64_t max_value;
  };
  const uint64_t max_value = scaling.metric == ScalingMetric::kCpu ? kMaxPercent : kMaxConnections;
  for (const Number& number :
       {Number{"min", &AutoScalingConfig::min, 1, kMaxReaders},
        Number{"max", &AutoScalingConfig::max, 1, kMaxReaders},
        Number{"target", &AutoScalingConfig::target, 1, max_value},
        Number{"scale_out_cooldown_s", &AutoScalingConfig::scale_out_cooldown_s, 0,
               kMaxCooldownSeconds},
        Number{"scale_in_cooldown_s", &AutoScalingConfig::scale_in_cooldown_s, 0,
               kMaxCooldownSeconds}}) {
    const auto at = yaml.Key(location, number.key);
    if (!at.node.IsDefined()) continue;
    ASSIGN_OR_RETURN(scaling.*number.member, yaml.Number(at, number.min_value, number.max_value));
  }
  if (scaling.max < scaling.min)
    return yaml.Error(yaml.Key(location, "max"),
                      "expected at least the value of min ({}), found {}", scaling.min,
                      scaling.max);
  return scaling;
}

}  // namespace sixfold
