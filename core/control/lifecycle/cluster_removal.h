// ClusterRemoval removes what a run-time cluster owns on this host, after its processes have
// exited: first its continuous backup, then its copies, and last its data_dir. Snapshots remain.
// Every step can be repeated after a crash.
//
// A backup location that cannot be reached does not prevent the removal, but causes a warning.
//
// All methods run on the event loop's thread. The files are removed on another thread, because that
// can take minutes, and the destructor waits for that thread.
#pragma once

#include <memory>
#include <string>

#include "core/config/cluster_config.h"
#include "core/control/lifecycle/cluster_record.h"
#include "core/control/operations/job.h"

namespace sixfold::control {

class ClusterRemoval {
 public:
  /// `loop` and `owner`, the file-defined cluster, must outlive the object.
  ClusterRemoval(EventLoop& loop, const ClusterConfig& owner, ClusterRecord record,
                 std::string program_dir);
  ~ClusterRemoval();

  /// Takes the next step. Returns true once everything is removed. After an error, the next call
  /// tries again.
  StatusOr<bool> Poll();
  /// Returns the reason why the continuous backup was left behind, or an empty string.
  const std::string& warning() const { return warning_; }

 private:
  struct FileRemoval;

  void StartPurge(const ClusterConfig& cluster);

  EventLoop& loop_;
  const ClusterConfig& owner_;
  const ClusterRecord record_;
  const std::string program_dir_;
  std::unique_ptr<Job> purge_;
  bool purged_ = false;
  std::string warning_;
  std::unique_ptr<FileRemoval> files_;
};

}  // namespace sixfold::control
