// The routes of the records that belong to no cluster: parameter groups and annotations.
#include <absl/strings/ascii.h>

#include "core/control/api/api_exchange.h"
#include "core/control/fleet/groups/parameter_groups.h"
#include "core/control/store/resources/resource_store.h"

namespace sixfold::control {
namespace {

using GroupHandler = void (*)(Exchange& call, ParameterGroups& groups, const ParameterGroupId& id);

/// Calls `Handle` with the service, and with the group that the request names.
template <GroupHandler Handle>
void WithGroupId(Exchange& call) {
  const std::string type = call.body.value("type", QueryText(call, "type").value_or("cluster"));
  if (type != "cluster" && type != "instance")
    return SendError(call.reply, 400, R"("type" must be "cluster" or "instance")");
  Handle(call, call.deployment.parameter_groups,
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
  OrderedJson json{{"name", description.id.name},
                   {"type", description.id.TypeName()},
                   {"used_by", description.used_by}};
  json.update(description.group);
  return json;
}

void ListGroups(Exchange& call, ParameterGroups& groups, const ParameterGroupId&) {
  const auto render = [](const auto& all) {
    return OrderedJson{{"groups", JsonArray(all, JsonOfGroup)}};
  };
  groups.Describe(std::nullopt, RenderedReply(call, render));
}

void ShowGroup(Exchange& call, ParameterGroups& groups, const ParameterGroupId& id) {
  groups.Describe(id, [reply = call.reply](const auto& descriptions) {
    if (!descriptions.ok()) return SendError(reply, descriptions.status());
    SendOk(reply, {{"group", JsonOfGroup(descriptions->front())}});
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
  const std::string name = QueryText(call, "family").value_or(EngineFamily().Name());
  const EngineTraits* const any_version = FindEngine(name);
  const auto family = any_version ? EngineFamily{any_version, ""} : EngineFamily::Parse(name);
  if (!family) return SendError(call.reply, 400, "expected a family such as aurora-mysql8.4");
  groups.engine().Describe(*family, [reply = call.reply](const auto& engine) {
    if (!engine.ok()) return SendError(reply, engine.status());
    SendOk(reply, {{"parameters", (*engine)->parameters}, {"versions", (*engine)->versions}});
  });
}

// The routes of annotations: JSON objects that an API front end stores about things that have no
// configuration of their own, such as the tags of a snapshot. sixfoldd does not interpret them.

/// The prefix keeps these routes away from the other records of the store, such as secrets.
std::string AnnotationKind(const Exchange& call) { return "annotation/" + call.name; }

void ListAnnotations(Exchange& call) {
  ResourceStore& store = call.deployment.resources;
  store.Refresh([&store, kind = AnnotationKind(call), reply = call.reply](const Status& status) {
    if (!status.ok()) return SendError(reply, status);
    OrderedJson annotations = OrderedJson::object();
    for (const auto& [name, record] : store.List(kind))
      annotations[name] = TryParseJsonText<OrderedJson>(record);
    SendOk(reply, {{"annotations", std::move(annotations)}});
  });
}

void PutAnnotation(Exchange& call) {
  const std::string name = call.body.value("name", "");
  if (name.empty() || !call.body["value"].is_object())
    return SendError(call.reply, 400, R"(expected {"name": "<name>", "value": {...}})");
  const auto write =
      call.body.value("if_absent", false) ? &ResourceStore::Create : &ResourceStore::Put;
  (call.deployment.resources.*write)(AnnotationKind(call), name, Serialize(call.body["value"]),
                                     StatusReply(call));
}

void DeleteAnnotation(Exchange& call) {
  const auto name = QueryText(call, "name");
  if (!name) return SendError(call.reply, 400, "expected the query parameter \"name\"");
  call.deployment.resources.Delete(AnnotationKind(call), *name, StatusReply(call));
}

}  // namespace

std::vector<RouteHandler> ResourceRoutes() {
  using enum ApiRole;
  using enum RouteNeed;
  return {
      {{"GET", "/v1/parameter_groups", kViewer}, WithGroupId<ListGroups>, kDeployment},
      {{"POST", "/v1/parameter_groups", kAdmin}, WithGroupId<CreateGroup>, kDeployment},
      {{"GET", "/v1/parameter_groups/*", kViewer}, WithGroupId<ShowGroup>, kDeployment},
      {{"PUT", "/v1/parameter_groups/*", kAdmin}, WithGroupId<ModifyGroup>, kDeployment},
      {{"DELETE", "/v1/parameter_groups/*", kAdmin}, WithGroupId<DeleteGroup>, kDeployment},
      {{"GET", "/v1/engine_parameters", kViewer}, WithGroupId<ListEngineParameters>, kDeployment},
      {{"GET", "/v1/annotations/*", kViewer}, ListAnnotations, kDeployment},
      {{"PUT", "/v1/annotations/*", kOperator}, PutAnnotation, kDeployment},
      {{"DELETE", "/v1/annotations/*", kOperator}, DeleteAnnotation, kDeployment},
  };
}

}  // namespace sixfold::control
