// OverlayFile holds the contents of one file of a reader. A block is, in this order:
//
// 1. private, if the reader has stored it in the local file with the same ID;
// 2. that of the base, a file of a snapshot, if its number is below the base's limit;
// 3. zeros.
//
// Invariant: no block beyond the file's size is private or below a limit, and the last block has
// zeros there.
//
// It is not thread-safe. Errors are those of FileSystem.
#pragma once

#include <absl/container/btree_set.h>

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "storage/files/file_snapshot.h"
#include "storage/files/local_files.h"

namespace sixfold::storage::files {

struct BaseFile {
  std::shared_ptr<const FileSnapshot> snapshot;  // It is null if there is no base.
  FileId id;
  uint64_t limit = 0;  // In blocks.
};

class OverlayFile {
 public:
  /// `local` and `file` must outlive the object, which updates the size in `file`.
  OverlayFile(const LocalFiles& local, FileInfo& file, BaseFile base)
      : local_(local), file_(file), base_(std::move(base)) {}
  OverlayFile(const OverlayFile&) = delete;

  StatusOr<BlockRead> BeginRead(uint64_t offset, std::span<char> out) const;
  StatusOr<std::string> ReadBlock(uint64_t block) const;
  Status Write(uint64_t offset, std::string_view bytes);
  Status Resize(uint64_t size);
  /// Removes the local file. The object must not be used afterward.
  void Delete() { local_.Remove(file_.id); }

  const FileInfo& info() const { return file_; }
  const BaseFile& base() const { return base_; }
  const absl::btree_set<uint64_t>& private_blocks() const { return private_; }

  /// Announces the next base. Resize() lowers its limit too.
  void BeginRebase(BaseFile next);
  const BaseFile& next_base() const { return next_; }
  void FinishRebase() { base_ = std::exchange(next_, {}); }
  /// Makes a block private, with these bytes.
  Status Keep(uint64_t block, std::string_view bytes);
  /// Lets the base supply these blocks again. They must be in ascending order.
  void Drop(std::span<const uint64_t> blocks);

 private:
  Status MakePrivate(uint64_t block);
  Status WriteLocal(uint64_t offset, std::string_view bytes);

  const LocalFiles& local_;
  FileInfo& file_;
  BaseFile base_;
  BaseFile next_;
  absl::btree_set<uint64_t> private_;
  bool has_local_file_ = false;
};

/// Starts a read of a base whose file is of the given kind.
BlockRead BeginBaseRead(const BaseFile& base, FileKind kind);

}  // namespace sixfold::storage::files
