// The routes that list, create, change and delete parameter groups.
#include <absl/strings/ascii.h>

#include "core/base/json_text.h"
#include "core/control/api/api_exchange.h"
#include "core/control/fleet/groups/parameter_groups.h"

namespace sixfold::control {
namespace {

using GroupHandler = void (*)(Exchange& call, ParameterGroups& groups, const ParameterGroupId& id);

/// Calls `Handle` with the service, and with the group that the request names.
template <GroupHandler Handle>
void WithGroupId(Exchange& call) {
  if (call.features.parameter_groups == nullptr)
    return SendError(call.reply, 409,
                     "send this request to the cluster of the configuration file, which keeps the "
                     "parameter groups");
  const std::string type = call.body.value("type", QueryText(call, "type").value_or("cluster"));
  if (type != "cluster" && type != "instance")
    return SendError(call.reply, 400, R"("type" must be "cluster" or "instance")");
  Handle(call, *call.features.parameter_groups,
         {type == "cluster" ? ParameterGroupType::kCluster : ParameterGroupType::kInstance,
          call.name.empty() ? call.body.value("name", "") : call.name});
}

/// Reads the body's member `key`, an object whose members are scalars, or null to remove them.
StatusOr<GroupChange::Values> GroupValuesOf(const Exchange& call, const char* key) {
  const OrderedJson object = call.body.value(key, OrderedJson::object());
  if (!object.is_object()) return InvalidArgument("\"{}\" must be an object", key);
  GroupChange::Values values;
  for (const auto& [name, value] : object.items()) {
    if (value.is_structured())
      return InvalidArgument("{}: expected a string, a number, true, false or null", name);
    values[name] = std::nullopt;
    if (!value.is_null())
      values[name] = value.is_string() ? value.get<std::string>() : FormatJson(value);
  }
  return values;
}

StatusOr<GroupChange> GroupChangeOf(const Exchange& call) {
  GroupChange change;
  if (call.body.contains("description"))
    change.description = call.body["description"].get<std::string>();
  change.reset_all = call.body.value("reset_all", false);
  change.apply_methods = call.body.value("apply_methods", TextMap());
  ASSIGN_OR_RETURN(change.tags, GroupValuesOf(call, "tags"));
  ASSIGN_OR_RETURN(const GroupChange::Values parameters, GroupValuesOf(call, "parameters"));
  for (const auto& [name, value] : parameters)
    change.parameters[absl::AsciiStrToLower(name)] = value;
  return change;
}

OrderedJson JsonOfGroup(const ParameterGroupDescription& description) {
  const ParameterGroup& group = description.group;
  return {{"name", description.id.name},
          {"type", description.id.TypeName()},
          {"description", group.description},
          {"used_by", description.used_by},
          {"parameters", group.parameters},
          {"apply_methods", group.apply_methods},
          {"tags", group.tags}};
}

void ListGroups(Exchange& call, ParameterGroups& groups, const ParameterGroupId&) {
  groups.Describe(std::nullopt, [reply = call.reply](const auto& descriptions) {
    if (!descriptions.ok()) return SendError(reply, descriptions.status());
    OrderedJson list = OrderedJson::array();
    for (const auto& description : *descriptions) list.push_back(JsonOfGroup(description));
    reply(200, Serialize({{"ok", true}, {"groups", std::move(list)}}));
  });
}

void ShowGroup(Exchange& call, ParameterGroups& groups, const ParameterGroupId& id) {
  groups.Describe(id, [reply = call.reply](const auto& descriptions) {
    if (!descriptions.ok()) return SendError(reply, descriptions.status());
    reply(200, Serialize({{"ok", true}, {"group", JsonOfGroup(descriptions->front())}}));
  });
}

void CreateGroup(Exchange& call, ParameterGroups& groups, const ParameterGroupId& id) {
  const auto change = GroupChangeOf(call);
  if (!change.ok()) return SendError(call.reply, change.status());
  groups.Create(id, call.body.value("source", ""), *change, ChangeReply(call));
}

void ModifyGroup(Exchange& call, ParameterGroups& groups, const ParameterGroupId& id) {
  const auto change = GroupChangeOf(call);
  if (!change.ok()) return SendError(call.reply, change.status());
  groups.Modify(id, *change, ChangeReply(call));
}

void DeleteGroup(Exchange& call, ParameterGroups& groups, const ParameterGroupId& id) {
  groups.Delete(id, StatusReply(call));
}

void ListEngineParameters(Exchange& call, ParameterGroups& groups, const ParameterGroupId&) {
  groups.engine().Describe([reply = call.reply](const auto& engine) {
    if (!engine.ok()) return SendError(reply, engine.status());
    reply(200, fmt::format(R"({{"ok":true,"parameters":{}}})", (*engine)->json));
  });
}

constexpr RouteHandler kParameterGroupRoutes[] = {
    {{"GET", "/v1/parameter_groups"}, WithGroupId<ListGroups>},
    {{"POST", "/v1/parameter_groups"}, WithGroupId<CreateGroup>},
    {{"GET", "/v1/parameter_groups/*"}, WithGroupId<ShowGroup>},
    {{"PUT", "/v1/parameter_groups/*"}, WithGroupId<ModifyGroup>},
    {{"DELETE", "/v1/parameter_groups/*"}, WithGroupId<DeleteGroup>},
    {{"GET", "/v1/engine_parameters"}, WithGroupId<ListEngineParameters>},
};

}  // namespace

std::span<const RouteHandler> ParameterGroupRoutes() { return kParameterGroupRoutes; }

}  // namespace sixfold::control
