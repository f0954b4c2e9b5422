// Primary runs PostgreSQL on the volume for one epoch of the writer. It creates the database
// cluster if the volume has none, and otherwise lets PostgreSQL perform its crash recovery.
//
// If a commit is not durable, the fsync that waits for it never returns. The owner is told, and
// must kill PostgreSQL.
#pragma once

#include <atomic>
#include <functional>
#include <memory>

#include "core/base/clock.h"
#include "core/postgres/postmaster/admin_session.h"
#include "core/postgres/postmaster/postmaster.h"
#include "storage/files/volume_files.h"

namespace sixfold::storage {
class QuorumWriter;
}

namespace sixfold::postgres {

class Primary {
 public:
  /// The references must outlive the object.
  struct Dependencies {
    const ClusterConfig& cluster;
    const Clock& clock;
    storage::VolumeReader& reader;
    storage::QuorumWriter& writer;
    Launch launch;
    /// Called on any thread when end() gets a value. It must not block.
    std::function<void()> on_end;
  };

  /// Blocks until PostgreSQL accepts connections. Returns its last messages if it exits instead,
  /// and Unavailable if it hangs during its recovery.
  static StatusOr<std::unique_ptr<Primary>> Start(Dependencies dependencies);
  /// Kills PostgreSQL if it is running.
  ~Primary();

  Sandbox& sandbox() const { return postmaster_->sandbox(); }
  /// Returns nothing while PostgreSQL can serve clients. Returns OK once it has shut down, and
  /// otherwise the reason why it cannot continue. Thread-safe.
  std::optional<Status> end() const { return latch_.reason(); }
  /// Sets the password with which the readers log in, unless PostgreSQL still has it. A restore of
  /// the output of pg_dumpall replaces it. Only one thread at a time may call this function.
  Status AdmitReaders(AdminSession& session);

 private:
  explicit Primary(Dependencies dependencies) : parts_(std::move(dependencies)) {}

  Status LoadFiles();
  Status RunInitdb();
  Status Recover();
  Status CompleteInitialization();
  /// Blocks until all changes to the files are durable.
  Status Sync();

  const Dependencies parts_;
  EndLatch latch_{parts_.on_end};
  std::atomic<bool> is_serving_{false};
  std::string replication_password_;
  std::string replication_verifier_;  // It is empty until AdmitReaders() has stored it.
  std::unique_ptr<storage::files::VolumeFiles> files_;
  std::unique_ptr<MountedProgram> postmaster_;
  BackgroundThread poller_;
};

}  // namespace sixfold::postgres
