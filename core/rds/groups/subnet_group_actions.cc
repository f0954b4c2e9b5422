// The actions that create, describe, modify and delete subnet groups.
#include <absl/strings/ascii.h>

#include <algorithm>
#include <set>

#include "core/rds/action/tags.h"
#include "core/rds/groups/group_actions.h"
#include "core/rds/groups/subnet_groups.h"
#include "core/rds/protocol/pagination.h"

namespace sixfold::rds {
namespace {

constexpr size_t kMaxSubnetNameBytes = 255;
constexpr size_t kMaxSubnets = 20;

std::string NewSubnetGroupName(const Parameters& parameters) {
  std::string name = absl::AsciiStrToLower(parameters.RequiredText("DBSubnetGroupName"));
  const auto belongs = [](char c) {
    return absl::ascii_isalnum(c) || c == '.' || c == '_' || c == ' ' || c == '-';
  };
  if (name.size() > kMaxSubnetNameBytes || !absl::ascii_isalpha(name.front()) ||
      !std::ranges::all_of(name, belongs))
    throw AwsError(kInvalidParameterValue,
                   "DBSubnetGroupName must be a letter followed by letters, digits, periods, "
                   "underscores, spaces and hyphens, with at most {} characters.",
                   kMaxSubnetNameBytes);
  return name;
}

std::set<std::string> SubnetIdsOf(const Parameters& parameters) {
  std::set<std::string> ids;
  for (const std::string& id : parameters.TextList("SubnetIds")) {
    if (id.empty() || id.size() > kMaxSubnetNameBytes)
      throw AwsError(ErrorCode{"InvalidSubnet"}, "A subnet ID must have 1 to {} characters.",
                     kMaxSubnetNameBytes);
    ids.insert(id);
  }
  if (ids.empty()) throw AwsError(kMissingParameter, "SubnetIds must not be empty.");
  if (ids.size() > kMaxSubnets)
    throw AwsError(ErrorCode{"DBSubnetQuotaExceededFault"},
                   "A DB subnet group can have at most {} subnets.", kMaxSubnets);
  return ids;
}

Json CreateDBSubnetGroup(const Call& call) {
  const Json group{{"name", NewSubnetGroupName(call.parameters)},
                   {"description", call.parameters.RequiredText("DBSubnetGroupDescription")},
                   {"subnets", SubnetIdsOf(call.parameters)},
                   {"tags", ParseTags(call.parameters)}};
  InsertSubnetGroup(call, group);
  return {{"DBSubnetGroup", SubnetGroupShape(call, group)}};
}

Json DescribeDBSubnetGroups(const Call& call) {
  const Filters none(call.parameters, {});
  const std::string name = call.parameters.Text("DBSubnetGroupName").value_or("");
  const Json groups =
      name.empty() ? ReadSubnetGroups(call) : Json::array({ReadSubnetGroup(call, name)});
  KeyedItems items;
  for (const Json& group : groups) items[group.at("name")] = SubnetGroupShape(call, group);
  return Paginate(call.parameters, items, "DBSubnetGroups", "DBSubnetGroup");
}

Json ModifyDBSubnetGroup(const Call& call) {
  Json members{{"subnets", SubnetIdsOf(call.parameters)}};
  if (const auto description = call.parameters.Text("DBSubnetGroupDescription"))
    members["description"] = *description;
  const Json group =
      UpdateSubnetGroup(call, call.parameters.RequiredText("DBSubnetGroupName"), members);
  return {{"DBSubnetGroup", SubnetGroupShape(call, group)}};
}

Json DeleteDBSubnetGroup(const Call& call) {
  EraseSubnetGroup(call, call.parameters.RequiredText("DBSubnetGroupName"));
  return nullptr;
}

}  // namespace

void AddSubnetGroupActions(ActionTable& table) {
  table.Add(
      Service::kRds,
      {
          {"CreateDBSubnetGroup",
           ApiRole::kOperator,
           {"DBSubnetGroupName", "DBSubnetGroupDescription", "SubnetIds", "Tags"},
           CreateDBSubnetGroup},
          {"DescribeDBSubnetGroups",
           ApiRole::kViewer,
           {"DBSubnetGroupName", "Filters", "MaxRecords", "Marker"},
           DescribeDBSubnetGroups},
          {"ModifyDBSubnetGroup",
           ApiRole::kOperator,
           {"DBSubnetGroupName", "DBSubnetGroupDescription", "SubnetIds"},
           ModifyDBSubnetGroup},
          {"DeleteDBSubnetGroup", ApiRole::kOperator, {"DBSubnetGroupName"}, DeleteDBSubnetGroup},
      });
}

}  // namespace sixfold::rds
