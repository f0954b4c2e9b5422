// VolumeFiles is the file system of the writer. Its files and directories are rows of the volume.
//
// Guarantees
// 1. At every LSN, the volume holds the result of the changes up to some point, in the order of the
//    calls. No call is stored in part. The exception is that a write which ends inside a page of a
//    file of kind kPages or kTable takes effect there only when a later write completes the page.
// 2. When Sync() succeeds, all earlier changes are durable.
// 3. Once a commit has failed, no Sync() is answered, because it may or may not be durable. The
//    owner must end the users of the files, and then call Close().
// 4. A commit that changes blocks also adds them to the change list (change_list.h).
#pragma once

#include <memory>

#include "storage/files/file_blocks.h"
#include "storage/files/file_system.h"

namespace sixfold::storage::files {

struct VolumeFilesOptions {
  FileSystemOptions files;
  /// Receives the cause of the first failed commit, on any thread. It must not block.
  Done on_failure;
  CommitLimits limits;
};

class VolumeFiles final : public FileSystem {
 public:
  /// Reads the directory tree, and deletes the files that were removed while they were open.
  /// `reader` must have applied the writer's recovered log, which ends at `recovered`. Both must
  /// outlive the result.
  static StatusOr<std::unique_ptr<VolumeFiles>> Load(VolumeReader& reader, VolumeWriter& writer,
                                                     Lsn recovered, VolumeFilesOptions options);

  void Sync(Done done) override;
  void AwaitRoom(Done done) override { waiters_.AwaitRoom(std::move(done)); }
  void Close() override { waiters_.Close(); }
  /// Submits the changes so far, frees the memory of the applied ones, and deletes old rows of the
  /// change list. Call it periodically, with a monotonic time.
  void Poll(uint64_t now_ms);

  /// Returns true if MarkInitialized() was called for this volume.
  bool initialized();
  /// Deletes all files.
  void Format();
  void MarkInitialized();
  /// Stores a row of the owner with the next commit. Its key must not start with '~'.
  void PutRow(std::string_view key, std::string_view value);

 private:
  VolumeFiles(VolumeReader& reader, VolumeWriter& writer, VolumeFilesOptions options, FileTree tree,
              FileSystemState state, ChangeListWriter changes);

  StatusOr<BlockRead> BeginRead(const FileNode& file, uint64_t offset, std::span<char> out) override
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  Status WriteContents(FileNode& file, uint64_t offset, std::string_view bytes) override
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  Status ResizeContents(FileNode& file, uint64_t size) override
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Store(const FileInfo& file) override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Delete(FileNode& file) override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void EndChange() override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Submit() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void SaveState() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  FileSystemState state_ ABSL_GUARDED_BY(mutex_);  // As it was last stored.
  CommitQueue commits_ ABSL_GUARDED_BY(mutex_);
  ChangeListWriter changes_ ABSL_GUARDED_BY(mutex_);
  FileBlocks blocks_ ABSL_GUARDED_BY(mutex_);
  CommitWaiters& waiters_;
};

}  // namespace sixfold::storage::files
