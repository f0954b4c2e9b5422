#include "storage/access/cluster_volume.h"

#include <sys/stat.h>

#include "core/base/log.h"
#include "storage/client/volume_reader.h"
#include "storage/remote/client/remote_volume_reader.h"
#include "storage/routing/routed_volume_reader.h"

namespace sixfold::storage {
namespace {

std::vector<remote::ReadServerAddress> ReadServersOf(const ClusterConfig& cluster) {
  std::vector<remote::ReadServerAddress> servers;
  for (const StorageNodeConfig& node : cluster.StorageNodes())
    servers.push_back({node.name, node.az, cluster.ReadServerAddress(node)});
  return servers;
}

remote::RemoteReaderOptions RemoteOptionsOf(const ClusterConfig& cluster,
                                            const VolumeOptions& options) {
  remote::RemoteReaderOptions remote_options{.cluster_id = cluster.storage_id(),
                                             .az = options.az,
                                             .servers = ReadServersOf(cluster),
                                             .tls = options.tls};
  if (cluster.settings.remote_cache_bytes != 0)
    remote_options.cache_bytes = cluster.settings.remote_cache_bytes;
  return remote_options;
}

RoutingOptions RoutingOptionsOf(const ClusterConfig& cluster, const VolumeOptions& options) {
  RoutingOptions routing{
      .data_dir = cluster.data_dir,
      .host = cluster.this_host,
      .open_groups_max = options.open_groups_max,
      .remote = RemoteOptionsOf(cluster, options),
      .poll_read_servers = [list = ReadServerList(cluster)]() mutable { return list.Poll(); }};
  // An instance may run on the host of another AZ's first node.
  for (const AzConfig& az : cluster.azs)
    if (cluster.IsLocal(az) && !cluster.IsLocal(*cluster.FindAz(routing.remote.az)))
      routing.remote.az = az.name;
  return routing;
}

StatusOr<ClusterVolume> OpenThroughReadServers(const ClusterConfig& cluster,
                                               const VolumeOptions& options) {
  ASSIGN_OR_RETURN(auto reader,
                   remote::RemoteVolumeReader::Open(RemoteOptionsOf(cluster, options)));
  remote::RemoteVolumeReader* const client = reader.get();
  return ClusterVolume{std::move(reader), client->volume(), client};
}

StatusOr<ClusterConfig> LoadAppliedCluster(const ClusterConfig& own) {
  ASSIGN_OR_RETURN(const Config config,
                   LoadConfig(own.AppliedConfigFile(), MissingPassword::kIgnore));
  ASSIGN_OR_RETURN(ClusterConfig cluster, config.Cluster(own.id));
  RETURN_IF_ERROR(cluster.SelectHost(own.this_host));
  return cluster;
}

}  // namespace

StatusOr<ClusterVolume> OpenClusterVolume(const ClusterConfig& cluster,
                                          const VolumeOptions& options, bool remotely) {
  if (remotely) return OpenThroughReadServers(cluster, options);
  static const SystemClock clock;
  ASSIGN_OR_RETURN(auto firsts, MappedVolumeReader::OpenOnThisHost(options));
  const Uuid id = firsts->volume();
  return ClusterVolume{std::make_unique<RoutedVolumeReader>(std::move(firsts), clock,
                                                            RoutingOptionsOf(cluster, options)),
                       id};
}

std::optional<std::vector<remote::ReadServerAddress>> ReadServerList::Poll() {
  struct stat file {};
  if (::stat(cluster_.AppliedConfigFile().c_str(), &file) != 0) return std::nullopt;
  const std::array<int64_t, 3> identity = {static_cast<int64_t>(file.st_ino), file.st_ctim.tv_sec,
                                           file.st_ctim.tv_nsec};
  if (std::exchange(file_identity_, identity) == identity) return std::nullopt;
  const StatusOr<ClusterConfig> applied = LoadAppliedCluster(cluster_);
  if (applied.ok()) return ReadServersOf(*applied);
  log::Warning("keeping the current read servers: {}", MessageOf(applied.status()));
  return std::nullopt;
}

}  // namespace sixfold::storage
