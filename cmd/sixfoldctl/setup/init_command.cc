#include "cmd/sixfoldctl/setup/init_command.h"

#include <unistd.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <filesystem>
#include <iostream>

#include "cmd/sixfoldctl/command/outcome.h"
#include "core/aws/encryption/key_file.h"
#include "core/base/clock.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/text_file.h"
#include "core/cluster/config/services/managed_etcd.h"
#include "core/control/host/enrollment/host_certificates.h"
#include "core/control/host/etcd/etcd_member.h"
#include "core/control/store/spec/host_edits.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kInitTokenValidityS = 86'400;
constexpr uint64_t kInitTokenTimeoutMs = 60'000;

std::string AskForBackupLocation() {
  std::string answer;
  if (::isatty(STDIN_FILENO) == 0) return answer;
  fmt::print(stderr,
             "Backup location (s3://bucket/prefix, or a directory that all hosts share; empty for "
             "none): ");
  std::getline(std::cin, answer);
  return answer;
}

StatusOr<SpecValue> ReadEntryPatch(const std::string& path) try {
  ASSIGN_OR_RETURN(const std::string text, ReadTextFile(path));
  const SpecValue patch = DocumentOf({.text = text});
  if (patch.is_object() && !patch.contains("clusters")) return patch;
  return InvalidArgument("{}: expected keys of a cluster, such as `aws` or `parameters`", path);
} catch (const YAML::Exception& error) {
  return InvalidArgument("{}:{}: invalid YAML: {}", path, error.mark.line + 1, error.msg);
}

Status CreateCertificates(const LocalDaemon& daemon, const ClusterConfig& cluster) {
  const int64_t valid_from_s = SystemClock().WallMicros() / 1'000'000 - kCertificateBackdatingS;
  if (!PathExists(cluster.tls.ca).value_or(true)) {
    ASSIGN_OR_RETURN(const HostKeyPair ca_key, GenerateHostKey());
    ASSIGN_OR_RETURN(const std::string ca, CreateHostCa(ca_key.private_key, valid_from_s));
    RETURN_IF_ERROR(daemon.WriteFile(CaKeyFile(cluster.tls), ca_key.private_key));
    RETURN_IF_ERROR(daemon.WriteFile(cluster.tls.ca, ca));
  }
  ASSIGN_OR_RETURN(const HostKeyPair key, GenerateHostKey());
  ASSIGN_OR_RETURN(const std::string certificate,
                   IssueHostCertificate(cluster.tls, *cluster.FindHost(cluster.this_host),
                                        key.public_key, valid_from_s));
  RETURN_IF_ERROR(daemon.WriteFile(cluster.tls.key, key.private_key));
  return daemon.WriteFile(cluster.tls.cert, certificate);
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

/// Returns a token for each of the other hosts.
StatusOr<Json> InviteOtherHosts(const ClusterConfig& cluster) {
  Json tokens;
  for (const HostConfig& host : cluster.hosts) {
    if (host.name == cluster.this_host) continue;
    const Json request{
        {"name", host.name}, {"address", host.address}, {"valid_s", kInitTokenValidityS}};
    const auto added = RequestJson(cluster, "POST", "/v1/hosts", request, kInitTokenTimeoutMs);
    if (!added.ok())
      return Unavailable("{}. This host is set up; get the tokens with `sixfoldctl host add`",
                         MessageOf(added.status()));
    tokens[host.name] = added->at("token");
  }
  return tokens;
}

}  // namespace

InitCommand::InitCommand(CLI::App& app)
    : command_(app.add_subcommand("init", "Set up this host as the first of three")) {
  command_->add_option("--hosts", hosts_, "Use these three hosts, of which this one is the first")
      ->type_name("NAME=ADDRESS")
      ->delimiter(',')
      ->required();
  command_->add_option("--mounts", mounts_, "Store the copies in these directories on each host")
      ->type_name("DIRECTORY")
      ->delimiter(',')
      ->required();
  command_->add_option("--backup", backup_,
                       "Back up to this S3 URL or shared directory (default: ask)");
  command_->add_option("--id", id_, "Give the cluster this ID (default: main)");
  command_->add_option("--key-file", key_file_,
                       "Encrypt the cluster with this master key, and create it if it is missing");
  command_->add_option("--with", patch_file_,
                       "Add the configuration keys in this YAML file to the cluster");
  command_->add_flag("--force", force_,
                     "Replace the configuration file even if its cluster may hold data");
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

StatusOr<ClusterSpec> InitCommand::MakeEntry(bool is_installed) const {
  const auto is_relative = [](const std::string& path) { return !path.empty() && path[0] != '/'; };
  if (is_installed && (std::ranges::any_of(mounts_, is_relative) || is_relative(key_file_)))
    return InvalidArgument("--mounts and --key-file need absolute paths");
  const std::string data_dir = is_installed ? "/var/lib/sixfold" : "./var",
                    tls = data_dir + "/tls/";
  ClusterSpec entry(SpecValue{{"id", id_},
                              {"master_user", "admin"},
                              {"master_password_file", data_dir + "/master_password"},
                              {"data_dir", data_dir},
                              {"console", "127.0.0.1:8306"}});
  if (is_installed) entry.Set("log_dir", "/var/log/sixfold");
  entry.Set("tls", {{"ca", tls + "ca.pem"}, {"cert", tls + "host.pem"}, {"key", tls + "host.key"}});
  entry.Set("endpoints", {{{"name", id_}, {"type", "cluster"}, {"listen", "0.0.0.0:3306"}},
                          {{"name", id_ + "-ro"}, {"type", "reader"}, {"listen", "0.0.0.0:3307"}}});
  entry.Set("settings", {{"backtrack_window_s", 3'600}});
  RETURN_IF_ERROR(AddHosts(entry));
  if (!key_file_.empty()) entry.Set("encryption", {{"key_file", key_file_}});
  if (!patch_file_.empty()) {
    ASSIGN_OR_RETURN(const SpecValue patch, ReadEntryPatch(patch_file_));
    if (patch.contains("master_password")) entry.Set("master_password_file", nullptr);
    entry.Patch(patch);
  }
  const std::string backup =
      backup_.empty() && entry["backup"].is_null() ? AskForBackupLocation() : backup_;
  if (!backup.empty()) entry.Patch({{"backup", {{"url", backup}}}});
  return entry;
}

StatusOr<Json> InitCommand::SetUp(HostSetup& setup) const {
  RETURN_IF_ERROR(setup.CheckConfigFile(force_));
  ASSIGN_OR_RETURN(const ClusterSpec entry, MakeEntry(setup.daemon().is_installed()));
  RETURN_IF_ERROR(setup.Configure({{"clusters", SpecValue::array({entry.keys()})}},
                                  hosts_[0].substr(0, hosts_[0].find('='))));
  RETURN_IF_ERROR(setup.CheckHost(/*is_new=*/true));
  const ClusterConfig& cluster = setup.cluster();
  if (!cluster.backup.enabled())
    setup.Warn(
        "the cluster has no backup; set backup.url in the configuration file, and run `sixfoldctl "
        "apply`");

  RETURN_IF_ERROR(setup.ReplaceFormerCluster());
  RETURN_IF_ERROR(CreateCertificates(setup.daemon(), cluster));
  RETURN_IF_ERROR(CreateMissingMasterKey(setup));
  if (RunsEtcdMember(cluster, cluster.this_host))
    RETURN_IF_ERROR(setup.daemon().WriteFile(CreateEtcdFile(cluster), ""));
  RETURN_IF_ERROR(setup.Finish(/*start=*/true));
  Json result = setup.Describe();
  ASSIGN_OR_RETURN(result["tokens"], InviteOtherHosts(cluster));
  return result;
}

int InitCommand::Run(const Invocation& call) {
  HostSetup setup(call.config_path);
  const StatusOr<Json> result = SetUp(setup);
  if (!result.ok()) return ReportFailure(result.status());
  std::string text = fmt::format(
      "host {} is set up{}\n\nRun these commands within 24 hours. Each token works once; keep it "
      "secret.",
      setup.cluster().this_host, WarningLines(*result));
  for (const auto& [host, token] : result->at("tokens").items())
    text += fmt::format("\n\nOn {}:\n  sixfoldctl join {}", host, token.get<std::string>());
  return ReportSuccess(call.as_json, *result, text);
}

}  // namespace sixfold::control
