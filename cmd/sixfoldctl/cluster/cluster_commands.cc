#include "cmd/sixfoldctl/cluster/cluster_commands.h"

#include <fmt/ranges.h>

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/change_request.h"
#include "cmd/sixfoldctl/command/follow_operation.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "core/base/json_text.h"
#include "core/base/utc_time.h"
#include "core/cluster/messages/backup_contents.h"
#include "core/control/cluster/health/health.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kClusterRequestTimeoutMs = 10'000;
constexpr uint64_t kModifyClusterTimeoutMs = 90'000;  // Allows for a change of the password.

std::string ClusterEndpointOf(const Json& cluster) {
  for (const Json& endpoint : cluster.at("endpoints"))
    if (endpoint.at("type") == "cluster") return endpoint.at("address");
  return "";
}

void PrintClusterNotes(const Json& cluster) {
  const std::string id = cluster.at("id"), problem = cluster.value("problem", "");
  const auto pending = cluster.value("pending_hosts", std::vector<std::string>());
  if (!problem.empty()) fmt::print("cluster {}: {}\n", id, CompleteHints(problem));
  if (!pending.empty()) fmt::print("cluster {}: waiting for {}\n", id, fmt::join(pending, ", "));
}

int PrintClusters(const ClusterConfig& owner, bool as_json) {
  const auto response =
      RequestJson(owner, "GET", "/v1/clusters", nullptr, kClusterRequestTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const Json& json = *response;
  if (as_json) return ReportSuccess(as_json, json, "");
  std::vector<std::vector<std::string>> rows{
      {"CLUSTER", "STATE", "ORIGIN", "SOURCE", "CREATED", "DELETION PROTECTION", "ENDPOINT"}};
  for (const Json& cluster : json.at("clusters")) {
    const int64_t created_s = cluster.value("created_us", int64_t{0}) / 1'000'000;
    const std::string state = cluster.at("state");
    rows.push_back(
        {cluster.at("id"), cluster.value("problem", "").empty() ? state : state + " (FAILING)",
         cluster.at("origin"), cluster.value("source", "-"),
         created_s == 0 ? "-" : FormatUtcTime(created_s * 1'000'000),
         cluster.value("deletion_protection", false) ? "yes" : "no", ClusterEndpointOf(cluster)});
  }
  PrintTable(rows);
  for (const Json& cluster : json.at("clusters")) PrintClusterNotes(cluster);
  return 0;
}

/// Describes a restored or cloned cluster, and what it does not do until it is told to.
std::string CopiedClusterText(const JsonObject& result) {
  const auto& cluster = result.json().at("cluster");
  std::string text = AvailableClusterText(result);
  if (!cluster.value(Json::json_pointer("/config/side_effects"), true))
    text += "\n" + PausedSideEffectsText(cluster.value("id", ""));
  if (cluster.value("engine", kDefaultEngine.name) != kDefaultEngine.name) return text;
  return text + "\nif the data came from a replica, it replicates again only after START REPLICA";
}

std::string RestoredClusterText(const JsonObject& result) {
  const auto& json = result.json();
  const Json& plan = json.at("origin_parameters").at("plan");
  const auto point = plan.get<messages::BackupPoint>();
  return fmt::format("restored the data of cluster {} as of {}{}\n{}", point.cluster,
                     FormatUtcTime(point.time_us), WarningLines(plan) + WarningLines(json),
                     CopiedClusterText(result));
}

std::string PendingHostsText(const Json& json) {
  const auto pending = json.value("pending_hosts", std::vector<std::string>());
  if (pending.empty()) return "";
  return fmt::format("\nunreachable hosts, which catch up when they return: {}",
                     fmt::join(pending, ", "));
}

std::string DeletedClusterText(const std::string& id, const JsonObject& result) {
  const auto& json = result.json();
  std::string text = fmt::format("deleted cluster {}", id);
  if (json.contains("final_snapshot"))
    text += "; its final snapshot is " + json["final_snapshot"].value("name", "");
  if (json.contains("warning")) text += "\nwarning: " + json.value("warning", "");
  return text + PendingHostsText(json);
}

}  // namespace

std::string AvailableClusterText(const JsonObject& result) {
  const auto& cluster = result.json().at("cluster");
  size_t width = std::string_view("ENDPOINT").size();
  for (const Json& endpoint : cluster.at("endpoints"))
    width = std::max(width, endpoint.value("name", "").size());
  std::string text = fmt::format("cluster {} is available\n\n", cluster.value("id", ""));
  text += fmt::format("  {:<{}}  {:<8}  ADDRESS\n", "ENDPOINT", width, "TYPE");
  for (const Json& endpoint : cluster.at("endpoints"))
    text += fmt::format("  {:<{}}  {:<8}  {}\n", endpoint.value("name", ""), width,
                        endpoint.value("type", ""), endpoint.value("address", ""));
  return fmt::format("{}\nmanage it with --cluster, as in `sixfoldctl --cluster {} status`{}", text,
                     cluster.value("id", ""), PendingHostsText(cluster));
}

void AddDeletionProtectionFlags(CLI::App& command, std::optional<bool>& enabled) {
  CLI::Option* const on = command.add_flag_callback(
      "--deletion-protection", [&enabled] { enabled = true; }, "Enable deletion protection");
  command
      .add_flag_callback(
          "--no-deletion-protection", [&enabled] { enabled = false; },
          "Disable deletion protection")
      ->excludes(on);
}

ClusterCommands::ClusterCommands(CLI::App& app)
    : cluster_(app.add_subcommand("cluster", "Create, clone, restore and manage clusters")),
      list_(cluster_->add_subcommand("list", "List the clusters")),
      show_(*cluster_, {"cluster", "/v1/clusters", "/clusters", "id"}),
      create_(cluster_->add_subcommand("create",
                                       "Create an empty cluster with the same configuration")),
      stop_(cluster_->add_subcommand("stop", "Stop a cluster and keep its data")),
      start_(cluster_->add_subcommand("start", "Start a stopped cluster")),
      modify_(cluster_->add_subcommand("modify", "Change the configuration of a cluster")),
      delete_(cluster_->add_subcommand("delete", "Delete a cluster and its data")),
      restore_(cluster_->add_subcommand("restore", "Create a new cluster from a backup")),
      clone_(cluster_->add_subcommand("clone", "Create a copy-on-write clone of the cluster")),
      takeover_(*cluster_),
      pause_(*cluster_) {
  cluster_->require_subcommand(1);
  for (CLI::App* const command : {create_, restore_, clone_})
    command->add_option("NEW_ID", id_, "ID of the new cluster")->required();
  for (CLI::App* const command : {stop_, start_, modify_, delete_})
    command->add_option("ID", id_, "Cluster ID, as shown by `cluster list`")->required();
  AddRestoreOptions();
  delete_->add_option("--final-snapshot", snapshot_, "Take a snapshot with this name first")
      ->type_name("NAME");
  delete_->add_flag("--skip-final-snapshot", skip_final_snapshot_, "Take no final snapshot");
  for (CLI::App* const command : {create_, restore_, clone_, modify_}) {
    AddDeletionProtectionFlags(*command, deletion_protection_);
    if (command != modify_) options_.AddForNewCluster(*command);
    if (command == create_ || command == restore_) options_.AddMasterKey(*command);
    if (command == create_) options_.AddInitialData(*command);
    if (command == create_ || command == modify_) options_.AddPassword(*command);
    options_.AddCommon(*command);
  }
  options_.AddRemovals(*modify_);
  modify_->add_flag("--dry-run", dry_run_, "Check and describe the change, but do not make it");
  for (CLI::App* const command : {create_, restore_, clone_, stop_, start_, delete_})
    AddNoWaitFlag(*command, no_wait_);
}

void ClusterCommands::AddRestoreOptions() {
  restore_->add_option("--snapshot", snapshot_, "Restore this snapshot")->type_name("NAME");
  restore_
      ->add_option("--time", time_,
                   R"(Restore to this time, such as "10 minutes ago" or 2026-03-01T14:30:00Z)")
      ->type_name("TIME");
  restore_->add_flag("--latest", latest_, "Restore to the latest restorable time");
  restore_
      ->add_option("--from", url_,
                   "Read this backup location, such as s3://bucket/prefix (default: backup.url)")
      ->type_name("URL");
  restore_
      ->add_option("--source", backup_source_,
                   "Restore the backup of this cluster or volume, as shown by `backup list` "
                   "(default: this cluster)")
      ->type_name("ID");
  restore_->add_flag("--first-nodes-only", first_nodes_only_,
                     "Put all rows on the first storage node of each AZ, instead of spreading them "
                     "over the source's nodes");
}

int ClusterCommands::Run(const Invocation& call) {
  const ClusterConfig& owner = call.owner;
  if (pause_.parsed()) return pause_.Run(call);
  if (takeover_.parsed()) return takeover_.Run(call);
  if (show_.parsed()) return show_.RunIn(owner, call.as_json);
  if (list_->parsed()) return PrintClusters(owner, call.as_json);
  if (create_->parsed() || restore_->parsed() || clone_->parsed())
    return Create(call, call.as_json);
  if (id_.empty() || id_.find_first_of(" /?#%\r\n") != std::string::npos)
    return ReportFailure(fmt::format("invalid cluster ID \"{}\"", id_));
  if (modify_->parsed()) return Modify(owner, call.as_json);
  if (delete_->parsed()) return Delete(owner, call.as_json);
  if (start_->parsed())
    return RunOperation(owner, {"POST", "/v1/clusters/" + id_ + "/start"}, {call.as_json, no_wait_},
                        AvailableClusterText);
  return RunOperation(owner, {"POST", "/v1/clusters/" + id_ + "/stop"}, {call.as_json, no_wait_},
                      [this](const JsonObject& result) {
                        return fmt::format("cluster {} is stopped{}", id_,
                                           PendingHostsText(result.json().at("cluster")));
                      });
}

int ClusterCommands::Create(const SelectedCluster& selected, bool as_json) const {
  Json body{{"id", id_}, {"source", selected.cluster.id}};
  if (deletion_protection_) body["deletion_protection"] = *deletion_protection_;
  if (const Status added = options_.AddToRequest(body); !added.ok())
    return ReportFailure(MessageOf(added));
  if (!restore_->parsed())
    return RunOperation(
        selected.owner,
        {"POST", clone_->parsed() ? "/v1/clones" : "/v1/clusters", FormatJsonLossy(body)},
        {as_json, no_wait_}, clone_->parsed() ? CopiedClusterText : AvailableClusterText);
  if (restore_->count("--snapshot") + restore_->count("--time") + latest_ != 1)
    return ReportFailure("specify exactly one of --snapshot NAME, --time TIME or --latest");
  if (restore_->count("--snapshot") != 0) body["snapshot"] = snapshot_;
  if (restore_->count("--time") != 0) body["time"] = time_;
  if (latest_) body["latest"] = true;
  if (first_nodes_only_) body["first_nodes_only"] = true;
  if (!url_.empty()) body["url"] = url_;
  if (!backup_source_.empty()) body["backup_source"] = backup_source_;
  return RunOperation(selected.owner, {"POST", "/v1/restore", FormatJsonLossy(body)},
                      {as_json, no_wait_}, RestoredClusterText);
}

int ClusterCommands::Modify(const ClusterConfig& owner, bool as_json) const {
  Json body = Json::object();
  if (deletion_protection_) body["deletion_protection"] = *deletion_protection_;
  if (const Status added = options_.AddToRequest(body); !added.ok())
    return ReportFailure(MessageOf(added));
  if (body.empty())
    return ReportFailure("specify what to change; see `sixfoldctl cluster modify --help`");
  if (dry_run_) body["dry_run"] = true;
  const auto response =
      RequestJson(owner, "PUT", "/v1/clusters/" + id_, body, kModifyClusterTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  Json json = *response;
  if (deletion_protection_ && !as_json)
    json["changes"].push_back(fmt::format("deletion protection of cluster {} is {}", id_,
                                          *deletion_protection_ ? "on" : "off"));
  return ReportChanges(json, as_json, dry_run_);
}

int ClusterCommands::Delete(const ClusterConfig& owner, bool as_json) const {
  const Json body{{"final_snapshot", snapshot_}, {"skip_final_snapshot", skip_final_snapshot_}};
  return RunOperation(owner, {"DELETE", "/v1/clusters/" + id_, FormatJsonLossy(body)},
                      {as_json, no_wait_},
                      [this](const JsonObject& result) { return DeletedClusterText(id_, result); });
}

}  // namespace sixfold::control
