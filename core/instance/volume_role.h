// VolumeRole gives an instance access to the cluster volume and tracks whether the process is a
// reader or the writer. Each engine derives a class from it.
//
//   reader --Promote()--> writer --(a newer epoch appears)--> fenced
//
// Every process starts as a reader. Promote() opens the volume for writing under a new epoch. A
// writer that learns of a newer epoch is fenced permanently: the server closes its clients, and the
// supervisor restarts the process as a reader.
//
// A process cannot read across a backtrack (storage/backtrack/backtrack_guard.h). It accepts no
// clients while one is in progress, and restarts when one begins or ends. Only the writer keeps
// running until the end, because it does the rewinding.
//
// In a secondary cluster of a global database, the replicator is the volume's writer, and every
// instance stays a reader. The seeding of such a cluster is treated like a backtrack.
//
// OpenReader() must succeed before the volume is used. After that, the class is thread-safe.
#pragma once

#include <atomic>
#include <memory>
#include <stop_token>
#include <string>

#include "core/base/mutex.h"
#include "core/base/random.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "core/cluster/config/cluster_config.h"
#include "core/instance/frozen_reader.h"
#include "storage/client/volume.h"

namespace sixfold::storage {
class BacktrackGuard;
struct ClusterVolume;
struct FailoverCondition;
class QuorumWriter;
}  // namespace sixfold::storage

namespace sixfold::instance {

class RemoteVolume;

/// The place of the volume in a global database, as of one LSN.
struct GlobalState {
  bool secondary = false;
  bool seeding = false;
  uint64_t generation = 1;
  /// In a secondary, the LSN of the primary up to which all commits are visible at `lsn`.
  Lsn source_applied;
  Lsn lsn;
};

class VolumeRole {
 public:
  VolumeRole(ClusterConfig cluster, InstanceConfig self, Clock& clock);
  virtual ~VolumeRole();

  /// Opens the volume for reading, and retries until a storage daemon or a read server provides it.
  /// Returns the last error if that takes longer than a minute, and InvalidArgument if the volume
  /// belongs to another engine or major version.
  virtual Status OpenReader();
  /// Makes this instance the writer, and blocks until the volume is open for writing. Does nothing
  /// if it is the writer already. Concurrent calls are serialized. Returns an error if the volume
  /// cannot be opened, for example because there is no write quorum or it is a secondary.
  /// If there is a `condition` and it does not hold, returns Aborted and disturbs no writer.
  Status Promote(const storage::FailoverCondition* condition = nullptr);
  /// Makes a running or later Promote() return Cancelled instead of waiting for the volume to open.
  /// It does not end the wait for the replay that follows. Call it when the process stops.
  void CancelPromotion() { stopping_.request_stop(); }
  /// Makes is_writer() return false. Commits in flight are not affected.
  void Close();

  /// Returns true if this instance holds the volume's epoch. In a multi-master cluster, that is the
  /// coordinator, which alone does the work that must happen once in the cluster.
  bool is_writer() const { return writing_.load(std::memory_order_acquire); }
  /// Returns true if this instance is the writer and a newer epoch exists. The server must then
  /// close its clients.
  bool fenced() const;

  /// Returns true if a backtrack keeps this process from running SQL.
  bool backtracking() const;
  storage::BacktrackGuard& backtrack_guard() const { return *guard_; }

  /// Reads the newest state that this instance sees. Every later snapshot includes it.
  StatusOr<GlobalState> ReadGlobalState() const;

  const std::string& id() const { return self_.id; }
  const std::string& az() const { return self_.az; }
  const ClusterConfig& cluster() const { return cluster_; }
  /// Returns the ID of the volume, once OpenReader() has succeeded.
  const Uuid& volume() const { return volume_; }
  /// Returns the certificate of this host, or null unless the cluster has several hosts.
  const TlsIdentity* tls() const { return tls_.get(); }

  /// Returns the epoch and the durable and applied LSNs that this instance currently sees.
  storage::VolumeProgress Progress() const;
  /// Returns the replica lag in microseconds. If the writer's heartbeat is overdue, the result is
  /// at least the time since its last message. Returns 0 if the volume has never had a writer.
  virtual uint64_t LagMicros() const;
  /// Returns the epoch under which this instance was promoted, or epoch 0 if it never was.
  Epoch WriterEpoch() const;
  /// Returns the last time (monotonic, in milliseconds) at which this writer was known to be able
  /// to commit, or 0 on a reader.
  uint64_t ConfirmedMs() const;
  /// Returns true for a writer that has been without its lease for a second.
  bool IsIsolated() const;
  /// Returns the ID of the volume, once Promote() has opened it for writing.
  Uuid WriterVolume() const;
  /// Injects a simulated fault through the VolumeWriter. Does nothing on a reader.
  void Simulate(const storage::VolumeFault& fault);
  /// Breaks the writer's connections to the storage nodes, for fault injection. Does nothing on a
  /// reader.
  void BreakWriterConnections();
  /// Returns null unless this instance reads through read servers.
  RemoteVolume* remote_volume() const { return remote_volume_.get(); }

 protected:
  /// Blocks until this instance can read at `lsn`. Fails if the log is not being applied.
  virtual Status AwaitApplied(Lsn lsn) = 0;
  /// Lets the engine commit through writer(), whose recovered log is readable. After an error, the
  /// engine must no longer use that writer, and the instance remains a reader.
  virtual Status BeginWriting() = 0;

  /// Calls CheckVolumeEngine() for the newest state that this instance sees.
  StatusOr<uint32_t> ReadVersion() const;
  Clock& clock() const { return clock_; }
  storage::VolumeReader& reader() const { return *reader_; }
  storage::QuorumWriter& writer() const { return *writer_; }
  /// Destroys the writer, which reports the outcome of the commits in flight.
  void CloseWriter();

 private:
  storage::VolumeOptions Options() const;
  Status UseVolume(storage::ClusterVolume volume);
  /// Opens the volume for writing, unless its role or its engine forbids that.
  StatusOr<std::unique_ptr<storage::QuorumWriter>> OpenWriter(
      const storage::FailoverCondition* condition);
  /// Returns FailedPrecondition if the newest state that this instance sees is not a primary's.
  Status CheckPrimaryRole() const;

  const ClusterConfig cluster_;
  const InstanceConfig self_;
  Clock& clock_;
  std::unique_ptr<TlsIdentity> tls_;  // Null unless the cluster has several hosts.
  Mutex promoting_;                   // Serializes calls of Promote().
  std::stop_source stopping_;
  SystemRandom random_;
  /// The read path to the volume. Its wrapper lets a simulated replica failure freeze it.
  std::unique_ptr<FrozenReader> reader_;
  Uuid volume_;
  std::unique_ptr<RemoteVolume> remote_volume_;
  storage::BacktrackGuard* guard_ = nullptr;  // Owned by reader_.
  std::unique_ptr<storage::QuorumWriter> writer_;
  std::atomic<bool> writing_{false};
  /// The time of the writer's last heartbeat that LagMicros() has seen, or of the instance's start.
  mutable std::atomic<uint64_t> last_heartbeat_ns_{clock_.MonotonicNanos()};
};

}  // namespace sixfold::instance
