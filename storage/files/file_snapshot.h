// FileSnapshot gives access to the files of the volume as they were at one LSN, which stays
// readable while the object or a BlockRead from it exists. Thread-safe.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "storage/files/block_read.h"
#include "storage/files/change_list.h"
#include "storage/files/file_tree.h"

namespace sixfold::storage::files {

/// Describes how much of a log file has been written.
struct LogEnd {
  std::string name;
  uint64_t bytes = 0;  // The position after its last byte that is not zero.

  bool operator==(const LogEnd&) const = default;
};

/// Returns the ends of all log files that have contents. Omits files that have been removed but are
/// still open. Its cost grows with the number of files of all kinds.
StatusOr<std::vector<LogEnd>> ReadLogEnds(ReadView& view);
/// Returns those ends for the `limit` files that were created last. If there are fewer, it steps
/// over every block that has been deleted since the last checkpoint.
StatusOr<std::vector<LogEnd>> ReadNewestLogEnds(ReadView& view, size_t limit);

class FileSnapshot {
 public:
  /// Registers the newest LSN that `reader` has applied. `reader` must outlive the result.
  static StatusOr<FileSnapshot> Take(VolumeReader& reader);

  const FileSystemState& state() const { return state_; }
  /// Returns OutOfRange if the volume has discarded the snapshot.
  StatusOr<std::unique_ptr<ReadView>> OpenView() const { return reader_->OpenView(hold_->lsn()); }
  StatusOr<FileTree> LoadTree() const;
  BlockRead BeginRead(const FileInfo& file) const { return {*reader_, hold_, file}; }
  /// Returns the blocks that may differ from those of an earlier snapshot, or OutOfRange if that
  /// one is too old.
  StatusOr<ChangedBlocks> ChangesSince(const FileSnapshot& earlier) const;

 private:
  FileSnapshot() = default;

  VolumeReader* reader_ = nullptr;
  std::shared_ptr<const SnapshotHold> hold_;
  FileSystemState state_;
  std::shared_ptr<const ChangeListEnd> change_list_end_;
};

}  // namespace sixfold::storage::files
