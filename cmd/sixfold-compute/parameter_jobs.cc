#include "cmd/sixfold-compute/parameter_jobs.h"

#include <map>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/instance/job_output.h"
#include "core/server/variables/parameter_value.h"
#include "core/server/variables/session_variables.h"
#include "core/server/variables/variable_effects.h"

namespace sixfold::server {
namespace {

using nlohmann::json;

std::string_view TypeNameOf(VariableType type) {
  switch (type) {
    case VariableType::kBool:
      return "boolean";
    case VariableType::kInt:
    case VariableType::kUint:
      return "integer";
    case VariableType::kDouble:
      return "float";
    case VariableType::kSet:
    case VariableType::kFlags:
      return "list";
    default:
      return "string";
  }
}

StatusOr<json> WarningsAbout(const std::map<std::string, std::string>& values) {
  json warnings = json::array();
  for (const auto& [name, text] : values) {
    ASSIGN_OR_RETURN(const ParameterValue parsed, ParseParameter(name, text));
    if (const auto refusal = UnsupportedBinlogSetting(AllVariables()[parsed.index], parsed.value))
      return InvalidArgument("{}", *refusal);
    if (const auto warning = NoEffectWarning(AllVariables()[parsed.index], parsed.value))
      warnings.push_back(*warning);
  }
  return json{{"warnings", std::move(warnings)}};
}

}  // namespace

int DescribeParametersJob() {
  json rows = json::array();
  const auto all = AllVariables();
  for (VariableIndex index = 0; index < all.size(); ++index) {
    const VariableDef& def = all[index];
    if (!IsParameter(def) || CanonicalVariable(index) != index) continue;
    const VariableValue value = VariableDefault(def);
    rows.push_back({{"name", def.name},
                    {"default", value.null ? json() : json(VariableText(def, value))},
                    {"type", TypeNameOf(def.type)},
                    {"dynamic", !def.read_only},
                    {"allowed", AllowedValues(def)},
                    {"has_effect", HasEffect(def)}});
  }
  return instance::PrintOutcome(json{{"parameters", std::move(rows)}});
}

int CheckParametersJob(const std::string& values) {
  try {
    return instance::PrintOutcome(
        WarningsAbout(ParseJsonText(values).get<std::map<std::string, std::string>>()));
  } catch (const json::exception& error) {
    return instance::PrintOutcome(
        InvalidArgument("expected a JSON object of strings: {}", error.what()));
  }
}

}  // namespace sixfold::server
