// The report in which a sixfoldd describes its host's instances, storage daemons and proxy to the
// other hosts (docs/internals/formats/host-links.md).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"
#include "core/cluster/messages/json_object.h"
#include "core/cluster/topology/instance_status.h"
#include "core/control/host/supervisor/instance.h"

namespace sixfold::control {

/// The clocks of two hosts may differ by this much before one of them counts as wrong.
inline constexpr int64_t kToleratedClockSkewUs = 5'000'000;

/// All members are 0 if they are unknown.
struct HostResources {
  uint64_t memory_bytes = 0;
  uint64_t available_memory_bytes = 0;  // The kernel's estimate, which includes the page cache.
  uint64_t cpus = 0;
  double load = 0;  // The load average over one minute.
};

/// Measures the resources of this host.
HostResources MeasureHostResources();

/// Identifies a supervised process.
struct ProcessReport {
  uint64_t pid = 0;  // 0 if the process is not running.
  uint64_t start_time = 0;
  uint64_t restarts = 0;
};

/// Describes one instance. The fields correspond to the accessors of Instance.
struct InstanceReport {
  ProcessReport process;
  bool hung = false;
  /// The contents of the instance's status page.
  std::optional<topology::InstanceStatus> page;
  std::vector<std::string> pending_reboot;
  std::optional<CpuTime> cpu_time;  // Set only if auto scaling uses the CPU metric.
  bool super_read_only = false;
  bool backtracking = false;
  bool standby = false;
};

/// Describes a host's part in upgrades (host/upgrade/cluster_upgrade.h).
struct UpgradeReport {
  bool claims_turn = false;  // The host is replacing its processes, or is about to.
  uint32_t feature_level = 1;
  uint32_t supported_level = 1;  // The highest level that all of its processes support.
  bool has_failed = false;
};

/// Describes how far a host has followed the cluster's configuration
/// (cluster/reconfigure/spec_follower.h).
struct RevisionReport {
  uint64_t applied = 0;  // The revision that is in effect; 0 before the first one.
  std::string problem;   // Explains why a newer revision is not in effect.
};

/// Describes a host's part in the pause of a cluster (cluster/pause/pause_controller.h).
struct PauseReport {
  bool is_running = true;
  uint64_t idle_ms = 0;
  std::string obstacle = {};
};

/// Describes all processes of one host.
struct HostReport {
  std::string host;
  bool is_leader = false;  // The host considers itself the leader.
  std::map<std::string, InstanceReport> instances;
  std::map<std::string, ProcessReport> storage;  // By AZ name.
  ProcessReport proxy;
  std::vector<std::string> reachable;  // The instances that clients can reach through this host.
  JsonObject backup;                   // The result of BackupMonitor::EncodeReport().
  UpgradeReport upgrade;
  PauseReport pause;
  HostResources resources;
  RevisionReport revision;
  bool has_ca_key = false;  // The host can issue certificates.
};

/// Returns the report as JSON.
std::string EncodeHostReport(const HostReport& report);
/// Parses the result of EncodeHostReport(). Returns DataLoss if it is malformed.
StatusOr<HostReport> ParseHostReport(std::string_view text);

}  // namespace sixfold::control
