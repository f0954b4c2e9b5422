#include "cmd/sixfoldctl/cluster/config_commands.h"

#include <algorithm>
#include <filesystem>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/change_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "core/base/disk/replace_file.h"
#include "core/base/json_text.h"
#include "core/control/fleet/import/file_import.h"
#include "core/control/store/spec/cluster_spec.h"
#include "core/control/store/spec/host_file.h"
#include "core/control/store/spec/spec_change.h"

namespace sixfold::control {
namespace {

StatusOr<Json> RequestExport(const Invocation& call, const std::string& id) {
  ASSIGN_OR_RETURN(Json response, RequestJson(call.owner, "GET", "/v1/configuration?cluster=" + id,
                                              nullptr, kChangeTimeoutMs));
  if (response.contains("warning"))
    fmt::print(stderr, "warning: {}\n", response.value("warning", ""));
  return response;
}

int PrintYaml(const Invocation& call, const Json& result) {
  call.as_json ? PrintJson(result) : fmt::print("{}", result.value("yaml", ""));
  return 0;
}

int PrintExport(const Invocation& call) {
  const auto response = RequestExport(call, call.cluster.id);
  if (!response.ok()) return ReportFailure(response.status());
  return PrintYaml(call, *response);
}

std::string DifferenceText(const std::string& path, const SpecValue& value) {
  if (value.is_null()) return "(not set)";
  if (path.starts_with("aws") || path.starts_with("event_subscriptions")) return "(hidden)";
  return value.is_string() ? value.get<std::string>() : FormatJsonLossy(value);
}

int PrintDifferences(const Invocation& call, const ClusterSpec& file, const std::string& id) {
  const auto response = RequestExport(call, id);
  const auto current =
      response.ok() ? ParseConfigText(response->at("yaml"), "the stored spec") : response.status();
  if (!current.ok()) return ReportFailure(current.status());
  Json differences = Json::array();
  for (const auto& [path, stored, in_file] : CompareWithFile(SpecInFile(*current, id), file))
    differences.push_back({{"key", path},
                           {"cluster", DifferenceText(path, stored)},
                           {"file", DifferenceText(path, in_file)}});
  if (call.as_json || differences.empty())
    return ReportSuccess(call.as_json, Json{{"ok", true}, {"differences", differences}},
                         "no differences");
  PrintList(differences, {{"KEY", "key"}, {"CLUSTER", "cluster"}, {"FILE", "file"}});
  return 0;
}

/// Returns the host settings that a file tries to change.
std::vector<std::string> ChangedHostSettings(const Invocation& call, const Config& file,
                                             const std::string& id) {
  const auto response = RequestExport(call, id);
  if (!response.ok()) return {};
  SpecValue current = DocumentOf({.text = response->at("yaml")}), wanted = DocumentOf(file);
  std::vector<std::string> keys;
  for (const char* key : kHostKeys)
    if (MemberOf(MemberOf(current["clusters"], id), key) !=
        MemberOf(MemberOf(wanted["clusters"], id), key))
      keys.push_back(key);
  if (current["rds_api"] != wanted["rds_api"]) keys.push_back("rds_api");
  return keys;
}

}  // namespace

ConfigCommands::ConfigCommands(CLI::App& app)
    : apply_(app.add_subcommand("apply", "Apply the edits in a configuration file to the cluster")),
      config_(app.add_subcommand("config", "Export the configuration, or compare it with a file")),
      export_(config_->add_subcommand(
          "export", "Print the current configuration as YAML, including its secrets")),
      diff_(
          config_->add_subcommand("diff", "List the keys in which the cluster and a file differ")) {
  config_->require_subcommand(1);
  export_->add_option("--from", from_, "Print the configuration in this backup location instead");
  export_->add_option("--source", source_, "Print the one in the backup of this cluster or volume");
  export_->add_option("--snapshot", snapshot_, "Print the one in this snapshot");
  diff_->add_option("file", file_, "Read this file (default: sixfoldd's configuration file)");
  auto* const file =
      apply_->add_option("file", file_, "Read this file (default: sixfoldd's configuration file)");
  auto* const check =
      apply_->add_flag("--check", check_, "Show what would change without changing it");
  apply_->add_flag(
      "--force", force_,
      "Let the file win conflicts, and remove mounts, the backup or the last cluster endpoint");
  auto* const overwrite =
      apply_->add_flag("--overwrite", overwrite_, "Also undo the changes that commands have made");
  apply_
      ->add_flag("--at-next-start", at_next_start_,
                 "Let sixfoldd apply its file when it starts, if it cannot start without the edits")
      ->excludes(file, check, overwrite);
}

int ConfigCommands::Run(const Invocation& call) {
  if (!from_.empty() || !source_.empty() || !snapshot_.empty()) return ExportFromBackup(call);
  if (export_->parsed()) return PrintExport(call);
  const auto file = LoadConfig(file_.empty() ? call.config_path : file_, MissingPassword::kIgnore);
  if (!file.ok()) return ReportFailure(file.status());
  const bool by_entry = !call.named && file->clusters.size() == 1;
  const std::string& id = by_entry ? file->clusters[0].id : call.cluster.id;
  // The entry in sixfoldd's own file describes the first cluster, whatever its ID is by now.
  const auto entry =
      std::ranges::find(file->clusters, call.owner.data_dir, &ClusterConfig::data_dir);
  const bool is_first = entry != file->clusters.end() && (by_entry || id == call.owner.id);
  if (!is_first && !file->Cluster(id).ok())
    return ReportFailure(
        fmt::format("{0} does not define cluster {1}. `sixfoldctl --cluster {1} config export` "
                    "prints a file that does",
                    file->path, id));
  if (diff_->parsed() && is_first && id != call.owner.id)
    fmt::print(stderr, "note: the file describes {}, not the present cluster {}\n",
               call.owner.id == kDefaultsId ? "a deleted cluster" : "cluster " + call.owner.id, id);
  if (diff_->parsed())
    return PrintDifferences(call, SpecInFile(*file, is_first ? entry->id : id),
                            is_first ? call.owner.id : id);
  return at_next_start_ ? ApplyAtNextStart(call) : Apply(call, *file, id);
}

int ConfigCommands::Apply(const Invocation& call, const Config& file, const std::string& id) const {
  Json body{{"cluster", id},
            {"config", file.path},
            {"check", check_},
            {"force", force_},
            {"overwrite", overwrite_}};
  std::error_code error;
  const bool is_own = std::filesystem::equivalent(file.path, call.config_path, error);
  if (!is_own) body["yaml"] = file.text;
  auto response = RequestJson(call.owner, "POST", "/v1/apply", body, kChangeTimeoutMs);
  if (!response.ok()) return ReportFailure(response.status());
  if (const auto ignored =
          is_own ? std::vector<std::string>() : ChangedHostSettings(call, file, id);
      !ignored.empty())
    (*response)["warnings"].push_back(
        fmt::format("these host settings were ignored, because only {} sets them: {}",
                    call.config_path, fmt::join(ignored, ", ")));
  return ReportChanges(*response, call.as_json, check_);
}

int ConfigCommands::ApplyAtNextStart(const Invocation& call) const {
  // sixfoldd must be able to read a request that root has made.
  const Status written =
      ReplaceFile(ApplyAtStartFile(call.owner), force_ ? "force" : "", /*new_mode=*/0644);
  if (!written.ok()) return ReportFailure(written);
  return ReportSuccess(call.as_json, Json{{"ok", true}},
                       fmt::format("sixfoldd will apply {} at its next start", call.config_path));
}

int ConfigCommands::ExportFromBackup(const Invocation& call) const {
  const std::string path =
      fmt::format("/v1/backup/configuration?from={}&source={}&snapshot={}", PercentEncode(from_),
                  PercentEncode(source_), PercentEncode(snapshot_));
  const auto response = RequestJson(call.cluster, "GET", path, nullptr, kChangeTimeoutMs);
  if (!response.ok()) return ReportFailure(response.status());
  return PrintYaml(call, {{"ok", true}, {"yaml", response->at("configuration").at("yaml")}});
}

}  // namespace sixfold::control
