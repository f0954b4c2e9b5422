// FileBlocks reads and changes the contents of the files in the volume, one block at a time.
//
// Invariants
// 1. A file has no block beyond its size, and its last block has zeros there.
// 2. A page of a file of kind kPages or kTable enters a commit only when a write reaches its end.
//    The kernel may split the write of a page, and its first part must not be stored alone.
//
// It is not thread-safe.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "storage/files/block_read.h"
#include "storage/files/change_list.h"
#include "storage/files/commit_queue.h"
#include "storage/files/file_tree.h"

namespace sixfold::storage::files {

class FileBlocks {
 public:
  /// The references must outlive the object.
  FileBlocks(VolumeReader& reader, CommitQueue& commits, ChangeListWriter& changes)
      : reader_(reader), commits_(commits), changes_(changes) {}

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
  void PutBlock(const FileInfo& file, uint64_t block, std::string value);
  /// Returns true if a block of a log is known to have these bytes already.
  bool IsUnchanged(const std::string& key, std::string_view bytes);

  VolumeReader& reader_;
  CommitQueue& commits_;
  ChangeListWriter& changes_;
  /// The keys and bytes of the blocks of a log that were written last, by their place in a page.
  std::pair<std::string, std::string> log_page_[kPageBytes / kLogBlockBytes];
};

}  // namespace sixfold::storage::files
