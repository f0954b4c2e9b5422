// Defines the file system operations that storage needs, as interfaces that the simulator can
// replace. A Disk and its files are used by one thread, and all callbacks run on that thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/aligned_buffer.h"
#include "core/base/status.h"

namespace sixfold {

/// Represents an open file that is read and written in whole 4 KiB blocks. It may be destroyed
/// while writes are in flight: the writes complete, but their callbacks are not called.
class File {
 public:
  using Done = std::function<void(Status)>;

  virtual ~File() = default;
  /// Queues a write, which starts at the next Disk::Flush(). The offset, size and address must be
  /// multiples of 4 KiB, and `bytes` must remain valid until `done` is called. The data is durable
  /// once `done` reports OK. `done` is never called from within this call. Writes to different
  /// ranges may complete in any order.
  virtual void SubmitWrite(uint64_t offset, std::string_view bytes, Done done) = 0;
  /// Writes `bytes` and blocks until they are durable. The offset and size must be multiples of 4
  /// KiB, but the address need not be aligned.
  virtual Status WriteNow(uint64_t offset, std::string_view bytes) = 0;
  /// Reads `bytes` bytes into `out` and blocks until done. The offset, size and address must be
  /// multiples of 4 KiB. Returns OutOfRange if the range extends past the end of the file.
  virtual Status Read(uint64_t offset, size_t bytes, char* out) = 0;
  virtual uint64_t size() const = 0;
};

/// Holds the size of a file system and the space that an unprivileged process can still use.
struct DiskSpace {
  uint64_t total_bytes = 0;
  uint64_t available_bytes = 0;
};

/// Holds the lock on a directory until it is destroyed.
class DirectoryLock {
 public:
  virtual ~DirectoryLock() = default;
};

/// Opens, creates and removes files and directories, and submits the queued writes of its files.
class Disk {
 public:
  using OpenDone = std::function<void(StatusOr<std::unique_ptr<File>>)>;

  virtual ~Disk() = default;
  /// Opens an existing file for reading and writing. Returns NotFound if it does not exist.
  virtual StatusOr<std::unique_ptr<File>> Open(const std::string& path) = 0;
  /// Creates a file of `bytes` zeros and opens it. Blocks until the file and its directory entry
  /// are durable. Returns ResourceExhausted if the disk is full.
  virtual StatusOr<std::unique_ptr<File>> CreateZeroed(const std::string& path, uint64_t bytes) = 0;
  /// Creates a file as CreateZeroed() does, but in the background, and passes the result to `done`.
  virtual void CreateZeroedInBackground(const std::string& path, uint64_t bytes, OpenDone done) = 0;
  /// Creates a file as CreateZeroedInBackground() does, but may only reserve its blocks instead of
  /// writing them. The file reads as zeros. The first write to each block is slower, because it
  /// also changes the metadata of the file system.
  virtual void AllocateInBackground(const std::string& path, uint64_t bytes, OpenDone done) {
    CreateZeroedInBackground(path, bytes, std::move(done));
  }
  /// Stops throttling the file that is being created in the background, because a caller is waiting
  /// for it. This may slow down other writes.
  virtual void Expedite() {}
  /// Submits all queued writes to the kernel in one system call.
  virtual void Flush() = 0;
  /// Sets a function that runs after each round of completion callbacks. It lets the caller
  /// acknowledge several completed writes with one message.
  virtual void SetAfterCompletions(std::function<void()> after) = 0;

  /// Returns the sorted names of the entries in a directory.
  virtual StatusOr<std::vector<std::string>> List(const std::string& directory) = 0;
  /// Returns true if `path` exists and false if it is known not to exist. Any other failure is
  /// returned as an error.
  virtual StatusOr<bool> Exists(const std::string& path) = 0;
  /// Returns the total and available space of the file system that holds `path`.
  virtual StatusOr<DiskSpace> Space(const std::string& path) = 0;
  /// Creates a directory and its missing parents.
  virtual Status MakeDirectories(const std::string& path) = 0;
  /// Renames a file. The change is durable when the call returns.
  virtual Status Rename(const std::string& from, const std::string& to) = 0;
  /// Removes a file. The change is durable when the call returns.
  virtual Status Remove(const std::string& path) = 0;
  /// Removes a file in the background, because freeing its blocks may take seconds. The removals in
  /// one directory become durable in the order in which they were requested. A crash may leave the
  /// file in place. A failure is logged.
  virtual void RemoveInBackground(const std::string& path) = 0;
  /// Returns true if a background removal of `path` is pending. The file may still exist, but it
  /// must not be written to.
  virtual bool IsBeingRemoved(const std::string& path) = 0;

  /// Locks an existing directory for the cluster in `data_dir` (directory_lock.h). Returns
  /// FailedPrecondition if another process or cluster uses it.
  virtual StatusOr<std::unique_ptr<DirectoryLock>> Lock(const std::string& directory,
                                                        const std::string& data_dir) = 0;
  /// Resizes a file that only occupies space, and returns the bytes that it occupies afterwards. If
  /// the disk has no room for the growth, the file keeps its size. Blocks.
  virtual StatusOr<uint64_t> ResizeReserve(const std::string& path, uint64_t bytes) = 0;
};

/// Verifies that a directory exists, is writable and is on a local file system. Otherwise returns
/// an error that names the directory and the remedy. Changes nothing.
Status CheckLocalWritableDirectory(const std::string& directory);

}  // namespace sixfold
