#include "core/instance/startup.h"

#include <csignal>
#include <cstdio>

#include "core/base/disk/open_files.h"
#include "core/base/log.h"
#include "core/base/os/crash_handler.h"
#include "core/cluster/release/feature_level.h"
#include "core/cluster/topology/control_socket.h"
#include "core/cluster/topology/group_parameters.h"
#include "storage/lmdb/map_guard.h"

namespace sixfold::instance {

StatusOr<ClusterConfig> LoadCluster(const std::string& config_path, const std::string& cluster_id,
                                    const std::string& host, const std::string& instance_id) {
  ASSIGN_OR_RETURN(const Config config, LoadConfig(config_path));
  ASSIGN_OR_RETURN(ClusterConfig cluster, config.Cluster(cluster_id));
  RETURN_IF_ERROR(cluster.SelectHost(host));
  ASSIGN_OR_RETURN(const auto from_groups, topology::GroupParameters::Read(cluster));
  from_groups.AddTo(cluster);
  RETURN_IF_ERROR(CheckThisRelease(cluster.id, cluster.data_dir));
  const InstanceConfig* const self = cluster.FindInstance(instance_id);
  if (self != nullptr && cluster.IsLocal(*self)) return cluster;
  return NotFound("{}: no instance \"{}\"{}", config_path, instance_id,
                  self == nullptr ? "" : " on this host");
}

void PrepareProcess(const ClusterConfig& cluster, const std::string& instance_id) {
  log::Init("compute " + instance_id, log::LevelOf(cluster.settings.log_level));
  InstallCrashHandler("compute " + instance_id);
  std::signal(SIGPIPE, SIG_IGN);
  RaiseOpenFileLimit();
  storage::InstallMapGuard();
}

int ReportCannotWork(const Status& error) {
  fmt::print(stderr, "{}\n", MessageOf(error));
  return topology::kCannotWorkStatus;
}

int ReportFailedStart(const Status& error) {
  log::Error("cannot start the instance: {}", MessageOf(error));
  return absl::IsInvalidArgument(error) ? topology::kCannotWorkStatus : 1;
}

}  // namespace sixfold::instance
