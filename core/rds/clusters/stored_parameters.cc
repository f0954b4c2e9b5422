#include "core/rds/clusters/stored_parameters.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>

#include <algorithm>

#include "core/cluster/config/maintenance_window.h"
#include "core/rds/groups/group_resources.h"
#include "core/rds/protocol/aws_error.h"

namespace sixfold::rds {
namespace {

constexpr const char* kStoredFlags[] = {"AutoMinorVersionUpgrade", "CopyTagsToSnapshot",
                                        "EnablePerformanceInsights", "PubliclyAccessible"};

const std::string& CheckedBackupWindow(const std::string& window) {
  // A daily window has the syntax of a weekly one without the days.
  const std::vector<std::string> times = absl::StrSplit(window, '-');
  if (times.size() != 2 ||
      !ParseMaintenanceWindow(fmt::format("mon:{}-mon:{}", times[0], times[1])))
    throw AwsError(kInvalidParameterValue,
                   "The parameter PreferredBackupWindow must be a range of at least 30 minutes, "
                   "such as 03:00-04:00.");
  return window;
}

const std::string& CheckedLifecycleSupport(const std::string& support) {
  constexpr std::string_view kEnabled = "open-source-rds-extended-support";
  if (support != kEnabled && support != fmt::format("{}-disabled", kEnabled))
    throw AwsError(kInvalidParameterValue,
                   "The parameter EngineLifecycleSupport must be {0} or {0}-disabled.", kEnabled);
  return support;
}

std::string JoinedSecurityGroups(const std::vector<std::string>& ids) {
  const auto belongs = [](char c) { return absl::ascii_isalnum(c) || c == '-'; };
  for (const std::string& id : ids)
    if (!id.starts_with("sg-") || !std::ranges::all_of(id, belongs))
      throw AwsError(kInvalidParameterValue,
                     "Invalid security group \"{}\". Specify an ID such as sg-0123abcd.", id);
  return absl::StrJoin(ids, ",");
}

}  // namespace

Json ParseStoredParameters(const Parameters& parameters) {
  Json annotations = Json::object();
  for (const char* name : kStoredFlags)
    if (const auto flag = parameters.Bool(name)) annotations[name] = *flag ? "true" : "false";
  if (const auto window = parameters.Text("PreferredBackupWindow"))
    annotations["PreferredBackupWindow"] = CheckedBackupWindow(*window);
  if (const auto support = parameters.Text("EngineLifecycleSupport"))
    annotations["EngineLifecycleSupport"] = CheckedLifecycleSupport(*support);
  if (parameters.Has("VpcSecurityGroupIds"))
    annotations["VpcSecurityGroupIds"] =
        JoinedSecurityGroups(parameters.TextList("VpcSecurityGroupIds"));
  return annotations;
}

bool StoredParameters::Flag(const char* name, bool default_value) const {
  return annotations_.contains(name) ? annotations_.at(name) == "true" : default_value;
}

Json StoredParameters::Text(const char* name, const Json& default_value) const {
  return annotations_.contains(name) ? annotations_.at(name) : default_value;
}

std::string StoredParameters::SubnetGroup() const {
  return Text(kSubnetGroupAnnotation, kDefaultSubnetGroup);
}

Json StoredParameters::SecurityGroups() const {
  const std::string joined = Text("VpcSecurityGroupIds", "");
  const std::vector<std::string> ids = absl::StrSplit(joined, ',', absl::SkipEmpty());
  Json groups = Json::array();
  for (const std::string& id : ids)
    groups.push_back({{"VpcSecurityGroupId", id}, {"Status", "active"}});
  return List("VpcSecurityGroupMembership", std::move(groups));
}

}  // namespace sixfold::rds
