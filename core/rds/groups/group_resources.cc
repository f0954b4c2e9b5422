#include "core/rds/groups/group_resources.h"

#include "core/rds/groups/aurora_parameters.h"
#include "core/rds/groups/parameter_group_type.h"
#include "core/rds/groups/subnet_groups.h"

namespace sixfold::rds {
namespace {

const ParameterGroupType& ParameterTypeOf(GroupType type) {
  return type == GroupType::kClusterParameters ? kClusterParameterGroups : kInstanceParameterGroups;
}

Json ReadGroup(const Call& call, GroupType type, const std::string& name) {
  return type == GroupType::kSubnets ? ReadSubnetGroup(call, name)
                                     : ParameterTypeOf(type).Read(call, name);
}

}  // namespace

std::optional<GroupType> GroupTypeOfArn(std::string_view arn_type) {
  if (arn_type == kClusterParameterGroups.arn_type) return GroupType::kClusterParameters;
  if (arn_type == kInstanceParameterGroups.arn_type) return GroupType::kInstanceParameters;
  if (arn_type == kSubnetGroupArnType) return GroupType::kSubnets;
  return std::nullopt;
}

std::string RequireGroup(const Call& call, GroupType type, const std::string& name) {
  return ReadGroup(call, type, name).at("name");
}

TextMap GroupTags(const Call& call, GroupType type, const std::string& name) {
  const Json group = ReadGroup(call, type, name), hidden = ParameterTags(group);
  auto tags = group.at("tags").get<TextMap>();
  std::erase_if(tags, [&hidden](const auto& tag) { return hidden.contains(tag.first); });
  return tags;
}

void SetGroupTags(const Call& call, GroupType type, const std::string& name, const TextMap& tags) {
  if (type == GroupType::kSubnets) {
    UpdateSubnetGroup(call, name, {{"tags", tags}});
    return;
  }
  Json changes = tags;
  for (const auto& [key, value] : GroupTags(call, type, name))
    if (!tags.contains(key)) changes[key] = nullptr;
  ParameterTypeOf(type).Send(call, "PUT", name, {{"tags", changes}});
}

Json DescribeSubnetGroup(const Call& call, const std::string& name) {
  return SubnetGroupShape(call, ReadSubnetGroup(call, name));
}

}  // namespace sixfold::rds
