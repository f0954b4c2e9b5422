// The YAML every program reads: clusters with their AZs, instances, endpoints and settings.
//
// LoadConfig reads and checks the whole file. An error names the file, the line, the key and what
// was expected; a key nobody knows is an error too, so that a misspelt setting is never ignored.
// What is allowed but worth saying (an AZ with one mount) comes back as warnings.
// Paths in the result are absolute: relative ones count from the directory the program started in,
// which for everything sixfoldd starts is the directory sixfoldd was started in.
//
// ClusterConfig also knows where the files and sockets of a cluster are (RunDir(), StorageSocket()
// and so on), so that no two programs spell a path differently.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/net/tls_identity.h"
#include "core/base/status.h"
#include "core/config/maintenance_window.h"

namespace sixfold {

/// Names and what they are given: system variables, tags.
using TextMap = std::map<std::string, std::string>;

/// One of several hosts; a cluster on one machine has none.
struct HostConfig {
  std::string name;
  std::string address;   // as the other hosts reach it: an IP address or a name
  uint16_t port = 7400;  // its sixfoldd, for the others'

  bool operator==(const HostConfig&) const = default;
};
/// "address:port" of its sixfoldd.
std::string HostAddress(const HostConfig& host);

struct AzConfig {
  std::string name;
  std::vector<std::string> mounts;  // one or two; copy n of the AZ lives on mounts[n % size]
  std::string host;                 // of several hosts: where it is …
  uint16_t port = 0;                // … and its storage daemon, for the other hosts

  bool operator==(const AzConfig&) const = default;
};

struct InstanceConfig {
  std::string id;
  std::string az;
  uint32_t tier = 1;       // 0 is promoted first, 15 last
  uint16_t port = 0;       // of several hosts: for the relays of the other hosts' proxies
  std::string size_class;  // core/config/size_class.h; "": as the settings say
  TextMap parameters;      // system variables; they beat the cluster's
  TextMap tags;

  bool operator==(const InstanceConfig&) const = default;
};

inline constexpr size_t kMaxInstances = 16;  // a writer and up to 15 readers

enum class ScalingMetric { kCpu, kConnections };
std::string_view ToString(ScalingMetric metric);

/// Readers that come and go with the load (core/control/scaling/scaling_policy.h).
struct AutoScalingConfig {
  uint64_t min = 1;  // readers in all, those of `instances` included
  uint64_t max = 0;
  ScalingMetric metric = ScalingMetric::kCpu;
  uint64_t target = 0;  // a reader's, on average: percent of its processors, or connections
  uint64_t scale_out_cooldown_s = 300;
  uint64_t scale_in_cooldown_s = 300;
  std::string size_class;  // of those it makes

  bool operator==(const AutoScalingConfig&) const = default;
};

/// etcd, by which several hosts agree on who leads.
struct EtcdConfig {
  std::vector<std::string> endpoints;  // "host:port", tried in turn
  uint64_t lease_s = 5;                // a leader that is silent for so long is replaced

  bool operator==(const EtcdConfig&) const = default;
};

enum class EndpointType { kCluster, kReader, kCustom, kInstance };
std::string_view ToString(EndpointType type);

/// Which of its instances a custom endpoint leads to: Aurora's CustomEndpointType.
enum class EndpointRole { kAny, kReader };
std::string_view ToString(EndpointRole role);

enum class Balancing { kLeastConnections, kRoundRobin, kWeighted };
std::string_view ToString(Balancing balancing);

/// "host:port" or "unix:/path". Port 0: the system picks one, shown by sixfoldctl status.
struct ListenAddress {
  std::string host;
  uint16_t port = 0;
  std::string unix_path;  // set: a Unix socket, host and port unused

  std::string ToString() const;
  bool operator==(const ListenAddress&) const = default;
};

struct EndpointConfig {
  std::string name;
  EndpointType type = EndpointType::kCluster;
  ListenAddress listen;
  std::vector<std::string> members;        // custom: only these …
  std::vector<std::string> exclude;        // … or all but these
  EndpointRole role = EndpointRole::kAny;  // custom: any of those, or who is a reader now
  std::string instance;                    // instance endpoints
  Balancing balancing = Balancing::kLeastConnections;
  std::vector<std::pair<std::string, uint32_t>>
      weights;              // weighted: instance id, weight (default 1)
  uint64_t max_lag_ms = 0;  // readers lagging more are left out; 0: the cluster's setting
  bool handoff = true;      // false: relay even to local instances
  TextMap tags;

  bool operator==(const EndpointConfig&) const = default;
};
inline constexpr size_t kMaxEndpoints = 128;  // their sockets travel in one message

/// Optional knobs under `settings:`; the defaults are what a production cluster wants.
struct ClusterSettings {
  // Storage.
  uint64_t segment_bytes = 64ull << 20;  // of one log segment file
  uint64_t recent_bytes = 1ull << 30;    // limit of an AZ's recent layer in shared memory
  uint64_t group_bytes = 10ull << 30;    // limit of a protection group
  uint64_t checkpoint_interval_ms = 300'000;
  uint64_t checkpoint_bytes = 512ull << 20;  // drain earlier when this much log waits
  uint64_t keep_log_bytes = 256ull << 20;    // Of checkpointed log, always kept.
  uint64_t retain_log_bytes = 4ull << 30;    // The limit of log retained for absent copies.
  uint64_t history_seconds = 0;              // how far back the rows can be read
  uint64_t snapshot_age_max_s = 86'400;
  uint64_t read_hold_max_s = 3'600;         // an LMDB read transaction
  uint64_t scrub_interval_ms = 86'400'000;  // between passes over all logs and rows; 0: none
  uint64_t replace_after_s = 3'600;         // a copy that is out so long is built anew; 0: never
  uint64_t scrub_bytes_per_s = 16 << 20;
  std::string archive_dir;  // where sealed log segments are copied; "": nowhere
  bool direct_io = true;    // O_DIRECT|O_DSYNC through io_uring; false: pwrite + fdatasync
  // Commits.
  uint64_t quorum_loss_timeout_ms = 10'000;  // VolumeOptions::quorum_loss_timeout_ms
  uint64_t commit_timeout_ms = 30'000;
  // Compute.
  uint64_t workers = 0;              // 0: as many as cores
  uint64_t max_connections = 2'000;  // of one instance
  uint64_t memory_bytes = 0;         // of one instance; 0: the machine's, at most 16 GiB
  std::string secure_file_priv;      // where files of LOAD DATA and OUTFILE are; "": data_dir/files
  // Proxy.
  uint64_t max_replica_lag_ms = 10'000;  // readers lagging more leave the endpoints
  uint64_t wait_for_writer_ms = 30'000;  // a new connection waits this long for a target
  uint64_t confirm_handoff_ms = 1'000;   // then the next target is tried
  uint64_t max_custom_endpoints = 5;     // Aurora's number
  // Control.
  bool api_writes_config = true;     // false: people change the YAML, and nobody else
  bool supervise = true;             // false: sixfoldd decides no failover by itself
  bool kill_old_writer = true;       // false (tests): fencing by epoch alone
  uint64_t hang_after_ms = 1'000;    // busy without progress this long is a hang
  uint64_t host_timeout_ms = 3'000;  // a host that answers nothing this long is given up
  uint64_t promote_timeout_ms = 20'000;
  uint64_t stop_timeout_ms = 10'000;   // SIGTERM to SIGKILL
  uint64_t restart_delay_ms_min = 50;  // back-off of restarts, doubling
  uint64_t restart_delay_ms_max = 5'000;
  uint64_t os_metrics_interval_s = 60;        // between two looks at the host's figures; 0: none
  uint64_t http_request_timeout_ms = 10'000;  // then a request has to be there whole
  bool allow_network_filesystem = false;      // tests only
  std::string log_level = "info";             // debug, info, warning, error
};

/// A setting that differs. `at_once`: sixfoldd and the proxy alone go by it, and both are told;
/// everything else reads its settings when it starts.
struct SettingChange {
  std::string name;
  bool at_once = false;
  bool instances = false;  // they are among those that read it when they start
};
std::vector<SettingChange> ChangedSettings(const ClusterSettings& from, const ClusterSettings& to);

struct ClusterConfig {
  std::string id;
  std::string master_user;
  std::string master_password;
  // Aurora's: every client knows it. Or caching_sha2_password.
  std::string master_auth_plugin = "mysql_native_password";
  std::string data_dir;
  std::string log_dir;            // empty: data_dir/log
  std::vector<HostConfig> hosts;  // empty: everything is on this machine
  std::string this_host;          // SelectHost(): one of them
  TlsFiles tls;                   // of several hosts
  EtcdConfig etcd;                // of several hosts
  ListenAddress metrics;          // for Prometheus; without a host or path: nowhere
  ListenAddress console;          // page and API for people; without a host or path: nowhere
  std::vector<AzConfig> azs;      // exactly three
  std::vector<InstanceConfig> instances;
  std::vector<EndpointConfig> endpoints;
  TextMap parameters;  // system variables of all instances
  TextMap tags;
  std::optional<AutoScalingConfig> auto_scaling;
  std::optional<MaintenanceWindow> maintenance_window;
  ClusterSettings settings;

  const AzConfig* FindAz(std::string_view name) const;
  const InstanceConfig* FindInstance(std::string_view instance_id) const;
  const HostConfig* FindHost(std::string_view name) const;
  const EndpointConfig* FindEndpoint(std::string_view name) const;

  /// Says which of the hosts this one is; empty: the one with the system's host name. For a cluster
  /// on one machine there is nothing to say.
  Status SelectHost(const std::string& name);
  bool several_hosts() const { return !hosts.empty(); }
  std::string HostOf(const InstanceConfig& instance) const;
  /// With what its size class says.
  ClusterSettings SettingsOf(const InstanceConfig& instance) const;
  bool IsLocal(const AzConfig& az) const { return az.host == this_host; }
  bool IsLocal(const InstanceConfig& instance) const { return HostOf(instance) == this_host; }
  std::vector<std::string> HostNames() const;
  /// Where its storage daemon is reached from this host: a Unix socket, or TLS to another host.
  std::string StorageAddress(const AzConfig& az) const;
  /// Where a daemon of this host listens for the other hosts; empty on one machine.
  std::string StorageTlsAddress(const AzConfig& az) const;
  /// Where the other hosts' proxies reach an instance: "host:port".
  std::string RelayAddress(const InstanceConfig& instance) const;

  std::string RunDir() const { return data_dir + "/run"; }
  std::string LogDir() const { return log_dir.empty() ? data_dir + "/log" : log_dir; }
  std::string ControlDir() const { return data_dir + "/control"; }
  /// The YAML as it was applied last: what sixfoldd's children read, whatever is being edited.
  std::string AppliedConfigFile() const { return ControlDir() + "/sixfold.yaml"; }
  std::string TmpDir() const { return data_dir + "/tmp"; }
  std::string StorageSocket(std::string_view az) const;         // run/storage-<az>.sock
  std::string StorageControlSocket(std::string_view az) const;  // run/storage-<az>.control.sock
  std::string HandoffSocket(std::string_view instance) const;   // run/<id>.handoff.sock
  std::string MysqlSocket(std::string_view instance) const;     // run/<id>.mysql.sock
  std::string ControlSocket(std::string_view instance) const;   // run/<id>.control.sock
  std::string StatusPage(std::string_view instance) const;      // run/<id>.status
  std::string ProxyControlSocket() const { return RunDir() + "/proxy.control.sock"; }
  std::string ApiSocket() const { return RunDir() + "/api.sock"; }
  std::string TopologyFile() const { return RunDir() + "/topology"; }
  std::string LogFile(std::string_view program, std::string_view name) const;
  /// Where copy 0 or 1 of the AZ lives: <mount>/sixfold-<cluster>/copy-<n>
  std::string CopyDir(const AzConfig& az, uint32_t n) const;
};

/// What this host shows to the others; null for a cluster on one machine.
StatusOr<std::unique_ptr<TlsIdentity>> LoadTlsIdentity(const ClusterConfig& cluster);

struct Config {
  std::string path;  // absolute
  std::string text;
  std::vector<ClusterConfig> clusters;
  std::vector<std::string> warnings;

  /// The cluster of that id; "" means the only one.
  StatusOr<ClusterConfig> Cluster(std::string_view id) const;
};

/// The YAML of an installed package, for programs that are told no other.
inline constexpr char kInstalledConfig[] = "/etc/sixfold/sixfold.yaml";

/// What happens where a master_password_file is named and not there yet. The first start makes one
/// up; whoever has no use for the password ignores it, also where it must not be read.
enum class MissingPassword { kRefuse, kCreate, kIgnore };

StatusOr<Config> LoadConfig(const std::string& path,
                            MissingPassword missing = MissingPassword::kRefuse);
/// The same from text; `path` is for messages and relative paths count from `base_dir`.
StatusOr<Config> ParseConfig(std::string_view text, const std::string& path,
                             const std::string& base_dir,
                             MissingPassword missing = MissingPassword::kRefuse);

}  // namespace sixfold
