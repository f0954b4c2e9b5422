#include "core/control/fleet/global/global_description.h"

#include "core/control/fleet/global/global_clusters.h"
#include "core/control/monitoring/load/metrics_text.h"

namespace sixfold::control {
namespace {

using GlobalJson = nlohmann::ordered_json;

/// Holds the measurements of a member's last report.
struct MemberProgress {
  uint64_t position = 0;
  std::optional<uint64_t> lag_us;
  uint64_t received_bytes = 0;
};

MemberProgress ProgressOfMember(const MemberReports& reports, const std::string& key) {
  const MemberReport* const report = reports.Last(key);
  if (report == nullptr || !report->replication) return {};
  const topology::ReplicatorStatus& status = *report->replication;
  if (status.role == "primary") return {status.durable_lsn};
  MemberProgress progress{status.position.lsn, std::nullopt, status.received_bytes};
  if (status.lag_us >= 0 && reports.Fresh(key) != nullptr) progress.lag_us = status.lag_us;
  return progress;
}

/// Replaces the LSNs of a secondary's own volume by those of the primary. An instance is taken to
/// be as far behind `position` as it is behind its own volume.
void UsePrimaryLsns(uint64_t position, std::vector<topology::GlobalInstanceStatus>& instances) {
  for (topology::GlobalInstanceStatus& each : instances) {
    const uint64_t behind = each.durable_lsn - std::min(each.durable_lsn, each.applied_lsn);
    each.durable_lsn = position;
    each.applied_lsn = position - std::min(position, behind);
  }
}

std::string_view GlobalStateName(const GlobalRecord& record) {
  const PrimaryAssignment& primary = record.primary;
  if (record.FindMember(primary.member) == nullptr)
    return record.CountMembers() == 0 ? "available" : "no-primary";
  if (primary.confirmed || primary.change == PrimaryChange::kInitial) return "available";
  return primary.change == PrimaryChange::kSwitchover ? "switching-over" : "failing-over";
}

GlobalJson DivergentCommitsJson(const DivergentCommits& saved) {
  if (saved.generation == 0) return nullptr;
  GlobalJson json = JSON_MEMBERS(saved, generation, snapshot, commits, bytes, first_commit_time_us,
                                 last_commit_time_us);
  if (saved.commits < 0) json["commits"] = nullptr;
  return json;
}

GlobalJson GlobalInstancesJson(const MemberReport* report) {
  GlobalJson instances = GlobalJson::array();
  if (report == nullptr) return instances;
  for (const topology::GlobalInstanceStatus& each : report->instances)
    instances.push_back({{"id", each.id},
                         {"writer", each.writer},
                         {"replica_lag_ms", static_cast<double>(each.replica_lag_us) / 1000}});
  return instances;
}

GlobalJson GlobalMemberJson(GlobalClusters& global, const GlobalRecord& record,
                            const std::string& key) {
  const GlobalMember& member = record.members.at(key);
  const MemberReport* const report = global.reports().Fresh(key);
  const MemberProgress progress = ProgressOfMember(global.reports(), key);
  const bool local = member.region == global.region();
  return {{"cluster", member.cluster},
          {"region", member.region},
          {"local", local},
          {"role", key == record.primary.member ? "primary" : "secondary"},
          {"state", local && report == nullptr ? "starting" : global.reports().StateOf(key)},
          {"position", progress.position},
          {"lag_ms", progress.lag_us ? GlobalJson(static_cast<double>(*progress.lag_us) / 1000)
                                     : GlobalJson()},
          {"problem", report != nullptr ? report->problem : ""},
          {"snapshot", member.divergent.snapshot},
          {"divergent", DivergentCommitsJson(member.divergent)},
          {"annotations", member.annotations},
          {"instances", GlobalInstancesJson(report)}};
}

GlobalJson LastPrimaryChangeJson(const GlobalRecord& record, const MemberReports& reports) {
  const PrimaryAssignment& primary = record.primary;
  const auto name = [&record](const std::string& key) {
    return record.members.contains(key) ? DisplayName(record.members.at(key)) : "";
  };
  if (primary.change == PrimaryChange::kInitial) return nullptr;
  GlobalJson json{
      {"kind", primary.change == PrimaryChange::kFailover ? "failover" : "switchover"},
      {"from", name(primary.previous)},
      {"from_state",
       record.FindMember(primary.previous) ? reports.StateOf(primary.previous) : "removed"},
      {"to", name(primary.member)},
      {"time_us", primary.changed_us}};
  json.update(JSON_MEMBERS(primary, fork_lsn, fork_time_us, last_contact_us));
  return json;
}

/// Adds one sample for each member for which `value` returns one.
void AddGlobalMemberMetric(
    GlobalClusters& global, MetricsText& text, std::string_view name, std::string_view help,
    const std::function<std::optional<double>(const GlobalRecord&, const std::string&)>& value) {
  text.Begin(name, help);
  for (const auto& [uuid, record] : global.catalog().records())
    for (const auto& [key, member] : record.members)
      if (const auto sample = member.live() ? value(record, key) : std::nullopt)
        text.Add({{"global_cluster", record.settings.id},
                  {"region", member.region},
                  {"member", member.cluster}},
                 *sample);
}

void AddPeerRegionMetrics(const PeerRegions& peers, MetricsText& text) {
  text.Begin("sixfold_region_reachable", "1 if another region answers, otherwise 0.");
  for (const auto& [region, peer] : peers.peers())
    text.Add({{"region", region}}, peer.outcome == OkStatus());
  text.Begin("sixfold_region_round_trip_seconds", "Duration of the last exchange with a region.");
  for (const auto& [region, peer] : peers.peers())
    if (peer.outcome == OkStatus())
      text.Add({{"region", region}}, static_cast<double>(peer.round_trip_us) / 1e6);
}

}  // namespace

GlobalJson DescribeGlobalCluster(GlobalClusters& global, const GlobalRecord& record) {
  GlobalJson members = GlobalJson::array();
  for (const auto& [key, member] : record.members)
    if (member.live())
      members.insert(key == record.primary.member ? members.begin() : members.end(),
                     GlobalMemberJson(global, record, key));
  const std::string endpoint = global.catalog().EndpointOf(record.uuid);
  return {{"id", record.settings.id},
          {"uuid", record.uuid},
          {"state", GlobalStateName(record)},
          {"generation", record.primary.generation},
          {"deletion_protection", record.settings.deletion_protection},
          {"tags", record.settings.tags},
          {"annotations", record.settings.annotations},
          {"created_us", record.created_us},
          {"endpoint", endpoint},
          {"endpoint_problem", global.routes().ProblemOf(endpoint)},
          {"last_change", LastPrimaryChangeJson(record, global.reports())},
          {"members", std::move(members)}};
}

GlobalJson DescribeGlobalClusters(GlobalClusters& global) {
  GlobalJson regions = GlobalJson::array(), clusters = GlobalJson::array();
  for (const auto& [region, peer] : global.peers().peers())
    regions.push_back({{"name", region},
                       {"reachable", peer.outcome == OkStatus()},
                       {"round_trip_ms", static_cast<double>(peer.round_trip_us) / 1000},
                       {"problem", peer.outcome ? MessageOf(*peer.outcome) : ""}});
  for (const auto& [uuid, record] : global.catalog().records())
    if (record.exists()) clusters.push_back(DescribeGlobalCluster(global, record));
  return {{"region", global.region()}, {"regions", regions}, {"global_clusters", clusters}};
}

nlohmann::ordered_json DescribeGlobalMembership(const GlobalRecords& records,
                                                const std::string& volume) {
  for (const auto& [uuid, record] : records)
    for (const auto& [key, member] : record.members)
      if (member.live() && member.volume == volume)
        return {{"id", record.settings.id},
                {"role", key == record.primary.member ? "primary" : "secondary"}};
  return nullptr;
}

topology::GlobalStatus GlobalStatusOf(const GlobalRecord& record, const std::string& key,
                                      const MemberReports& reports, const ClusterConfig& cluster) {
  const bool primary = key == record.primary.member;
  topology::GlobalStatus status{record.settings.id, record.members.at(key).region, primary,
                                record.primary.generation,
                                primary ? "" : "unix:" + PrimarySocket(cluster)};
  for (const auto& [other, member] : record.members) {
    if (!member.live()) continue;
    const MemberProgress progress = ProgressOfMember(reports, other);
    MemberReport report = reports.Last(other) ? *reports.Last(other) : MemberReport();
    if (other != record.primary.member) UsePrimaryLsns(progress.position, report.instances);
    status.members.push_back({member.region, member.cluster, other == record.primary.member,
                              reports.StateOf(other), progress.position,
                              progress.lag_us.value_or(0), report.measured_us, report.instances});
  }
  return status;
}

std::string GlobalClusterMetrics(GlobalClusters& global) {
  MetricsText text(global.clusters().owner().id);
  const MemberReports& reports = global.reports();
  AddPeerRegionMetrics(global.peers(), text);
  const auto add = std::bind_front(AddGlobalMemberMetric, std::ref(global), std::ref(text));
  add("sixfold_global_member_primary", "1 if a member is the primary, otherwise 0.",
      [](const GlobalRecord& record, const std::string& key) {
        return record.primary.member == key;
      });
  add("sixfold_global_member_up", "1 if a member is writable or streaming, otherwise 0.",
      [&](const GlobalRecord&, const std::string& key) {
        return reports.StateOf(key) == "writable" || reports.StateOf(key) == "streaming";
      });
  add("sixfold_global_lag_seconds", "Age of the newest state of the primary that a secondary has.",
      [&](const GlobalRecord&, const std::string& key) {
        const auto lag_us = ProgressOfMember(reports, key).lag_us;
        return lag_us ? std::optional(static_cast<double>(*lag_us) / 1e6) : std::nullopt;
      });
  add("sixfold_global_received_bytes_total", "Compressed bytes that a member has received.",
      [&](const GlobalRecord&, const std::string& key) {
        return static_cast<double>(ProgressOfMember(reports, key).received_bytes);
      });
  return text.text();
}

}  // namespace sixfold::control
