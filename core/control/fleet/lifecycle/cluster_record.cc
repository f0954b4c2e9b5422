#include "core/control/fleet/lifecycle/cluster_record.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "core/base/uuid.h"

namespace sixfold::control {
namespace {

constexpr std::string_view kClusterStateNames[] = {"creating", "starting", "available",
                                                   "stopped",  "closed",   "deleting"};

}  // namespace

std::string_view ToString(ClusterState state) {
  return kClusterStateNames[static_cast<size_t>(state)];
}

void ClusterRecord::Enter(ClusterState next, const std::string& by_operation) {
  operation = by_operation;
  if (next == state) return;
  state = next;
  has_run |= next == ClusterState::kStarting;
  origin_parameters = {};
}

bool ClusterRecord::IsRemovedFrom(const std::vector<std::string>& hosts) const {
  const auto is_done = [this](const std::string& host) {
    return reports.contains(host) && reports.at(host).empty();
  };
  return state == ClusterState::kDeleting && std::ranges::all_of(hosts, is_done);
}

std::string StepOf(const ClusterRecord& record) {
  return fmt::format("{} {}", ToString(record.state), record.operation);
}

std::string ReportedProblems(const ClusterRecord& record) {
  std::vector<std::string> problems;
  for (const auto& [host, problem] : record.reports)
    if (!problem.empty()) problems.push_back(host.empty() ? problem : host + ": " + problem);
  return fmt::format("{}", fmt::join(problems, "; "));
}

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(ClusterRecord, volume, source, origin,
                                                origin_parameters, created_us, deletion_protection,
                                                clone_group, node_shares, operation, has_run)

std::string EncodeClusterRecord(const ClusterRecord& record) {
  nlohmann::json json = record;
  json["state"] = ToString(record.state);
  json["origin_parameters"] = EncodeStruct(record.origin_parameters);
  return FormatJsonLossy(json);
}

StatusOr<ClusterRecord> ParseClusterRecord(const std::string& id, std::string_view text) try {
  const nlohmann::json json = ParseJsonText(text);
  auto record = json.get<ClusterRecord>();
  const auto state = std::ranges::find(kClusterStateNames, json.at("state").get<std::string>());
  // The ID becomes a part of paths that a deletion removes.
  if (state == std::end(kClusterStateNames) || id.empty() ||
      id.find_first_of("./") != std::string::npos ||
      (record.origin == kFileOrigin ? !record.volume.empty() : !Uuid::Parse(record.volume)))
    return Corrupt("the record of cluster {} has an invalid ID, volume or state", id);
  record.id = record.storage_id = id;
  record.state = static_cast<ClusterState>(state - std::begin(kClusterStateNames));
  return record;
} catch (const nlohmann::json::exception& error) {
  return Corrupt("the record of cluster {} is malformed: {}", id, error.what());
}

}  // namespace sixfold::control
