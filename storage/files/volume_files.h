// VolumeFiles is a file system whose files and directories are rows of the volume. It is used by
// the writer, and knows nothing about FUSE or PostgreSQL. See docs/internals/postgresql.md.
//
// Guarantees
// 1. At every LSN, the volume holds the result of the changes up to some point, in the order of the
//    calls. No call is stored in part. The exception is that a write which ends inside a page of a
//    file of kind kPages or kTable takes effect there only when a later write completes the page.
// 2. When Sync() succeeds, all earlier changes are durable.
// 3. Once a commit has failed, no Sync() is answered, because it may or may not be durable. The
//    owner must end the users of the files, and then call Close().
//
// Errors
//   NotFound            The file or directory does not exist.
//   AlreadyExists       The name is in use.
//   FailedPrecondition  The directory is not empty.
//   InvalidArgument     The name is too long, or a file would be moved into or out of the volume.
//   OutOfRange          The file would exceed kMaxFileBytes.
//   ResourceExhausted   Disk space is short.
//   Unavailable         The volume cannot be read now. Nothing was changed, so try again.
//   DataLoss            A row is corrupt.
//
// No call waits for a commit, so the class runs in the simulator. It is thread-safe.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/mutex.h"
#include "storage/files/file_blocks.h"
#include "storage/files/local_files.h"

namespace sixfold::storage::files {

/// A table may always grow to this size, because TRUNCATE creates new files with a few pages.
inline constexpr uint64_t kSmallTableBytes = 4 * kPageBytes;

struct FileClass {
  FileKind kind = FileKind::kOrdinary;  // It is ignored for a directory.
  bool is_local = false;                // All entries of a local directory are local too.
};

struct VolumeFilesOptions {
  /// Returns the class of a new file or directory from its path, such as "base/1/1259".
  std::function<FileClass(std::string_view path)> classify;
  /// Returns true while files of kind kTable must not grow beyond kSmallTableBytes.
  std::function<bool()> is_space_short = [] { return false; };
  /// Receives the cause of the first failed commit, on any thread. It must not block.
  Done on_failure;
  std::string local_directory;  // The existing directory for the contents of local files.
  CommitLimits limits;
};

class VolumeFiles {
 public:
  /// Reads the directory tree, and deletes the files that were removed while they were open.
  /// `reader` must have applied the writer's recovered log. Both must outlive the result.
  static StatusOr<std::unique_ptr<VolumeFiles>> Load(VolumeReader& reader, VolumeWriter& writer,
                                                     VolumeFilesOptions options);

  StatusOr<FileInfo> Stat(FileId id);
  StatusOr<FileInfo> Lookup(FileId directory, std::string_view name);
  /// Returns the entries of a directory in the order of their names.
  StatusOr<std::vector<FileInfo>> List(FileId directory);

  StatusOr<FileInfo> CreateFile(FileId directory, std::string_view name, uint32_t mode);
  StatusOr<FileInfo> CreateDirectory(FileId directory, std::string_view name, uint32_t mode);
  /// Removes a file or an empty directory. An open file keeps its contents until it is released.
  Status Remove(FileId directory, std::string_view name);
  /// Moves an entry, and replaces one that has the new name. As in rename(2), the caller ensures
  /// that both have the same type, and that a directory is not moved into itself.
  Status Rename(FileId directory, std::string_view name, FileId new_directory,
                std::string_view new_name);
  Status SetMode(FileId id, uint32_t mode);

  /// Counts a user of the file until Release().
  StatusOr<FileInfo> Open(FileId id);
  void Release(FileId id);
  /// Releases all open files, after their users have gone.
  void ReleaseAll();
  /// Returns the number of bytes read, which is less than requested only at the end of the file.
  StatusOr<size_t> Read(FileId id, uint64_t offset, std::span<char> out);
  /// Returns the number of bytes written, which is less than requested only for a local file.
  StatusOr<size_t> Write(FileId id, uint64_t offset, std::string_view bytes);
  Status Resize(FileId id, uint64_t size);

  /// Calls `done` once all earlier changes are durable. commit_waiters.h restricts the callback.
  void Sync(Done done);
  /// Calls `done` once further changes fit into memory. Call it after each change.
  void AwaitRoom(Done done) { waiters_.AwaitRoom(std::move(done)); }
  /// Submits the changes so far, and frees the memory of the applied ones. Call it periodically.
  void Poll();
  /// Answers all present and future calls of Sync() and AwaitRoom() with an error.
  void Close() { waiters_.Close(); }

  /// Returns true if MarkInitialized() was called for this volume.
  bool initialized();
  /// Deletes all files, and stores a row of the owner that describes them.
  void Format(std::string_view label_key, std::string_view label);
  void MarkInitialized();

 private:
  VolumeFiles(VolumeReader& reader, VolumeWriter& writer, VolumeFilesOptions options, FileTree tree,
              FileSystemState state);

  StatusOr<FileClass> Classify(FileId directory, std::string_view name)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  StatusOr<FileInfo> Create(FileInfo file);
  Status CheckCanGrow(const FileNode& file, uint64_t size) const;
  StatusOr<size_t> WriteLocal(FileId id, uint64_t offset, std::string_view bytes);
  /// Takes a node out of the tree, and deletes it unless it is open.
  void Unlink(FileNode& node) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void DeleteIfUnused(FileNode& node) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Save(const FileNode& node) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void SaveState() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  VolumeReader& reader_;
  const VolumeFilesOptions options_;
  const LocalFiles local_{options_.local_directory};
  Mutex mutex_;
  FileTree tree_ ABSL_GUARDED_BY(mutex_);
  FileSystemState state_ ABSL_GUARDED_BY(mutex_);
  CommitQueue commits_ ABSL_GUARDED_BY(mutex_);
  FileBlocks blocks_ ABSL_GUARDED_BY(mutex_);
  CommitWaiters& waiters_;
};

}  // namespace sixfold::storage::files
