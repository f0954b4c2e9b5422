#include "core/control/lifecycle/cluster_summary.h"

#include <fmt/ranges.h>

#include <nlohmann/json.hpp>

#include "core/control/lifecycle/cluster_directories.h"
#include "core/control/lifecycle/runtime_clusters.h"
#include "core/control/monitor/metrics_text.h"
#include "core/control/view/cluster_view.h"

namespace sixfold::control {
namespace {

nlohmann::ordered_json EndpointSummaries(const RuntimeClusters& clusters, const std::string& id) {
  auto list = nlohmann::ordered_json::array();
  const auto add = [&list](const EndpointConfig& endpoint, const std::string& address) {
    list.push_back(
        {{"name", endpoint.name}, {"type", ToString(endpoint.type)}, {"address", address}});
  };
  if (const ManagedCluster* const running = clusters.FindRunning(id)) {
    const ClusterDescription description = running->view().Describe();
    for (const EndpointDescription& each : description.endpoints) add(each.config, each.address);
  } else if (const auto stopped = clusters.LoadCluster(id); stopped.ok()) {
    for (const EndpointConfig& each : stopped->config.endpoints) add(each, each.listen.ToString());
  }
  return list;
}

/// Returns why a host cannot reach the record's state or why an available cluster cannot commit.
std::string ClusterProblem(const RuntimeClusters& clusters, const ClusterRecord& record) {
  const std::string reported = ReportedProblems(record);
  if (!reported.empty() || record.state != ClusterState::kAvailable) return reported;
  const ManagedCluster* const running = clusters.FindRunning(record.id);
  if (running == nullptr) return "it has not started on this host yet";
  const Health health = running->view().CheckHealth();
  return health.writable ? "" : "it is not writable: " + health.reasons.front().text;
}

std::string SummaryText(const nlohmann::ordered_json& json) {
  return json.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

}  // namespace

std::string SummarizeOwner(const RuntimeClusters& clusters) {
  const ClusterConfig& owner = clusters.owner();
  return SummaryText({{"id", owner.id},
                      {"origin", "file"},
                      {"state", ToString(ClusterState::kAvailable)},
                      {"deletion_protection", true},
                      {"endpoints", EndpointSummaries(clusters, owner.id)}});
}

std::string SummarizeCluster(const RuntimeClusters& clusters, const ClusterRecord& record) {
  std::vector<std::string> pending;
  for (const std::string& host : clusters.owner().HostNames())
    if (!record.reports.contains(host)) pending.push_back(host);
  return SummaryText({{"id", record.id},
                      {"origin", record.origin},
                      {"state", ToString(record.state)},
                      {"deletion_protection", record.deletion_protection},
                      {"endpoints", EndpointSummaries(clusters, record.id)},
                      {"source", record.source},
                      {"volume", record.volume},
                      {"created_us", record.created_us},
                      {"config_file", RuntimeConfigFile(clusters.owner(), record.id)},
                      {"problem", ClusterProblem(clusters, record)},
                      {"pending_hosts", pending}});
}

std::string RuntimeClusterMetrics(const RuntimeClusters& clusters) {
  MetricsText text(clusters.owner().id);
  text.Begin("sixfold_runtime_cluster_info", "Always 1. The labels describe a run-time cluster.");
  for (const auto& [id, record] : clusters.catalog().records())
    text.Add({{"id", id}, {"origin", record.origin}, {"state", ToString(record.state)}}, 1);
  text.Begin("sixfold_runtime_cluster_failing",
             "1 if a run-time cluster cannot reach its state or cannot commit, otherwise 0.");
  for (const auto& [id, record] : clusters.catalog().records())
    text.Add({{"id", id}}, !ClusterProblem(clusters, record).empty());
  return text.text();
}

std::string ReportedProblems(const ClusterRecord& record) {
  std::vector<std::string> problems;
  for (const auto& [host, problem] : record.reports)
    if (!problem.empty()) problems.push_back(host.empty() ? problem : host + ": " + problem);
  return fmt::format("{}", fmt::join(problems, "; "));
}

}  // namespace sixfold::control
