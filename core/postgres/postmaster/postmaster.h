// Postmaster runs PostgreSQL on the volume for one epoch of the writer. It creates the database
// cluster if the volume has none, and otherwise lets PostgreSQL perform its crash recovery.
//
// If a commit is not durable, the fsync that waits for it never returns. The owner is told, and
// must kill PostgreSQL. All methods are thread-safe.
#pragma once

#include <atomic>
#include <functional>
#include <memory>

#include "core/postgres/postmaster/admin_session.h"
#include "core/postgres/postmaster/installation.h"
#include "core/postgres/postmaster/work_directory.h"
#include "core/postgres/sandbox/mounted_program.h"

namespace sixfold::storage {
class QuorumWriter;
}

namespace sixfold::postgres {

class Postmaster {
 public:
  /// The references must outlive the object.
  struct Dependencies {
    const ClusterConfig& cluster;
    storage::VolumeReader& reader;
    storage::QuorumWriter& writer;
    const WorkDirectory& directory;
    Installation installation;
    MountOptions mount;
    TextMap parameters;
    /// Called on any thread when end() gets a value. It must not block.
    std::function<void()> on_end;
  };

  /// Blocks until PostgreSQL accepts connections. Returns its last messages if it exits instead.
  static StatusOr<std::unique_ptr<Postmaster>> Start(Dependencies dependencies);
  /// Kills PostgreSQL if it is running.
  ~Postmaster();

  const TextMap& parameters() const { return parts_.parameters; }
  const ClientChannel& channel() const { return channel_; }
  Sandbox& sandbox() const { return program_->sandbox(); }
  StatusOr<AdminSession> OpenSession(uint64_t timeout_ms) const;

  /// Returns nothing while PostgreSQL can serve clients. Returns OK once it has shut down, and
  /// otherwise the reason why it cannot continue.
  std::optional<Status> end() const;
  /// Blocks until all changes to the files are durable.
  Status Sync();

 private:
  Postmaster(Dependencies dependencies, ClientChannel channel)
      : parts_(std::move(dependencies)), channel_(std::move(channel)) {}

  Status LoadFiles();
  Status RunInitdb();
  Status Launch();
  Status CompleteInitialization();
  bool IsReady();
  /// Blocks until the condition holds. Returns an error if end() gets a value first.
  Status Await(const std::function<bool()>& condition) const;
  void End(const Status& reason);
  void PollFiles();

  const Dependencies parts_;
  const ClientChannel channel_;
  std::atomic<bool> is_serving_{false};
  mutable Mutex mutex_;
  mutable ConditionVariable ended_;
  std::optional<Status> end_ ABSL_GUARDED_BY(mutex_);
  std::unique_ptr<storage::files::VolumeFiles> files_;
  std::unique_ptr<MountedProgram> program_;
  BackgroundThread poller_;
};

}  // namespace sixfold::postgres
