#include "core/control/cluster/reconfigure/parameter_requests.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {

using Json = nlohmann::json;

namespace {

/// Returns the list `key` of a reply, or an empty list if the reply has no such key.
StatusOr<std::vector<std::string>> NamesIn(std::string_view reply, const char* key) {
  const auto json = TryParseJsonText(reply);
  if (!json.is_object()) return Unavailable("an instance sent a malformed reply \"{}\"", reply);
  try {
    if (!json.value("ok", false)) return InvalidArgument("{}", json.value("error", "refused"));
    return json.value(key, std::vector<std::string>());
  } catch (const Json::exception& error) {
    return Unavailable("an instance sent a malformed reply \"{}\": {}", reply, error.what());
  }
}

}  // namespace

std::string CheckParametersRequest(const std::vector<ParameterChange>& changes) {
  auto parameters = Json::array();
  for (const ParameterChange& change : changes) {
    Json parameter{{"name", change.name}};
    if (change.value) parameter["value"] = *change.value;
    parameters.push_back(std::move(parameter));
  }
  return FormatJsonLossy(Json{{"cmd", "check_parameters"}, {"parameters", std::move(parameters)}});
}

StatusOr<ParameterFindings> ParseParameterFindings(std::string_view reply) {
  ParameterFindings findings;
  ASSIGN_OR_RETURN(findings.static_names, NamesIn(reply, "static"));
  ASSIGN_OR_RETURN(findings.warnings, NamesIn(reply, "warnings"));
  return findings;
}

std::string ConfigureRequest(const ClusterConfig& cluster, const InstanceConfig& instance) {
  Json request{{"cmd", "configure"},
               {"class", instance.size_class},
               {"az", instance.az},
               {"cluster", cluster.parameters},
               {"instance", instance.parameters}};
  if (const auto& range = cluster.serverless)
    request["serverless"] = {{"min_acu", range->min_acu}, {"max_acu", range->max_acu}};
  return FormatJsonLossy(request);
}

StatusOr<std::vector<std::string>> PendingParameters(std::string_view reply) {
  return NamesIn(reply, "pending");
}

}  // namespace sixfold::control
