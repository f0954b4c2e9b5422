// Runs sixfold-storage, the daemon of one storage node. SIGTERM and SIGINT stop it. Everything that
// it has acknowledged is already on disk, so at shutdown it only records the durable LSN.
#include <fcntl.h>
#include <malloc.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <fstream>

#include "core/base/disk/open_files.h"
#include "core/base/disk/posix_disk.h"
#include "core/base/disk/private_files.h"
#include "core/base/log.h"
#include "core/base/net/posix_network.h"
#include "core/base/os/crash_handler.h"
#include "core/base/os/process_memory.h"
#include "core/base/unique_fd.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/config/data_key_files.h"
#include "core/cluster/config/runtime_mounts.h"
#include "core/cluster/release/feature_gate.h"
#include "core/cluster/release/feature_level.h"
#include "storage/lmdb/map_guard.h"
#include "storage/node/checkpoint/host_checkpoint_lock.h"
#include "storage/node/storage_node.h"

namespace sixfold {
namespace {

constexpr uint64_t kStopTimeoutUs = 2'000'000;  // Limits the shutdown if a disk hangs.

struct Arguments {
  std::string config;
  std::string cluster;
  std::string host;
  std::string az;
  std::string node;  // Empty for the first node of the AZ.
  bool create = false;
  std::string volume_id;

  const std::string& name() const { return node.empty() ? az : node; }
};

log::Level LevelOf(const std::string& name) {
  if (name == "debug") return log::Level::kDebug;
  if (name == "warning") return log::Level::kWarning;
  return name == "error" ? log::Level::kError : log::Level::kInfo;
}

/// Returns how many of this host's copies are on the file system of `mount`; at least one.
uint32_t CopiesOnFileSystemOf(const ClusterConfig& cluster, const std::string& mount) {
  struct stat own, other;
  if (::stat(mount.c_str(), &own) != 0) return 1;
  uint32_t copies = 0;
  for (const StorageNodeConfig& node : cluster.StorageNodes()) {
    for (size_t n = 0; n < 2 && cluster.IsLocal(node); ++n) {
      const std::string& path = node.mounts[n % node.mounts.size()];
      copies += ::stat(path.c_str(), &other) == 0 && other.st_dev == own.st_dev;
    }
  }
  return std::max(copies, 1u);
}

/// Returns the size of the log's segments. A daemon reads whole segments when it starts, and a
/// client of a paused cluster waits for that.
uint64_t SegmentBytesOf(const ClusterConfig& cluster) {
  constexpr uint64_t kMaxBytesIfPausing = 4 << 20;
  const bool pauses =
      cluster.serverless && cluster.serverless->pauses() && !cluster.is_multi_host();
  return pauses ? std::min(cluster.settings.segment_bytes, kMaxBytesIfPausing)
                : cluster.settings.segment_bytes;
}

/// Returns the largest recent layer that leaves most of the memory to the page cache. The kernel
/// cannot evict shared memory, and the size of /dev/shm does not reflect a control group's limit.
uint64_t RecentBytesMax(uint64_t local_azs) {
  constexpr uint64_t kMemoryDivisor = 4;
  constexpr uint64_t kMinBytes = 16 << 20;
  return std::max(kMinBytes, UsableMemoryBytes() / kMemoryDivisor / local_azs);
}

/// Returns an empty string if the cluster is not encrypted.
StatusOr<std::string> DataKeyIdOf(const ClusterConfig& cluster) {
  std::string key_id;
  std::ifstream(DataKeyIdFile(cluster)) >> key_id;
  if (!key_id.empty() || !cluster.encryption.enabled()) return key_id;
  return FailedPrecondition(
      "cluster {} is encrypted, but {} cannot be read. Start sixfoldd, which unlocks the cluster",
      cluster.id, DataKeyIdFile(cluster));
}

StatusOr<StorageNodeConfig> FindOwnNode(const ClusterConfig& cluster, const Arguments& arguments) {
  if (cluster.FindAz(arguments.az) == nullptr)
    return InvalidArgument("--az {}: cluster {} has no such AZ", arguments.az, cluster.id);
  const std::optional<StorageNodeConfig> node = cluster.FindStorageNode(arguments.name());
  if (!node.has_value() || node->az != arguments.az)
    return InvalidArgument("--node {}: AZ {} has no such node", arguments.node, arguments.az);
  if (cluster.IsLocal(*node)) return *node;
  const bool first = node->name == node->az;
  return InvalidArgument("--{} {}: this {} is on host {}, but this is host {}",
                         first ? "az" : "node", node->name, first ? "AZ" : "node", node->host,
                         cluster.this_host);
}

storage::SpreadOptions SpreadOptionsOf(const ClusterConfig& cluster,
                                       const StorageNodeConfig& node) {
  constexpr uint64_t kLagBytesMin = 256 << 20;  // A busy node is this far behind now and then.
  ClusterConfig elsewhere = cluster;
  elsewhere.this_host.clear();
  storage::SpreadOptions spread{.host = node.host,
                                .remote_address = elsewhere.StorageAddress(node)};
  spread.policy.lost_after_ms = cluster.settings.replace_after_s * 1'000;
  spread.policy.lag_bytes_max = std::max(cluster.settings.retain_log_bytes, kLagBytesMin);
  return spread;
}

StatusOr<storage::NodeOptions> OptionsFrom(const ClusterConfig& cluster,
                                           const Arguments& arguments) {
  ASSIGN_OR_RETURN(const StorageNodeConfig node, FindOwnNode(cluster, arguments));
  const AzConfig disks{.mounts = node.mounts};
  storage::NodeOptions options;
  options.cluster_id = cluster.storage_id();
  options.az = node.name;
  options.data_dir = cluster.data_dir;
  options.address = cluster.StorageAddress(node);
  options.tls_address = cluster.StorageTlsAddress(node);
  options.control_socket = cluster.StorageControlSocket(node.name);
  options.mounts = node.mounts;
  options.copy_directories = {cluster.CopyDir(disks, 0), cluster.CopyDir(disks, 1)};
  options.copies_on_file_system = {
      CopiesOnFileSystemOf(cluster, node.mounts.front()),
      CopiesOnFileSystemOf(cluster, node.mounts[1 % node.mounts.size()])};
  options.borrows_disks = node.mounts.front().ends_with(RuntimeClusterSuffix(cluster.storage_id()));
  options.mount_of_clone = [source = cluster.storage_id()](const std::string& mount,
                                                           const std::string& id) {
    return InheritedMount(mount, source, id);
  };
  for (const AzConfig& az : cluster.azs) {
    if (az.name == node.az) options.az_index = static_cast<uint32_t>(&az - cluster.azs.data());
    if (az.name != node.name) options.peers.push_back(cluster.StorageAddress(az));
  }
  options.create = arguments.create;
  if (!arguments.volume_id.empty()) {
    const auto volume = Uuid::Parse(arguments.volume_id);
    if (!volume.has_value())
      return InvalidArgument("--volume-id {}: not a UUID", arguments.volume_id);
    options.volume = *volume;
  }
  const ClusterSettings& settings = cluster.settings;
  options.allow_network_filesystem = settings.allow_network_filesystem;
  options.log.segment_bytes = RoundUpToBlock(SegmentBytesOf(cluster));
  options.checkpoint.interval_ms = settings.checkpoint_interval_ms;
  options.checkpoint.bytes = settings.checkpoint_bytes;
  options.checkpoint.keep_log_bytes = settings.keep_log_bytes;
  options.runs.allowed = FeatureGate(cluster.data_dir, feature_level::kSortedRuns);
  options.retain_log_bytes = settings.retain_log_bytes;
  options.creates_log_only = cluster.full_copies == 3;
  options.has_backup = cluster.backup.enabled();
  options.checkpoint.snapshot_age_max_ms = settings.snapshot_age_max_s * 1000;
  options.read_hold_max_ms = settings.read_hold_max_s * 1000;
  options.replace_after_ms = settings.replace_after_s * 1'000;
  options.scrub.interval_ms = settings.scrub_interval_ms;
  options.scrub.bytes_per_s = settings.scrub_bytes_per_s;
  options.archive.directory = settings.archive_dir;
  ASSIGN_OR_RETURN(options.data_key_id, DataKeyIdOf(cluster));
  options.archive.data_key_id = options.data_key_id;
  options.shared_memory.local_azs = std::ranges::count_if(
      cluster.StorageNodes(), [&](const StorageNodeConfig& each) { return cluster.IsLocal(each); });
  options.shared_memory.recent_bytes =
      std::min(settings.recent_bytes, RecentBytesMax(options.shared_memory.local_azs));
  options.group_bytes = settings.group_bytes;
  options.open_groups_max = settings.open_groups_max;
  options.move_bytes_per_s = settings.move_bytes_per_s;
  options.spread = SpreadOptionsOf(cluster, node);
  if (node.name != node.az) options.MakeAdditional();
  return options;
}

/// Takes the lock that prevents two daemons of one AZ from writing the same files. The caller holds
/// it until the process exits.
StatusOr<UniqueFd> LockAz(const ClusterConfig& cluster, const std::string& az) {
  const std::string path = fmt::format("{}/storage-{}.lock", cluster.RunDir(), az);
  UniqueFd fd(open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!fd.valid()) return ErrnoStatus(errno, fmt::format("open {}", path));
  if (flock(fd.get(), LOCK_EX | LOCK_NB) != 0) {
    return FailedPrecondition("another sixfold-storage is already serving AZ {} ({} is locked)", az,
                              path);
  }
  return fd;
}

/// Tunes malloc for checkpoints. LMDB allocates a copy of each page that a checkpoint changes,
/// which means thousands of allocations on a background thread. A per-thread arena would grow by
/// one system call for each page, whereas the main arena grows in large steps.
void SetUpMalloc() {
  (void)mallopt(M_ARENA_MAX, 1);
  (void)mallopt(M_TOP_PAD, 1 << 20);
  (void)mallopt(M_TRIM_THRESHOLD, 64 << 20);
  MapLargeBuffersSeparately();
}

Status Run(const Arguments& arguments) {
  ASSIGN_OR_RETURN(const Config config, LoadConfig(arguments.config));
  ASSIGN_OR_RETURN(ClusterConfig cluster, config.Cluster(arguments.cluster));
  RETURN_IF_ERROR(cluster.SelectHost(arguments.host));
  RETURN_IF_ERROR(CheckThisRelease(cluster.id, cluster.data_dir));
  log::Init("storage " + arguments.name(), LevelOf(cluster.settings.log_level));
  ASSIGN_OR_RETURN(storage::NodeOptions options, OptionsFrom(cluster, arguments));
  EventLoop loop;
  PosixDisk disk(loop, cluster.settings.direct_io);
  ASSIGN_OR_RETURN(const auto tls, LoadTlsIdentity(cluster));
  PosixNetwork network(loop, tls.get());
  SystemClock clock;
  SystemRandom random;
  RETURN_IF_ERROR(disk.MakeDirectories(cluster.RunDir()));
  ASSIGN_OR_RETURN(const UniqueFd lock, LockAz(cluster, arguments.name()));
  const UniqueFd checkpoint_lock =
      storage::HostCheckpointLock::OpenFile(cluster.RunDir() + "/checkpoint.lock");
  options.checkpoint.host_lock_fd = checkpoint_lock.get();
  Status outcome;
  const auto restart = [&](const Status& cause) {
    outcome = WithContext(cause, "exiting to rebuild shared memory");
    loop.Stop();
  };
  ASSIGN_OR_RETURN(const auto node,
                   storage::StorageNode::Open(
                       {loop, disk, network, clock, random, &loop, {}, restart}, options));
  TaskLoop::Timer stop_timeout;
  const auto stop = [&] {
    stop_timeout = loop.After(kStopTimeoutUs, [&] { loop.Stop(); });
    node->RecordDurableLsn([&] { loop.Stop(); });
  };
  const auto on_term = loop.OnSignal(SIGTERM, stop);
  const auto on_int = loop.OnSignal(SIGINT, stop);
  log::Info("listening on {}", node->address());
  loop.Run();
  log::Info("stopped");
  return outcome;
}

}  // namespace
}  // namespace sixfold

int main(int argc, char** argv) {
  sixfold::UsePrivateUmask();
  CLI::App app("The storage daemon of one AZ of a Sixfold cluster");
  app.set_version_flag("--version", sixfold::ThisRelease().ToString());
  sixfold::Arguments arguments;
  app.add_option("--config", arguments.config, "Path of the configuration file")->required();
  app.add_option("--cluster", arguments.cluster,
                 "ID of the cluster, if the configuration file defines several");
  app.add_option("--host", arguments.host, "Name of this host, if the cluster has several");
  app.add_option("--az", arguments.az, "Name of the AZ to serve")->required();
  app.add_option("--node", arguments.node,
                 "Name of the additional storage node to serve (default: the AZ's first node)");
  app.add_flag("--create", arguments.create,
               "Format empty mounts as the initial copies of a new volume");
  app.add_option("--volume-id", arguments.volume_id,
                 "UUID of the volume (required with --create, except for an additional node)");
  CLI11_PARSE(app, argc, argv);
  signal(SIGPIPE, SIG_IGN);
  sixfold::RaiseOpenFileLimit();
  sixfold::SetUpMalloc();
  sixfold::InstallCrashHandler("storage " + arguments.name());
  sixfold::storage::InstallMapGuard();
  const sixfold::Status status = sixfold::Run(arguments);
  if (status.ok()) return 0;
  std::fprintf(stderr, "sixfold-storage: %s\n", std::string(sixfold::MessageOf(status)).c_str());
  return 1;
}
