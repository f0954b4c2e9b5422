#include "core/rds/groups/parameter_group_type.h"

#include <absl/strings/ascii.h>

#include "core/rds/action/engine.h"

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

EngineVersion RequestedGroupFamily(const Parameters& parameters) {
  const std::string family = parameters.RequiredText("DBParameterGroupFamily");
  for (const EngineVersion version : kEngineVersions)
    if (absl::AsciiStrToLower(family) == ParameterGroupFamily(version)) return version;
  throw AwsError(kInvalidParameterValue,
                 "ParameterGroupFamily {} is not a valid parameter group family. Use {} or {}.",
                 family, ParameterGroupFamily(kOriginalEngineVersion),
                 ParameterGroupFamily(kNewestEngineVersion));
}

}  // namespace sixfold::rds
