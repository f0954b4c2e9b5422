// Implements Disk for Linux, with O_DIRECT | O_DSYNC writes submitted through io_uring.
//
// If the file system does not support O_DIRECT, the page cache is used. If io_uring is unavailable
// or rejects a write, writes fall back to pwrite() and fdatasync().
//
// Each device has a background thread, which fills new files with zeros and removes files that are
// no longer needed. A device that hangs therefore delays only its own files. Everything else runs
// on the thread of the event loop.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <map>
#include <set>

#include "core/base/disk/disk.h"
#include "core/base/runtime/background_worker.h"
#include "core/base/runtime/event_loop.h"

namespace sixfold {

class WriteRing;

/// Accesses real files on behalf of one event loop.
class PosixDisk final : public Disk {
 public:
  /// Creates a disk whose callbacks run on `loop`. Tests pass false for `use_io_uring` to force the
  /// fallback.
  explicit PosixDisk(EventLoop& loop, bool use_io_uring = true);
  ~PosixDisk() override;

  StatusOr<std::unique_ptr<File>> Open(const std::string& path) override;
  StatusOr<std::unique_ptr<File>> CreateZeroed(const std::string& path, uint64_t bytes) override;
  void CreateZeroedInBackground(const std::string& path, uint64_t bytes, OpenDone done) override;
  void AllocateInBackground(const std::string& path, uint64_t bytes, OpenDone done) override;
  /// Also stops filling the files that have been requested so far, if their blocks are reserved.
  /// They then behave as those of AllocateInBackground() do.
  void Expedite() override { foreground_.awaited_file = files_requested_; }
  void Flush() override;
  void SetAfterCompletions(std::function<void()> after) override;
  StatusOr<std::vector<std::string>> List(const std::string& directory) override;
  StatusOr<bool> Exists(const std::string& path) override;
  StatusOr<DiskSpace> Space(const std::string& path) override;
  Status MakeDirectories(const std::string& path) override;
  Status Rename(const std::string& from, const std::string& to) override;
  Status Remove(const std::string& path) override;
  void RemoveInBackground(const std::string& path) override;
  bool IsBeingRemoved(const std::string& path) override;
  StatusOr<std::unique_ptr<DirectoryLock>> Lock(const std::string& directory,
                                                const std::string& data_dir) override;
  StatusOr<uint64_t> ResizeReserve(const std::string& path, uint64_t bytes) override;

  /// Returns the number of writes that are queued or in flight.
  size_t pending_writes() const;

  /// Describes the foreground activity by which background threads throttle their zero filling.
  struct ForegroundActivity {
    std::atomic<uint64_t> written_bytes = 0;
    /// A caller waits for the requested files up to this number. They are numbered from 1.
    std::atomic<uint64_t> awaited_file = 0;
  };

 private:
  class PosixFile;

  /// Returns the background thread of the device that holds the directory of `path`.
  BackgroundWorker& WorkerFor(const std::string& path);
  /// Runs `create` on a background thread, and then passes the opened file to `done`.
  void CreateInBackground(const std::string& path, std::function<Status()> create, OpenDone done);

  EventLoop& loop_;
  std::unique_ptr<WriteRing> ring_;
  ForegroundActivity foreground_;
  uint64_t files_requested_ = 0;  // The number of calls that create a file in the background.
  /// Expires when the disk is destroyed.
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
  std::multiset<std::string> removing_;
  std::map<dev_t, std::unique_ptr<BackgroundWorker>> workers_;
};

}  // namespace sixfold
