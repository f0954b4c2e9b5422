#include "core/rds/clusters/availability_zones.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_join.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/rds/clusters/stored_parameters.h"

namespace sixfold::rds {
namespace {

bool IsAwsZoneName(const std::string& name) {
  const auto belongs = [](char c) { return absl::ascii_isalnum(c) || c == '-'; };
  return std::ranges::count(name, '-') >= 2 && std::ranges::all_of(name, belongs) &&
         absl::ascii_islower(name.back()) && absl::ascii_isdigit(name[name.size() - 2]);
}

}  // namespace

AvailabilityZones::AvailabilityZones(const DbCluster& cluster)
    : requested_(StoredParameters(cluster.config()).TextList("AvailabilityZones")) {
  for (const Json& az : cluster.config().at("azs")) native_.push_back(az.at("name"));
  assigned_.resize(native_.size());
  for (const std::string& name : requested_) {
    const std::optional<size_t> preferred = FindIndex(name);
    for (size_t step = 0; preferred && step < assigned_.size(); ++step) {
      std::string& slot = assigned_[(*preferred + step) % assigned_.size()];
      if (slot.empty()) slot = name;
      if (slot == name) break;
    }
  }
}

bool AvailabilityZones::IsNative(const std::string& name) const {
  return std::ranges::contains(native_, name);
}

std::optional<size_t> AvailabilityZones::FindIndex(const std::string& name) const {
  if (name.empty() || native_.empty()) return std::nullopt;
  for (const auto* const list : {&native_, &assigned_})
    if (const auto found = std::ranges::find(*list, name); found != list->end())
      return static_cast<size_t>(found - list->begin());
  if (!IsAwsZoneName(name)) return std::nullopt;
  return static_cast<size_t>(name.back() - 'a') % native_.size();
}

size_t AvailabilityZones::RequireIndex(const std::string& name) const {
  if (const auto index = FindIndex(name)) return *index;
  throw AwsError(kInvalidParameterValue,
                 "There is no Availability Zone {}. Specify a name such as us-east-1a, or one of "
                 "{}.",
                 name, fmt::join(native_, ", "));
}

void AvailabilityZones::ParseForNewCluster(const Parameters& parameters, Json* config) const {
  const std::vector<std::string> wanted = parameters.TextList("AvailabilityZones");
  if (wanted.size() > native_.size())
    throw AwsError(kInvalidParameterValue, "A cluster can have at most {} Availability Zones.",
                   native_.size());
  for (const std::string& name : wanted) RequireIndex(name);
  if (!std::ranges::all_of(wanted, [this](const std::string& name) { return IsNative(name); }))
    (*config)["annotations"]["AvailabilityZones"] = absl::StrJoin(wanted, ",");
}

void AvailabilityZones::ParseForNewInstance(const Parameters& parameters, Json* keys) const {
  const auto name = parameters.Text("AvailabilityZone");
  if (!name) return;
  (*keys)["az"] = native_[RequireIndex(*name)];
  (*keys)["annotations"]["AvailabilityZone"] = *name;
}

std::string AvailabilityZones::NameOf(const Json& instance) const {
  std::string az = instance.at("az");
  std::string requested = StoredParameters(instance).Text("AvailabilityZone", "");
  const std::optional<size_t> index = FindIndex(az);
  if (!index) return az;
  // The native API may have moved the instance since it was created.
  if (FindIndex(requested) == index) return requested;
  return assigned_[*index].empty() ? az : assigned_[*index];
}

}  // namespace sixfold::rds
