// The manifest describes a base store: its protection groups, where each of them is stored, and how
// far they have been checkpointed. It is the file `manifest` in the directory of the base store
// (docs/internals/formats/base.md), and is replaced atomically.
//
// Invariants:
// 1. Every change up to `clean_through` is in its group. A group whose own state has applied at
//    least its `written` LSN is therefore current up to `clean_through`. A group that has applied
//    less is a stale file.
// 2. A group's directory is complete and durable before a manifest names it, and is removed only
//    after a durable manifest has ceased to name it. A directory is never named again after that.
// 3. A logged split or merge is in `changes` before any group is checkpointed beyond its record. It
//    leaves the list in the same write that changes the map.
// 4. If `marks_writes` is set, a group can be ahead of `clean_through` only if its entry says so or
//    is marked `writing`. The other groups then need not be opened after a crash.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "storage/copy/group/group_map.h"
#include "storage/copy/manifest/base_options.h"
#include "storage/copy/runs/run_list.h"

namespace sixfold::storage {

/// The place of one group, and what must be known about it while it is closed. The fields from
/// `floor` on are hints that a crash may leave outdated.
struct GroupEntry {
  MountLabel mount = kHomeMount;
  uint32_t incarnation = 0;  // Counts how often the group has been switched to a new directory.
  /// A hash of the volume that the group's own state names, or 0 if it is not known. In a clone,
  /// that volume is an ancestor.
  uint64_t origin = 0;
  Lsn written;           // The applied LSN in the group's own state.
  bool writing = false;  // A checkpoint may have written the group beyond `written`.

  Lsn floor;
  Lsn untrimmed = kMaxLsn;  // See BaseGroup::untrimmed().
  uint64_t bytes = 0;
  uint64_t history_bytes = 0;  // The part of `bytes` that is not current rows.
  bool has_rows_beyond_end = false;
  bool has_reclaimable_space = false;
  bool has_layers = false;         // The group has frozen layers (storage/lmdb/frozen_layers.h).
  uint64_t unreachable_bytes = 0;  // See CountUnreachableBytes().
  /// The file stores only whether there are runs. The statistics are known once the group has been
  /// opened for a change.
  RunSummary runs;

  bool may_need_flattening() const { return has_layers || unreachable_bytes > bytes / 2; }
  bool operator==(const GroupEntry&) const = default;
};

struct Manifest {
  Uuid volume;
  /// Counts the writes of the file. It is 0 if the base store has the files of an older release.
  uint64_t sequence = 0;
  uint64_t layout = 0;  // The `sequence` at which the map or the directory of a group last changed.
  Lsn clean_through;
  /// Snapshots below this LSN can read only the groups that have not been written since.
  Lsn floor;
  bool marks_writes = false;
  GroupMap map;
  std::vector<GroupEntry> groups;    // In the order of the map.
  std::vector<GroupChange> changes;  // The pending splits and merges, in log order.
  /// The directory of each mount that holds groups, other than kHomeMount. Readers rely on it.
  std::map<MountLabel, std::string> mounts;

  /// Reads the manifest, or else the files `groups` and `splits` of an older release. Returns
  /// NotFound if there is neither, and DataLoss if a file is corrupt.
  static StatusOr<Manifest> Load(const std::string& base_directory);
  /// Replaces the file atomically and durably.
  Status Store(const std::string& base_directory) const;
  std::string Encode() const;
  /// Parses the result of Encode(). Returns DataLoss if the bytes are corrupt.
  static StatusOr<Manifest> Decode(std::string_view bytes);

  /// Returns the directory of the group at `index` in the map.
  std::string DirectoryOf(const std::string& base_directory, size_t index) const;
  /// Sets `mounts` to those that the groups use, with the directories that `present` gives them.
  /// Returns Unavailable if a group is on a mount that is not present.
  Status ResolveMounts(const std::vector<DataMount>& present);
};

/// Returns the directory of one incarnation of a group under the directory of its mount.
std::string GroupDirectory(const std::string& parent, GroupId id, uint32_t incarnation);
/// Returns the directory under which a base store keeps its groups on `mount`.
std::string MountDirectory(const BaseOptions& options, const DataMount& mount);
/// Removes the files that the manifest has replaced.
Status RemoveLegacyMapFiles(const std::string& base_directory);

}  // namespace sixfold::storage
