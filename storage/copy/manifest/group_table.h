// Owns the manifest of a writable base store and the protection groups that are open.
//
// A group is opened when it is needed, and is checked against its entry in the manifest then. The
// least recently used groups are closed once more than `open_groups_max` are open. The entries
// answer questions about the whole base store without opening a group.
//
// Invariants:
// 1. There is at most one BaseGroup for each group. A group that is in use is not closed.
// 2. A group is obtained with Write() before it is changed, which pins it in every export, and is
//    passed to Refresh() before it is let go. The entry of a closed group is therefore accurate.
// 3. The applied LSN never decreases, and can be recovered from the files after a crash.
//
// Thread-safe, but only one operation that changes groups or the manifest may run at a time. That
// operation may write different groups from different threads.
#pragma once

#include <atomic>
#include <list>
#include <memory>
#include <unordered_map>
#include <vector>

#include "core/base/mutex.h"
#include "storage/copy/group/base_group.h"
#include "storage/copy/manifest/group_pins.h"
#include "storage/copy/manifest/manifest.h"
#include "storage/copy/manifest/merge_plan.h"
#include "storage/copy/manifest/placement.h"

namespace sixfold::storage {

/// Returns GroupEntry::origin for a group that was created for this volume.
uint64_t OriginOf(std::string_view volume_bytes);
/// Reads a group and updates the fields of `entry` that describe its contents.
Status DescribeGroup(BaseGroup& group, GroupEntry* entry);

/// Summarizes the entries of all groups.
struct GroupTotals {
  Lsn highest;  // The highest applied LSN of any group.
  Lsn floor;    // The highest floor.
  Lsn untrimmed = kMaxLsn;
  uint64_t bytes = 0;
  size_t runs = 0;  // The most sorted runs that any group has.
  uint64_t run_bytes = 0;
  std::optional<size_t> with_rows_beyond_end;    // The index of the first such group.
  std::optional<size_t> with_reclaimable_space;  // The index of the first such group.
  bool may_need_flattening = false;
  UsageByMount usage;
  uint64_t version = 0;  // Changes whenever an entry does.
};

class GroupTable {
 public:
  using Group = StatusOr<std::shared_ptr<BaseGroup>>;

  /// Opens the groups whose entries a crash may have left outdated, or all groups if they fit.
  /// Returns DataLoss if one of them is missing, corrupt or stale.
  static StatusOr<std::shared_ptr<GroupTable>> Open(const BaseOptions& options, Manifest manifest);

  /// Returns the group at `index` in the map. Returns DataLoss if it is missing, corrupt or stale.
  Group Read(size_t index);
  /// Returns the group as Read() does, for a caller that will change it.
  Group Write(size_t index);
  /// Updates the entry of a group after a change, whether or not the change succeeded.
  Status Refresh(BaseGroup& group);
  /// Returns the groups that are open now.
  std::vector<std::shared_ptr<BaseGroup>> OpenGroups() const;
  void SetSpaceLevel(SpaceLevel level);

  /// Returns the LSN up to which every change is in its group.
  Lsn applied() const { return Lsn(applied_.load(std::memory_order_acquire)); }
  /// Returns the LSN up to which the group at `index` is current, without opening it.
  Lsn AppliedLsnOf(size_t index) const;
  GroupMap map() const;
  GroupEntry entry(size_t index) const;
  std::vector<GroupChange> changes() const;
  /// Returns the totals, which are computed again only after a change.
  GroupTotals totals() const;
  /// Calls PlanMerge() with the current entries.
  std::optional<PlannedMerge> NextMerge(double progress,
                                        const std::set<size_t>& skipped = {}) const;
  /// Returns a copy of the manifest with the current entries.
  Manifest manifest() const;

  /// Writes `next`, a changed copy of manifest(), to disk. Install() must follow if it succeeds.
  /// `new_layout` says that the map or the directory of a group has changed.
  Status Store(Manifest* next, bool new_layout);
  /// Switches to a stored manifest, and closes the groups whose directories it no longer names.
  void Install(Manifest next);
  /// Calls Store() and Install().
  Status Commit(Manifest next, bool new_layout = false);
  /// Rewrites the manifest if a failed Store() may have left another layout on disk. It must
  /// succeed before a group is written or a directory is removed.
  Status Settle();
  /// Advances applied() to the lowest LSN that the groups themselves have applied.
  void AdvanceToLowestGroup();

  /// The state that an export starts from.
  struct Export {
    GroupMap map;
    std::vector<GroupChange> changes;
    std::shared_ptr<GroupPins> pins;
  };
  /// Starts an export at applied(). Returns Unavailable if a group is ahead of that.
  StatusOr<Export> BeginExport(bool with_metas);
  /// Returns a group as of the LSN of an export.
  GroupPins::Snapshot ReadExported(const GroupPins& pins, GroupId id);

 private:
  struct OpenGroup {
    std::shared_ptr<BaseGroup> group;
    uint32_t incarnation;
  };
  using OpenList = std::list<OpenGroup>;

  explicit GroupTable(const BaseOptions& options) : options_(options) {}
  Status Inspect(size_t index);
  Group Use(size_t index) ABSL_EXCLUSIVE_LOCKS_REQUIRED(open_mutex_);
  Group OpenFiles(size_t index, const std::string& directory)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(open_mutex_);
  void Configure(BaseGroup& group, size_t index) ABSL_EXCLUSIVE_LOCKS_REQUIRED(open_mutex_);
  void CloseLeastRecentlyUsed() ABSL_EXCLUSIVE_LOCKS_REQUIRED(open_mutex_);
  void ApplyLayout(const Manifest& next) ABSL_EXCLUSIVE_LOCKS_REQUIRED(open_mutex_, mutex_);

  const BaseOptions options_;
  std::atomic<uint64_t> applied_ = 0;
  std::atomic<SpaceLevel> space_level_ = SpaceLevel::kAmple;
  uint64_t sequence_ = 0;   // The sequence of the last attempt to store the manifest.
  bool unsettled_ = false;  // See Settle().

  /// Held while files are opened. It is taken before `mutex_`.
  mutable Mutex open_mutex_;
  GroupMap map_ ABSL_GUARDED_BY(open_mutex_);
  OpenList open_ ABSL_GUARDED_BY(open_mutex_);  // The most recently used group is the first.
  std::unordered_map<uint64_t, OpenList::iterator> open_by_id_ ABSL_GUARDED_BY(open_mutex_);
  std::vector<std::weak_ptr<GroupPins>> exports_ ABSL_GUARDED_BY(open_mutex_);

  mutable Mutex mutex_;
  Manifest manifest_ ABSL_GUARDED_BY(mutex_);
  uint64_t version_ ABSL_GUARDED_BY(mutex_) = 1;
  mutable GroupTotals totals_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::storage
