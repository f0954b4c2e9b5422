#include "cmd/sixfoldctl/cluster/status_commands.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/capacity/serverless_commands.h"
#include "cmd/sixfoldctl/cluster/health_report.h"
#include "cmd/sixfoldctl/cluster/maintenance_commands.h"
#include "cmd/sixfoldctl/cluster/pause_commands.h"
#include "cmd/sixfoldctl/cluster/scaling_commands.h"
#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "cmd/sixfoldctl/recovery/backtrack_command.h"
#include "cmd/sixfoldctl/recovery/backup_report.h"

namespace sixfold::control {
namespace {

int ShowStatus(const ClusterConfig& cluster, bool as_json) {
  const auto response = RequestJson(cluster, "GET", "/v1/status");
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const Json json = *response;
  if (as_json) return ReportSuccess(as_json, json, "");
  if (json.contains("health")) fmt::print("{}\n\n", HealthText(json["health"].dump()));
  const Json& volume = json.at("volume");
  fmt::print("cluster {}: volume {}, epoch {}, durable LSN {}, {} in {} protection group{}\n\n",
             cluster.id, Cell(volume, "id"), Cell(volume, "epoch"), Cell(volume, "vdl"),
             SizeText(volume.at("bytes")), Cell(volume, "groups"),
             volume.at("groups") == 1 ? "" : "s");
  Json endpoints = json.at("endpoints");
  for (Json& endpoint : endpoints)
    if (endpoint.value("role", "") == "reader") endpoint["type"] = "custom (readers)";
  PrintList(
      endpoints,
      {{"ENDPOINT", "name"}, {"TYPE", "type"}, {"ADDRESS", "address"}, {"TARGETS", "targets"}});
  Json instances = json.at("instances");
  for (Json& instance : instances)
    if (instance.value("scaled", false)) instance["role"] = "reader (auto scaling)";
  PrintList(instances, {{"INSTANCE", "id"},
                        {"ROLE", "role"},
                        {"AZ", "az"},
                        {"PID", "pid"},
                        {"STATE", "state"},
                        {"LAG MS", "replica_lag_ms"},
                        {"SESSIONS", "sessions"},
                        {"ADDRESS", "address"}});
  std::string pending;
  for (const Json& instance : json.at("instances"))
    if (!instance.at("pending_reboot").empty())
      pending += fmt::format("{0}: changes pending a restart (sixfoldctl reboot {0}): {1}\n",
                             Cell(instance, "id"), Cell(instance, "pending_reboot"));
  if (!pending.empty()) fmt::print("{}\n", pending);
  for (const std::string& text :
       {PauseText(json), BackupSummaryText(json.dump()), ServerlessText(json),
        ScalingText(json.dump()), MaintenanceWindowText(json.dump()), BacktrackText(json.dump())})
    if (!text.empty()) fmt::print("{}\n\n", text);
  if (json.contains("hosts"))
    PrintList(json.at("hosts"),
              {{"HOST", "name"}, {"ADDRESS", "address"}, {"STATE", "state"}, {"LEADER", "leader"}});
  PrintList(json.at("copies"), {{"COPY", "id"},
                                {"AZ", "az"},
                                {"STATE", "state"},
                                {"DURABLE LSN", "durable_lsn"},
                                {"APPLIED LSN", "applied_lsn"},
                                {"PATH", "path"}});
  for (const Json& copy : json.at("copies")) {
    if (copy.value("reason", "").empty()) continue;
    const std::string id = copy.at("id") == 0 ? "with an unknown ID" : Cell(copy, "id");
    fmt::print("copy {} at {}: {}\n", id, Cell(copy, "path"), Cell(copy, "reason"));
  }
  return 0;
}

}  // namespace

StatusCommands::StatusCommands(CLI::App& app)
    : wait_(app.add_subcommand("wait",
                               "Wait until all processes are up and the cluster is writable")),
      status_(app.add_subcommand("status",
                                 "Show the health, volume, endpoints, instances and copies")) {
  wait_->add_flag("--healthy", healthy_, "Also wait until the cluster is not degraded");
  wait_->add_option("--timeout", timeout_s_, "Fail after this many seconds (default: 60)")
      ->check(CLI::NonNegativeNumber);
}

int StatusCommands::Run(const Invocation& call) {
  return wait_->parsed() ? WaitForCluster(call.cluster, timeout_s_, healthy_, call.as_json)
                         : ShowStatus(call.cluster, call.as_json);
}

}  // namespace sixfold::control
