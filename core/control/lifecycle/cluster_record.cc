#include "core/control/lifecycle/cluster_record.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/uuid.h"

namespace sixfold::control {
namespace {

constexpr std::string_view kClusterStateNames[] = {"creating", "starting", "available",
                                                   "stopped",  "closed",   "deleting"};

StatusOr<ClusterRecord> ClusterFromJson(const std::string& id, const nlohmann::json& json) {
  const auto state = std::ranges::find(kClusterStateNames, json.at("state").get<std::string>());
  ClusterRecord record{.id = id, .volume = json.at("volume")};
  // The ID becomes a part of paths that a deletion removes.
  if (state == std::end(kClusterStateNames) || id.empty() ||
      id.find_first_of("./") != std::string::npos || !Uuid::Parse(record.volume))
    return Corrupt("the record of cluster {} has an invalid ID, volume or state", id);
  record.state = static_cast<ClusterState>(state - std::begin(kClusterStateNames));
  json.at("source").get_to(record.source);
  json.at("origin").get_to(record.origin);
  json.at("origin_parameters").get_to(record.origin_parameters);
  json.at("created_us").get_to(record.created_us);
  json.at("deletion_protection").get_to(record.deletion_protection);
  record.clone_group = json.value("clone_group", "");
  record.node_shares = json.value("node_shares", NodeShares());
  json.at("definition").get_to(record.definition);
  json.at("addresses").get_to(record.addresses);
  json.at("first_port").get_to(record.first_port);
  json.at("operation").get_to(record.operation);
  json.at("has_run").get_to(record.has_run);
  json.at("reports").get_to(record.reports);
  json.at("prepared_hosts").get_to(record.prepared_hosts);
  record.origin_warning = json.value("origin_warning", "");
  return record;
}

}  // namespace

std::string_view ToString(ClusterState state) {
  return kClusterStateNames[static_cast<size_t>(state)];
}

void ClusterRecord::Enter(ClusterState next, const std::string& by_operation) {
  operation = by_operation;
  if (next == state) return;
  state = next;
  reports.clear();
  has_run |= next == ClusterState::kStarting;
  origin_parameters = "{}";
}

std::string EncodeClusterRecords(const ClusterRecords& records) {
  nlohmann::json json = nlohmann::json::object();
  for (const auto& [id, record] : records)
    json[id] = {{"volume", record.volume},
                {"source", record.source},
                {"origin", record.origin},
                {"origin_parameters", record.origin_parameters},
                {"created_us", record.created_us},
                {"deletion_protection", record.deletion_protection},
                {"definition", record.definition},
                {"addresses", record.addresses},
                {"first_port", record.first_port},
                {"state", ToString(record.state)},
                {"operation", record.operation},
                {"has_run", record.has_run},
                {"reports", record.reports},
                {"prepared_hosts", record.prepared_hosts},
                {"clone_group", record.clone_group},
                {"node_shares", record.node_shares},
                {"origin_warning", record.origin_warning}};
  return FormatJsonLossy(json);
}

StatusOr<ClusterRecords> ParseClusterRecords(std::string_view text) {
  try {
    ClusterRecords records;
    const nlohmann::json json = ParseJsonText(text);
    for (const auto& [id, value] : json.items()) {
      ASSIGN_OR_RETURN(records[id], ClusterFromJson(id, value));
    }
    return records;
  } catch (const nlohmann::json::exception& error) {
    return Corrupt("the records of the run-time clusters are malformed: {}", error.what());
  }
}

}  // namespace sixfold::control
