// Gives a job blocking access to the running cluster. Each function runs a private event loop until
// it has its result.
#pragma once

#include <memory>

#include "core/base/net/posix_network.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "storage/backup/jobs/job_json.h"
#include "storage/backup/restore/backup_check.h"
#include "storage/backup/source/volume_source.h"

namespace sixfold::storage::backup {

std::vector<std::string> StorageAddresses(const ClusterConfig& cluster);
/// Returns the addresses of the additional storage nodes in the configuration that is applied now.
std::vector<std::string> AdditionalNodeAddresses(const ClusterConfig& cluster);

/// Asks one storage daemon of this host to start a checkpoint. Failures are ignored.
void RequestCheckpoint(const ClusterConfig& cluster);

class LiveVolume {
 public:
  /// Connects to the storage daemons and takes a survey. Fails with Unavailable if they are not
  /// running. `cluster` must outlive the result.
  static StatusOr<std::unique_ptr<LiveVolume>> Connect(const ClusterConfig& cluster);
  ~LiveVolume();

  const Uuid& id() const { return source_.volume(); }
  /// Returns the survey that Connect() took. It covers all commits acknowledged before that call.
  const Survey& survey() const { return survey_; }

  /// Waits until the continuous backup in `store` has a restorable head that satisfies `reached`.
  /// Fails with Unavailable if the backup stops advancing.
  StatusOr<Head> WaitForBackup(ObjectStore& store, const std::function<bool(const Head&)>& reached,
                               const ProgressCallback& progress);
  /// Waits until the backup has reached a clock time that is not after the survey, or until it is
  /// clear that the writer's clock has not.
  Status WaitForTime(ObjectStore& store, int64_t time_us, const ProgressCallback& progress);

  /// Waits like WaitForBackup() until the backup holds all commits that survey() covers. Its LSN
  /// alone does not show that, because the volume may have been put back or duplicated.
  StatusOr<Head> WaitForSurveyedCommits(ObjectStore& store, const ProgressCallback& progress);

  /// Returns the status of this host's backup process, or an empty object if it is out of date.
  Json LocalBackupStatus() const;

  /// Forces a checkpoint and hashes all rows as of its LSN, which is at least `lowest`. Each
  /// storage node has its own checkpoint, so the result has one part for each LSN, in ascending
  /// order.
  StatusOr<std::vector<VolumeHashes>> HashRows(Lsn lowest, const ProgressCallback& progress);

 private:
  LiveVolume(const ClusterConfig& cluster, std::unique_ptr<TlsIdentity> tls);

  /// Calls `start` with a callback, and returns the value that the callback receives.
  template <typename T, typename Start>
  StatusOr<T> Await(Start start);
  void Sleep(uint64_t us);
  StatusOr<Survey> TakeSurvey();
  /// Returns true if the volume's log is known to contain the last batch of `stored`.
  bool Continues(const LogObject& stored, const LogName& name);
  Status WaitForCheckpoint(Lsn lowest, const ProgressCallback& progress);
  StatusOr<VolumeHashes> HashRowsIn(size_t daemon, Lsn lowest, const ProgressCallback& progress);
  StatusOr<std::vector<VolumeHashes>> HashSpreadRows(Lsn lowest, const ProgressCallback& progress);
  /// Has the first node that holds `begin` hash a range from there on. `sessions` maps daemons to
  /// their open sessions, which are preferred.
  StatusOr<CompareReply> HashOnAnyNode(const std::string& begin, Lsn lowest,
                                       std::map<size_t, uint64_t>* sessions);

  const ClusterConfig& cluster_;
  const std::unique_ptr<TlsIdentity> tls_;
  const SystemClock clock_{};
  EventLoop loop_;
  PosixNetwork network_;
  VolumeSource source_;
  Survey survey_;
  EventLoop::Watch tick_;
};

}  // namespace sixfold::storage::backup
