// sixfoldctl is the command-line client of sixfoldd's API.
#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/access_commands.h"
#include "cmd/sixfoldctl/apply_config.h"
#include "cmd/sixfoldctl/change_commands.h"
#include "cmd/sixfoldctl/compare.h"
#include "cmd/sixfoldctl/declare_lost.h"
#include "cmd/sixfoldctl/health_report.h"
#include "cmd/sixfoldctl/load_command.h"
#include "cmd/sixfoldctl/log_commands.h"
#include "cmd/sixfoldctl/maintenance_commands.h"
#include "cmd/sixfoldctl/os_metrics.h"
#include "cmd/sixfoldctl/outcome.h"
#include "cmd/sixfoldctl/parameter_commands.h"
#include "cmd/sixfoldctl/progress.h"
#include "cmd/sixfoldctl/recovery/backtrack_command.h"
#include "cmd/sixfoldctl/recovery/backup_commands.h"
#include "cmd/sixfoldctl/recovery/backup_report.h"
#include "cmd/sixfoldctl/recovery/cluster_commands.h"
#include "cmd/sixfoldctl/recovery/operation_commands.h"
#include "cmd/sixfoldctl/scaling_commands.h"
#include "cmd/sixfoldctl/storage/disk_commands.h"
#include "cmd/sixfoldctl/switch_copy.h"
#include "cmd/sixfoldctl/table.h"
#include "cmd/sixfoldctl/usage.h"
#include "core/base/disk/private_files.h"
#include "core/base/version.h"
#include "core/config/cluster_config.h"

namespace sixfold::control {
namespace {

using Json = nlohmann::ordered_json;

constexpr uint64_t kCallTimeoutMs = 5'000;
constexpr uint64_t kFailoverTimeoutMs = 60'000;

std::string Cell(const Json& row, const char* key) {
  const Json& value = row.at(key);
  if (value.is_string()) return value.get<std::string>();
  if (!value.is_array()) return value.dump();
  std::string text;
  for (const Json& entry : value) text += (text.empty() ? "" : ", ") + entry.get<std::string>();
  return text;
}

void PrintList(const Json& list, const std::vector<std::pair<std::string, const char*>>& columns) {
  std::vector<std::vector<std::string>> rows(1);
  for (const auto& column : columns) rows[0].push_back(column.first);
  for (const Json& entry : list) {
    std::vector<std::string> row;
    for (const auto& column : columns) row.push_back(Cell(entry, column.second));
    rows.push_back(std::move(row));
  }
  PrintTable(rows);
}

int ShowStatus(const ClusterConfig& cluster, bool as_json) {
  const auto response = SendApiRequest(cluster, "GET", "/v1/status", "", kCallTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const Json json = Json::parse(*response);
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
  for (const std::string& text : {BackupSummaryText(*response), ScalingText(*response),
                                  MaintenanceWindowText(*response), BacktrackText(*response)})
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

int Failover(const ClusterConfig& cluster, const std::string& to, uint64_t drain_timeout_s,
             bool as_json) {
  Json body{{"drain_timeout_s", drain_timeout_s}};
  if (!to.empty()) body["to"] = to;
  const auto response =
      SendApiRequest(cluster, "POST", "/v1/failover", body.dump(),
                     drain_timeout_s * 1000 + kFailoverTimeoutMs, Progress(cluster));
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const Json json = Json::parse(*response);
  return ReportSuccess(
      as_json, json,
      fmt::format("the writer is {} (epoch {})", Cell(json, "writer"), Cell(json, "epoch")));
}

int Compare(const ClusterConfig& cluster, double timeout_s, bool as_json) {
  std::vector<CopyDigest> digests;
  const Comparison comparison = CompareCopies(cluster, timeout_s, &digests);
  Json copies = Json::array();
  for (const CopyDigest& digest : digests)
    copies.push_back(Json{{"az", digest.az},
                          {"id", digest.id},
                          {"base_lsn", digest.base_lsn},
                          {"hash", digest.hash},
                          {"error", digest.error}});
  if (as_json) {
    PrintJson(Json{{"equal", comparison == Comparison::kEqual}, {"copies", copies}});
  } else {
    PrintList(
        copies,
        {{"COPY", "id"}, {"AZ", "az"}, {"LSN", "base_lsn"}, {"HASH", "hash"}, {"ERROR", "error"}});
  }
  if (comparison == Comparison::kEqual) return 0;
  return ReportFailure(
      comparison == Comparison::kDifferent
          ? "the copies DIFFER at the same LSN"
          : fmt::format("the six copies did not reach the same LSN within {} s. Pause writes and "
                        "check that all copies are online",
                        timeout_s));
}

/// Issues a token and prints a link that logs in to the console with it.
int Console(const ClusterConfig& cluster, const std::string& role, uint64_t hours, bool as_json) {
  const auto status = SendApiRequest(cluster, "GET", "/v1/status", "", kCallTimeoutMs);
  if (!status.ok()) return ReportFailure(MessageOf(status.status()));
  const std::string address = Json::parse(*status).value("console", "");
  if (address.empty())
    return ReportFailure(
        "the console is not enabled for this cluster. Set `console: \"127.0.0.1:8306\"` in the "
        "configuration file and restart sixfoldd");
  const auto response = SendApiRequest(
      cluster, "POST", "/v1/tokens", Json{{"role", role}, {"hours", hours}}.dump(), kCallTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  Json token = Json::parse(*response);
  token["link"] = fmt::format("{}/#{}", address, token.value("token", ""));
  return ReportSuccess(as_json, token, token.value("link", ""));
}

int Switch(const ClusterConfig& cluster, uint64_t copy, bool attach, bool force, bool as_json) {
  const Status status = SwitchCopy(cluster, copy, attach, force);
  if (!status.ok()) return ReportFailure(MessageOf(status));
  const char* const state = attach ? "attached" : "detached";
  return ReportSuccess(as_json, Json{{"ok", true}, {"copy", copy}, {"state", state}},
                       fmt::format("copy {} is {}", copy, state));
}

int Replace(const ClusterConfig& cluster, const std::string& az, const std::string& mount,
            bool as_json) {
  const Status status = ReplaceDisk(cluster, az, mount);
  if (!status.ok()) return ReportFailure(MessageOf(status));
  return ReportSuccess(
      as_json, Json{{"ok", true}, {"az", az}, {"mount", mount}},
      fmt::format("a new copy is being built on {}; `sixfoldctl status` shows its progress",
                  mount));
}

}  // namespace
}  // namespace sixfold::control

int main(int argc, char** argv) {
  sixfold::UsePrivateUmask();
  using namespace sixfold;
  CLI::App app("Monitor and manage a Sixfold cluster");
  control::SetHelpFormat(app);
  app.set_version_flag("--version", sixfold::kVersion);
  std::string config_path = kInstalledConfig, cluster_id, to;
  double timeout_s = 60;
  bool as_json = false;
  uint64_t copy_id = 0;
  app.add_option("--config", config_path,
                 fmt::format("Use this configuration file, the same as sixfoldd's (default: {})",
                             config_path))
      ->type_name("FILE");
  app.add_option("--cluster", cluster_id, "Manage this cluster, as shown by `cluster list`")
      ->type_name("ID");
  app.add_flag("--json", as_json, "Print the result as JSON");
  app.require_subcommand(1);
  app.fallthrough();  // Global options may also follow the subcommand.
  auto* const wait =
      app.add_subcommand("wait", "Wait until all processes are up and the cluster is writable");
  bool healthy = false;
  wait->add_flag("--healthy", healthy, "Also wait until the cluster is not degraded");
  wait->add_option("--timeout", timeout_s, "Fail after this many seconds (default: 60)")
      ->check(CLI::NonNegativeNumber);
  auto* const status =
      app.add_subcommand("status", "Show the health, volume, endpoints, instances and copies");
  auto* const failover = app.add_subcommand("failover", "Promote a reader to be the writer");
  failover->add_option("--to", to, "Promote this instance (default: the best reader)");
  uint64_t drain_timeout_s = 5;
  failover
      ->add_option("--drain-timeout", drain_timeout_s,
                   "Wait this many seconds for open transactions to finish (default: 5)")
      ->check(CLI::Range(0, 600));
  auto* const compare =
      app.add_subcommand("compare", "Checkpoint all six copies and check that they are identical");
  compare->add_option("--timeout", timeout_s, "Fail after this many seconds (default: 60)")
      ->check(CLI::NonNegativeNumber);
  auto* const copy =
      app.add_subcommand("copy", "Detach, attach or replace a copy, or declare copies lost");
  copy->require_subcommand(1);
  auto* const detach = copy->add_subcommand(
      "detach", "Take a copy offline so that its disk can be unmounted or replaced");
  bool force = false;
  detach->add_flag("--force", force, "Detach the copy even if that breaks the write quorum");
  auto* const attach =
      copy->add_subcommand("attach", "Bring a detached copy back online and let it catch up");
  for (auto* const each : {detach, attach})
    each->add_option("id", copy_id, "Copy ID, as shown by `status`")->required();
  std::string replaced_az, replaced_mount;
  auto* const replace = copy->add_subcommand(
      "replace", "Build a new copy on a disk that was replaced by an empty one");
  replace->add_option("az", replaced_az, "AZ of the disk")->required();
  replace->add_option("mount", replaced_mount, "Mount point, as in the configuration file")
      ->required();
  std::string role = "admin";
  uint64_t hours = 24;
  auto* const console = app.add_subcommand(
      "console", "Print a login link for the web console; the API token follows the #");
  console->add_option("--role", role,
                      "Set the token's role: viewer, operator or admin (default: admin)");
  console->add_option("--hours", hours, "Expire the token after this many hours (default: 24)");
  auto* const os_metrics =
      app.add_subcommand("os-metrics", "Show this host's CPU, memory, disk and network metrics");
  control::DeclareLostCommand declare_lost(*copy);
  control::ChangeCommands changes(app);
  control::ParameterCommands parameters(app);
  control::LogCommands logs(app);
  control::LoadCommand load(app);
  control::BacktrackCommand backtrack(app);
  control::ScalingCommands scaling(app);
  control::MaintenanceCommands maintenance(app);
  control::BackupCommands backups(app);
  control::AccessCommands access(app);
  control::ClusterCommands clusters(app);
  control::DiskCommands disks(app);
  control::OperationCommands operations(app);
  std::vector<std::string> help_words;
  auto* const help = app.add_subcommand("help", "Show the commands, or the options of one command");
  help->add_option("command", help_words, "Command to describe, such as `snapshot copy`");
  app.failure_message(control::UsageError);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : 1;
  }
  if (help->parsed()) return control::PrintHelp(app, help_words);

  const auto config = LoadConfig(config_path, MissingPassword::kIgnore);
  if (!config.ok()) return control::ReportFailure(MessageOf(config.status()));
  const auto selected = control::SelectCluster(*config, cluster_id);
  if (!selected.ok()) return control::ReportFailure(MessageOf(selected.status()));
  const ClusterConfig* const cluster = &selected->cluster;
  if (clusters.parsed()) return clusters.Run(*selected, as_json);
  if (changes.parsed()) return changes.Run(*cluster, selected->config_path, as_json);
  if (parameters.parsed()) return parameters.Run(*cluster, selected->config_path, as_json);
  if (scaling.parsed()) return scaling.Run(*cluster, selected->config_path, as_json);
  if (maintenance.parsed()) return maintenance.Run(*cluster, selected->config_path, as_json);
  if (backups.parsed()) return backups.Run(*cluster, as_json);
  if (access.parsed()) return access.Run(*cluster, as_json);
  if (operations.parsed()) return operations.Run(*selected, as_json);
  if (disks.parsed()) return disks.Run(*cluster, as_json);
  if (logs.parsed()) return logs.Run(*cluster, as_json);
  if (backtrack.parsed()) return backtrack.Run(*cluster, as_json);
  if (load.parsed()) return load.Run(*cluster, as_json);
  if (wait->parsed()) return control::WaitForCluster(*cluster, timeout_s, healthy, as_json);
  if (console->parsed()) return control::Console(*cluster, role, hours, as_json);
  if (status->parsed()) return control::ShowStatus(*cluster, as_json);
  if (os_metrics->parsed()) return control::ShowOsMetrics(*cluster, as_json);
  if (compare->parsed()) return control::Compare(*cluster, timeout_s, as_json);
  if (declare_lost.parsed()) return declare_lost.Run(*cluster, as_json);
  if (replace->parsed()) return control::Replace(*cluster, replaced_az, replaced_mount, as_json);
  if (copy->parsed()) return control::Switch(*cluster, copy_id, attach->parsed(), force, as_json);
  return control::Failover(*cluster, to, drain_timeout_s, as_json);
}
