// Implements VolumeReader on the shared memory of the AZs on this host. In this file, "the reader"
// is that object and not a read-only instance. It prefers the instance's own AZ, called its home,
// and uses another one while the home AZ is stalled.
//
// The reader switches to another AZ if that AZ's last heartbeat from the writer is at least 0.2
// seconds newer, or if its lag is at least 0.2 seconds lower. It never switches to an AZ that is
// behind the current one, so a commit that was visible stays visible. It returns home once the home
// AZ has caught up. Snapshots are registered in every AZ of the host, so they survive a switch.
//
// A single view uses another AZ if that AZ has applied the view's LSN and the current one has not.
// The reported catalog LSN then covers that AZ too, so that definitions are never older than rows.
//
// A storage daemon that cannot trust its shared memory starts again in a new directory. The reader
// checks for this ten times per second, and registers its snapshots there again.
//
// The reader is thread-safe. Each ReadView must be used by one thread at a time.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/disk/shared_memory_directories.h"
#include "core/base/mutex.h"
#include "storage/client/az_maps.h"
#include "storage/client/mapped_volume_history.h"
#include "storage/client/volume.h"

namespace sixfold::storage {

/// A VolumeReader that chooses among the AZs on this host.
class MappedVolumeReader final : public VolumeReader {
 public:
  /// Opens a reader on `azs`, the first of which is the home AZ. Fails with the home AZ's error,
  /// normally Unavailable, if none of them can be opened. AZs that cannot be opened now are retried
  /// later.
  static StatusOr<std::unique_ptr<MappedVolumeReader>> OpenAzs(
      const std::vector<SharedMemoryDirectories>& azs, const Clock& clock,
      size_t open_groups_max = BaseReader::kOpenGroupsMax);
  /// Works like OpenAzs() for the AZs of `options` that are on this host.
  static StatusOr<std::unique_ptr<MappedVolumeReader>> OpenOnThisHost(const VolumeOptions& options);
  /// Works like OpenAzs() for recent layers whose directories have fixed names.
  static StatusOr<std::unique_ptr<MappedVolumeReader>> Open(
      const std::vector<std::string>& directories, const Clock& clock);
  ~MappedVolumeReader() override;

  VolumeProgress Progress() const override;
  /// Once this has returned true, Progress() reports at least `lsn` as applied.
  bool WaitApplied(Lsn lsn, uint64_t timeout_us) override;
  StatusOr<std::unique_ptr<ReadView>> OpenView(Lsn lsn) override;
  StatusOr<VolumeSize> Size() override;
  StatusOr<std::unique_ptr<SnapshotHold>> Hold(Lsn lsn, ConnectionId owner) override;
  VolumeHistory* history() override { return &history_; }
  /// Returns the ID of the volume.
  Uuid volume() const;

  // The following functions are for ReadViews and SnapshotHolds.

  /// Returns the AZ in which to read at `lsn`: the current AZ if possible, otherwise another one
  /// that has applied `lsn`, preferably one that still retains its row versions. Returns null if no
  /// AZ has applied it.
  AzMaps* AzFor(Lsn lsn) const;
  /// Returns the AZ with this name, or null if it is not open.
  AzMaps* AzNamed(std::string_view name) const;
  /// Returns the open AZs, starting with the current one.
  std::vector<AzMaps*> Azs() const;
  /// Releases one hold on the snapshot at `lsn`. The last release unregisters the snapshot.
  void Drop(Lsn lsn);
  /// Records that a read in `az` failed with `status`. If the data was corrupt or unavailable,
  /// later reads use another AZ for a while, provided that one is not behind `az`.
  void RecordFailure(const AzMaps& az, const Status& status) const;

 private:
  StatusOr<VolumeSize> MeasureSize();
  struct Az {
    StatusOr<std::unique_ptr<AzMaps>> OpenMaps() const;

    std::string name;
    size_t open_groups_max = BaseReader::kOpenGroupsMax;
    std::function<std::vector<std::string>()> list_directories;
    std::atomic<AzMaps*> maps = nullptr;  // Null until the AZ has been opened.
    /// The AZ is avoided until then, after a failed read.
    std::atomic<uint64_t> avoid_until_ns = 0;
  };
  /// A registered snapshot.
  struct Held {
    /// The connection that first requested it.
    ConnectionId owner;
    /// The number of its SnapshotHolds.
    size_t holders;
  };

  explicit MappedVolumeReader(const Clock& clock) : clock_(clock) {}
  AzMaps& current() const { return *azs_[current_.load(std::memory_order_acquire)]->maps.load(); }
  /// Switches away from an AZ that has lost contact with the writer or lags, and switches back home
  /// when possible. It is cheap while the home AZ is healthy.
  void ReselectAz() const;
  /// Opens the AZs that are not open yet or have new shared memory, and releases stale maps.
  void RefreshMaps(uint64_t now_ns) const;
  /// Maps the current shared memory of `az`, and registers this process's snapshots in it.
  Status Attach(Az& az, uint64_t now_ns) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  Status AttachAll();
  /// Returns true at most once per minute for each `next_log_ns`. This limits logging on a host
  /// that is short of CPU time, where reads switch between AZs constantly.
  bool ShouldLog(std::atomic<uint64_t>* next_log_ns) const;

  const Clock& clock_;
  MappedVolumeHistory history_{*this};
  std::vector<std::unique_ptr<Az>> azs_;
  mutable std::atomic<size_t> current_ = 0;
  /// The highest value that Progress() has returned.
  mutable std::atomic<uint64_t> reported_applied_ = 0;
  mutable std::atomic<uint64_t> reported_durable_ = 0;
  /// Also covers every AZ that AzFor() has returned.
  mutable std::atomic<uint64_t> reported_catalog_ = 0;
  mutable std::atomic<uint64_t> next_try_ns_ = 0;  // The time at which RefreshMaps() is due again.
  mutable std::atomic<uint64_t> next_away_log_ns_ = 0;
  mutable std::atomic<uint64_t> next_home_log_ns_ = 0;

  mutable Mutex mutex_;
  // The current maps of every AZ, and the retired ones, to which threads may still point.
  mutable std::vector<std::unique_ptr<AzMaps>> owned_maps_ ABSL_GUARDED_BY(mutex_);
  std::map<Lsn, Held> held_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::storage
