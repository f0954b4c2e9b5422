#include "cmd/sixfoldctl/storage/encryption_commands.h"

#include <fmt/ranges.h>
#include <sys/stat.h>
#include <unistd.h>

#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "cmd/sixfoldctl/command/outcome.h"
#include "core/aws/encryption/cluster_layout.h"
#include "core/aws/encryption/directory_locking.h"
#include "core/aws/encryption/key_file.h"
#include "core/control/cluster/backup/backup_status.h"
#include "core/control/fleet/lifecycle/cluster_directories.h"
#include "core/control/host/enrollment/host_certificates.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kRotationTimeoutMs = 300'000;

int ShowEncryption(const Invocation& call) {
  const auto response = RequestJson(call.cluster, "GET", "/v1/encryption");
  if (!response.ok()) return ReportFailure(response.status());
  const std::string text = EncryptionText(*response);
  return ReportSuccess(call.as_json, *response,
                       text.empty() ? "cluster " + call.cluster.id + " is not encrypted" : text);
}

/// Returns the encrypted ones among the first cluster and its run-time clusters.
StatusOr<std::vector<ClusterConfig>> EncryptedClustersOf(const ClusterConfig& owner) {
  ASSIGN_OR_RETURN(const Json response, RequestJson(owner, "GET", "/v1/clusters"));
  std::vector<ClusterConfig> clusters;
  for (const Json& cluster : response.at("clusters")) {
    if (cluster.value("config", Json::object()).value("encryption", Json()).is_null()) continue;
    clusters.push_back({.id = cluster.at("id"), .data_dir = owner.data_dir});
  }
  if (clusters.empty()) return FailedPrecondition("no cluster is encrypted");
  return clusters;
}

/// Maps the ID of a master key to the IDs of the clusters whose data or backups need it.
using MasterKeyUsers = std::map<std::string, std::set<std::string>>;

/// Merges the response to the rotation of cluster `id` into the findings of earlier rotations.
void MergeNeededKeys(const std::string& id, const Json& response, MasterKeyUsers* users) {
  for (auto& [key, clusters] : *users) clusters.erase(id);
  for (const auto& [cluster, keys] : response.at("needed_keys").items())
    for (const Json& key : keys) (*users)[key.get<std::string>()].insert(cluster);
  std::erase_if(*users, [](const auto& entry) { return entry.second.empty(); });
}

std::string NeededKeysText(const MasterKeyUsers& users, bool all) {
  std::string text = "Keep these master keys, and those of backups in other locations:";
  for (const auto& [key, clusters] : users)
    text += fmt::format("\n  {}, for the data or backups of {}", key, fmt::join(clusters, ", "));
  if (all) return text;
  return text +
         "\nBefore you retire a master key, rotate every cluster that uses it: "
         "`sixfoldctl encryption rotate --all`";
}

int RotateMasterKeys(const Invocation& call, bool all) {
  const auto clusters = all ? EncryptedClustersOf(call.owner) : std::vector{call.cluster};
  if (!clusters.ok()) return ReportFailure(clusters.status());
  Json rotated = Json::object();
  MasterKeyUsers users;
  for (const ClusterConfig& cluster : *clusters) {
    const auto response =
        RequestJson(cluster, "POST", "/v1/encryption/rotate", Json(), kRotationTimeoutMs);
    if (!response.ok()) {
      ReportFailure(WithContext(response.status(), "cluster " + cluster.id));
      continue;
    }
    rotated[cluster.id] = response->at("encryption");
    if (!call.as_json) fmt::print("cluster {}: the master key was rotated\n", cluster.id);
    MergeNeededKeys(cluster.id, *response, &users);
    if (!response->value("backup_rotated", false))
      fmt::print(stderr,
                 "warning: the backup of cluster {} is disabled, so any earlier backup and "
                 "snapshots still need the previous master key\n",
                 cluster.id);
  }
  if (rotated.size() < clusters->size())
    return ReportFailure("keep the previous master key until the rotation has succeeded");
  return ReportSuccess(call.as_json,
                       Json{{"ok", true}, {"clusters", rotated}, {"master_keys", users}},
                       NeededKeysText(users, all));
}

int GenerateMasterKey(const Invocation& call, const std::string& path, bool add) {
  const auto id = encryption::GenerateKey(path, add);
  if (!id.ok()) return ReportFailure(id.status());
  return ReportSuccess(
      call.as_json, Json{{"ok", true}, {"master_key_id", *id}},
      fmt::format("wrote the master key {} to {}. Keep a copy of the file in a safe place: without "
                  "it, neither the data nor the backups can be read",
                  *id, path));
}

/// Adds the data key to the kernel, and changes no file.
Status UnlockStoppedCluster(ClusterConfig cluster, const std::string& host) {
  if (!cluster.encryption.enabled())
    return FailedPrecondition("cluster {} is not encrypted", cluster.id);
  // A key belongs to the user who added it, and sixfoldd can remove only its own.
  if (struct stat info{};
      ::stat(cluster.data_dir.c_str(), &info) == 0 && info.st_uid != ::geteuid())
    return FailedPrecondition("run this command as the owner of {} (uid {})", cluster.data_dir,
                              info.st_uid);
  RETURN_IF_ERROR(cluster.SelectHost(host.empty() ? HostOfCertificate(cluster) : host));
  ASSIGN_OR_RETURN(const encryption::DataKey key, encryption::LoadDataKey(cluster));
  Status first_error;
  for (const std::string& directory : encryption::ConfiguredDirectories(cluster))
    first_error.Update(encryption::UnlockFileSystem(directory, key));
  return first_error;
}

}  // namespace

EncryptionCommands::EncryptionCommands(CLI::App& app)
    : encryption_(app.add_subcommand("encryption", "Show the encryption at rest, and manage keys")),
      show_(encryption_->add_subcommand("show", "Show the keys that protect the cluster")),
      rotate_(
          encryption_->add_subcommand("rotate", "Wrap the data keys with the current master key")),
      generate_(encryption_->add_subcommand("generate-key", "Create a key file")),
      unlock_(
          encryption_->add_subcommand("unlock", "Make the files of a stopped cluster readable")) {
  encryption_->require_subcommand(1);
  rotate_->add_flag("--all", all_, "Rotate the run-time clusters too");
  generate_->add_option("path", path_, "Key file to create")->required();
  generate_->add_flag("--add", add_, "Put a new key first in an existing key file");
  unlock_->add_option("--host", host_, "Act as this host (default: the system's host name)")
      ->type_name("NAME");
}

int EncryptionCommands::Run(const Invocation& call) {
  if (show_->parsed()) return ShowEncryption(call);
  if (rotate_->parsed()) return RotateMasterKeys(call, all_);
  if (generate_->parsed()) return GenerateMasterKey(call, path_, add_);
  const ClusterConfig& cluster = call.owner.encryption.enabled() ? call.owner : call.cluster;
  if (const Status unlocked = UnlockStoppedCluster(cluster, host_); !unlocked.ok())
    return ReportFailure(unlocked);
  return ReportSuccess(
      call.as_json, Json{{"ok", true}},
      fmt::format("cluster {} is unlocked until sixfoldd next stops, or the host restarts",
                  cluster.id));
}

std::string EncryptionText(const Json& response) {
  const Json status = response.value("encryption", Json::object());
  if (!status.value("enabled", false)) return "";
  std::string text =
      fmt::format("encrypted at rest with the data key {}", status.value("data_key_id", ""));
  text +=
      status.value("uses_owner_key", false)
          ? " of the cluster in the configuration file"
          : fmt::format("\nwrapped by the master key {} at {}; stored in {} files",
                        status.value("master_key_id", ""),
                        FormatUtcSeconds(status.at("wrapped_us")), status.value("key_copies", 0));
  if (const std::string problem = status.value("problem", ""); !problem.empty())
    text += "\nproblem: " + problem;
  return text + WarningLines(status);
}

}  // namespace sixfold::control
