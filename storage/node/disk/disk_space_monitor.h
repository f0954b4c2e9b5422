// Watches the free space on the disks of an AZ's copies, and maintains a reserve on each.
//
// The *room* of a copy is the amount of further log that it can take. It is what remains of the
// free space after the reserve and the pending checkpoint, divided among the copies that share the
// file system, and halved because every byte goes to the log and then to the base store. The writer
// admits a commit only if a write quorum has room for it (client/space_budget.h).
//
// The *reserve* is the file `reserve` in the copy's directory. It is a real file, because other
// programs can fill the disk too. Half of it is released each time that a write of the copy fails
// for lack of space. That provides the space for opening an epoch, for a DROP TABLE, and for the
// checkpoints that free the table's space. The copy has no room until the reserve is restored.
//
// A cluster that *borrows* the disks of another, such as a clone, is full while the owner still has
// room. Its checkpoints stop before they could take the reserve that the owner has released. When a
// table is dropped, it releases its own reserve, and they resume until they have used that much.
//
// The result is stored in CopySlot::space. Must be used only on the home thread, which runs the
// daemon's event loop.
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <vector>

#include "core/base/disk/disk.h"
#include "storage/node/disk/copy_slot.h"
#include "storage/quorum/messages.h"

namespace sixfold::storage {

class DiskSpaceMonitor {
 public:
  /// `disk` and `slots` outlive the monitor. The last two arguments are as in NodeOptions.
  DiskSpaceMonitor(Disk& disk, const std::vector<std::unique_ptr<CopySlot>>& slots,
                   uint64_t segment_bytes, std::array<uint32_t, 2> copies_on_file_system,
                   bool borrows_disks = false);

  /// Measures the disks if that is due, and returns true if it did. `served` is the copy whose base
  /// store the readers use, or null. `last_drop` is the LSN of the newest drop that a base store
  /// may lack, or 0.
  bool Tick(uint64_t now_ms, const CopySlot* served, Lsn last_drop);
  /// Returns true if the disk of `served` is full and the AZ's other copy is the better copy to
  /// read.
  bool ShouldServeSibling(const CopySlot& served) const;
  /// Returns the room of the copies as last measured. An offline copy has no limit.
  SpaceReport Report() const;

 private:
  struct Account {
    uint64_t copies = 1;  // The number of copies that share the file system.
    bool reserve_known = false;
    uint64_t reserve_bytes = 0;
    uint64_t room_bytes = SpaceReport::kUnlimited;
    uint64_t last_failure_ms = 0;  // When a write last failed for lack of space; 0 if none has.
    /// The free space on a borrowed disk before the reserve was released for a drop.
    std::optional<uint64_t> owner_bytes;
  };

  Status Measure(CopySlot& slot, Account& account, uint64_t now_ms, Lsn last_drop);
  Status ProtectOwner(CopySlot& slot, Account& account, uint64_t available_bytes, uint64_t now_ms,
                      Lsn last_drop);
  Status ResizeReserve(const CopySlot& slot, Account& account, uint64_t bytes);
  void SetLevel(CopySlot& slot, SpaceLevel level);
  void UpdateLagging(CopySlot& slot, const CopySlot* served);

  Disk& disk_;
  const std::vector<std::unique_ptr<CopySlot>>& slots_;
  const uint64_t segment_bytes_;
  const bool borrows_disks_;
  std::array<Account, 2> accounts_;  // Indexed by slot.
  uint64_t next_ms_ = 0;
};

/// Returns the free space for each copy that a cluster on borrowed disks admits no commits into.
uint64_t SpaceLeftToOwner(uint64_t segment_bytes);

/// Returns the explanation that the status and the log give for a copy whose disk is full.
std::string DescribeFullDisk(const CopySlot& slot);

}  // namespace sixfold::storage
