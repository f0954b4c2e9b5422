// Gives the protection groups of a base store new directories: by moving them to another mount, or
// by switching to directories that the caller has built.
//
//   plan --> copy and verify (group_move.h) --> switch the manifest --> remove the source
//
// The write of the manifest is the only step that takes effect. After a crash, the directory that
// the manifest does not name is obsolete, whether it is the source or the copy. An old directory is
// never written again, so a reader that still uses it reads correctly until it needs a later LSN.
// It then loads the new manifest (base_reader.h).
//
// A failure of the destination abandons the move and does not affect the base store. At most one
// move is in progress. Unless they say otherwise, methods must not run concurrently with each other
// or with any other change of the base store.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "storage/copy/manifest/group_table.h"
#include "storage/copy/manifest/obsolete_directories.h"
#include "storage/copy/split/group_move.h"

namespace sixfold::storage {

/// Fills the empty directory `to` with a group that has the same contents as the one in `from`, and
/// syncs its files.
using GroupBuilder = std::function<Status(const std::string& from, const std::string& to)>;

struct MoveStep {
  size_t bytes = 0;       // The bytes that were copied or verified.
  bool switched = false;  // A move has finished, so readers should reopen the base store.
  bool idle = false;      // No move is in progress, and none is needed or possible.
};

class GroupMover {
 public:
  /// The references must outlive this object.
  GroupMover(const BaseOptions& options, GroupTable& groups, ObsoleteDirectories& obsolete)
      : options_(options), groups_(groups), obsolete_(obsolete), mounts_(options.mounts) {}

  /// Replaces the list of mounts. A mount that holds groups must stay in it. Any thread.
  void SetMounts(std::vector<DataMount> mounts);
  /// Returns the list of mounts. Any thread.
  std::vector<DataMount> mounts() const;
  /// Creates the empty directory of a group. Returns NotFound if its mount is not listed.
  StatusOr<std::string> MakeDirectory(GroupId id, const GroupEntry& entry);

  /// Starts to move a group, and abandons any other move. `to` may be the group's present mount,
  /// which rewrites the group.
  Status Begin(GroupId id, MountLabel to);
  /// Advances the move by about `bytes`. If there is none, it starts the next one that
  /// PlanMove() proposes. An error abandons the move.
  StatusOr<MoveStep> Step(size_t bytes);
  /// Abandons the move, if there is one.
  void Abort();
  /// Returns the move in progress, or null.
  GroupMove* move() const { return move_.get(); }
  /// Returns the destination of the move in progress. Any thread.
  std::optional<MountLabel> destination() const;

  /// Switches all of these groups, or none, to new directories on the same mounts.
  Status Switch(const std::vector<GroupId>& ids, const GroupBuilder& build);

 private:
  StatusOr<MoveStep> Advance(size_t bytes);
  Status Finish();
  Status BuildReplacement(size_t index, const GroupBuilder& build, Manifest* next,
                          std::vector<std::string>* made);
  /// Stores a manifest in which the groups at `indexes` have new directories.
  Status CommitSwitch(Manifest next, const std::vector<size_t>& indexes);

  const BaseOptions& options_;
  GroupTable& groups_;
  ObsoleteDirectories& obsolete_;
  std::unique_ptr<GroupMove> move_;
  std::string directory_;  // The directory that `move_` fills.

  mutable Mutex mutex_;
  std::vector<DataMount> mounts_ ABSL_GUARDED_BY(mutex_);
  std::optional<MountLabel> destination_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::storage
