// Retains log for members (copies of the volume) that are absent or behind, so that they can catch
// up from the log and do not need a new base store.
//
// Once a second the daemon asks its peers for the positions of their copies. A member that does not
// answer keeps its last known position. After a restart of this daemon, a member that has not
// answered yet is assumed to need all the log that is still here.
//
// The backup is treated like a member. It reports its position with PinLog messages. If its log is
// released, its next fetch fails with kRecycled, and it starts a new export.
//
// Each secondary cluster of a global database is treated likewise, and is seeded again if its log
// is released. The limits apply to each separately, so an absent one does not harm the others.
//
// Invariants:
// 1. A copy retains log for a member only while that log is no larger than the configured limit,
//    than a quarter of the copy's disk, and than the space that is still free there. A disk that
//    fills up therefore releases the log before it is full.
// 2. Nothing is retained for a member whose position lies before the start of the log, because it
//    needs a new base store anyway.
//
// Retention is an optimization: durability never depends on it. Nothing here is persistent. Must be
// used only on the home thread, which runs the daemon's event loop.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "core/base/disk/disk.h"
#include "storage/node/disk/copy_slot.h"
#include "storage/stream/peer_links.h"

namespace sixfold::storage {

/// Returns how many bytes of log a copy may retain on a disk with this space (invariant 1).
uint64_t RetentionBudget(uint64_t limit_bytes, const DiskSpace& space);

class LogRetention {
 public:
  /// `limit_bytes` applies to each copy; 0 disables retention. The references outlive this object.
  LogRetention(uint64_t limit_bytes, Disk& disk, PeerLinks& links,
               const std::vector<std::unique_ptr<CopySlot>>& slots)
      : limit_bytes_(limit_bytes), disk_(disk), links_(links), slots_(slots) {}

  /// Retains log for the backup even before it has reported a position.
  void ExpectBackup() { has_backup_ = true; }
  /// Records that the backup needs the log from `from` on.
  void OnBackupPosition(Lsn from);
  /// Replaces the list of secondary clusters. One whose position is not known keeps its last one.
  void OnSecondaryPositions(const PinSecondaries& pins);
  /// Updates CopySlot::slowest_member of each serving copy. Call it before logs are recycled.
  void Tick(uint64_t now_ms);

 private:
  void Poll();
  void UpdatePositions();
  Lsn SlowestRetainedMember(const CopySlot& slot);
  /// Returns the position of the backup if `slot` retains log for it, and otherwise kMaxLsn.
  Lsn RetainedForBackup(const CopySlot& slot);
  /// Returns the lowest position of a secondary for which `slot` retains log, or kMaxLsn.
  Lsn RetainedForSecondaries(const CopySlot& slot);
  /// Logs a warning that the log which `member` needs is no longer retained.
  void ReportReleased(const CopySlot& slot, CopyId member) const;

  const uint64_t limit_bytes_;
  Disk& disk_;
  PeerLinks& links_;
  const std::vector<std::unique_ptr<CopySlot>>& slots_;
  uint64_t next_poll_ms_ = 0;
  std::map<CopyId, Lsn> positions_;              // Each member has the log up to this LSN.
  std::array<uint64_t, 2> budget_bytes_{};       // Indexed by slot.
  std::array<std::set<CopyId>, 2> over_budget_;  // Members whose log is about to be recycled.

  struct BackupPin {
    std::optional<Lsn> position;  // Empty until it is reported or assumed.
    bool over_budget = false;
  };
  bool has_backup_ = false;
  std::array<BackupPin, 2> backup_pins_;  // Indexed by slot.
  /// The position of each secondary by its name, for each slot. It is 0 until it is assumed.
  std::map<std::string, std::array<Lsn, 2>> secondaries_;
};

}  // namespace sixfold::storage
