// Keeps the protection groups of a base store readable as of one LSN, for an export. A group that
// has not been written since that LSN needs nothing and can stay closed. Any other group is pinned
// by a read transaction that begins before the group is first written.
//
// A pinned group stays open, so the number of pins is limited. Beyond the limit, the export fails.
// Thread-safe.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "core/base/mutex.h"
#include "storage/copy/group/base_group.h"

namespace sixfold::storage {

/// A read transaction on one group. One thread at a time.
struct GroupSnapshot {
  std::unique_ptr<LmdbReadTxn> txn;
  GroupTables tables;
  std::string metas;  // LMDB's meta pages as of `txn`, if the export is for an image.
};

class GroupPins {
 public:
  using Snapshot = StatusOr<std::shared_ptr<GroupSnapshot>>;

  GroupPins(Lsn lsn, bool with_metas, size_t pins_max)
      : lsn_(lsn), with_metas_(with_metas), pins_max_(pins_max) {}

  Lsn lsn() const { return lsn_; }
  /// Begins a read transaction without pinning it. Returns Unavailable if the group has been
  /// written beyond lsn().
  Snapshot Read(const BaseGroup& group) const;
  /// Pins a group, unless it is pinned already or has been released. Returns the errors of Read(),
  /// which Find() repeats.
  Status Pin(const BaseGroup& group);
  /// Declares that every group of the export is pinned, so that Pin() ignores later groups.
  void MarkComplete();
  /// Returns the pin of a group, or nullopt if the group is unchanged and can be read as it is.
  std::optional<Snapshot> Find(GroupId id) const;
  /// Drops the pin of a group that will not be read again.
  void Release(GroupId id);

 private:
  const Lsn lsn_;
  const bool with_metas_;
  const size_t pins_max_;
  mutable Mutex mutex_;
  std::map<GroupId, Snapshot> pinned_ ABSL_GUARDED_BY(mutex_);
  std::set<GroupId> released_ ABSL_GUARDED_BY(mutex_);
  bool complete_ ABSL_GUARDED_BY(mutex_) = false;
  bool overflowed_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace sixfold::storage
