// VolumeReader over the shared memory of the AZs that are on this host: its own first, and another
// one while its own stalls.
//
// It moves to another AZ when its own has not heard of the writer for 0.2 s longer than the other,
// or lags by 0.2 s more. It never moves to one that is behind what it announced, so what was seen
// stays seen; and it moves home when home has caught up. Snapshots are registered in every AZ of
// the host, so they survive a move.
//
// A single view goes to another AZ if that has reached its LSN and the current one has not. The
// catalog LSN then covers that AZ too, so that definitions are never older than the rows.
//
// A daemon that cannot trust its shared memory starts in a new directory. The reader looks for that
// ten times a second, and registers its snapshots there again.
//
// Threads: everything but ReadViews is thread-safe. A ReadView belongs to one thread at a time.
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
#include "storage/client/volume.h"

namespace sixfold::storage {

class MappedVolumeReader final : public VolumeReader {
 public:
  /// Reads in the given AZs, of which the first is its own. Unavailable while none can be opened;
  /// missing ones are tried again later.
  static StatusOr<std::unique_ptr<MappedVolumeReader>> OpenAzs(
      const std::vector<SharedMemoryDirectories>& azs, const Clock& clock);
  /// Works like OpenAzs() for recent layers whose directories have fixed names.
  static StatusOr<std::unique_ptr<MappedVolumeReader>> Open(
      const std::vector<std::string>& directories, const Clock& clock);
  ~MappedVolumeReader() override;

  VolumeProgress Progress() const override;
  bool WaitApplied(Lsn lsn, uint64_t timeout_us) override;
  StatusOr<std::unique_ptr<ReadView>> OpenView(Lsn lsn) override;
  StatusOr<VolumeSize> Size() override;
  StatusOr<std::unique_ptr<SnapshotHold>> Hold(Lsn lsn, ConnectionId owner) override;

  // For ReadViews and SnapshotHolds.
  /// The AZ to read `lsn` in: the current one, or one that has reached it and still keeps it. Null:
  /// none has reached it.
  AzMaps* AzFor(Lsn lsn) const;
  void Drop(Lsn lsn);
  /// A read in this AZ failed with `status`: damaged or missing data send later reads to another AZ
  /// for a while, where one has all that was announced.
  void NoteFailure(const AzMaps& az, const Status& status) const;

 private:
  StatusOr<VolumeSize> SizeNow();
  struct Az {
    StatusOr<std::unique_ptr<AzMaps>> OpenMaps() const;

    std::string name;
    std::function<std::vector<std::string>()> list_directories;
    std::atomic<AzMaps*> maps = nullptr;  // null: not open yet
    std::atomic<uint64_t> shunned_until_ns = 0;
  };
  struct Held {
    ConnectionId owner;
    size_t holders;
  };

  explicit MappedVolumeReader(const Clock& clock) : clock_(clock) {}
  AzMaps& current() const { return *azs_[current_.load(std::memory_order_acquire)]->maps.load(); }
  /// Leaves an AZ that went silent or lags, and goes home; cheap while all is well.
  void Reconsider() const;
  /// Opens the AZs that are missing or have new shared memory, and releases what is stale.
  void RefreshMaps() const;
  Status Attach(Az& az, uint64_t now_ns) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  Status AttachAll();
  /// A host that is short of processors makes reads move all the time: that is told once a minute.
  bool IsNews(std::atomic<uint64_t>* next_told_ns) const;

  const Clock& clock_;
  std::vector<std::unique_ptr<Az>> azs_;
  mutable std::atomic<size_t> current_ = 0;
  mutable std::atomic<uint64_t> shown_applied_ = 0;  // the most that Progress has told
  mutable std::atomic<uint64_t> shown_durable_ = 0;
  mutable std::atomic<uint64_t> shown_catalog_ = 0;  // also of every AZ that AzFor has returned
  mutable std::atomic<uint64_t> next_try_ns_ = 0;    // of RefreshMaps()
  mutable std::atomic<uint64_t> next_told_away_ns_ = 0;
  mutable std::atomic<uint64_t> next_told_home_ns_ = 0;

  mutable Mutex mutex_;
  // The current maps of every AZ, and the retired ones, to which threads may still point.
  mutable std::vector<std::unique_ptr<AzMaps>> owned_maps_ ABSL_GUARDED_BY(mutex_);
  std::map<Lsn, Held> held_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::storage
