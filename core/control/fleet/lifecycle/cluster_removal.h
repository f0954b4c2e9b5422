// ClusterRemoval removes what a run-time cluster owns on this host, after its processes have
// exited: first its continuous backup, then its copies, and last its data_dir. Snapshots remain.
// Every step can be repeated after a crash.
//
// A backup location that cannot be reached, or a disk that is not mounted, does not prevent the
// removal, but causes a warning.
//
// All methods run on the event loop's thread. The files are removed on another thread, because that
// can take minutes, and the destructor waits for that thread.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/base/runtime/blocking_call.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/fleet/lifecycle/cluster_record.h"
#include "core/control/store/operations/job.h"

namespace sixfold::control {

class ClusterRemoval {
 public:
  /// `loop` and `owner`, the file-defined cluster, must outlive the object.
  ClusterRemoval(EventLoop& loop, const ClusterConfig& owner, ClusterRecord record,
                 std::string program_dir);
  ~ClusterRemoval() { files_.Wait(); }

  /// Takes the next step. Returns true once everything is removed. After an error, the next call
  /// tries again.
  StatusOr<bool> Poll();
  /// Describes what was left behind, or returns an empty string.
  std::string warning() const;

 private:
  void StartPurge(const ClusterConfig& cluster);

  EventLoop& loop_;
  const ClusterConfig& owner_;
  const ClusterRecord record_;
  const std::string program_dir_;
  std::unique_ptr<Job> purge_;
  bool purged_ = false;
  std::string warning_;                          // The reason why the backup remains.
  std::vector<std::string> hidden_directories_;  // Those on disks that are not mounted.
  BlockingCall files_;
  bool removed_ = false;
};

}  // namespace sixfold::control
