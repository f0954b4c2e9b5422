// A snapshot of a cluster's state as plain values, independent of any API's format. ClusterView
// produces it. The native API renders it as the object `Status` of docs/openapi.yaml.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/control/cluster/backtrack/backtracks.h"
#include "core/control/cluster/backup/backup_status.h"
#include "core/control/cluster/encryption/encryption_service.h"
#include "core/control/cluster/health/health.h"
#include "core/control/cluster/pause/pause_record.h"
#include "core/control/host/certificates/certificate_status.h"
#include "core/control/host/etcd/etcd_status.h"
#include "core/control/host/nodes/node_monitor.h"
#include "core/control/host/supervisor/storage_status.h"

namespace sixfold {

JSON_STRUCT(ServerlessConfig) { JSON_REQUIRED(min_acu, max_acu, pause_after_s); }
JSON_STRUCT(AutoScalingConfig) {
  JSON_REQUIRED(min, max, target, scale_out_cooldown_s, scale_in_cooldown_s);
  json.Computed("metric", ToString(value.metric));
  json.Required("class", value.size_class);
}

}  // namespace sixfold

namespace sixfold::control {

struct EndpointDescription {
  EndpointConfig config;
  std::string address;               // The address on which it actually listens.
  std::vector<std::string> targets;  // The instances that can receive new connections.
};

struct RemoteReadsDescription {
  std::string read_server;  // The AZ whose read server is in use, or empty if there is none.
  uint64_t cache_hits = 0;
  uint64_t cache_misses = 0;
  uint64_t cache_bytes = 0;
};

struct InstanceDescription {
  std::string id;
  bool writer = false;          // In a multi-master cluster, true only for the coordinator.
  bool accepts_writes = false;  // True for every writer.
  std::string az;
  std::optional<std::string> host;  // Set if the cluster has several hosts.
  uint32_t tier = 0;
  std::string size_class;
  bool serverless = false;
  double capacity_acu = 0;  // 0 unless it is serverless and running.
  uint32_t workers = 0;     // This and the memory are 0 unless it is running.
  uint64_t memory_bytes = 0;
  bool scaled = false;  // True if auto scaling created the instance.
  TextMap tags;
  std::string address;
  std::string state;  // "unknown", "down", "hung", "paused" or a topology::InstanceState.
  uint64_t pid = 0;
  uint64_t restarts = 0;
  uint64_t epoch = 0;
  uint64_t replica_lag_us = 0;
  /// Set if the running process reads remotely or, if there is none, if the next one will.
  std::optional<RemoteReadsDescription> remote_reads;
  uint32_t sessions = 0;
  std::vector<std::pair<std::string, uint32_t>> sessions_by_endpoint;
  std::vector<std::string> pending_reboot;  // The changes that take effect at the next start.
};

struct ProcessDescription {
  uint64_t pid = 0;  // 0 if no process is running.
  bool up = false;
  uint64_t restarts = 0;
  bool paused = false;  // True if it is down because the cluster is paused.
};

struct StorageDescription {
  std::string az;
  std::optional<std::string> host;       // Set if the cluster has several hosts.
  ProcessDescription daemon;             // The daemon is up if it is reachable.
  std::optional<uint64_t> apply_lag_ms;  // Set if the daemon is reachable.
  std::vector<CopyStatus> copies;        // Always two; "down" if the daemon is unreachable.
};

struct VolumeDescription {
  std::string id;
  uint64_t epoch = 0;
  /// The volume durable LSN, up to which a write quorum has stored the log.
  uint64_t vdl = 0;
  uint64_t bytes = 0;   // The size of one copy.
  uint64_t groups = 0;  // The number of protection groups.
};

struct HostDescription {
  std::string name;
  std::string address;
  bool reachable = false;
  bool self = false;
  bool leader = false;
};

/// States which limits of the size classes the kernel enforces on this host.
struct ClassLimits {
  bool memory = false;
  bool cpu = false;
  std::string reason;  // Explains why a limit is not enforced.
};

struct ClusterDescription {
  std::string id;
  EngineMode engine_mode = EngineMode::kProvisioned;
  std::string_view engine;
  std::string engine_version;
  bool is_upgrading_engine = false;
  Health health;
  PauseStatus pause;
  EncryptionStatus encryption;
  std::vector<CertificateStatus> certificates;  // Those of this host.
  uint64_t pid = 0;                             // The process id of sixfoldd.
  TextMap tags;
  std::vector<EndpointDescription> endpoints;
  std::string metrics_address;  // Empty if not configured.
  std::string console_address;  // Empty if not configured.
  std::string rds_api_url;      // Empty unless this cluster runs the RDS API.
  std::vector<InstanceDescription> instances;
  std::optional<ServerlessConfig> serverless;
  std::optional<AutoScalingConfig> auto_scaling;
  double average_reader_load = 0;  // In the unit of the auto scaling target.
  std::optional<MaintenanceWindow> maintenance_window;
  std::vector<StorageDescription> storage;
  std::vector<NodeDescription> nodes;  // Empty unless an AZ has several storage nodes.
  VolumeDescription volume;
  uint64_t backtrack_window_s = 0;
  std::optional<BacktrackStatus> backtrack;  // Set if the writer has reported it recently.
  BackupStatus backup;
  std::optional<EtcdStatus> etcd;  // Set if the cluster has several hosts.
  ProcessDescription proxy;
  ClassLimits class_limits;
  std::vector<HostDescription> hosts;  // Empty for a single-host cluster.
};

}  // namespace sixfold::control
