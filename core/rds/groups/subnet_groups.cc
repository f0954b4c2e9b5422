#include "core/rds/groups/subnet_groups.h"

#include <absl/strings/ascii.h>

#include "core/rds/groups/group_resources.h"

namespace sixfold::rds {
namespace {

constexpr char kSubnetGroupsPath[] = "/v1/annotations/subnet-group";
constexpr ErrorCode kSubnetGroupNotFound{"DBSubnetGroupNotFoundFault", 404};

/// Locks a group against concurrent changes. Throws for the default group.
NamedLocks::Guard LockSubnetGroup(const Call& call, const std::string& name) {
  const std::string lowercase = absl::AsciiStrToLower(name);
  if (lowercase == kDefaultSubnetGroup)
    throw AwsError(kInvalidParameterValue, "The DB subnet group default is reserved.");
  return call.locks.Lock(kSubnetGroupArnType, lowercase);
}

void PutSubnetGroup(const Call& call, const Json& group, bool is_new) {
  call.control.Send(
      call.control.default_owner(),
      {.method = "PUT",
       .path = kSubnetGroupsPath,
       .body = {{"name", group.at("name")}, {"value", group}, {"if_absent", is_new}},
       .conflict = {is_new ? "DBSubnetGroupAlreadyExists" : "DBSubnetQuotaExceededFault"}});
}

}  // namespace

Json ReadSubnetGroups(const Call& call) {
  Json groups = call.control.Send(call.control.default_owner(), {.path = kSubnetGroupsPath})
                    .at("annotations");
  groups[kDefaultSubnetGroup] = {{"name", kDefaultSubnetGroup},
                                 {"description", "default"},
                                 {"subnets", Json::array()},
                                 {"tags", Json::object()}};
  return groups;
}

Json ReadSubnetGroup(const Call& call, const std::string& name) {
  const Json groups = ReadSubnetGroups(call);
  const auto found = groups.find(absl::AsciiStrToLower(name));
  if (found == groups.end())
    throw AwsError(kSubnetGroupNotFound, "DBSubnetGroup {} not found.", name);
  return *found;
}

void InsertSubnetGroup(const Call& call, const Json& group) {
  const auto lock = LockSubnetGroup(call, group.at("name"));
  PutSubnetGroup(call, group, /*is_new=*/true);
}

Json UpdateSubnetGroup(const Call& call, const std::string& name, const Json& members) {
  const auto lock = LockSubnetGroup(call, name);
  Json group = ReadSubnetGroup(call, name);
  group.update(members);
  PutSubnetGroup(call, group, /*is_new=*/false);
  return group;
}

void EraseSubnetGroup(const Call& call, const std::string& name) {
  const auto lock = LockSubnetGroup(call, name);
  const std::string stored = ReadSubnetGroup(call, name).at("name");
  const auto annotation = Json::json_pointer("/config/annotations") / kSubnetGroupAnnotation;
  for (const Json& cluster : call.control.ListClusters())
    if (cluster.value(annotation, "") == stored)
      throw AwsError(ErrorCode{"InvalidDBSubnetGroupStateFault"},
                     "Cannot delete the DB subnet group {} because the DB cluster {} uses it.",
                     stored, cluster.value("id", ""));
  call.control.Send(call.control.default_owner(), {.method = "DELETE",
                                                   .path = kSubnetGroupsPath,
                                                   .query = {{"name", stored}},
                                                   .not_found = kSubnetGroupNotFound});
}

Json SubnetGroupShape(const Call& call, const Json& group) {
  const std::string name = group.at("name");
  Json subnets = Json::array();
  for (const Json& id : group.at("subnets"))
    subnets.push_back({{"SubnetIdentifier", id},
                       {"SubnetAvailabilityZone", Json::object()},
                       {"SubnetOutpost", Json::object()},
                       {"SubnetStatus", "Active"}});
  return {{"DBSubnetGroupName", name},
          {"DBSubnetGroupDescription", group.at("description")},
          {"VpcId", ""},
          {"SubnetGroupStatus", "Complete"},
          {"Subnets", List("Subnet", std::move(subnets))},
          {"DBSubnetGroupArn", call.account.ArnOf(kSubnetGroupArnType, name)},
          {"SupportedNetworkTypes", Json::array({"IPV4"})}};
}

}  // namespace sixfold::rds
