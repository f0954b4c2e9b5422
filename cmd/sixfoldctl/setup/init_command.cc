#include "cmd/sixfoldctl/setup/init_command.h"

#include <unistd.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <filesystem>
#include <iostream>

#include "cmd/sixfoldctl/command/options.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/setup/host_checks.h"
#include "cmd/sixfoldctl/setup/invitations.h"
#include "core/aws/encryption/key_file.h"
#include "core/base/clock.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/text_file.h"
#include "core/cluster/config/services/managed_etcd.h"
#include "core/control/fleet/growth/growth_plan.h"
#include "core/control/fleet/lifecycle/cluster_directories.h"
#include "core/control/host/enrollment/host_certificates.h"
#include "core/control/host/etcd/etcd_member.h"
#include "core/control/store/spec/host_edits.h"

namespace sixfold::control {
namespace {

std::string AskForBackupLocation(std::string_view fallback = "none") {
  std::string answer;
  if (::isatty(STDIN_FILENO) == 0) return answer;
  fmt::print(stderr,
             "Backup location (s3://bucket/prefix, or a directory that all hosts share; empty for "
             "{}): ",
             fallback);
  std::getline(std::cin, answer);
  return answer;
}

StatusOr<SpecValue> ReadEntryPatch(const std::string& path) try {
  ASSIGN_OR_RETURN(const std::string text, ReadTextFile(path));
  SpecValue patch = DocumentOf({.text = text});
  if (patch.is_object() && !patch.contains("clusters")) return patch;
  return InvalidArgument("{}: expected keys of a cluster, such as `aws` or `parameters`", path);
} catch (const YAML::Exception& error) {
  return InvalidArgument("{}:{}: invalid YAML: {}", path, error.mark.line + 1, error.msg);
}

Status CreateMissingMasterKey(HostSetup& setup) {
  const std::string& path = setup.cluster().encryption.key_file;
  if (path.empty() || PathExists(path).value_or(true)) return OkStatus();
  RETURN_IF_ERROR(setup.daemon().CreateDirectory(std::filesystem::path(path).parent_path()));
  RETURN_IF_ERROR(encryption::GenerateKey(path, /*add=*/false).status());
  setup.Warn(fmt::format(
      "keep a copy of the new key {} elsewhere; the data and the backups are unreadable without it",
      path));
  return setup.daemon().Own(path);
}

/// Has sixfoldd take up the new configuration file, and returns the ID of the operation.
StatusOr<std::string> StartGrowth(const ClusterConfig& cluster) {
  StatusOr<Json> reply;
  const auto has_started = [&] {
    reply = RequestJson(cluster, "POST", "/v1/growth");
    if (!reply.ok() || !reply->contains("operation")) return false;
    const Json status = RequestJson(cluster, "GET", "/v1/status").value_or(Json::object());
    return status.value(Json::json_pointer("/etcd/quorum"), true);
  };
  if (AwaitSetupStep(has_started)) return reply->at("operation").at("id").get<std::string>();
  return Unavailable(
      "the configuration file was written, but sixfoldd has not restarted or cannot reach etcd; "
      "see its log, and repeat the command");
}

}  // namespace

InitCommand::InitCommand(CLI::App& app)
    : command_(app.add_subcommand(
          "init", "Create a cluster on three hosts, or grow this host's cluster to three")) {
  command_->add_option("--hosts", hosts_, "Use these three hosts, of which this one is the first")
      ->type_name("NAME=ADDRESS")
      ->delimiter(',')
      ->required();
  command_
      ->add_option("--mounts", mounts_, "Store the copies in these directories on each new host")
      ->type_name("DIRECTORY")
      ->delimiter(',')
      ->required();
  command_->add_option("--backup", backup_,
                       "Back up to this S3 URL or shared directory (default: ask)");
  command_->add_option("--id", id_, "Give the cluster this ID (default: main)");
  command_->add_option("--key-file", key_file_,
                       "Encrypt the cluster with the key in this file; create the file if needed");
  command_->add_option("--with", patch_file_,
                       "Add the configuration keys in this YAML file to the cluster");
  auto* const prepare =
      command_
          ->add_option("--prepare", prepare_,
                       "Only create the CA and the join tokens, in this directory")
          ->type_name("DIRECTORY");
  command_->add_option("--prepared", prepared_, "Use the CA and the join tokens in this directory")
      ->type_name("DIRECTORY")
      ->excludes(prepare);
  auto* const wait = command_->add_option(
      "--wait", wait_s_,
      "Create the cluster only if both other hosts try to join within this time");
  AcceptUnits(wait->needs("--prepared"), units::kSeconds);
  command_->add_flag("--force", force_,
                     "Create an empty cluster, and move the existing one's files aside");
}

Status InitCommand::AddHosts(ClusterSpec& entry) const {
  if (hosts_.size() != 3)
    return InvalidArgument("--hosts: expected three hosts, found {}; you can add more later",
                           hosts_.size());
  ClusterConfig added;
  for (const std::string& text : hosts_) {
    const size_t equals = text.find('='), index = added.hosts.size();
    const HostConfig host{text.substr(0, equals), text.substr(equals + 1), /*port=*/0};
    if (equals == text.npos || added.FindHost(host.name) != nullptr ||
        (host.address != host.name && host.address.find_first_of(".:") == text.npos))
      return InvalidArgument(
          "--hosts {}: expected NAME=ADDRESS, with a unique name and an IP address or a fully "
          "qualified DNS name",
          text);
    RETURN_IF_ERROR(AddHostTo(entry, added, host));
    added.hosts.push_back({host.name, host.address});
    const std::string az = fmt::format("az-{}", "abc"[index]);
    RETURN_IF_ERROR(
        entry.AddEntry("azs", {{"name", az}, {"host", host.name}, {"mounts", mounts_}}));
    RETURN_IF_ERROR(
        entry.AddEntry("instances", {{"id", fmt::format("db-{}", index + 1)}, {"az", az}}));
  }
  return OkStatus();
}

StatusOr<ClusterSpec> InitCommand::MakeEntry(bool is_installed, const std::string& data_dir) const {
  const auto is_relative = [](const std::string& path) { return !path.empty() && path[0] != '/'; };
  if (is_installed && (std::ranges::any_of(mounts_, is_relative) || is_relative(key_file_)))
    return InvalidArgument("--mounts and --key-file need absolute paths");
  const std::string tls = data_dir + "/tls/";
  ClusterSpec entry(SpecValue{{"id", id_},
                              {"master_user", "admin"},
                              {"master_password_file", data_dir + "/master_password"},
                              {"data_dir", data_dir},
                              {"console", "127.0.0.1:8306"}});
  if (is_installed) entry.Set("log_dir", "/var/log/sixfold");
  entry.Set("tls", {{"ca", tls + "ca.pem"}, {"cert", tls + "host.pem"}, {"key", tls + "host.key"}});
  entry.Set(
      "endpoints",
      {{{"name", id_}, {"type", "cluster"}, {"listen", "0.0.0.0:3306"}, {"readiness_port", 6306}},
       {{"name", id_ + "-ro"},
        {"type", "reader"},
        {"listen", "0.0.0.0:3307"},
        {"readiness_port", 6307}}});
  entry.Set("settings", {{"backtrack_window_s", 3'600}});
  RETURN_IF_ERROR(AddHosts(entry));
  if (!key_file_.empty()) entry.Set("encryption", {{"key_file", key_file_}});
  if (!patch_file_.empty()) {
    ASSIGN_OR_RETURN(const SpecValue patch, ReadEntryPatch(patch_file_));
    if (patch.contains("master_password")) entry.Set("master_password_file", nullptr);
    entry.Patch(patch);
  }
  return entry;
}

Status InitCommand::ConfigureNewCluster(HostSetup& setup) const {
  const bool is_installed = setup.daemon().is_installed();
  ASSIGN_OR_RETURN(ClusterSpec entry,
                   MakeEntry(is_installed, is_installed ? "/var/lib/sixfold" : "./var"));
  const bool asks = backup_.empty() && entry["backup"].is_null() && prepare_.empty();
  const std::string backup = asks ? AskForBackupLocation() : backup_;
  if (!backup.empty()) entry.Patch({{"backup", {{"url", backup}}}});
  return setup.Configure({{"clusters", SpecValue::array({entry.keys()})}}, own_name());
}

Status InitCommand::CreateHostFiles(HostSetup& setup) const {
  const ClusterConfig& cluster = setup.cluster();
  if (!cluster.backup.enabled())
    setup.Warn(
        "the cluster has no backup; set backup.url in the configuration file, and run `sixfoldctl "
        "apply`");
  RETURN_IF_ERROR(CreateCertificates(setup, prepared_));
  return RunsEtcdMember(cluster, cluster.this_host)
             ? setup.daemon().WriteFile(CreateEtcdFile(cluster), "")
             : OkStatus();
}

Status InitCommand::Create(HostSetup& setup) const {
  RETURN_IF_ERROR(ConfigureNewCluster(setup));
  RETURN_IF_ERROR(ReadPreparedTokens(setup.cluster(), prepared_).status());
  if (wait_s_ != 0) RETURN_IF_ERROR(AwaitJoiningHosts(setup.cluster(), wait_s_));
  RETURN_IF_ERROR(setup.CheckHost(/*is_new=*/true));
  RETURN_IF_ERROR(setup.CheckBackupDirectory());
  RETURN_IF_ERROR(setup.ReplaceFormerCluster());
  RETURN_IF_ERROR(CreateHostFiles(setup));
  RETURN_IF_ERROR(CreateMissingMasterKey(setup));
  return setup.Finish(/*start=*/true);
}

StatusOr<Json> InitCommand::MakeGrowthRequest(const HostSetup& setup) const {
  const ClusterConfig former = LoadAppliedCluster(*setup.former());
  ASSIGN_OR_RETURN(const Config file,
                   LoadConfig(setup.daemon().config_path(), MissingPassword::kIgnore));
  ASSIGN_OR_RETURN(const ClusterSpec entry,
                   MakeEntry(setup.daemon().is_installed(),
                             DocumentOf(file)["clusters"][0].value("data_dir", former.data_dir)));
  const SpecValue patch = ReadEntryPatch(patch_file_).value_or(SpecValue::object());
  if (command_->count("--id") != 0 || !key_file_.empty() ||
      patch.size() > patch.count("tls") + patch.count("etcd"))
    return InvalidArgument(
        "the cluster keeps its configuration, so omit --id and --key-file, and set only `tls` and "
        "`etcd` with --with");
  const bool asks = backup_.empty() && !former.backup.url.starts_with("s3://");
  const bool keeps_backup =
      former.backup.enabled() && !former.backup.url.starts_with("file://" + former.data_dir + "/");
  SpecValue request = GrowthRequest{
      entry["hosts"], mounts_,
      asks ? AskForBackupLocation(keeps_backup ? former.backup.url : "none") : backup_};
  for (const char* key : {"tls", "etcd"}) request[key] = entry[key];
  return Json(request);
}

Status InitCommand::PrepareGrowth(HostSetup& setup) const {
  ASSIGN_OR_RETURN(const Json request, MakeGrowthRequest(setup));
  ASSIGN_OR_RETURN(const Json plan,
                   RequestJson(*setup.former(), "POST", "/v1/growth/plan", request));
  RETURN_IF_ERROR(setup.Configure(DocumentOf({.text = plan.at("configuration")}), own_name()));
  const ClusterConfig& cluster = setup.cluster();
  RETURN_IF_ERROR(ReadPreparedTokens(cluster, prepared_).status());
  RETURN_IF_ERROR(setup.CheckNetwork());
  RETURN_IF_ERROR(setup.CheckBackupDirectory());
  for (const Json& warning : plan.at("warnings")) setup.Warn(warning);
  if (const AzConfig& az = cluster.azs.front(); az.mounts != mounts_)
    setup.Warn(fmt::format("the copies of AZ {} stay in {}", az.name, fmt::join(az.mounts, ", ")));
  RETURN_IF_ERROR(CreateHostFiles(setup));
  RETURN_IF_ERROR(setup.daemon().Enable());
  RETURN_IF_ERROR(setup.daemon().WriteFile(GrowthFile(cluster), SerializeJson(request)));
  return setup.Finish(/*start=*/false);
}

bool InitCommand::ResumeGrowth(HostSetup& setup) const {
  const auto file = LoadConfig(setup.daemon().config_path(), MissingPassword::kIgnore);
  ClusterSpec wanted;
  return file.ok() && AddHosts(wanted).ok() &&
         DocumentOf(*file)["clusters"][0]["hosts"] == wanted["hosts"] &&
         setup.Configure(DocumentOf(*file), own_name()).ok() &&
         RequestJson(setup.cluster(), "POST", "/v1/growth").ok();
}

StatusOr<Json> InitCommand::SetUp(HostSetup& setup) const {
  const Status replaceable = setup.CheckConfigFile(force_);
  if (replaceable.ok()) {
    RETURN_IF_ERROR(Create(setup));
  } else if (setup.former()) {
    RETURN_IF_ERROR(WithContext(
        PrepareGrowth(setup),
        "the cluster of this host may hold data, so only --force replaces it, and it cannot grow"));
  } else if (!ResumeGrowth(setup)) {
    return replaceable;
  }
  Json result = setup.Describe();
  if (!replaceable.ok()) {
    ASSIGN_OR_RETURN(result["operation"], StartGrowth(setup.cluster()));
  }
  ASSIGN_OR_RETURN(result["tokens"], InviteOtherHosts(setup.cluster(), prepared_));
  return result;
}

int InitCommand::Prepare(HostSetup& setup, bool as_json) const {
  Status status = ConfigureNewCluster(setup);
  if (status.ok()) status = PrepareInvitations(setup.cluster(), prepare_);
  if (!status.ok()) return ReportFailure(status);
  return ReportSuccess(
      as_json, Json{{"ok", true}},
      fmt::format("{} has the CA and the join tokens; keep them secret", prepare_));
}

int InitCommand::Run(const Invocation& call) {
  HostSetup setup(call.config_path);
  if (!prepare_.empty()) return Prepare(setup, call.as_json);
  const StatusOr<Json> result = SetUp(setup);
  if (!result.ok()) return ReportFailure(result.status());
  std::string text = fmt::format("host {} is set up{}", own_name(), WarningLines(*result));
  if (!result->at("tokens").empty())
    text += "\n\nRun these commands within 24 hours. Each token works once; keep it secret.";
  for (const auto& [host, token] : result->at("tokens").items())
    text += fmt::format("\n\nOn {}:\n  sixfoldctl join {}", host, token.get<std::string>());
  if (result->contains("operation"))
    text +=
        "\n\nThe cluster keeps running, and moves once both hosts have joined. To follow it, run "
        "here:\n  sixfoldctl operation wait " +
        result->at("operation").get<std::string>();
  return ReportSuccess(call.as_json, *result, text);
}

}  // namespace sixfold::control
