// Carries out one split or merge of protection groups while checkpoints continue.
//
// - A split copies the rows from the split key onward into a new group.
// - A merge copies all rows of a group into the preceding group, beyond that group's end.
//
// Rows are copied one slice at a time, between checkpoints. Checkpoints write the key range that
// has already been copied to both groups. When everything is copied, the two groups agree on that
// range and the group map can change.
//
// Progress does not survive a crash: the new group is deleted, or the rows beyond a group's end
// are, and copying starts over. A new group is therefore not synced to disk until it is complete.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "storage/copy/group/base_group.h"
#include "storage/copy/group/group_map.h"

namespace sixfold::storage {

/// A split or merge in progress. Its methods must not run concurrently with a checkpoint.
class GroupSplit {
 public:
  /// Starts to split `from`, whose key range is `range`. Creates the new group in `directory`,
  /// replacing anything that is there.
  static StatusOr<std::unique_ptr<GroupSplit>> Split(BaseGroup& from, const GroupRange& range,
                                                     const GroupChange& change,
                                                     const std::string& directory,
                                                     const Uuid& volume, size_t map_bytes);
  /// Starts to merge `from`, whose key range is `range`, into the preceding group `into`. That
  /// group must have no rows beyond its end.
  static std::unique_ptr<GroupSplit> Merge(BaseGroup& from, const GroupRange& range,
                                           BaseGroup& into, const GroupChange& change);

  const GroupChange& change() const { return change_; }
  BaseGroup& into() const { return into_; }
  /// Copies about `bytes` more, and returns the number of bytes copied.
  StatusOr<size_t> Step(size_t bytes);
  /// Returns true if all rows have been copied.
  bool complete() const { return complete_; }
  /// Checkpoints must write the keys in [begin(), copied_end()) to into() as well.
  std::string_view begin() const { return begin_; }
  std::string_view copied_end() const { return complete_ ? end_ : position_; }
  /// Returns true if a checkpoint has reached only one of the two groups.
  bool out_of_sync() const { return into_.applied() != from_.applied(); }
  /// Makes into() durable and readable under the new map. Requires complete(). It can be called
  /// again after a failure.
  Status Seal();

 private:
  GroupSplit(BaseGroup& from, BaseGroup& into, std::string begin, std::string end,
             GroupChange change)
      : from_(from),
        into_(into),
        begin_(std::move(begin)),
        end_(std::move(end)),
        change_(std::move(change)),
        position_(begin_) {}
  StatusOr<size_t> CopySome(size_t bytes);

  BaseGroup& from_;
  BaseGroup& into_;
  std::unique_ptr<BaseGroup> new_group_;  // Owns `into_` in a split. Null in a merge.
  const std::string begin_;               // The start of the key range that is copied.
  const std::string end_;
  const GroupChange change_;
  std::string position_;  // The stored key at which copying resumes.
  bool complete_ = false;
};

}  // namespace sixfold::storage
