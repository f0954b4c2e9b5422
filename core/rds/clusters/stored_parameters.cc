#include "core/rds/clusters/stored_parameters.h"

#include <absl/strings/ascii.h>
#include <absl/strings/numbers.h>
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

struct StoredChoice {
  const char* name;
  const char* values;  // Separated by a comma and a space.
};
constexpr StoredChoice kStoredChoices[] = {
    {"DatabaseInsightsMode", "standard, advanced"},
    {"EngineLifecycleSupport",
     "open-source-rds-extended-support, open-source-rds-extended-support-disabled"},
    {"MonitoringInterval", "0, 1, 5, 10, 15, 30, 60"},
    {"StorageType", "aurora, aurora-iopt1"},
};

/// Returns null for an empty value, with which clients return to the default.
Json CheckedChoice(const StoredChoice& choice, const std::string& value) {
  if (value.empty()) return nullptr;
  const std::vector<std::string> values = absl::StrSplit(choice.values, ", ");
  if (std::ranges::contains(values, value)) return value;
  throw AwsError(kInvalidParameterValue, "The parameter {} must be one of {}.", choice.name,
                 choice.values);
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
  for (const StoredChoice& choice : kStoredChoices)
    if (const auto value = parameters.Text(choice.name))
      annotations[choice.name] = CheckedChoice(choice, *value);
  if (const auto days = parameters.Integer("PerformanceInsightsRetentionPeriod", 7, 731))
    annotations["PerformanceInsightsRetentionPeriod"] = std::to_string(*days);
  if (const auto role = parameters.Text("MonitoringRoleArn"))
    annotations["MonitoringRoleArn"] = role->empty() ? Json() : Json(CheckedRoleArn(*role));
  // CheckInsightsKey() has verified that this key is honored.
  if (const auto key = parameters.Text("PerformanceInsightsKMSKeyId"); key && !key->empty())
    annotations["PerformanceInsightsKMSKeyId"] = *key;
  if (parameters.Has("VpcSecurityGroupIds"))
    annotations["VpcSecurityGroupIds"] =
        JoinedSecurityGroups(parameters.TextList("VpcSecurityGroupIds"));
  return annotations;
}

const std::string& CheckedRoleArn(const std::string& arn) {
  if (arn.starts_with("arn:") && arn.find(":iam::") != arn.npos && arn.find(":role/") != arn.npos)
    return arn;
  throw AwsError(kInvalidParameterValue,
                 "Invalid role \"{}\". Specify an ARN such as arn:aws:iam::123456789012:role/name.",
                 arn);
}

int64_t StoredParameters::Integer(const char* name, int64_t default_value) const {
  int64_t value = 0;
  return absl::SimpleAtoi(annotations_.value(name, ""), &value) ? value : default_value;
}

std::vector<std::string> StoredParameters::TextList(const char* name) const {
  const std::string joined = annotations_.value(name, "");
  return absl::StrSplit(joined, ',', absl::SkipEmpty());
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
  Json groups = Json::array();
  for (const std::string& id : TextList("VpcSecurityGroupIds"))
    groups.push_back({{"VpcSecurityGroupId", id}, {"Status", "active"}});
  return List("VpcSecurityGroupMembership", std::move(groups));
}

}  // namespace sixfold::rds
