// FileBlocks reads and changes the contents of the files in the volume, one block at a time.
//
// Invariants
// 1. A file has no block beyond its size, and its last block has zeros there.
// 2. A page of a file of kind kPages or kTable enters a commit only when a write reaches its end.
//    The kernel may split the write of a page, and its first part must not be stored alone.
//
// It is not thread-safe, except for BlockRead::Finish().
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/files/commit_queue.h"
#include "storage/files/file_tree.h"

namespace sixfold::storage::files {

/// Holds the blocks of a read that were not in memory. They are fetched separately, so that a slow
/// disk does not delay other callers.
class BlockRead {
 public:
  /// Copies the blocks from the volume. Returns Unavailable or DataLoss if it cannot be read.
  Status Finish(VolumeReader& reader) const;

 private:
  friend class FileBlocks;

  struct Part {
    size_t skipped_bytes;  // The bytes of the block that precede `out`.
    std::span<char> out;
  };

  Status CopyFrom(ReadView& view) const;

  size_t block_bytes_ = 0;
  std::vector<std::string> keys_;
  std::vector<Part> parts_;  // One for each key.
};

class FileBlocks {
 public:
  /// The references must outlive the object.
  FileBlocks(VolumeReader& reader, CommitQueue& commits) : reader_(reader), commits_(commits) {}

  /// Copies what is in memory to `out`, and returns the rest of the read.
  BlockRead BeginRead(const FileNode& file, uint64_t offset, std::span<char> out) const;
  /// Writes the bytes and updates the size in `file`. Fails, without any change, if a block that is
  /// written in part cannot be read.
  Status Write(FileNode& file, uint64_t offset, std::string_view bytes);
  /// Deletes the blocks beyond `size`, and sets it in `file`. Fails as Write() does.
  Status Resize(FileNode& file, uint64_t size);

 private:
  StatusOr<std::string> ReadBlock(const FileNode& file, uint64_t block) const;
  /// Stores a block, of which a write has covered the bytes before the offset `end` of the file.
  void WriteBlock(FileNode& file, uint64_t block, std::string_view bytes, uint64_t end);
  /// Returns true if a block of a log is known to have these bytes already.
  bool IsUnchanged(const std::string& key, std::string_view bytes);

  VolumeReader& reader_;
  CommitQueue& commits_;
  /// The keys and bytes of the blocks of a log that were written last, by their place in a page.
  std::pair<std::string, std::string> log_page_[kPageBytes / kLogBlockBytes];
};

}  // namespace sixfold::storage::files
