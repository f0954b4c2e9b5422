#include "cmd/sixfoldctl/recovery/backup_commands.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/follow_operation.h"
#include "cmd/sixfoldctl/command/options.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/resource_commands.h"
#include "cmd/sixfoldctl/recovery/backup_report.h"
#include "core/base/json_text.h"
#include "core/base/utc_time.h"
#include "core/control/cluster/backup/backup_service.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kBackupRequestTimeoutMs = 70'000;  // sixfoldd waits 60 s for a list.

/// Appends the query that selects a backup location, unless `url` is empty.
std::string WithLocation(const std::string& path, const std::string& url) {
  return url.empty() ? path : path + "?from=" + PercentEncode(url);
}

/// Sends a GET request, and prints the response as JSON or with `print`.
int ShowBackupDocument(const ClusterConfig& cluster, const std::string& path, bool as_json,
                       void (*print)(const Json& response)) {
  const auto response = RequestJson(cluster, "GET", path, nullptr, kBackupRequestTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  if (as_json) return ReportSuccess(as_json, *response, "");
  print(*response);
  return 0;
}

/// `original` and `url` are empty unless the snapshot is a copy.
std::string DescribeNewSnapshot(const JsonObject& result, const std::string& original,
                                const std::string& url) {
  const auto& snapshot = result.json();
  const std::string name = snapshot.value("name", "") + (url.empty() ? "" : " in " + url);
  return fmt::format("{} (cluster {} as of {})",
                     original.empty() ? "created snapshot " + name
                                      : fmt::format("copied snapshot {} to {}", original, name),
                     snapshot.value("cluster", ""),
                     FormatUtcTime(snapshot.value("time_us", int64_t{0})));
}

int TagSnapshot(const ClusterConfig& cluster, const std::string& name,
                const std::vector<std::string>& tags, bool as_json) {
  Json changes = Json::object();
  for (const std::string& tag : tags) {
    const size_t equals = tag.find('=');
    changes[tag.substr(0, equals)] = equals == tag.npos ? Json() : Json(tag.substr(equals + 1));
  }
  const auto response = RequestJson(cluster, "PUT", "/v1/snapshots/" + name + "/tags", changes,
                                    kBackupRequestTimeoutMs);
  if (!response.ok()) return ReportFailure(response.status());
  return ReportSuccess(as_json, *response, "changed the tags of snapshot " + name);
}

std::string DescribeExport(const JsonObject& result) {
  const auto& json = result.json();
  return fmt::format("exported snapshot {} (tables: {}, rows: {}, files: {}); see {}",
                     json.value("name", ""), json.value("tables", uint64_t{0}),
                     json.value("rows", uint64_t{0}), json.value("files", uint64_t{0}),
                     json.value("manifest", ""));
}

std::string DescribeVerification(const JsonObject& result) {
  const auto& json = result.json();
  return fmt::format("the backup is valid: it matches the cluster's data at LSN {}",
                     json.value("lsn", uint64_t{0}));
}

std::string DescribeClaim(const JsonObject& result) {
  return "this host may now write the backup in " + result.json().value("url", "");
}

}  // namespace

BackupCommands::BackupCommands(CLI::App& app)
    : backup_(app.add_subcommand("backup", "Show, list, verify or claim the continuous backup")),
      snapshot_(app.add_subcommand("snapshot",
                                   "Create, list, show, copy, export, tag or delete snapshots")) {
  backup_->require_subcommand(1);
  backup_->add_subcommand("show", "Show the backup's state and the restorable times");
  auto* const contents = backup_->add_subcommand("list", "List all backups in a backup location");
  auto* const verify = backup_->add_subcommand(
      "verify", "Restore the backup into scratch space and compare it with the volume");
  auto* const claim =
      backup_->add_subcommand("claim", "Continue the backup after the cluster's files were moved");

  snapshot_->require_subcommand(1);
  auto* const create = snapshot_->add_subcommand("create", "Take a snapshot that does not expire");
  auto* const list = snapshot_->add_subcommand("list", "List the snapshots");
  auto* const show = snapshot_->add_subcommand("show", "Show the details of one snapshot");
  auto* const copy = snapshot_->add_subcommand(
      "copy", "Copy a snapshot within a backup location or to another one");
  auto* const to_s3 = AddExportCommand();
  auto* const remove = snapshot_->add_subcommand("delete", "Delete a snapshot");
  auto* const tag = snapshot_->add_subcommand("tag", "Set or remove tags of a snapshot");
  for (CLI::App* const command : {create, show, copy, to_s3, tag, remove})
    command->add_option("name", name_, "Name of the snapshot")->required();
  tag->add_option("tags", tags_, "KEY=VALUE sets a tag, and KEY alone removes it")->required();
  copy->add_option("new_name", new_name_, "Name of the copy")->required();
  copy->add_option("--to", to_url_, "Store the copy in this location (default: backup.url)")
      ->type_name("URL");
  for (CLI::App* const command : {contents, claim, list, show, copy, to_s3, remove})
    command
        ->add_option("--from", from_url_,
                     "Backup location: a directory or s3://bucket/prefix (default: backup.url)")
        ->type_name("URL");
  for (CLI::App* const command : {verify, claim, create, copy, to_s3, remove})
    AddNoWaitFlag(*command, no_wait_);
}

CLI::App* BackupCommands::AddExportCommand() {
  auto* const command =
      snapshot_->add_subcommand("export", "Write the tables of a snapshot to S3 as CSV files");
  command->add_option("--to", export_.to_url, "Destination: an empty s3://bucket/prefix")
      ->type_name("URL")
      ->required();
  command->add_option("--only", export_.only, "Export this database or table; may be repeated")
      ->type_name("DATABASE[.TABLE]")
      ->allow_extra_args(false);
  command->add_option("--compression", export_.compression, "none (default), gzip or zstd")
      ->type_name("METHOD");
  command->add_option("--null", export_.null_text, "Text for NULL (default: an empty field)");
  AcceptUnits(
      command->add_option("--file-size", export_.file_mib, "Size of each file (default: 64MiB)"),
      units::kMebibytes);
  return command;
}

int BackupCommands::RunExportCommand(const ClusterConfig& cluster, bool as_json) const {
  const nlohmann::json body{{"from", from_url_},         {"to", export_.to_url},
                            {"only", export_.only},      {"compression", export_.compression},
                            {"null", export_.null_text}, {"file_mib", export_.file_mib}};
  return RunOperation(cluster,
                      {"POST", "/v1/snapshots/" + name_ + "/export", FormatJsonLossy(body)},
                      {as_json, no_wait_}, DescribeExport);
}

int BackupCommands::Run(const Invocation& call) {
  return backup_->parsed() ? RunBackupCommand(call.cluster, call.as_json)
                           : RunSnapshotCommand(call.cluster, call.as_json);
}

int BackupCommands::RunBackupCommand(const ClusterConfig& cluster, bool as_json) const {
  if (backup_->got_subcommand("show"))
    return ShowBackupDocument(cluster, "/v1/backup", as_json, PrintBackupDetails);
  if (backup_->got_subcommand("list"))
    return ShowBackupDocument(cluster, WithLocation("/v1/backup/contents", from_url_), as_json,
                              PrintBackupListing);
  if (backup_->got_subcommand("claim"))
    return RunOperation(cluster, {"POST", WithLocation("/v1/backup/claim", from_url_)},
                        {as_json, no_wait_}, DescribeClaim);
  return RunOperation(cluster, {"POST", "/v1/backup/verify"}, {as_json, no_wait_},
                      DescribeVerification);
}

int BackupCommands::RunSnapshotCommand(const ClusterConfig& cluster, bool as_json) const {
  if (snapshot_->got_subcommand("list"))
    return ShowBackupDocument(cluster, WithLocation("/v1/snapshots", from_url_), as_json,
                              PrintBackupListing);
  if (snapshot_->got_subcommand("show")) {
    const auto list = RequestJson(cluster, "GET", WithLocation("/v1/snapshots", from_url_), nullptr,
                                  kBackupRequestTimeoutMs);
    if (!list.ok()) return ReportFailure(list.status());
    return ShowResource({"snapshot", "", "", "name"}, list->at("snapshots"), name_, as_json);
  }
  // The name becomes part of a path, so it is checked before the request is built.
  if (const Status valid = ValidateSnapshotName(name_); !valid.ok())
    return ReportFailure(MessageOf(valid));
  const FollowOptions options{as_json, no_wait_};
  const std::string path = "/v1/snapshots/" + name_;
  if (snapshot_->got_subcommand("tag")) return TagSnapshot(cluster, name_, tags_, as_json);
  if (snapshot_->got_subcommand("export")) return RunExportCommand(cluster, as_json);
  if (snapshot_->got_subcommand("delete"))
    return RunOperation(cluster, {"DELETE", WithLocation(path, from_url_)}, options,
                        [this](const JsonObject&) { return "deleted snapshot " + name_; });
  const bool copies = snapshot_->got_subcommand("copy");
  nlohmann::json body{{"name", name_}};
  if (copies) body = {{"new_name", new_name_}, {"from", from_url_}, {"to", to_url_}};
  return RunOperation(cluster,
                      {"POST", copies ? path + "/copy" : "/v1/snapshots", FormatJsonLossy(body)},
                      options, [&](const JsonObject& result) {
                        return DescribeNewSnapshot(result, copies ? name_ : "", to_url_);
                      });
}

}  // namespace sixfold::control
