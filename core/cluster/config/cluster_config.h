// Loads the configuration file, which every Sixfold program reads. The file is in YAML and
// describes clusters with their AZs, instances, endpoints and settings, and the external services
// that they use.
//
// LoadConfig() validates the whole file. An error names the file, the line, the key and the
// expected value. An unknown key is an error, so that a misspelled setting is never ignored. Valid
// but noteworthy choices, such as an AZ with one mount, are returned as warnings.
//
// All paths in the result are absolute. Relative paths are resolved against the working directory
// of the program. Processes started by sixfoldd inherit its working directory.
//
// ClusterConfig also derives the paths of a cluster's files and sockets (RunDir(), StorageSocket()
// and so on), so that all programs agree on them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/net/tls_identity.h"
#include "core/base/status.h"
#include "core/cluster/config/backup_config.h"
#include "core/cluster/config/engine_traits.h"
#include "core/cluster/config/maintenance_window.h"
#include "core/cluster/config/network_range.h"
#include "core/cluster/config/rds_api_config.h"
#include "core/cluster/config/region_config.h"
#include "core/cluster/config/serverless_config.h"
#include "core/cluster/config/services/aws_config.h"
#include "core/cluster/config/services/encryption_config.h"
#include "core/cluster/config/services/publishing_config.h"

namespace sixfold {

enum class EngineVersion : uint8_t;

/// Maps names to values, for system variables and tags.
using TextMap = std::map<std::string, std::string>;

/// Describes one host of a multi-host cluster.
struct HostConfig {
  std::string name;
  std::string address;   // The IP address or DNS name at which the other hosts reach it.
  uint16_t port = 7400;  // The port on which its sixfoldd listens for the other hosts.
  std::string az;        // The AZ in which a host without storage stands; otherwise optional.

  bool operator==(const HostConfig&) const = default;
};
/// Returns the "address:port" of the host's sixfoldd.
std::string HostAddress(const HostConfig& host);

/// Describes one storage node: a storage daemon with its disks and its read server.
struct StorageNodeConfig {
  std::string name;  // Unique among the cluster's nodes. An AZ's first node has the AZ's name.
  std::string az;
  std::vector<std::string> mounts;  // The directories of the node's disks.
  std::string host;                 // The node's host; empty in a single-host cluster.
  uint16_t port = 0;                // The storage daemon's port; 0 in a single-host cluster.
  uint16_t read_port = 0;           // The read server's port; 0 in a single-host cluster.

  bool operator==(const StorageNodeConfig&) const = default;
};

/// Describes one availability zone (AZ), which holds two copies of the volume.
struct AzConfig {
  std::string name;
  std::vector<std::string> mounts;  // The directories of the AZ's disks.
  std::string host;                 // The AZ's host; empty in a single-host cluster.
  uint16_t port = 0;                // The storage daemon's port; 0 in a single-host cluster.
  uint16_t read_port = 0;           // The read server's port; 0 in a single-host cluster.
  /// The storage nodes in addition to the first one, which the members above describe.
  std::vector<StorageNodeConfig> nodes;

  StorageNodeConfig FirstNode() const { return {name, name, mounts, host, port, read_port}; }
  bool operator==(const AzConfig&) const = default;
};

/// Selects how an instance reads the volume.
enum class StorageAccess {
  kAuto,    // Through memory maps if its host has a copy, and through read servers otherwise.
  kRemote,  // Always through read servers.
};
std::string_view ToString(StorageAccess access);

/// Selects how many instances accept writes. It corresponds to Aurora's EngineMode.
enum class EngineMode { kProvisioned, kMultimaster };
std::string_view ToString(EngineMode mode);

/// Describes one database instance.
struct InstanceConfig {
  std::string id;
  std::string az;
  uint32_t tier = 1;  // The failover priority: 0 is promoted first, 15 last.
  /// The port to which the proxies of other hosts relay clients; 0 in a single-host cluster.
  uint16_t port = 0;
  /// A name from size_class.h, kServerlessClass, or empty to use the cluster's `serverless` range
  /// if it has one and its settings otherwise.
  std::string size_class;
  TextMap parameters;           // System variables, which override those of the cluster.
  std::string parameter_group;  // A group that `parameters` overrides; empty for the default.
  TextMap tags;
  TextMap annotations;  // Values that an API stores and returns. They have no effect.
  std::string host;     // Empty for the host of its AZ. See ClusterConfig::HostOf().
  StorageAccess storage_access = StorageAccess::kAuto;
  bool writer = false;  // See ClusterConfig::AcceptsWrites().

  bool operator==(const InstanceConfig&) const = default;
};

inline constexpr size_t kMaxInstances = 16;  // One writer and up to 15 readers.
inline constexpr size_t kMaxWriters = 4;     // The limit with EngineMode::kMultimaster.

enum class ScalingMetric { kCpu, kConnections };
std::string_view ToString(ScalingMetric metric);

/// Describes how readers are added and removed as the load changes. See
/// core/control/cluster/scaling/scaling_policy.h.
struct AutoScalingConfig {
  uint64_t min = 1;  // The minimum number of readers, including those listed in `instances`.
  /// The maximum number of readers, including those listed in `instances`.
  uint64_t max = 0;
  ScalingMetric metric = ScalingMetric::kCpu;
  uint64_t target = 0;  // The target average per reader: CPU percentage or connections.
  uint64_t scale_out_cooldown_s = 300;
  uint64_t scale_in_cooldown_s = 300;
  std::string size_class;  // The size class of added readers.

  bool operator==(const AutoScalingConfig&) const = default;
};

/// Describes the etcd cluster through which the hosts elect their leader.
struct EtcdConfig {
  std::vector<std::string> endpoints;  // Addresses as "host:port", tried in order.
  uint64_t lease_s = 5;                // A leader that is unreachable this long is replaced.

  bool operator==(const EtcdConfig&) const = default;
};

enum class EndpointType { kCluster, kReader, kCustom, kInstance };
std::string_view ToString(EndpointType type);

/// Selects whether a custom endpoint routes to any of its instances or only to readers. It
/// corresponds to Aurora's CustomEndpointType.
enum class EndpointRole { kAny, kReader };
std::string_view ToString(EndpointRole role);

/// Selects how an endpoint distributes new connections among its instances.
enum class Balancing { kLeastConnections, kRoundRobin, kWeighted };
std::string_view ToString(Balancing balancing);

/// Describes an address that clients connect to, and the instances that it routes them to.
struct EndpointConfig {
  std::string name;
  EndpointType type = EndpointType::kCluster;
  ListenAddress listen;
  std::vector<std::string> members;        // For a custom endpoint, the only instances to use.
  std::vector<std::string> exclude;        // For a custom endpoint, the instances not to use.
  EndpointRole role = EndpointRole::kAny;  // For a custom endpoint, the role to route to.
  std::string instance;                    // For an instance endpoint, the instance's ID.
  Balancing balancing = Balancing::kLeastConnections;
  std::vector<std::pair<std::string, uint32_t>>
      weights;  // Instance IDs and their weights, for weighted balancing. The default weight is 1.
  uint64_t max_lag_ms = 0;  // Readers that lag more are skipped. 0 means max_replica_lag_ms.
  /// If true, an instance on this host receives the client's socket. If false, the proxy relays the
  /// bytes, as it does for instances on other hosts.
  bool handoff = true;
  /// The client addresses that may connect. Without a list, all may; with an empty list, none.
  std::optional<std::vector<NetworkRange>> allow;
  /// Further DNS names and IP addresses under which clients reach it, for the server certificate.
  std::vector<std::string> aliases;
  uint16_t readiness_port = 0;  // The port of its readiness check; 0 if it has none.
  TextMap tags;

  bool operator==(const EndpointConfig&) const = default;
};
/// The maximum number of endpoints. All their sockets must fit in one SCM_RIGHTS message.
inline constexpr size_t kMaxEndpoints = 128;

/// Holds the optional values under `settings:`. The defaults are suitable for production.
struct ClusterSettings {
  // Storage.
  uint64_t segment_bytes = 64ull << 20;  // The size of one log segment file.
  /// The size limit of an AZ's recent layer, the shared memory that holds the row versions
  /// committed since the last checkpoint.
  uint64_t recent_bytes = 1ull << 30;
  /// The size at which a protection group (a key range of the volume) is split.
  uint64_t group_bytes = 10ull << 30;
  uint64_t checkpoint_interval_ms = 300'000;
  uint64_t checkpoint_bytes = 512ull << 20;  // The log size that triggers an early checkpoint.
  /// The amount of already checkpointed log that is always retained.
  uint64_t keep_log_bytes = 256ull << 20;
  /// The maximum amount of log that is retained for absent copies.
  uint64_t retain_log_bytes = 4ull << 30;
  /// The number of protection groups that a process keeps open for each copy.
  uint64_t open_groups_max = 512;
  /// The rate at which a storage daemon moves protection groups between disks.
  uint64_t move_bytes_per_s = 64 << 20;
  /// The longest time for which old row versions are retained for a snapshot.
  uint64_t snapshot_age_max_s = 86'400;
  /// A process that holds an LMDB read transaction for longer is killed.
  uint64_t read_hold_max_s = 3'600;
  /// The time between scrubs, which check the copies for corruption; 0 disables them.
  uint64_t scrub_interval_ms = 86'400'000;
  /// A copy that is offline for this long is rebuilt; 0 disables replacement.
  uint64_t replace_after_s = 3'600;
  uint64_t scrub_bytes_per_s = 16 << 20;
  /// The directory to which sealed log segments are copied; empty disables archiving.
  std::string archive_dir;
  /// If false, the log is written with pwrite() and fdatasync(), not io_uring.
  bool direct_io = true;
  // Backup and backtrack.
  uint64_t backup_interval_ms = 2'000;  // The longest time between uploads of the log.
  /// The longest time between exports of the rows. Heavy writing causes earlier exports.
  uint64_t backup_export_interval_s = 21'600;
  /// How far back a cluster can be backtracked or read with AS OF; 0 disables both.
  uint64_t backtrack_window_s = 0;
  /// The window is shortened when its row versions take more space in a copy.
  uint64_t backtrack_bytes_max = 8ull << 30;

  // Commits.
  /// A commit is refused after waiting this long for a write quorum to become available.
  uint64_t quorum_loss_timeout_ms = 10'000;
  /// The outcome of a commit is reported as unknown if it is still undecided after this long.
  uint64_t commit_timeout_ms = 30'000;
  // Compute.
  uint64_t workers = 0;              // Worker threads per instance; 0 means one per CPU.
  uint64_t max_connections = 2'000;  // The connection limit of each instance.
  /// The memory limit of each instance; 0 means physical RAM, capped at 16 GiB.
  uint64_t memory_bytes = 0;
  /// The directory for LOAD DATA and SELECT ... INTO OUTFILE; empty means <data_dir>/files.
  std::string secure_file_priv;
  /// The size of the row cache of an instance that reads through read servers; 0 means a quarter of
  /// the instance's memory limit.
  uint64_t remote_cache_bytes = 0;
  // Proxy.
  uint64_t max_replica_lag_ms = 10'000;  // Endpoints skip readers that lag more.
  uint64_t wait_for_writer_ms = 30'000;  // How long a new connection waits for an instance.
  uint64_t confirm_handoff_ms = 1'000;   // The time for an instance to confirm a handoff.
  uint64_t max_custom_endpoints = 5;     // The default is Aurora's limit.
  // Control.
  bool api_writes_config = true;  // If false, only `sixfoldctl apply` changes the cluster.
  bool supervise = true;          // If false, only a writer that exits is replaced.
  /// If false, a replaced writer is not killed, and only the copies' rejection of its outdated
  /// epoch stops its writes (for tests).
  bool kill_old_writer = true;
  /// An instance that is busy without progress for this long is considered hung.
  uint64_t hang_after_ms = 1'000;
  /// A host that does not respond for this long is considered unreachable.
  uint64_t host_timeout_ms = 3'000;
  /// A writer is replaced without etcd if two AZs have heard nothing from it or from its host for
  /// this long; 0 disables that.
  uint64_t writer_silence_ms = 300;
  uint64_t promote_timeout_ms = 20'000;
  /// During an upgrade, sessions that are still in a transaction after this long are closed.
  uint64_t upgrade_session_timeout_ms = 5'000;
  uint64_t stop_timeout_ms = 10'000;   // The time between SIGTERM and SIGKILL.
  uint64_t restart_delay_ms_min = 50;  // The first restart delay, which then doubles.
  uint64_t restart_delay_ms_max = 5'000;
  uint64_t os_metrics_interval_s = 60;        // The OS metrics sampling interval; 0 disables it.
  uint64_t http_request_timeout_ms = 10'000;  // The time to receive a complete HTTP request.
  bool allow_network_filesystem = false;      // For tests only.
  std::string log_level = "info";             // One of debug, info, warning and error.
};

/// Describes a setting whose value has changed, and when the change takes effect.
struct SettingChange {
  std::string name;
  /// True if only sixfoldd and the proxy use the setting and they apply it without a restart. If
  /// false, each process reads it at its next start.
  bool dynamic = false;
  bool instances = false;  // True if instances must restart to apply it.
};
/// Returns the settings that differ between `from` and `to`.
std::vector<SettingChange> ChangedSettings(const ClusterSettings& from, const ClusterSettings& to);

/// Selects when the processes of a cluster are replaced after newer programs have been installed.
enum class UpgradePolicy { kImmediate, kMaintenanceWindow, kManual };
std::string_view ToString(UpgradePolicy policy);

/// Holds the validated configuration of one cluster.
struct ClusterConfig {
  std::string id;
  std::string explicit_storage_id;  // Empty if storage_id() equals `id`.
  std::string master_user;
  std::string master_password;
  /// The master user's authentication plugin: mysql_native_password or caching_sha2_password. If it
  /// is empty, the parameter authentication_policy or else the engine version decides.
  std::string master_auth_plugin;
  const EngineTraits* engine = &kDefaultEngine;
  /// The requested version of MySQL. Without one, a volume keeps its version and a new one gets the
  /// default.
  std::optional<EngineVersion> engine_version;
  uint32_t major_version =
      0;                      // The same for an engine with major versions; 0 if none is requested.
  std::string database_name;  // A database that is created together with the master user.
  std::string data_dir;
  std::string log_dir;            // Empty means <data_dir>/log.
  std::vector<HostConfig> hosts;  // Empty for a single-host cluster.
  std::string this_host;          // The local host's name, set by SelectHost().
  TlsFiles tls;                   // Only for a multi-host cluster.
  EtcdConfig etcd;                // Only for a multi-host cluster.
  ListenAddress metrics;          // The Prometheus address; disabled if it has no host or path.
  /// The address of the web console and its API; disabled if it has no host or path.
  ListenAddress console;
  std::vector<AzConfig> azs;  // Exactly three.
  /// The number of copies that store rows: 6, or 3 if the second copy of each AZ has only the log.
  uint32_t full_copies = 6;
  EngineMode engine_mode = EngineMode::kProvisioned;
  std::vector<InstanceConfig> instances;
  std::vector<EndpointConfig> endpoints;
  TextMap parameters;           // System variables for all instances.
  std::string parameter_group;  // A group that `parameters` overrides; empty for the default.
  TextMap tags;
  TextMap annotations;  // Values that an API stores and returns. They have no effect.
  std::optional<ServerlessConfig> serverless;
  bool iam_authentication = true;  // If false, IAM authentication tokens are refused.
  bool data_api = false;           // If true, the Data API executes statements in this cluster.
  /// If true, the readers forward writes to the writer of this cluster.
  bool local_write_forwarding = false;
  /// If true, the instances forward writes to the primary cluster while this one is a secondary.
  bool global_write_forwarding = false;
  /// If false, scheduled events, durable Lambda calls and event subscriptions are paused.
  bool side_effects = true;
  /// The variables whose SET PERSIST values are discarded if they were set in another volume.
  std::vector<std::string> override_persisted;
  UpgradePolicy upgrade = UpgradePolicy::kImmediate;
  std::optional<AutoScalingConfig> auto_scaling;
  std::optional<MaintenanceWindow> maintenance_window;
  BackupConfig backup;
  AwsConfig aws;
  EncryptionConfig encryption;
  CloudWatchConfig cloudwatch;
  std::vector<EventSubscriptionConfig> event_subscriptions;
  RuntimeClustersConfig runtime_clusters;
  RegionConfig region;
  bool deletion_protection = false;  // If true, `sixfoldctl cluster delete` is refused.
  ClusterSettings settings;

  /// The Find functions return null if there is no entry with that name.
  const AzConfig* FindAz(std::string_view name) const;
  const InstanceConfig* FindInstance(std::string_view instance_id) const;
  const HostConfig* FindHost(std::string_view name) const;
  const EndpointConfig* FindEndpoint(std::string_view name) const;

  /// Returns `master_auth_plugin`, or its default in that version.
  std::string MasterAuthPluginIn(EngineVersion version) const;

  /// Returns the storage nodes of all AZs. Each AZ's first node precedes its other nodes.
  std::vector<StorageNodeConfig> StorageNodes() const;
  /// Returns the storage node with this name, which may be the first node of an AZ.
  std::optional<StorageNodeConfig> FindStorageNode(std::string_view name) const;
  /// Returns true if an AZ has more than one storage node.
  bool HasAdditionalNodes() const;
  /// Returns true if the instance must read through read servers, because it is configured to or
  /// because its host has no AZ's first node.
  bool ReadsRemotely(const InstanceConfig& instance) const;
  /// Returns true if the engine mode is multimaster and the instance is one of the writers: those
  /// with `writer` set or, if there are none, the first kMaxWriters instances.
  bool AcceptsWrites(const InstanceConfig& instance) const;

  /// Sets `this_host` to `name`, or to the system's host name if `name` is empty. Returns
  /// InvalidArgument if the cluster has no such host. For a single-host cluster, `name` must be
  /// empty.
  Status SelectHost(const std::string& name);
  bool is_multi_host() const { return !hosts.empty(); }
  /// Returns the name of the instance's host, or an empty string in a single-host cluster.
  std::string HostOf(const InstanceConfig& instance) const;
  /// Returns the cluster's settings with the limits of the instance's size class applied.
  ClusterSettings SettingsOf(const InstanceConfig& instance) const;
  /// Returns the capacity range of a serverless instance, and nothing for a provisioned one.
  std::optional<ServerlessConfig> CapacityRangeOf(const InstanceConfig& instance) const;
  bool IsLocal(const AzConfig& az) const { return az.host == this_host; }
  bool IsLocal(const StorageNodeConfig& node) const { return node.host == this_host; }
  bool IsLocal(const InstanceConfig& instance) const { return HostOf(instance) == this_host; }
  std::vector<std::string> HostNames() const;
  /// Returns the address at which this host reaches the AZ's storage daemon: a Unix socket if it is
  /// local, and a TLS address otherwise.
  std::string StorageAddress(const AzConfig& az) const;
  /// Returns the address at which the AZ's storage daemon listens for other hosts, or an empty
  /// string in a single-host cluster.
  std::string StorageTlsAddress(const AzConfig& az) const;
  /// These two functions do the same for any storage node.
  std::string StorageAddress(const StorageNodeConfig& node) const;
  std::string StorageTlsAddress(const StorageNodeConfig& node) const;
  /// These two functions do the same for the read server of a storage node.
  std::string ReadServerAddress(const StorageNodeConfig& node) const;
  std::string ReadServerTlsAddress(const StorageNodeConfig& node) const;
  /// Returns the "host:port" at which the proxies of other hosts reach the instance. Requires a
  /// multi-host cluster.
  std::string RelayAddress(const InstanceConfig& instance) const;

  /// Returns the ID in the cluster's directories, copies, backup and internal protocols. Unlike
  /// `id`, it stays the same when the cluster is renamed.
  const std::string& storage_id() const {
    return explicit_storage_id.empty() ? id : explicit_storage_id;
  }

  std::string RunDir() const { return data_dir + "/run"; }
  std::string LogDir() const { return log_dir.empty() ? data_dir + "/log" : log_dir; }
  std::string ControlDir() const { return data_dir + "/control"; }
  /// Returns the path of the last applied version of the configuration file. The processes that
  /// sixfoldd starts read this file, so edits that are not yet applied do not affect them.
  std::string AppliedConfigFile() const { return ControlDir() + "/sixfold.yaml"; }
  std::string TmpDir() const { return data_dir + "/tmp"; }
  std::string StorageSocket(std::string_view az) const;           // run/storage-<az>.sock
  std::string StorageControlSocket(std::string_view az) const;    // run/storage-<az>.control.sock
  std::string ReadServerSocket(std::string_view node) const;      // run/read-<node>.sock
  std::string HandoffSocket(std::string_view instance) const;     // run/<id>.handoff.sock
  std::string MysqlSocket(std::string_view instance) const;       // run/<id>.mysql.sock
  std::string ForwardingSocket(std::string_view instance) const;  // run/<id>.forward.sock
  std::string ControlSocket(std::string_view instance) const;     // run/<id>.control.sock
  std::string StatusPage(std::string_view instance) const;        // run/<id>.status
  std::string ProxyControlSocket() const { return RunDir() + "/proxy.control.sock"; }
  std::string ApiSocket() const { return RunDir() + "/api.sock"; }
  std::string BackupStatusFile() const { return RunDir() + "/backup.json"; }
  std::string TopologyFile() const { return RunDir() + "/topology"; }
  /// Returns <LogDir()>/<program>-<name>.log, or <LogDir()>/<program>.log if `name` is empty.
  std::string LogFile(std::string_view program, std::string_view name) const;
  /// Returns the directory of copy `n` (0 or 1) of the AZ: <mount>/sixfold-<storage ID>/copy-<n>.
  std::string CopyDir(const AzConfig& az, uint32_t n) const;
};

/// Loads and verifies this host's TLS certificate, after SelectHost() has been called. Returns null
/// for a single-host cluster.
StatusOr<std::unique_ptr<TlsIdentity>> LoadTlsIdentity(const ClusterConfig& cluster);

/// Holds a parsed configuration file.
struct Config {
  std::string path;  // Absolute if the file was read by LoadConfig().
  std::string text;
  std::vector<ClusterConfig> clusters;
  std::optional<RdsApiConfig> rds_api;
  std::vector<std::string> warnings;

  /// Returns the cluster with this ID, or NotFound. An empty ID selects the only cluster, and
  /// returns InvalidArgument if there are several.
  StatusOr<ClusterConfig> Cluster(std::string_view id) const;
};

/// The configuration file of an installed package, which programs use if no other is specified.
inline constexpr char kInstalledConfig[] = "/etc/sixfold/sixfold.yaml";

/// Selects what happens if `master_password_file` names a file that does not exist.
/// - kRefuse returns an error.
/// - kCreate generates a password and writes the file. The first start of a cluster uses it.
/// - kIgnore leaves the password empty, also if the file is unreadable. Programs that do not need
///   the password use it.
enum class MissingPassword { kRefuse, kCreate, kIgnore };

/// Reads and validates a configuration file. Returns NotFound if it cannot be read, and
/// InvalidArgument for the first error in it.
StatusOr<Config> LoadConfig(const std::string& path,
                            MissingPassword missing = MissingPassword::kRefuse);
/// Returns the key `engine` of the first cluster in the text of a configuration file, which need
/// not be valid otherwise. The result is empty if there is no such key.
std::string EngineNameIn(const std::string& text);
/// Parses and validates the text of a configuration file. `path` is used in messages, and relative
/// paths are resolved against `base_dir`. Returns InvalidArgument for the first error.
StatusOr<Config> ParseConfig(std::string_view text, const std::string& path,
                             const std::string& base_dir,
                             MissingPassword missing = MissingPassword::kRefuse);

}  // namespace sixfold
