// The table of the MVCC read snapshots that are in use in one AZ. A snapshot is the LSN at which a
// statement or transaction reads. Registering it here makes checkpoints retain the old row versions
// that it sees.
//
// The table is an array of slots, each of which holds one snapshot. It is the file `snapshots` in
// the AZ's shared memory directory (recent_layer.h). Database instances write it, and the storage
// daemon reads it before each checkpoint.
//
// A registration can race with a checkpoint, so each side writes before it reads:
// - The daemon stores the LSN up to which it will checkpoint (ProgressPage::checkpoint_target),
//   issues a memory fence, and then reads the slots.
// - An instance fills its slot, issues a fence, and then reads the checkpoint target.
//
// Either the daemon sees the slot, or the instance sees that the target is above its snapshot and
// abandons the registration. A row version that a registered snapshot needs is therefore never
// discarded.
//
// A slot belongs to the process that claimed it, which is identified by its pid and start time.
// Other processes free the slot only if that process is dead.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "storage/recent/progress_page.h"

namespace sixfold::storage {

/// One entry of the table.
struct SnapshotSlot {
  std::atomic<uint64_t> pid;  // 0 if the slot is free. It is claimed by compare-and-swap.
  /// The ProcessStartTime() of `pid`.
  std::atomic<uint64_t> process_start;
  std::atomic<uint64_t> lsn;       // 0 if the slot is claimed but has no snapshot.
  std::atomic<uint64_t> owner;     // The id of the client connection that first took the snapshot.
  std::atomic<uint64_t> since_ns;  // The time of registration (CLOCK_MONOTONIC).
  uint64_t reserved[3];
};
static_assert(sizeof(SnapshotSlot) == 64);

/// One process's mapping of the snapshot table.
class SnapshotTable {
 public:
  static constexpr size_t kSlots = 16384;

  /// Maps the table in `directory`. A missing table is created if `create` is true, and causes
  /// Unavailable if it is false.
  static StatusOr<SnapshotTable> Open(const std::string& directory, bool create);

  /// Claims a slot and registers a snapshot at `lsn` for the client connection `owner`. The caller
  /// must then check that the checkpoint target is not above `lsn`. Returns ResourceExhausted if
  /// all slots are taken.
  StatusOr<SnapshotSlot*> Publish(Lsn lsn, ConnectionId owner, uint64_t now_ns);
  /// Removes the snapshot and frees the slot.
  static void Withdraw(SnapshotSlot* slot);
  /// Removes the snapshot but keeps the slot for Republish().
  static void ClearSnapshot(SnapshotSlot* slot) { slot->lsn.store(0); }
  /// Registers a snapshot in a slot that this process has already claimed. The caller must then
  /// check the checkpoint target, as after Publish().
  static void Republish(SnapshotSlot* slot, Lsn lsn, ConnectionId owner, uint64_t now_ns);

  /// Returns true if `slot` still holds the snapshot that this process registered at the time
  /// `since_ns`. Any process can overwrite shared memory by accident, and checkpoints would then
  /// ignore the snapshot. An instance therefore calls this before it relies on a registration.
  bool IsRegistered(const SnapshotSlot* slot, Lsn lsn, uint64_t since_ns) const;
  /// Releases the shared memory, and maps private zero-filled memory at the same address. Pointers
  /// to slots can therefore still be dereferenced, but the slots are no longer part of the shared
  /// table.
  void Detach() { mapping_.Detach(); }

  /// A registered snapshot of a live process.
  struct LiveSnapshot {
    Lsn lsn;
    int pid;
    ConnectionId owner;
    uint64_t since_ns;
  };
  /// Returns all registered snapshots by ascending LSN. It also frees the slots of dead processes.
  std::vector<LiveSnapshot> Collect();

 private:
  struct Header {
    std::atomic<uint64_t> used;  // The number of slots ever used. Scans stop there.
    uint64_t reserved[7];
  };
  static_assert(sizeof(Header) == 64);

  explicit SnapshotTable(SharedMapping mapping) : mapping_(std::move(mapping)) {}
  Header& header() const { return *static_cast<Header*>(mapping_.data()); }
  SnapshotSlot* slots() const { return reinterpret_cast<SnapshotSlot*>(&header() + 1); }

  SharedMapping mapping_;
  uint64_t own_pid_ = 0;
  uint64_t own_start_ = 0;
};

}  // namespace sixfold::storage
