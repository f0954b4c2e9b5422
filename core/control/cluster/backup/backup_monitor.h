// BackupMonitor decides whether this host runs the continuous backup, and tracks the backup's
// status wherever it runs.
//
// 1. On several hosts, the leader runs the backup. A former leader continues until it learns of a
//    successor, so that an outage of etcd does not interrupt the backup.
// 2. The status comes from the status file of the local process or from another host's report.
//    Nothing here reads the backup location, which may be slow or unreachable.
// 3. If the source of the status disappears or stops reporting, the last known restorable periods
//    remain, with an error that says so.
// 4. Every host stores the newest result of a verification that it has seen, under
//    "backup/verification" in the control state.
// 5. A process whose settings are out of date is replaced, even if it was adopted. Their checksum
//    is stored under "backup/settings".
//
// All methods run on the event loop's thread.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "core/base/clock.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/messages/json_object.h"
#include "core/control/cluster/backup/backup_status.h"

namespace sixfold::control {

class TopologyStore;
class ControlState;
class EventHistory;
class PeerHosts;
class ProcessTable;
class Supervised;

class BackupMonitor {
 public:
  struct Dependencies {
    const Clock& clock;
    const ClusterConfig& config;
    ControlState& state;
    ProcessTable& processes;
    const TopologyStore& store;
    const PeerHosts& peers;
    EventHistory& events;
  };

  /// The dependencies must outlive the object.
  explicit BackupMonitor(const Dependencies& dependencies);

  /// Starts or stops the local process, refreshes the status, and logs new problems. The process is
  /// not started before `volume_ready` is true.
  void Poll(bool volume_ready, uint64_t now_ms);
  /// Returns the status as of the last poll, with the current lag.
  BackupStatus Describe() const;
  /// Returns this host's part of the report to the other hosts.
  JsonObject EncodeReport() const;
  /// Stores the result of a verification durably, unless a newer one is known.
  void RecordVerification(const BackupVerification& verification);

  /// Returns true if this host is responsible for the backup.
  bool runs_here() const;

  /// Reads the status that this host's backup process last wrote. Returns Unavailable unless the
  /// backup is disabled or has all commits up to `time_us`, a Unix time.
  Status CheckCoversTime(int64_t time_us);
  /// Adopts the last report of the host that ran the backup before a pause.
  void RestoreReport(const JsonObject& report);
  /// Returns the argument for that function, after CheckCoversTime() has succeeded.
  JsonObject SaveReport() const;
  /// Records whether all hosts are known to be paused. The backup is complete when a pause starts,
  /// so it covers the whole pause.
  void SetPaused(bool paused);

 private:
  bool ShouldRunHere() const;
  void Refresh(uint64_t now_ms);
  void ReadLocalStatus(uint64_t now_ms);
  /// Takes the status from the host that runs the backup, unless that is this host, and the newest
  /// verification from all hosts.
  void ReadPeerReports(uint64_t now_ms);
  void RecordSettings();
  void LogChangedWarnings();

  const Dependencies parts_;
  Supervised& process_;

  std::string started_with_;  // The checksum of the settings that the process has read.
  BackupStatus status_;
  int64_t unchanged_until_us_ = 0;  // The end of the last pause; INT64_MAX during a pause.
  std::optional<BackupVerification> verification_;
  uint64_t next_refresh_ms_ = 0;
  uint64_t heard_ms_ = 0;       // When the source of `status_` last showed a sign of life.
  int64_t local_since_us_ = 0;  // When the current local process was first seen.
  std::set<std::string> logged_warnings_;
};

}  // namespace sixfold::control
