// LogOnlyKeeper follows the checkpoints of the three full copies on behalf of this AZ's log-only
// copy, if it has one. The first copy of an AZ is always a full copy. See checkpoint_positions.h
// for the rules. Nothing here is persistent. Must be used only on the home thread.
#pragma once

#include <optional>

#include "storage/node/log_only/checkpoint_positions.h"
#include "storage/node/state/copy_set.h"
#include "storage/stream/peer_links.h"

namespace sixfold::storage {

/// Returns a warning for the operator if the copy in `slot` does not have the `configured` role.
std::optional<std::string> DescribeUnexpectedRole(const CopySlot& slot, CopyRole configured);

class LogOnlyKeeper {
 public:
  /// The references must outlive this object.
  LogOnlyKeeper(const CopySet& copies, PeerLinks& links) : copies_(copies), links_(links) {}

  /// Updates CopySlot::needed_by_full_copies. Call it before logs are recycled.
  void Tick(uint64_t now_ms);
  /// Returns the LSN at which the log of `slot` can begin again, or nullopt if there is none yet.
  std::optional<Lsn> RestartPosition(const CopySlot& slot) const;

 private:
  /// Returns the last known reports of the other five copies.
  std::vector<CopyReport> OtherReports() const;

  const CopySet& copies_;
  PeerLinks& links_;
  CheckpointPositions positions_;
  uint64_t next_poll_ms_ = 0;
};

}  // namespace sixfold::storage
