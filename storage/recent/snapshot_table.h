// The table of the snapshots that are registered in an AZ. It is the file `snapshots` in the recent
// layer's directory in shared memory. Database instances write it, and the storage daemon reads it
// before each checkpoint.
//
// Protocol: a checkpoint publishes its target LSN (ProgressPage::checkpoint_target), issues a
// memory fence, and then reads the slots. A reader publishes its slot, issues a fence, and then
// reads the target. Either the checkpoint sees the slot, or the reader sees that it has registered
// too late. A version that a registered snapshot needs is therefore never discarded.
//
// A slot belongs to one process. Other processes clear it only if its owner, identified by pid and
// start time, is dead.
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

/// The registration of one snapshot.
struct SnapshotSlot {
  std::atomic<uint64_t> pid;  // 0 if the slot is free. It is claimed by compare-and-swap.
  std::atomic<uint64_t> process_start;
  std::atomic<uint64_t> lsn;       // 0 if the slot is claimed but has no snapshot.
  std::atomic<uint64_t> owner;     // The ConnectionId that first took the snapshot.
  std::atomic<uint64_t> since_ns;  // The time of registration (CLOCK_MONOTONIC).
  uint64_t reserved[3];
};
static_assert(sizeof(SnapshotSlot) == 64);

/// One process's mapping of the snapshot table.
class SnapshotTable {
 public:
  static constexpr size_t kSlots = 16384;

  /// Maps the table in `directory`. If it does not exist, it is created if `create` is true.
  /// Otherwise returns Unavailable.
  static StatusOr<SnapshotTable> Open(const std::string& directory, bool create);

  /// Claims a slot and registers a snapshot at `lsn`. The caller must then check the checkpoint
  /// target (see above). Returns ResourceExhausted if all slots are taken.
  StatusOr<SnapshotSlot*> Publish(Lsn lsn, ConnectionId owner, uint64_t now_ns);
  /// Removes the snapshot and frees the slot.
  static void Withdraw(SnapshotSlot* slot);
  /// Removes the snapshot but keeps the slot for Republish().
  static void Empty(SnapshotSlot* slot) { slot->lsn.store(0); }
  /// Registers a snapshot in a slot that this process already owns. The caller must then check the
  /// checkpoint target.
  static void Republish(SnapshotSlot* slot, Lsn lsn, ConnectionId owner, uint64_t now_ns);

  /// Returns true if Collect() would report `slot` with this snapshot. A reader checks this before
  /// it relies on its registration, because corruption may have removed it.
  bool IsRegistered(const SnapshotSlot* slot, Lsn lsn, uint64_t since_ns) const;
  /// Releases the shared memory. Pointers to slots remain valid, but other processes no longer see
  /// their contents.
  void Detach() { mapping_.Detach(); }

  /// A registered snapshot of a live process.
  struct Live {
    Lsn lsn;
    int pid;
    ConnectionId owner;
    uint64_t since_ns;
  };
  /// Returns all registered snapshots by ascending LSN. It also frees the slots of dead processes.
  std::vector<Live> Collect();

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
