// The actions that create, copy, describe and delete parameter groups of both types.
#include <absl/strings/ascii.h>

#include "core/control/store/resources/parameter_group.h"
#include "core/rds/action/engine.h"
#include "core/rds/action/tags.h"
#include "core/rds/groups/aurora_parameters.h"
#include "core/rds/groups/group_actions.h"
#include "core/rds/groups/parameter_group_type.h"
#include "core/rds/protocol/pagination.h"

namespace sixfold::rds {
namespace {

Json ParameterGroupShape(const ParameterGroupType& type, const Call& call, const Json& group) {
  const std::string name = group.at("name");
  return {{type.name, name},
          {"DBParameterGroupFamily", FamilyIn(group).Name()},
          {"Description", group.at("description")},
          {std::string(type.shape) + "Arn", call.account.ArnOf(type.arn_type, name)}};
}

/// Creates a group with the parameters and the family of `source`.
Json AddGroup(const ParameterGroupType& type, const Call& call, const char* name_key,
              const char* description_key, const std::string& source) {
  Json tags = ParseTags(call.parameters);
  if (!source.empty()) tags.update(ParameterTags(type.Read(call, source)));
  const Json group{{"name", absl::AsciiStrToLower(call.parameters.RequiredText(name_key))},
                   {"type", type.native},
                   {"description", call.parameters.RequiredText(description_key)},
                   {"source", absl::AsciiStrToLower(source)},
                   {"tags", tags}};
  call.control.Send(call.control.default_owner(), {.method = "POST",
                                                   .path = "/v1/parameter_groups",
                                                   .body = group,
                                                   .not_found = kParameterGroupNotFound,
                                                   .conflict = {"DBParameterGroupAlreadyExists"}});
  return {{type.shape, ParameterGroupShape(type, call, type.Read(call, group.at("name")))}};
}

Json CreateGroup(const ParameterGroupType& type, const Call& call) {
  return AddGroup(type, call, type.name, "Description",
                  RequestedGroupFamily(call.parameters).DefaultGroup());
}

Json CopyGroup(const ParameterGroupType& type, const Call& call) {
  return AddGroup(type, call, type.target, type.target_description,
                  call.account.NameOf(type.arn_type, call.parameters.RequiredText(type.source)));
}

Json DescribeGroups(const ParameterGroupType& type, const Call& call) {
  const Filters none(call.parameters, {});
  const std::string name = call.parameters.Text(type.name).value_or("");
  const Json groups =
      name.empty()
          ? call.control.Send(call.control.default_owner(), {.path = "/v1/parameter_groups"})
                .at("groups")
          : Json::array({type.Read(call, name)});
  KeyedItems items;
  for (const Json& group : groups)
    if (group.at("type") == type.native)
      items[group.at("name")] = ParameterGroupShape(type, call, group);
  return Paginate(call.parameters, items, std::string(type.shape) + "s", type.shape);
}

Json DeleteGroup(const ParameterGroupType& type, const Call& call) {
  type.Send(call, "DELETE", call.parameters.RequiredText(type.name));
  return nullptr;
}

/// `names` are those of the actions that create, copy, describe and delete a group.
std::vector<Action> GroupActionsOf(const ParameterGroupType& type,
                                   const std::array<std::string_view, 4>& names) {
  return {
      {names[0],
       ApiRole::kAdmin,
       {type.name, "DBParameterGroupFamily", "Description", "Tags"},
       std::bind_front(CreateGroup, type)},
      {names[1],
       ApiRole::kAdmin,
       {type.source, type.target, type.target_description, "Tags"},
       std::bind_front(CopyGroup, type)},
      {names[2],
       ApiRole::kViewer,
       {type.name, "Filters", "MaxRecords", "Marker"},
       std::bind_front(DescribeGroups, type)},
      {names[3], ApiRole::kAdmin, {type.name}, std::bind_front(DeleteGroup, type)},
  };
}

}  // namespace

void AddParameterGroupActions(ActionTable& table) {
  table.Add(Service::kRds,
            GroupActionsOf(kClusterParameterGroups,
                           {"CreateDBClusterParameterGroup", "CopyDBClusterParameterGroup",
                            "DescribeDBClusterParameterGroups", "DeleteDBClusterParameterGroup"}));
  table.Add(Service::kRds, GroupActionsOf(kInstanceParameterGroups,
                                          {"CreateDBParameterGroup", "CopyDBParameterGroup",
                                           "DescribeDBParameterGroups", "DeleteDBParameterGroup"}));
}

}  // namespace sixfold::rds
