// FileSystem is a tree of files and directories whose contents are in the volume, except for those
// of local files. It knows nothing about FUSE or PostgreSQL. See docs/internals/postgresql.md.
//
// The class implements names, attributes and local files. A derived class decides where the changes
// to the other files go: VolumeFiles commits them, and OverlayFiles keeps them to itself.
//
// Errors
//   NotFound            The file or directory does not exist.
//   AlreadyExists       The name is in use.
//   PermissionDenied    The name is forbidden.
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
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/mutex.h"
#include "storage/files/block_read.h"
#include "storage/files/commit_waiters.h"
#include "storage/files/file_tree.h"
#include "storage/files/local_files.h"

namespace sixfold::storage::files {

/// A table may always grow to this size, because TRUNCATE creates new files with a few pages.
inline constexpr uint64_t kSmallTableBytes = 4 * kPageBytes;

struct FileClass {
  FileKind kind = FileKind::kOrdinary;  // It is ignored for a directory.
  bool is_local = false;                // All entries of a local directory are local too.
  bool is_forbidden = false;            // If true, nothing may get this name.
};

struct FileSystemOptions {
  /// Returns the class of a new file or directory from its path, such as "base/1/1259".
  std::function<FileClass(std::string_view path)> classify;
  /// Returns true while files of kind kTable must not grow beyond kSmallTableBytes.
  std::function<bool()> is_space_short = [] { return false; };
  std::string local_directory;  // The existing directory for the contents of local files.
};

class FileSystem {
 public:
  virtual ~FileSystem() = default;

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

  /// Calls `done` once all earlier changes are as durable as they will become. commit_waiters.h
  /// restricts the callback.
  virtual void Sync(Done done) = 0;
  /// Calls `done` once further changes fit into memory. Call it after each change.
  virtual void AwaitRoom(Done done) = 0;
  /// Answers all waiting calls of Sync() and AwaitRoom() with an error. No later call waits.
  virtual void Close() = 0;

 protected:
  FileSystem(FileSystemOptions options, FileTree tree, FileId next_id)
      : tree_(std::move(tree)), next_id_(next_id), options_(std::move(options)) {}

  // These functions are called for the files that are not local. Those that fail change nothing.
  /// Copies what is at hand to `out`, and returns the rest of the read.
  virtual StatusOr<BlockRead> BeginRead(const FileNode& file, uint64_t offset, std::span<char> out)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) = 0;
  /// These two also update the size in `file`.
  virtual Status WriteContents(FileNode& file, uint64_t offset, std::string_view bytes)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) = 0;
  virtual Status ResizeContents(FileNode& file, uint64_t size)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) = 0;
  /// Records a new file, or a change of its name or attributes.
  virtual void Store(const FileInfo& file) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) = 0;
  virtual void Delete(FileNode& file) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) = 0;
  /// Marks the end of a call that has changed something.
  virtual void EndChange() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) = 0;

  /// Deletes a node if it is out of the tree and not open.
  void DeleteIfUnused(FileNode& node) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  const LocalFiles& local_files() const { return local_; }

  Mutex mutex_;
  FileTree tree_ ABSL_GUARDED_BY(mutex_);
  FileId next_id_ ABSL_GUARDED_BY(mutex_);

 private:
  StatusOr<FileClass> Classify(FileId directory, std::string_view name)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  StatusOr<FileInfo> Create(FileInfo file);
  Status CheckCanGrow(const FileNode& file, uint64_t size) const;
  StatusOr<size_t> WriteLocal(FileId id, uint64_t offset, std::string_view bytes);
  /// Takes a node out of the tree, and deletes it unless it is open.
  void Unlink(FileNode& node) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Save(const FileNode& node) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const FileSystemOptions options_;
  const LocalFiles local_{options_.local_directory};
};

}  // namespace sixfold::storage::files
