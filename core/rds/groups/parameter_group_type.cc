#include "core/rds/groups/parameter_group_type.h"

#include <absl/strings/ascii.h>

namespace sixfold::rds {

Json ParameterGroupType::Send(const Call& call, const std::string& method, const std::string& group,
                              const Json& body) const {
  const std::string lowercase = absl::AsciiStrToLower(group);
  return call.control.Send(
      call.control.default_owner(),
      {.method = method,
       .path = "/v1/parameter_groups/" + PathSegment(lowercase, kParameterGroupNotFound),
       .body = body,
       .query = {{"type", native}},
       .not_found = kParameterGroupNotFound,
       .conflict = {"InvalidDBParameterGroupState"}});
}

EngineFamily RequestedGroupFamily(const Parameters& parameters) {
  const std::string name = parameters.RequiredText("DBParameterGroupFamily");
  if (const auto family = EngineFamily::Parse(absl::AsciiStrToLower(name))) return *family;
  throw AwsError(kInvalidParameterValue,
                 "ParameterGroupFamily {} is not a valid parameter group family. Use one that "
                 "DescribeDBEngineVersions lists, such as {}.",
                 name, EngineFamily().Name());
}

}  // namespace sixfold::rds
