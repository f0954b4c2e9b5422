#include "core/rds/action/engine.h"

#include "core/base/versions/version_differences.h"
#include "core/rds/protocol/aws_error.h"

namespace sixfold::rds {

std::optional<EngineVersion> MajorVersionOf(std::string_view text) {
  constexpr std::string_view kInfix = ".mysql_aurora.";
  const size_t at = text.find(kInfix);
  if (at != text.npos) {
    const std::string_view minor = text.substr(at + kInfix.size());
    if (minor.empty() || minor.find_first_not_of("0123456789.") != minor.npos) return std::nullopt;
  }
  return ParseEngineVersion(text.substr(0, at));
}

EngineVersion EngineVersionIn(const Json& description) {
  return ParseEngineVersion(description.value("engine_version", ""))
      .value_or(kOriginalEngineVersion);
}

std::string FullEngineVersion(EngineVersion version, const Json& given) {
  const std::string text = given.is_string() ? given.get<std::string>() : "";
  const bool is_minor = MajorVersionOf(text) == version && text != ToString(version);
  return is_minor ? text : std::string(ValueIn(version, "RDS engine version"));
}

std::string EngineNameIn(const Json& description) { return description.value("engine", kEngine); }

std::string DescribedEngineVersion(const Json& description) {
  if (EngineNameIn(description) != kEngine) return description.value("engine_version", "");
  const Json annotations =
      description.contains("config") ? description["config"].at("annotations") : Json::object();
  return FullEngineVersion(EngineVersionIn(description),
                           annotations.value(kEngineVersionAnnotation, Json()));
}

std::string ParameterGroupFamily(EngineVersion version) {
  return fmt::format("{}{}", kEngine, ToString(version));
}

std::optional<EngineVersion> RequestedEngineVersion(const Parameters& parameters) {
  const auto text = parameters.Text("EngineVersion");
  if (!text) return std::nullopt;
  if (const auto version = MajorVersionOf(*text)) return version;
  throw AwsError(kInvalidParameterCombination,
                 "Cannot find version {} for {}. Specify a version such as {} or {}, or omit "
                 "EngineVersion.",
                 *text, kEngine, FullEngineVersion(kOriginalEngineVersion),
                 FullEngineVersion(kNewestEngineVersion));
}

void ParseEngineVersionOption(const Parameters& parameters, Json* config) {
  const std::optional<EngineVersion> version = RequestedEngineVersion(parameters);
  if (!version) return;
  (*config)["engine_version"] = ToString(*version);
  (*config)["annotations"][kEngineVersionAnnotation] = *parameters.Text("EngineVersion");
}

void CheckEngineVersionChange(const Parameters& parameters, EngineVersion current) {
  const EngineVersion requested = RequestedEngineVersion(parameters).value_or(current);
  if (requested < current)
    throw AwsError(kInvalidParameterCombination,
                   "Cannot upgrade {} from {} to {}. A cluster cannot be downgraded.", kEngine,
                   ToString(current), ToString(requested));
  if (requested > current && parameters.Bool("AllowMajorVersionUpgrade") != true)
    throw AwsError(kInvalidParameterCombination,
                   "The AllowMajorVersionUpgrade flag must be present when upgrading to a new "
                   "major version.");
}

}  // namespace sixfold::rds
