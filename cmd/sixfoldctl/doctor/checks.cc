#include "cmd/sixfoldctl/doctor/checks.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/table.h"
#include "cmd/sixfoldctl/setup/host_checks.h"
#include "core/aws/encryption/cluster_layout.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/fscrypt.h"
#include "core/control/fleet/lifecycle/cluster_directories.h"
#include "core/control/host/enrollment/host_certificates.h"
#include "core/control/store/state/preflight.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kLowFreeSpaceBytes = 1 << 30;
constexpr uint64_t kClockTimeoutMs = 3'000;  // Less than the tolerated difference of the clocks.

Status DiagnoseDirectory(const ClusterConfig& cluster, const std::string& directory,
                         std::vector<std::string>* warnings) {
  ASSIGN_OR_RETURN(const bool exists, PathExists(directory));
  if (!exists) {
    warnings->push_back(directory + " does not exist; unless it is new, mount its disk");
    return OkStatus();
  }
  ASSIGN_OR_RETURN(const uint64_t free_bytes, AvailableBytesAt(directory));
  if (free_bytes < kLowFreeSpaceBytes)
    warnings->push_back(fmt::format("{} has only {} free; delete files or enlarge the disk",
                                    directory, SizeText(free_bytes)));
  return cluster.encryption.enabled() ? fscrypt::CheckSupported(directory) : OkStatus();
}

CheckResult DiagnoseDisks(const ClusterConfig& cluster) {
  CheckResult result{"disks"};
  result.Require(CheckDataFormat(cluster));
  for (const std::string& directory : encryption::ConfiguredDirectories(cluster))
    result.Require(DiagnoseDirectory(cluster, directory, &result.warnings));
  for (const StorageNodeConfig& node : cluster.StorageNodes())
    for (const std::string& mount : node.mounts)
      if (cluster.IsLocal(node)) result.Require(CheckMountIsSuitable(cluster, node.az, mount));
  WarnOfSharedDisks(cluster, &result.warnings);
  return result;
}

std::vector<CheckResult> DiagnoseHost(const ClusterConfig& cluster, bool is_stopped) {
  std::vector<CheckResult> results = {DiagnoseDisks(cluster)};
  if (cluster.is_multi_host()) {
    CheckResult& network = results.emplace_back(CheckResult{"network"});
    for (const HostConfig& host : cluster.hosts)
      network.Require(CheckReachesHost(cluster, host, &network.warnings));
  }
  if (is_stopped)
    results.emplace_back(CheckResult{"ports"}).Require(CheckEndpointsAreFree(cluster));
  return results;
}

/// Adds to the health the risks that an operator may have accepted, which it does not include.
CheckResult DiagnoseCluster(const ClusterConfig& cluster, const Json& status) {
  const Json& health = status.at("health");
  CheckResult result{"cluster", health.at("reasons"), health.at("warnings")};
  if (!cluster.backup.enabled())
    result.warnings.emplace_back("the cluster has no backup; set backup.enabled and backup.url");
  else if (status.value(Json::json_pointer("/backup/shares_disk"), false))
    result.warnings.emplace_back(
        "the backup would be lost with the data; set backup.url to a location on another disk");
  for (const Json& instance : status.at("instances"))
    if (!instance.at("pending_reboot").empty())
      result.warnings.push_back(
          fmt::format("{0} has changes pending a restart; run `sixfoldctl instance reboot {0}`",
                      Cell(instance, "id")));
  return result;
}

CheckResult DiagnoseClocks(const ClusterConfig& cluster) {
  CheckResult result{"clocks"};
  for (const HostConfig& host : cluster.hosts) {
    if (host.name == cluster.this_host) continue;
    const auto response =
        RequestJson(cluster, "GET", OnHost("/v1/os-metrics", host.name), nullptr, kClockTimeoutMs);
    if (response.ok() && response->contains("clock_us")) {
      result.Require(CheckClockAgainst(host.name, response->at("clock_us")));
    } else {
      result.warnings.push_back(fmt::format("host {} did not report its time", host.name));
    }
  }
  return result;
}

/// Fails if the cluster with this entry in the list of clusters is not healthy. The reasons are not
/// quoted, because the commands that they suggest would act on the selected cluster.
Status DiagnoseOtherCluster(const ClusterConfig& owner, const Json& entry) {
  const std::string id = entry.at("id");
  if (!entry.value("problem", "").empty())
    return FailedPrecondition("it is failing; see `sixfoldctl cluster list`");
  ASSIGN_OR_RETURN(const ClusterConfig cluster,
                   id == owner.id ? owner : FindClusterOnDisk(owner, id));
  ASSIGN_OR_RETURN(const Json status, RequestJson(cluster, "GET", "/v1/status"));
  if (status.at("health").at("reasons").empty()) return OkStatus();
  return FailedPrecondition("it is not healthy; run `sixfoldctl --cluster {} doctor`", id);
}

CheckResult DiagnoseRelease(const ClusterConfig& cluster) {
  CheckResult result{"release"};
  const auto upgrade = RequestJson(cluster, "GET", "/v1/upgrade");
  result.Require(upgrade.status());
  if (upgrade.ok() && upgrade->at("state") != "current")
    result.warnings.push_back(fmt::format(
        "an upgrade is in the state {}; see `sixfoldctl upgrade show`", Cell(*upgrade, "state")));
  return result;
}

/// Prefers the name under which sixfoldd runs, which an option may have given to it.
std::string NameOfThisHost(const ClusterConfig& cluster, const Json& status) {
  for (const Json& host : status.value("hosts", Json::array()))
    if (host.value("self", false)) return host.at("name");
  return cluster.is_multi_host() ? HostOfCertificate(cluster) : "";
}

}  // namespace

std::vector<CheckResult> CheckHostAndCluster(ClusterConfig cluster) {
  const auto status = RequestJson(cluster, "GET", "/v1/status");
  const bool is_stopped = absl::IsUnavailable(status.status()) && !HasListeningProcess(cluster);
  const Status selected =
      cluster.SelectHost(NameOfThisHost(cluster, status.ok() ? *status : Json::object()));
  std::vector<CheckResult> results;
  if (selected.ok()) {
    results = DiagnoseHost(cluster, is_stopped);
  } else {
    results.emplace_back(CheckResult{"host"}).Require(selected);
  }
  results.emplace_back(CheckResult{"sixfoldd"}).Require(status.status());
  if (!status.ok()) return results;
  if (cluster.is_multi_host()) results.push_back(DiagnoseClocks(cluster));
  results.push_back(DiagnoseCluster(cluster, *status));
  results.push_back(DiagnoseRelease(cluster));
  return results;
}

std::vector<CheckResult> CheckOtherClusters(const SelectedCluster& selected) {
  std::vector<CheckResult> results;
  const auto response = RequestJson(selected.owner, "GET", "/v1/clusters");
  if (!response.ok()) return results;  // The check `sixfoldd` reports this.
  for (const Json& cluster : response->at("clusters")) {
    const std::string id = cluster.at("id"), problem = cluster.value("problem", "");
    const bool runs = cluster.at("state") == "available" || cluster.at("state") == "starting";
    if (id == selected.cluster.id || (!runs && problem.empty())) continue;
    results.emplace_back(CheckResult{"cluster " + id})
        .Require(DiagnoseOtherCluster(selected.owner, cluster));
  }
  return results;
}

}  // namespace sixfold::control
