// Watches the sizes of the protection groups (key ranges) in the base store that this AZ's
// instances read. A group that has outgrown the limit is split into parts of half the limit. A
// group that is almost empty is merged into its predecessor, so that its files can be removed.
//
// The daemon only asks the writer to log these changes. Every copy carries them out when its
// checkpoint reaches the log record. If a second daemon requests the same change, the writer
// ignores it, because the request names an LSN from before the change.
//
// A base store that holds only some ranges has groups of its own, and changes them without the log.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "storage/node/checkpoint/checkpoint_thread.h"
#include "storage/node/disk/copy_slot.h"
#include "storage/quorum/messages.h"

namespace sixfold::storage {

/// Returns the indexes of the groups to merge into their predecessors, given the size in bytes of
/// every group. The thresholds are far below the size of the groups that a split produces.
std::vector<size_t> GroupsToMerge(const std::vector<uint64_t>& bytes, uint64_t limit_bytes);

class GroupGrowth {
 public:
  using RequestCallback = std::function<void(const GroupChangeRequest&)>;

  /// `limit_bytes` is the size above which a group is split. `request` sends a request to the
  /// writer.
  GroupGrowth(CheckpointThread& thread, uint64_t limit_bytes, RequestCallback request)
      : thread_(thread), limit_bytes_(limit_bytes), request_(std::move(request)) {}

  /// Checks the groups of `served`, at most once a second. `served` is null if no copy is served.
  void Tick(const CopySlot* served, uint64_t now_ms);

 private:
  /// Identifies the sizes of the groups of one base store at one time.
  struct Checked {
    const BaseStore* base = nullptr;
    Lsn applied;
    uint64_t version = 0;
    bool operator==(const Checked&) const = default;
  };

  void CheckGroups(BaseStore& base);
  void PlanSplits(BaseStore& base, const std::vector<uint64_t>& bytes);
  void RequestChanges(Lsn known, std::vector<GroupChangeRequest::Change> changes);

  CheckpointThread& thread_;
  const uint64_t limit_bytes_;
  RequestCallback request_;
  uint64_t last_check_ms_ = 0;
  Checked settled_;  // The last sizes that called for no change.
};

}  // namespace sixfold::storage
