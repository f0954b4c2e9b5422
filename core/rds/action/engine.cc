#include "core/rds/action/engine.h"

#include <absl/strings/ascii.h>

#include "core/base/versions/version_differences.h"
#include "core/rds/protocol/aws_error.h"

namespace sixfold::rds {

std::optional<EngineFamily> FamilyOfVersion(const EngineTraits& engine, std::string_view text) {
  const std::string_view separator = engine.has_major_versions() ? "." : ".mysql_aurora.";
  const size_t at = text.find(separator);
  if (at != text.npos) {
    const std::string_view minor = text.substr(at + separator.size());
    if (minor.empty() || minor.find_first_not_of("0123456789.") != minor.npos) return std::nullopt;
  }
  return EngineFamily::Parse(fmt::format("{}{}", engine.name, text.substr(0, at)));
}

EngineFamily FamilyIn(const Json& description) {
  const EngineTraits* const named = FindEngine(description.value("engine", ""));
  const EngineTraits& engine = named != nullptr ? *named : kDefaultEngine;
  const std::string_view fallback =
      engine.has_major_versions() ? "" : ToString(kOriginalEngineVersion);
  return FamilyOfVersion(engine, description.value("engine_version", ""))
      .value_or(EngineFamily{&engine, std::string(fallback)});
}

std::string FullEngineVersion(const EngineFamily& family, const Json& given) {
  std::string text = given.is_string() ? given.get<std::string>() : "";
  if (FamilyOfVersion(*family.engine, text) == family && text != family.version) return text;
  if (family.engine->has_major_versions()) return family.version;
  return std::string(ValueIn(*ParseEngineVersion(family.version), "RDS engine version"));
}

std::string DescribedEngineVersion(const Json& description) {
  const Json annotations =
      description.contains("config") ? description["config"].at("annotations") : Json::object();
  return FullEngineVersion(FamilyIn(description),
                           annotations.value(kEngineVersionAnnotation, Json()));
}

std::vector<EngineFamily> AvailableFamilies(const Call& call, const EngineTraits& engine) {
  std::vector<EngineFamily> families;
  if (!engine.has_major_versions()) {
    for (const EngineVersion version : kEngineVersions)
      families.push_back({&engine, std::string(ToString(version))});
    return families;
  }
  const Json installed = call.control.Send(
      call.control.default_owner(),
      {.path = "/v1/engine_parameters", .query = {{"family", std::string(engine.name)}}});
  for (const Json& version : installed.at("versions"))
    families.push_back({&engine, version.get<std::string>()});
  return families;
}

const EngineTraits& RequestedEngine(const Parameters& parameters, const EngineTraits& fallback) {
  const auto name = parameters.Text("Engine");
  if (!name) return fallback;
  if (const EngineTraits* const engine = FindEngine(absl::AsciiStrToLower(*name))) return *engine;
  throw AwsError(kInvalidParameterValue, "The parameter Engine must be {} or {}.",
                 kMysqlEngine.name, kPostgresqlEngine.name);
}

std::optional<EngineFamily> RequestedFamily(const Parameters& parameters,
                                            const EngineTraits& engine) {
  if (&RequestedEngine(parameters, engine) != &engine)
    throw AwsError(kInvalidParameterCombination, "The parameter Engine must be {} here.",
                   engine.name);
  const auto text = parameters.Text("EngineVersion");
  if (!text) return std::nullopt;
  if (auto family = FamilyOfVersion(engine, *text)) return family;
  const std::string examples =
      engine.has_major_versions()
          ? std::to_string(engine.oldest_major_version)
          : fmt::format("{} or {}", ValueIn(kOriginalEngineVersion, "RDS engine version"),
                        ValueIn(kNewestEngineVersion, "RDS engine version"));
  throw AwsError(
      kInvalidParameterCombination,
      "Cannot find version {} for {}. Specify a version such as {}, or omit EngineVersion.", *text,
      engine.name, examples);
}

void ParseEngineVersionOption(const Parameters& parameters, const EngineTraits& engine,
                              Json* config) {
  const std::optional<EngineFamily> family = RequestedFamily(parameters, engine);
  if (!family) return;
  (*config)["engine_version"] = family->version;
  (*config)["annotations"][kEngineVersionAnnotation] = *parameters.Text("EngineVersion");
}

void CheckEngineVersionChange(const Parameters& parameters, const EngineFamily& current) {
  const EngineFamily requested = RequestedFamily(parameters, *current.engine).value_or(current);
  if (requested == current || current.version.empty()) return;
  if (current.engine->has_major_versions())
    throw AwsError(
        kInvalidParameterCombination,
        "Cannot change {} from version {} to {}. Copy the data to a new cluster instead.",
        current.engine->name, current.version, requested.version);
  if (ParseEngineVersion(requested.version) < ParseEngineVersion(current.version))
    throw AwsError(kInvalidParameterCombination,
                   "Cannot upgrade {} from {} to {}. A cluster cannot be downgraded.",
                   current.engine->name, current.version, requested.version);
  if (parameters.Bool("AllowMajorVersionUpgrade") != true)
    throw AwsError(kInvalidParameterCombination,
                   "The AllowMajorVersionUpgrade flag must be present when upgrading to a new "
                   "major version.");
}

}  // namespace sixfold::rds
