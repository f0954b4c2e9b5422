// The actions that describe, modify and reset the parameters in a group of either type.
#include <absl/strings/ascii.h>

#include "core/rds/action/engine.h"
#include "core/rds/groups/aurora_parameters.h"
#include "core/rds/groups/group_actions.h"
#include "core/rds/groups/parameter_group_type.h"
#include "core/rds/protocol/pagination.h"

namespace sixfold::rds {
namespace {

constexpr char kImmediate[] = "immediate";
constexpr char kPendingReboot[] = "pending-reboot";
constexpr char kUserSource[] = "user";
constexpr char kEngineSource[] = "engine-default";

/// Returns the shape `Parameter` with the default value for each of the engine's parameters.
KeyedItems EngineDefaults(const Call& call, const EngineFamily& family) {
  const Json engine =
      call.control.Send(call.control.default_owner(),
                        {.path = "/v1/engine_parameters", .query = {{"family", family.Name()}}});
  KeyedItems items;
  for (const Json& row : engine.at("parameters")) {
    const char* const description = row.at("has_effect").get<bool>()
                                        ? "A system variable of MySQL."
                                        : "Accepted for compatibility with MySQL; has no effect.";
    items[row.at("name")] = {{"ParameterName", row.at("name")},
                             {"ParameterValue", row.value("default", Json())},
                             {"Description", row.value("description", description)},
                             {"Source", kEngineSource},
                             {"ApplyType", row.at("dynamic").get<bool>() ? "dynamic" : "static"},
                             {"DataType", row.at("type")},
                             {"AllowedValues", row.at("allowed")},
                             {"IsModifiable", true},
                             {"ApplyMethod", kPendingReboot}};
  }
  return items;
}

/// Returns the page of `items` that the request selects, after applying its filters.
Json PageOfParameters(const Call& call, KeyedItems items) {
  const Filters filters(call.parameters, {"parameter-name"});
  std::erase_if(items,
                [&](const auto& item) { return !filters.Match("parameter-name", {item.first}); });
  return Paginate(call.parameters, items, "Parameters", "Parameter");
}

Json DescribeDefaults(const Call& call) {
  const EngineFamily family = RequestedGroupFamily(call.parameters);
  Json defaults = PageOfParameters(call, EngineDefaults(call, family));
  defaults["DBParameterGroupFamily"] = family.Name();
  return {{"EngineDefaults", std::move(defaults)}};
}

/// Returns the parameter `Source`, or an empty string. The API reference has two names for each.
std::string RequestedSource(const Parameters& parameters) {
  std::string source = parameters.Text("Source").value_or("");
  if (source == kUserSource || source == "customer") return kUserSource;
  if (source == kEngineSource || source == "engine") return kEngineSource;
  if (source.empty() || source == "system" || source == "service") return source;
  throw AwsError(kInvalidParameterValue, "Source must be user, system or engine-default.");
}

Json DescribeParameters(const ParameterGroupType& type, const Call& call) {
  const std::string source = RequestedSource(call.parameters);
  const Json group = type.Read(call, call.parameters.RequiredText(type.name));
  const KeyedItems engine = EngineDefaults(call, FamilyIn(group));
  KeyedItems items = engine;
  for (const auto& [name, value] : group.at("parameters").items()) {
    Json& item = items[name];
    const bool dynamic = item.is_object() && item.at("ApplyType") == "dynamic";
    item["ParameterName"] = name;
    item["ParameterValue"] = value;
    item["Source"] = kUserSource;
    item["ApplyMethod"] =
        group.at("apply_methods").value(name, dynamic ? kImmediate : kPendingReboot);
  }
  AuroraParameters(engine).Describe(group, &items);
  std::erase_if(items, [&source](const auto& item) {
    return !source.empty() && item.second.at("Source") != source;
  });
  return PageOfParameters(call, std::move(items));
}

/// Returns the `ApplyMethod` of an element of `Parameters`. The other members of that shape, such
/// as `DataType`, are for results; AWS ignores them in a request too.
std::string ApplyMethodOf(const Parameters& parameter) {
  std::string method = absl::AsciiStrToLower(parameter.RequiredText("ApplyMethod"));
  if (method != kImmediate && method != kPendingReboot)
    throw AwsError(kInvalidParameterValue, "ApplyMethod must be immediate or pending-reboot.");
  return method;
}

Json ChangeGroup(const ParameterGroupType& type, const Call& call, const Json& change) {
  const std::string name = absl::AsciiStrToLower(call.parameters.RequiredText(type.name));
  type.Send(call, "PUT", name, change);
  return {{type.name, name}};
}

Json ModifyParameters(const ParameterGroupType& type, const Call& call) {
  const Json group = type.Read(call, call.parameters.RequiredText(type.name));
  const KeyedItems engine = EngineDefaults(call, FamilyIn(group));
  Json change = Json::object();
  for (const Parameters& parameter : call.parameters.StructureList("Parameters")) {
    const std::string name = absl::AsciiStrToLower(parameter.RequiredText("ParameterName"));
    const auto value = parameter.Text("ParameterValue");
    if (!value) throw AwsError(kInvalidParameterValue, "The parameter {} needs a value.", name);
    AuroraParameters(engine).Set(group, name, *value, ApplyMethodOf(parameter), &change);
  }
  if (change.empty()) throw AwsError(kMissingParameter, "Parameters must not be empty.");
  AuroraParameters(engine).EnforcePasswordRules(group, &change);
  return ChangeGroup(type, call, change);
}

Json ResetParameters(const ParameterGroupType& type, const Call& call) {
  const std::vector<Parameters> listed = call.parameters.StructureList("Parameters");
  const bool all = call.parameters.Bool("ResetAllParameters").value_or(listed.empty());
  if (all != listed.empty())
    throw AwsError(kInvalidParameterCombination,
                   "Specify either ResetAllParameters or a list of Parameters.");
  const Json group = type.Read(call, call.parameters.RequiredText(type.name));
  const KeyedItems engine = EngineDefaults(call, FamilyIn(group));
  Json change{{"reset_all", all}};
  for (const Parameters& parameter : listed)
    AuroraParameters(engine).Reset(
        group, absl::AsciiStrToLower(parameter.RequiredText("ParameterName")), &change);
  if (!all) AuroraParameters(engine).EnforcePasswordRules(group, &change);
  const Json tags = all ? ParameterTags(group) : Json::object();
  for (const auto& [key, value] : tags.items()) change["tags"][key] = nullptr;
  return ChangeGroup(type, call, change);
}

/// `names` are those of the actions that describe, modify and reset parameters, and of the one that
/// describes their defaults.
std::vector<Action> ParameterActionsOf(const ParameterGroupType& type,
                                       const std::array<std::string_view, 4>& names) {
  return {
      {names[0],
       ApiRole::kViewer,
       {type.name, "Source", "Filters", "MaxRecords", "Marker"},
       std::bind_front(DescribeParameters, type)},
      {names[1],
       ApiRole::kAdmin,
       {type.name, "Parameters"},
       std::bind_front(ModifyParameters, type)},
      {names[2],
       ApiRole::kAdmin,
       {type.name, "ResetAllParameters", "Parameters"},
       std::bind_front(ResetParameters, type)},
      {names[3],
       ApiRole::kViewer,
       {"DBParameterGroupFamily", "Filters", "MaxRecords", "Marker"},
       DescribeDefaults},
  };
}

}  // namespace

void AddParameterActions(ActionTable& table) {
  table.Add(Service::kRds,
            ParameterActionsOf(
                kClusterParameterGroups,
                {"DescribeDBClusterParameters", "ModifyDBClusterParameterGroup",
                 "ResetDBClusterParameterGroup", "DescribeEngineDefaultClusterParameters"}));
  table.Add(Service::kRds,
            ParameterActionsOf(kInstanceParameterGroups,
                               {"DescribeDBParameters", "ModifyDBParameterGroup",
                                "ResetDBParameterGroup", "DescribeEngineDefaultParameters"}));
}

}  // namespace sixfold::rds
