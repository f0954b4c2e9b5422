#include "core/rds/events/event_sources.h"

#include <algorithm>

#include "core/rds/action/cluster_lookup.h"

namespace sixfold::rds {
namespace {

/// The source types of RDS that never have events here.
constexpr std::string_view kAbsentSourceTypes[] = {
    "blue-green-deployment", "custom-engine-version", "db-proxy", "db-security-group",
    "db-shard-group",        "db-snapshot",           "zero-etl"};

std::string SourceKey(const std::string& cluster, std::string_view type, const std::string& id) {
  return fmt::format("{} {} {}", cluster, type, id);
}

}  // namespace

const SourceType* FindSourceType(std::string_view native) {
  const auto* const found = std::ranges::find(kSourceTypes, native, &SourceType::native);
  return found == std::end(kSourceTypes) ? nullptr : found;
}

std::string RequestedSourceType(const Parameters& parameters) {
  std::string type = parameters.Text("SourceType").value_or("");
  if (!type.empty() && !std::ranges::contains(kSourceTypes, type, &SourceType::aws) &&
      !std::ranges::contains(kAbsentSourceTypes, type))
    throw AwsError(kInvalidParameterValue,
                   "Invalid SourceType {}. Use db-cluster, db-instance, db-cluster-snapshot or "
                   "db-parameter-group.",
                   type);
  return type;
}

SourceIdentifiers::SourceIdentifiers(const std::vector<Json>& clusters) {
  for (const Json& cluster : clusters) {
    const std::string cluster_id = cluster.at("id");
    const auto add = [&](std::string_view type, const std::string& id, const std::string& name) {
      if (name != id) identifiers_[SourceKey(cluster_id, type, id)] = name;
    };
    add("db-cluster", cluster_id, ClusterIdentifier(cluster));
    for (const Json& instance : cluster.at("instances"))
      add("db-instance", instance.at("id"), InstanceIdentifier(instance));
  }
}

std::string SourceIdentifiers::Of(const std::string& cluster, std::string_view type,
                                  const std::string& id) const {
  const auto found = identifiers_.find(SourceKey(cluster, type, id));
  return found == identifiers_.end() ? id : found->second;
}

}  // namespace sixfold::rds
