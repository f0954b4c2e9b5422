// The change list tells a reader which blocks may differ between two LSNs of the volume.
//
// clang-format off
//   key                              value
//   "~c" <row number, u64>           ranges: file ID | first block | number of blocks (varints)
// clang-format on
//
// Invariants
// 1. Rows are numbered consecutively from 1. The last one is never deleted.
// 2. Each block that a commit changes is in the row that is the last one after that commit, unless
//    its file no longer has a name.
//
// Most commits only append to a log. A row therefore announces a whole range of the log in advance,
// and the commits within that range need no row of their own.
#pragma once

#include <deque>
#include <map>
#include <vector>

#include "storage/files/commit_queue.h"
#include "storage/files/file_rows.h"

namespace sixfold::storage::files {

inline constexpr uint64_t kChangeListRetentionMs = 600'000;

struct BlockRange {
  FileId file;
  uint64_t first = 0;
  uint64_t count = 0;

  bool operator==(const BlockRange&) const = default;
};

/// Holds the last row of the change list at some LSN.
struct ChangeListEnd {
  uint64_t number = 0;  // It is 0 if the list is empty.
  std::vector<BlockRange> ranges;
};

/// Maps files to ranges of their blocks, which may overlap.
using ChangedBlocks = std::map<FileId, std::vector<BlockRange>>;

StatusOr<ChangeListEnd> ReadChangeListEnd(ReadView& view);
/// Returns the blocks that may have changed between the LSN of `earlier` and that of `view`.
/// Returns OutOfRange if the rows have been deleted.
StatusOr<ChangedBlocks> ReadChangesSince(const ChangeListEnd& earlier, ReadView& view);

/// Maintains the change list for the writer. It is not thread-safe.
class ChangeListWriter {
 public:
  static StatusOr<ChangeListWriter> Load(ReadView& view);

  /// Notes a change in the open commit.
  void Add(const FileInfo& file, uint64_t block);
  /// Completes the open commit with a row, if it needs one.
  void AddRow(CommitQueue& commits);
  /// Deletes some of the rows that an earlier call, kChangeListRetentionMs ago, has seen.
  void DeleteOldRows(CommitQueue& commits, uint64_t now_ms);

 private:
  struct Mark {
    uint64_t time_ms;
    uint64_t last_number;
  };

  uint64_t first_number_ = 1;
  uint64_t last_number_ = 0;
  std::vector<BlockRange> open_ranges_;
  BlockRange announced_;  // The range of a log that is in the last row, or in `open_ranges_`.
  std::deque<Mark> marks_;
};

}  // namespace sixfold::storage::files
