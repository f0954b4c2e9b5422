// Standby runs PostgreSQL once as a hot standby, on a snapshot of the volume with a private
// overlay. It begins with crash recovery, and then streams the WAL from the writer. See "Readers"
// in docs/internals/postgresql.md.
//
// The thread that calls Run() watches the replay. A second thread rebases the overlay, each time
// after the replay has reached the end of the new snapshot's WAL. No hint bit of that snapshot can
// therefore refer to a commit that the standby does not know.
#pragma once

#include <atomic>
#include <memory>
#include <optional>

#include "core/base/clock.h"
#include "core/base/disk/temporary_directory.h"
#include "core/base/uuid.h"
#include "core/postgres/postmaster/admin_session.h"
#include "core/postgres/postmaster/postmaster.h"
#include "core/postgres/roles/replay_lag.h"
#include "storage/files/overlay_files.h"

namespace sixfold::postgres {

/// Holds what the standbys of an instance report. Times are monotonic.
struct StandbyStatus {
  std::atomic<bool> is_serving = false;
  std::atomic<uint64_t> observed_us = 0;  // The time at which `lag_us` was measured.
  std::atomic<uint64_t> lag_us = 0;
  std::atomic<uint64_t> overlay_bytes = 0;
  std::atomic<uint64_t> rebases = 0;
  std::atomic<uint64_t> restarts = 0;
};

class Standby {
 public:
  /// The references must outlive the object.
  struct Dependencies {
    const Clock& clock;
    storage::VolumeReader& reader;
    Uuid volume;
    uint16_t replication_port;  // The port on the loopback address that leads to the writer.
    StandbyStatus& status;
  };

  Standby(const Dependencies& dependencies, Launch launch)
      : parts_(dependencies), launch_(std::move(launch)) {}
  ~Standby();

  /// Blocks until the standby cannot continue, and returns the reason. PostgreSQL has been killed
  /// by then.
  Status Run();
  bool has_served() const { return has_served_; }

  /// Blocks until PostgreSQL has been killed, and makes Run() return. Thread-safe.
  void Kill(const Status& reason);
  /// Sends a signal to the postmaster, if there is one. Thread-safe.
  void Signal(int number);

 private:
  Status LoadFiles();
  Status StartServer();
  /// Returns the settings that must not be lower than on the writer.
  StatusOr<TextMap> ReadCapacitySettings();
  Status CopyPassword();
  Status AwaitReady();
  Status WatchReplay();
  /// Measures the lag. Returns an error only if the standby must restart.
  Status ObserveReplay(ReplayLag& lag);
  StatusOr<ReplayState> ReadReplayState();
  /// Returns an error if the writer has removed WAL that the standby has not received.
  Status CheckWalIsAvailable(const ReplayState& state);
  /// Returns an error if the snapshot is lost or the overlay is too large.
  Status CheckFiles();
  void RebaseRepeatedly();
  /// Returns the time for which the rebase has worked.
  StatusOr<uint64_t> Rebase();
  uint64_t NowUs() const { return parts_.clock.MonotonicNanos() / 1000; }

  const Dependencies parts_;
  const Launch launch_;
  EndLatch latch_;
  std::optional<TemporaryDirectory> overlay_directory_;
  std::unique_ptr<storage::files::OverlayFiles> files_;
  uint64_t initial_wal_end_ = 0;
  std::optional<AdminSession> session_;
  bool has_served_ = false;
  std::atomic<uint64_t> replayed_ = 0;
  Mutex mutex_;
  std::unique_ptr<MountedProgram> postmaster_ ABSL_GUARDED_BY(mutex_);
  BackgroundThread rebaser_;
};

}  // namespace sixfold::postgres
