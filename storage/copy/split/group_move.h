// Copies one protection group to a new directory while checkpoints continue, so that the base store
// can switch to it.
//
//   copying --> verifying --> complete
//
// Rows and their history are copied one slice at a time, as in a split (group_split.h). Checkpoints
// write the range that has been copied to both groups, which keeps the copy current. The rows of
// the copy are then read back and compared with those of the source, again in slices.
//
// The source is only read, so its disk may be full. Progress does not survive a crash: no manifest
// names the new directory yet, and it is removed. Methods must not run concurrently with a
// checkpoint.
#pragma once

#include <memory>
#include <string>

#include "storage/copy/split/group_split.h"

namespace sixfold::storage {

class GroupMove {
 public:
  /// Starts to copy `from`, whose key range is `range`, into `directory`.
  static StatusOr<std::unique_ptr<GroupMove>> Begin(std::shared_ptr<BaseGroup> from,
                                                    const GroupRange& range,
                                                    const std::string& directory,
                                                    const Uuid& volume, size_t map_bytes);

  BaseGroup& from() const { return *from_; }
  /// Returns the copy in progress, whose target checkpoints must write as well.
  const GroupSplit& copy() const { return *copy_; }
  /// Copies or verifies about `bytes` more, and returns the number of bytes processed. Returns
  /// DataLoss if the copy differs from the source.
  StatusOr<size_t> Step(size_t bytes);
  bool complete() const { return verified_; }
  /// Makes the copy durable. Requires complete().
  Status Seal() { return copy_->Seal(); }

 private:
  GroupMove(std::shared_ptr<BaseGroup> from, const GroupRange& range)
      : from_(std::move(from)), position_(range.begin), end_(range.end) {}
  StatusOr<size_t> VerifySome(size_t bytes);

  const std::shared_ptr<BaseGroup> from_;
  std::unique_ptr<GroupSplit> copy_;
  std::string position_;  // The key at which verification resumes.
  const std::string end_;
  bool verified_ = false;
};

}  // namespace sixfold::storage
