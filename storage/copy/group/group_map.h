// Which protection group holds which key. A group is a key range with one LMDB environment per
// copy; ranges are disjoint and cover all keys. File `groups` in the base directory
// (docs/formats/base.md):
//   u32 magic "SFGM", u32 version, u32 count, u64 changes (version 2), then per group u64 id,
//   varint-prefixed first key, then u64 XXH3 of all before.
// It is replaced whole (written beside, fsynced, renamed).
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "storage/log/record.h"

namespace sixfold::storage {

struct GroupRange {
  GroupId id;
  std::string begin;  // "" for the first
  std::string end;    // "" for the last: no end
};

class GroupMap {
 public:
  GroupMap() = default;
  /// Groups cut at `split_keys` (ascending, none empty).
  static GroupMap Cut(const std::vector<std::string>& split_keys);
  static StatusOr<GroupMap> Load(const std::string& base_directory);
  Status Store(const std::string& base_directory) const;
  std::string Encode() const;
  static StatusOr<GroupMap> Decode(std::string_view bytes);

  /// How often it was changed: of two maps of one base the one with more is newer.
  uint64_t changes() const { return changes_; }
  /// A split's group is there and its key inside of it, not at its beginning; or a merge's group is
  /// there and another one before it.
  bool Allows(const GroupChange& change) const;
  /// The map after it.
  GroupMap After(const GroupChange& change) const;
  bool Has(GroupId id) const { return IndexOfGroup(id) < size(); }
  /// size() where there is none.
  size_t IndexOfGroup(GroupId id) const;

  size_t size() const { return groups_.size(); }
  const GroupRange& group(size_t index) const { return groups_[index]; }
  /// Index of the group that holds `key`.
  size_t IndexOf(std::string_view key) const {
    if (groups_.size() == 1) [[likely]]
      return 0;
    return Search(key);
  }

 private:
  size_t Search(std::string_view key) const;
  std::vector<GroupRange> groups_;
  uint64_t changes_ = 0;
};

/// The directory of a group's environment.
std::string GroupDirectory(const std::string& base_directory, GroupId id);

/// Returns the lower of two ends of key ranges. An empty end lies after all keys.
inline std::string_view LowerEnd(std::string_view a, std::string_view b) {
  if (a.empty() || b.empty()) return a.empty() ? b : a;
  return a < b ? a : b;
}

/// Removes a directory with everything in it. A directory that does not exist is not an error.
Status RemoveDirectoryTree(const std::string& directory);

}  // namespace sixfold::storage
