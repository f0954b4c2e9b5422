#include "cmd/sixfoldctl/setup/host_setup.h"

#include <fmt/ranges.h>
#include <unistd.h>

#include <filesystem>

#include "cmd/sixfoldctl/setup/former_cluster.h"
#include "cmd/sixfoldctl/setup/host_checks.h"
#include "core/aws/encryption/cluster_layout.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/fscrypt.h"
#include "core/base/disk/replace_file.h"
#include "core/base/disk/text_file.h"
#include "core/cluster/config/services/managed_etcd.h"
#include "core/control/host/etcd/etcd_member.h"
#include "core/control/store/spec/host_file.h"
#include "core/control/store/spec/mount_specs.h"
#include "core/control/store/state/preflight.h"

namespace sixfold::control {

Status HostSetup::CheckConfigFile(bool force) {
  const std::filesystem::path path = daemon_.config_path();
  RETURN_IF_ERROR(daemon_.CreateDirectory(path.parent_path()));
  if (::access(path.parent_path().c_str(), W_OK) != 0)
    return FailedPrecondition(
        "cannot write {}; run the command as root, or choose another file with --config",
        path.string());
  if (!PathExists(path).value_or(true)) return OkStatus();

  const auto file = LoadConfig(path, MissingPassword::kIgnore);
  const auto cluster = file.ok() ? file->Cluster("") : file.status();
  const bool is_single_host = cluster.ok() && !cluster->is_multi_host();
  if (is_single_host && PathExists(cluster->ControlDir()).value_or(true)) former_ = *cluster;
  if (force || (is_single_host && IsUnusedCluster(*cluster))) return OkStatus();
  if (cluster.ok() && !is_single_host)
    return AlreadyExists(
        "this host is already set up for cluster {}, which may hold data; see `sixfoldctl status`. "
        "To join that cluster again after a removal, use --force. To start over, stop sixfoldd, "
        "and move {} and the contents of {} and of the mounts away",
        cluster->id, path.string(), cluster->data_dir);
  return AlreadyExists(
      "{} describes a cluster that may hold data; use --force to replace it and keep its files, or "
      "choose another file with --config",
      path.string());
}

Status HostSetup::Configure(const SpecValue& document, const std::string& host) {
  ASSIGN_OR_RETURN(file_, ParseConfigText(FormatYaml(document), "the new configuration"));
  return file_.clusters.front().SelectHost(host);
}

Status HostSetup::CheckHasNoData() const {
  if (SharesFormerDataDir() && ReusesMounts(*former_, cluster())) return OkStatus();
  ASSIGN_OR_RETURN(const bool has_copies, AnyCopyExists(cluster()));
  ASSIGN_OR_RETURN(const bool has_state, PathExists(cluster().ControlDir()));
  if (!has_copies && (!has_state || SharesFormerDataDir())) return OkStatus();
  return FailedPrecondition(
      "this host has the files of an earlier cluster. To start over, stop sixfoldd and move the "
      "contents of these directories away: {}, {}",
      cluster().data_dir, fmt::join(encryption::LocalMounts(cluster()), ", "));
}

Status HostSetup::CheckNetwork() {
  if (RunsEtcdMember(cluster(), cluster().this_host)) RETURN_IF_ERROR(FindEtcdProgram().status());
  RETURN_IF_ERROR(OccupyInternalPorts(cluster()).status());
  if (!former_) RETURN_IF_ERROR(CheckEndpointsAreFree(cluster()));
  for (const HostConfig& host : cluster().hosts)
    RETURN_IF_ERROR(CheckReachesHost(cluster(), host, &warnings_));
  return OkStatus();
}

Status HostSetup::CheckBackupDirectory() const {
  constexpr std::string_view kScheme = "file://";
  if (!cluster().backup.url.starts_with(kScheme)) return OkStatus();
  const std::string directory = cluster().backup.url.substr(kScheme.size());
  if (daemon_.CanWriteTo(encryption::NearestExisting(directory))) return OkStatus();
  return FailedPrecondition(
      "sixfoldd cannot write to the backup location {}; mount it, and make the user sixfold its "
      "owner",
      directory);
}

Status HostSetup::CheckHost(bool is_new, const std::string& volume) {
  if (is_new || (former_ && !FindSpecOnMounts(cluster(), volume, /*count=*/1)))
    RETURN_IF_ERROR(CheckHasNoData());
  RETURN_IF_ERROR(CheckNetwork());
  for (const std::string& mount : encryption::LocalMounts(cluster()))
    RETURN_IF_ERROR(daemon_.PrepareMount(mount));
  for (const std::string& directory : encryption::ConfiguredDirectories(cluster()))
    if (cluster().encryption.enabled())
      RETURN_IF_ERROR(fscrypt::CheckSupported(encryption::NearestExisting(directory)));
  WarnOfSharedDisks(cluster(), &warnings_);
  return CheckMounts(cluster());
}

Status HostSetup::ReplaceFormerCluster() {
  if (!former_) return OkStatus();
  RETURN_IF_ERROR(daemon_.Stop(*former_));
  std::string directory = former_->data_dir;
  if (SharesFormerDataDir()) {
    ASSIGN_OR_RETURN(directory, MoveClusterAside(*former_, cluster()));
  }
  Warn(fmt::format(
      "this host's former single-host cluster {} was replaced; its files are kept in {}",
      former_->id, directory));
  return OkStatus();
}

Status HostSetup::ReplaceAndKeep(const std::string& path, const std::string& text) {
  const StatusOr<std::string> previous = ReadTextFile(path);
  if (!absl::IsNotFound(previous.status())) RETURN_IF_ERROR(previous.status());
  if (previous.ok() && *previous == text) return OkStatus();
  if (previous.ok()) {
    std::string kept = path + ".previous";
    for (int n = 2; PathExists(kept).value_or(false); ++n)
      kept = fmt::format("{}.{}.previous", path, n);
    RETURN_IF_ERROR(daemon_.WriteFile(kept, *previous));
    if (path != daemon_.config_path())
      Warn(fmt::format("{} was replaced; its contents are kept in {}", path, kept));
  }
  return daemon_.WriteFile(path, text);
}

Status HostSetup::Finish(bool start) {
  const std::string& path = daemon_.config_path();
  RETURN_IF_ERROR(daemon_.CreateDirectory(cluster().data_dir));
  RETURN_IF_ERROR(ReplaceAndKeep(path, file_.text));
  if (!start) return OkStatus();
  if (!daemon_.is_service())
    Warn(
        fmt::format("sixfoldd is not run by systemd. After a reboot, run `sixfoldd --config {}` in "
                    "this directory",
                    path));
  return daemon_.Start(cluster());
}

Json HostSetup::Describe() const {
  return {{"ok", true},
          {"cluster", cluster().id},
          {"host", cluster().this_host},
          {"config", daemon_.config_path()},
          {"warnings", warnings_}};
}

}  // namespace sixfold::control
