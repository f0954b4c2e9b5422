// Disk over Linux: O_DIRECT|O_DSYNC through io_uring. Where the file system refuses O_DIRECT the
// page cache is used; where io_uring is missing or refuses, writes become pwrite + fdatasync.
//
// One background thread writes new files full of zeros and removes what is not needed any more;
// nothing else leaves the home thread.
#pragma once

#include <atomic>
#include <set>

#include "core/base/disk/disk.h"
#include "core/base/runtime/background_worker.h"
#include "core/base/runtime/event_loop.h"

namespace sixfold {

class WriteRing;

class PosixDisk final : public Disk {
 public:
  /// `use_io_uring` false takes the fallback from the start (tests).
  explicit PosixDisk(EventLoop& loop, bool use_io_uring = true);
  ~PosixDisk() override;

  StatusOr<std::unique_ptr<File>> Open(const std::string& path) override;
  StatusOr<std::unique_ptr<File>> CreateZeroed(const std::string& path, uint64_t bytes) override;
  void CreateZeroedInBackground(const std::string& path, uint64_t bytes, OpenDone done) override;
  void Hurry() override { others_.waited_for = true; }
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

  /// Writes queued or under way.
  size_t pending_writes() const;

  /// What the background thread heeds as it writes zeros.
  struct Others {
    std::atomic<uint64_t> written_bytes = 0;
    std::atomic<bool> waited_for = false;  // the file that is being made
  };

 private:
  class PosixFile;

  std::unique_ptr<WriteRing> ring_;
  Others others_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);  // expires with the disk
  std::multiset<std::string> removing_;
  std::unique_ptr<BackgroundWorker> background_;
};

}  // namespace sixfold
