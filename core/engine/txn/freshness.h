// Freshness tracks the LSN that a storage::ReadView needs in order to show the last commit to a
// key. It is a fixed array of LSNs, called slots, and each key hashes to one slot. A committing
// transaction updates the slots of its keys before it releases its locks, and another transaction
// reads a key's slot after it has acquired the lock. A view at or above the slot's LSN shows the
// row that the previous lock holder committed.
//
// Different keys may share a slot. A collision only causes an unnecessary renewal of the view.
//
// Threads: all members are thread-safe.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdint>
#include <memory>
#include <string_view>

#include "core/base/check.h"
#include "core/base/checksum.h"
#include "core/base/ids.h"

namespace sixfold::txn {

class Freshness {
 public:
  static constexpr size_t kSlots = 1 << 16;

  /// Returns the slot that `key` hashes to.
  static uint32_t SlotOf(std::string_view key) {
    return static_cast<uint32_t>(Checksum64(key) & (kSlots - 1));
  }

  /// Records that a key in `slot` was changed by a commit at `lsn`.
  void Record(uint32_t slot, Lsn lsn) {
    DCHECK(slot < kSlots);
    Raise((*slots_)[slot], lsn);
  }
  /// Records that any key may have been changed at or below `lsn`.
  void RecordAll(Lsn lsn) {
    RecordOutsideOverlay(lsn);
    Raise(floor_, lsn);
  }
  /// Records that the commit at `lsn` is not in the CommitOverlay. Call this before Record().
  void RecordOutsideOverlay(Lsn lsn) { Raise(outside_overlay_, lsn); }
  /// Returns the LSN that storage must have applied so that it and the CommitOverlay together show
  /// all commits up to `lsn`.
  Lsn RequiredInStorage(Lsn lsn) const {
    return std::min(lsn, Lsn(outside_overlay_.load(std::memory_order_acquire)));
  }
  /// Returns the lowest LSN at which a view shows all recorded changes to the keys in `slot`.
  Lsn RequiredLsn(uint32_t slot) const {
    DCHECK(slot < kSlots);
    const uint64_t slot_lsn = (*slots_)[slot].load(std::memory_order_acquire);
    const uint64_t floor = floor_.load(std::memory_order_acquire);
    return Lsn(slot_lsn > floor ? slot_lsn : floor);
  }

 private:
  static void Raise(std::atomic<uint64_t>& to, Lsn lsn) {
    uint64_t seen = to.load(std::memory_order_relaxed);
    while (seen < lsn.value() &&
           !to.compare_exchange_weak(seen, lsn.value(), std::memory_order_release)) {
    }
  }

  std::unique_ptr<std::array<std::atomic<uint64_t>, kSlots>> slots_ =
      std::make_unique<std::array<std::atomic<uint64_t>, kSlots>>();
  /// The highest LSN passed to RecordAll(). It applies to every slot.
  std::atomic<uint64_t> floor_{0};
  /// The LSN of the last commit that can be read only from storage.
  std::atomic<uint64_t> outside_overlay_{0};
};

}  // namespace sixfold::txn
