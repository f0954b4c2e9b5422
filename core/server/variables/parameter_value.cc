#include "core/server/variables/parameter_value.h"

#include <cctype>
#include <charconv>
#include <cmath>
#include <optional>

#include "core/base/input/spelling.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/sql_mode.h"
#include "core/server/variables/persisted_variables.h"
#include "core/server/variables/session_variables.h"
#include "core/server/variables/variable_checks.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

struct ClusterVariable {
  std::string_view name;
  std::string_view reason;
};
constexpr std::string_view kByDirectories =
    "it is determined by the cluster's data_dir and log_dir";
constexpr std::string_view kByEndpoints = "clients connect through the cluster's endpoints";
constexpr std::string_view kByRole =
    "the cluster chooses the writer; use SET GLOBAL read_only to make the writer read-only";
constexpr std::string_view kByCertificate =
    "the certificate is read from the control-tls directory in data_dir";
constexpr std::string_view kById = "instances are identified by their instance ID";
constexpr ClusterVariable kClusterVariables[] = {
    {"aurora_server_id", kById},
    {"bind_address", kByEndpoints},
    {"datadir", kByDirectories},
    {"general_log_file", kByDirectories},
    {"gtid_executed", "it reports the transactions that the cluster has committed"},
    {"gtid_purged", "it is stored on the volume; use SET GLOBAL gtid_purged"},
    {"innodb_read_only", kByRole},
    {"log_error", kByDirectories},
    {"port", kByEndpoints},
    {"read_only", kByRole},
    {"secure_file_priv", "it is determined by the cluster's settings.secure_file_priv"},
    {"server_id", kById},
    {"server_uuid", kById},
    {"sixfold_engine_version", "it is determined by the cluster's engine_version"},
    {"sixfold_storage_encrypted", "it is determined by the cluster's encryption section"},
    {"slow_query_log_file", kByDirectories},
    {"socket", kByEndpoints},
    {"sql_replica_skip_counter", "it would skip transactions at each start; use SET GLOBAL"},
    {"ssl_ca", kByCertificate},
    {"ssl_cert", kByCertificate},
    {"ssl_key", kByCertificate},
    {"super_read_only", kByRole},
    {"tmpdir", kByDirectories},
};

/// Returns the reason why the variable cannot be set as a parameter, or an empty string if it can.
std::string_view NotSettableReason(const VariableDef& def) {
  if (!def.has_global()) return "it is a session variable and has no global value";
  for (const ClusterVariable& variable : kClusterVariables)
    if (variable.name == def.name) return variable.reason;
  return IsPersistable(def) ? "" : "it is determined by the build or the host";
}

bool IsNumeric(const VariableDef& def) {
  return def.type == VariableType::kInt || def.type == VariableType::kUint ||
         def.type == VariableType::kDouble;
}

/// Parses an unsigned integer with an optional K, M, G or T suffix, so that "64M" is 67108864.
std::optional<uint64_t> ParseSuffixedInteger(std::string_view text) {
  constexpr std::string_view kUnits = "KMGT";
  uint64_t factor = 1, number = 0;
  const size_t unit =
      text.empty()
          ? kUnits.npos
          : kUnits.find(static_cast<char>(std::toupper(static_cast<unsigned char>(text.back()))));
  if (unit != kUnits.npos) {
    factor = 1ull << (10 * (unit + 1));
    text.remove_suffix(1);
  }
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  if (__builtin_mul_overflow(number, factor, &number)) return std::nullopt;
  return number;
}

/// Returns false if the number is outside the variable's limits. An unsigned value is rounded down
/// to a multiple of the variable's block size.
bool ParseNumeric(const VariableDef& def, std::string_view text, VariableValue* value) {
  bool rounded = false;
  if (def.type == VariableType::kDouble)
    return ParseVariable(def, text, value) && std::isfinite(value->real) &&
           value->real >= static_cast<double>(def.min_value) &&
           value->real <= static_cast<double>(def.max_value);
  if (const auto number = ParseSuffixedInteger(text)) {
    const bool enough = def.min_value <= 0 || *number >= static_cast<uint64_t>(def.min_value);
    return enough && *number <= def.max_value &&
           VariableFromInteger(def, /*is_unsigned=*/true, static_cast<int64_t>(*number), value,
                               &rounded);
  }
  return def.type == VariableType::kInt && ParseVariable(def, text, value) &&
         value->integer >= def.min_value && value->integer < 0;
}

/// Translates the boolean literals of YAML and JSON to MySQL's ON and OFF.
std::string_view TranslateYamlBool(std::string_view text) {
  if (text == "true" || text == "yes") return "ON";
  return text == "false" || text == "no" ? "OFF" : text;
}

bool ParseNamed(const VariableDef& def, std::string_view text, VariableValue* value) {
  if (ParseVariable(def, text, value)) return true;
  bool rounded = false;
  const auto number = ParseSuffixedInteger(text);
  return number && VariableFromInteger(def, /*is_unsigned=*/true, static_cast<int64_t>(*number),
                                       value, &rounded);
}

bool ParseText(VariableIndex index, std::string_view text, VariableValue* value) {
  const VariableDef& def = AllVariables()[index];
  if (index == vars::SqlMode()) {
    const auto mode = types::ParseSqlMode(text, nullptr);
    if (mode) value->integer = static_cast<int64_t>(*mode);
    return mode.has_value();
  }
  if (IsNumeric(def)) return ParseNumeric(def, text, value);
  switch (def.type) {
    case VariableType::kBool:
    case VariableType::kEnum:
      return ParseNamed(def, TranslateYamlBool(text), value);
    case VariableType::kFlags:
      *value = VariableDefault(def);
      return ChangeFlags(def, text, value);
    default:
      return ParseVariable(def, text, value);
  }
}

/// Returns the names that an enumeration, set or flags variable accepts, without MySQL's NOT_USED
/// placeholders.
std::string AllowedNames(const VariableDef& def) {
  std::string names;
  for (std::string_view rest = def.values; !rest.empty();) {
    const std::string_view name = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(name.size() + 1, rest.size()));
    if (name.starts_with("NOT_USED")) continue;
    if (!names.empty()) names += ", ";
    names += name;
  }
  return names;
}

}  // namespace

bool IsParameter(const VariableDef& def) { return NotSettableReason(def).empty(); }

std::string AllowedValues(const VariableDef& def) {
  switch (def.type) {
    case VariableType::kBool:
      return "ON or OFF";
    case VariableType::kInt:
    case VariableType::kUint:
      return def.max_value == UINT64_MAX
                 ? fmt::format("a whole number of at least {}", def.min_value)
                 : fmt::format("a whole number from {} to {}", def.min_value, def.max_value);
    case VariableType::kDouble:
      return def.max_value == UINT64_MAX
                 ? fmt::format("a number of at least {}", def.min_value)
                 : fmt::format("a number from {} to {}", def.min_value, def.max_value);
    case VariableType::kEnum:
      return "one of " + AllowedNames(def);
    case VariableType::kSet:
      return "a comma-separated list of any of " + AllowedNames(def);
    case VariableType::kFlags:
      return "a comma-separated list of name=on or name=off, where name is one of " +
             AllowedNames(def);
    case VariableType::kString:
      return "a string";
  }
  return {};
}

StatusOr<ParameterValue> ParseParameter(std::string_view name, std::string_view text) {
  ParameterValue parameter;
  parameter.index = FindVariable(name);
  if (parameter.index == kNoVariable) {
    std::vector<std::string> names;
    for (const VariableDef& each : AllVariables()) names.emplace_back(each.name);
    return InvalidArgument("parameter {}: there is no system variable of that name{}", name,
                           DidYouMean(ClosestName(name, names)));
  }
  const VariableDef& def = AllVariables()[parameter.index];
  if (const VariableIndex canonical = CanonicalVariable(parameter.index);
      canonical != parameter.index)
    return InvalidArgument("parameter {}: the variable has been renamed; use {} instead", name,
                           AllVariables()[canonical].name);
  if (const std::string_view reason = NotSettableReason(def); !reason.empty())
    return InvalidArgument("parameter {} cannot be set: {}", name, reason);
  if (!ParseText(parameter.index, text, &parameter.value))
    return InvalidArgument("parameter {}: expected {}, found \"{}\"", name, AllowedValues(def),
                           text);
  try {
    CheckVariable(parameter.index, &parameter.value);
  } catch (const SqlError& error) {
    // Any error is returned to the caller as a Status.
    return InvalidArgument("parameter {}: {}", name, error.message());
  }
  return parameter;
}

}  // namespace sixfold::server
