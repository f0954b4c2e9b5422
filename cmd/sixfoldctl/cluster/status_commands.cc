#include "cmd/sixfoldctl/cluster/status_commands.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/access/certificate_commands.h"
#include "cmd/sixfoldctl/capacity/serverless_commands.h"
#include "cmd/sixfoldctl/cluster/change_commands.h"
#include "cmd/sixfoldctl/cluster/health_report.h"
#include "cmd/sixfoldctl/cluster/maintenance_commands.h"
#include "cmd/sixfoldctl/cluster/pause_commands.h"
#include "cmd/sixfoldctl/cluster/scaling_commands.h"
#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/options.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "cmd/sixfoldctl/recovery/backtrack_command.h"
#include "cmd/sixfoldctl/recovery/backup_report.h"
#include "cmd/sixfoldctl/storage/encryption_commands.h"
#include "cmd/sixfoldctl/storage/node_commands.h"

namespace sixfold::control {
namespace {

void PrintVolume(const Json& status, bool verbose) {
  const Json& volume = status.at("volume");
  fmt::print("cluster {}: {} in {} protection group{} at the last checkpoint\n",
             Cell(status, "cluster"), SizeText(volume.at("bytes")), Cell(volume, "groups"),
             volume.at("groups") == 1 ? "" : "s");
  fmt::print("engine version {} ({})\n", Cell(status, "engine_version"),
             status.value("engine", kDefaultEngine.name));
  if (verbose)
    fmt::print("volume {}, epoch {}, durable LSN {}\n", Cell(volume, "id"), Cell(volume, "epoch"),
               Cell(volume, "vdl"));
  fmt::print("\n");
}

void PrintEndpoints(Json endpoints) {
  for (Json& endpoint : endpoints)
    if (endpoint.value("role", "") == "reader") endpoint["type"] = "custom (readers)";
  PrintList(
      endpoints,
      {{"ENDPOINT", "name"}, {"TYPE", "type"}, {"ADDRESS", "address"}, {"TARGETS", "targets"}});
}

/// Returns the percentage of a remote instance's reads that its cache has answered.
std::string CacheHitText(const Json& instance) {
  const double hits = instance.value("cache_hits", 0.0);
  const double reads = hits + instance.value("cache_misses", 0.0);
  return reads == 0 ? "" : fmt::format("{:.1f}%", 100 * hits / reads);
}

void PrintInstances(Json instances, bool is_multimaster, bool verbose) {
  std::string pending;
  bool any_remote = false;
  for (Json& instance : instances) {
    if (instance.value("scaled", false)) instance["role"] = "reader (auto scaling)";
    any_remote |= instance.contains("read_server");
    instance["cache_hit_ratio"] = CacheHitText(instance);
    if (is_multimaster && instance.value("coordinator", false))
      instance["role"] = "writer (coordinator)";
    if (!instance.at("pending_reboot").empty())
      pending +=
          fmt::format("{0}: changes pending a restart (sixfoldctl instance reboot {0}): {1}\n",
                      Cell(instance, "id"), Cell(instance, "pending_reboot"));
  }
  Columns columns = InstanceColumns();
  if (any_remote)
    columns.insert(columns.end(), {{"STORAGE", "storage_access"},
                                   {"READ SERVER", "read_server"},
                                   {"CACHE HITS", "cache_hit_ratio"}});
  if (verbose) columns.insert(columns.end(), {{"PID", "pid"}, {"ADDRESS", "address"}});
  PrintList(instances, columns);
  if (!pending.empty()) PrintMessage(pending);
}

void PrintEtcdMembers(Json members) {
  for (Json& member : members) {
    member["state"] = member.at("up") == true ? "up" : "unavailable";
    if (member.contains("bytes")) member["size"] = SizeText(member["bytes"]);
  }
  PrintList(members, {{"ETCD MEMBER", "endpoint"}, {"STATE", "state"}, {"SIZE", "size"}});
}

void PrintCopies(const Json& copies, bool verbose) {
  Columns columns = {{"COPY", "id"}, {"AZ", "az"}, {"STATE", "state"}};
  const auto is_log_only = [](const Json& copy) { return copy.value("role", "") == "log-only"; };
  if (std::any_of(copies.begin(), copies.end(), is_log_only)) columns.emplace_back("ROLE", "role");
  if (verbose)
    columns.insert(columns.end(), {{"DURABLE LSN", "durable_lsn"}, {"APPLIED LSN", "applied_lsn"}});
  columns.emplace_back("PATH", "path");
  PrintList(copies, columns);
  for (const Json& copy : copies) {
    if (copy.value("reason", "").empty()) continue;
    const std::string id = copy.at("id") == 0 ? "with an unknown ID" : Cell(copy, "id");
    fmt::print("copy {} at {}: {}\n", id, Cell(copy, "path"), CompleteHints(Cell(copy, "reason")));
  }
}

int ShowStatus(const ClusterConfig& cluster, bool verbose, bool as_json) {
  const auto response = RequestJson(cluster, "GET", "/v1/status");
  if (!response.ok()) return ReportFailure(response.status());
  const Json& json = *response;
  if (as_json) return ReportSuccess(as_json, json, "");
  if (json.contains("health")) PrintMessage(HealthText(json["health"]) + "\n");
  PrintVolume(json, verbose);
  PrintEndpoints(json.at("endpoints"));
  PrintInstances(json.at("instances"), json.value("engine_mode", "") == "multimaster", verbose);
  for (const std::string& text :
       {PauseText(json), BackupSummaryText(json), EncryptionText(json), ServerlessText(json),
        ScalingText(json), MaintenanceWindowText(json), BacktrackText(json)})
    if (!text.empty()) PrintMessage(text + "\n");
  if (json.contains("hosts"))
    PrintList(json.at("hosts"),
              {{"HOST", "name"}, {"ADDRESS", "address"}, {"STATE", "state"}, {"LEADER", "leader"}});
  if (verbose) PrintCertificates(json);
  if (json.contains("etcd")) PrintEtcdMembers(json["etcd"].at("members"));
  if (json.contains("nodes")) PrintNodes(json.at("nodes"));
  PrintCopies(json.at("copies"), verbose);
  return 0;
}

}  // namespace

StatusCommands::StatusCommands(CLI::App& app)
    : wait_(app.add_subcommand("wait",
                               "Wait until all processes are up and the cluster is writable")),
      status_(app.add_subcommand("status",
                                 "Show the health, volume, endpoints, instances and copies")) {
  status_->add_flag("--verbose", verbose_,
                    "Also show process IDs, sockets, certificates and log positions");
  wait_->add_flag("--healthy", healthy_, "Also wait until the cluster is not degraded");
  AcceptUnits(wait_->add_option("--timeout", timeout_s_, "Fail after this time (default: 60s)"),
              units::kSeconds);
}

int StatusCommands::Run(const Invocation& call) {
  return wait_->parsed() ? WaitForCluster(call.cluster, timeout_s_, healthy_, call.as_json)
                         : ShowStatus(call.cluster, verbose_, call.as_json);
}

}  // namespace sixfold::control
