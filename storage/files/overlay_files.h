// OverlayFiles is the file system of a reader. It shows a snapshot of the volume, and keeps all
// changes in a private overlay of temporary files. Nothing is durable.
//
// A rebase moves the files to a newer snapshot. A file's new base is the file that has the same
// path there.
//
// 1. The blocks in which the two bases are not equivalent become private, with their old bytes.
// 2. The file switches to the new base.
// 3. The private blocks that are equivalent to those of the new base are dropped. A log file
//    that is entirely private stays so. It is short-lived, and step 1 would copy it back if the
//    writer removed it first.
//
// Guarantee: a rebase changes no name and no size, and replaces a block only by an equivalent one.
// This holds after each step, also if the files are changed meanwhile or the rebase fails.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <unordered_map>

#include "storage/files/file_system.h"
#include "storage/files/overlay_file.h"

namespace sixfold::storage::files {

/// Returns true if two complete blocks of a file may replace each other although they differ.
using BlockEquivalence =
    std::function<bool(std::string_view path, std::string_view one, std::string_view other)>;

class OverlayFiles final : public FileSystem {
 public:
  static StatusOr<std::unique_ptr<OverlayFiles>> Load(FileSnapshot snapshot,
                                                      FileSystemOptions options);

  void Sync(Done done) override { done(OkStatus()); }
  void AwaitRoom(Done done) override { done(OkStatus()); }
  /// Also ends a running rebase.
  void Close() override { is_closed_ = true; }

  /// Moves to a later snapshot. Only one thread at a time may call it. After Unavailable, the call
  /// can be repeated with this snapshot or a later one. After OutOfRange, no rebase can succeed.
  Status Rebase(FileSnapshot next, const BlockEquivalence& equivalence);
  /// Returns OutOfRange if the volume has discarded the snapshot, so that reads fail.
  Status CheckSnapshot();
  /// Returns the size of the private blocks.
  uint64_t OverlayBytes();

 private:
  class FileRebase;

  OverlayFiles(FileSystemOptions options, FileTree tree, FileSnapshot snapshot);

  StatusOr<BlockRead> BeginRead(const FileNode& file, uint64_t offset, std::span<char> out) override
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  Status WriteContents(FileNode& file, uint64_t offset, std::string_view bytes) override
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  Status ResizeContents(FileNode& file, uint64_t size) override
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Store(const FileInfo& file) override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Delete(FileNode& file) override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void EndChange() override {}

  /// The snapshot of the last complete rebase. No file has an older one.
  std::shared_ptr<const FileSnapshot> snapshot_ ABSL_GUARDED_BY(mutex_);
  /// Has an entry for each node that is not local, except for the root.
  std::unordered_map<FileId, OverlayFile> files_ ABSL_GUARDED_BY(mutex_);
  std::atomic<bool> is_closed_ = false;
};

}  // namespace sixfold::storage::files
