#include "core/base/disk/posix_disk.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>

#include <filesystem>

#include "core/base/check.h"
#include "core/base/clock.h"
#include "core/base/disk/directory_lock.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/private_files.h"
#include "core/base/disk/replace_file.h"
#include "core/base/disk/write_ring.h"
#include "core/base/log.h"
#include "core/base/runtime/worker_thread.h"
#include "core/base/unique_fd.h"

namespace sixfold {

namespace {

constexpr size_t kZeroChunkBytes = 1 << 20;
constexpr size_t kThrottledChunkBytes = 128 << 10;
// Zero filling stays this many times ahead of foreground writes.
constexpr uint64_t kZeroFillLeadFactor = 3;
constexpr uint64_t kZeroFillPauseFactor =
    3;  // A pause lasts this many times as long as the preceding write.

struct NetworkFileSystem {
  unsigned long magic;
  const char* name;
};
constexpr NetworkFileSystem kNetworkFileSystems[] = {
    {0x6969, "NFS"},        {0x517b, "SMB"},      {0xff534d42, "CIFS"},  {0xfe534d42, "SMB2"},
    {0x65735546, "FUSE"},   {0x00c36400, "Ceph"}, {0x5346414f, "AFS"},   {0x01021997, "9P"},
    {0x0bd00bd0, "Lustre"}, {0x47504653, "GPFS"}, {0x7461636f, "OCFS2"}, {0x01161970, "GFS2"},
};

struct PosixDirectoryLock final : DirectoryLock {
  UniqueFd directory;
};

std::string ParentOf(const std::string& path) {
  const size_t slash = path.rfind('/');
  if (slash == std::string::npos) return ".";
  return slash == 0 ? "/" : path.substr(0, slash);
}

/// Identifies a file that is created in the background, while other writes share the disk.
struct BackgroundFile {
  const PosixDisk::ForegroundActivity& foreground;
  uint64_t number;

  bool awaited() const { return number <= foreground.awaited_file; }
};

/// Fills a file with zeros. If `background` is not null, this writes small chunks and pauses after
/// each, unless foreground writes are so fast that the file will be needed soon. Once a caller
/// waits for the file, it stops if the blocks are `reserved`, and otherwise runs at full speed.
Status WriteZeros(int fd, uint64_t bytes, bool reserved, const BackgroundFile* background) {
  AlignedBuffer zeros(std::min<uint64_t>(kZeroChunkBytes, bytes));
  std::memset(zeros.data(), 0, zeros.capacity());
  const SystemClock clock;
  const uint64_t before = background == nullptr ? 0 : background->foreground.written_bytes.load();
  uint64_t part = 0;
  for (uint64_t at = 0; at < bytes; at += part) {
    const uint64_t begin_ns = clock.MonotonicNanos();
    const bool awaited = background != nullptr && background->awaited();
    if (awaited && reserved) break;
    const bool throttled =
        background != nullptr && !awaited &&
        at >= kZeroFillLeadFactor * (background->foreground.written_bytes - before);
    part = std::min<uint64_t>(throttled ? kThrottledChunkBytes : zeros.capacity(), bytes - at);
    RETURN_IF_ERROR(WriteFully(fd, at, {zeros.data(), part}));
    if (throttled)
      ::usleep(static_cast<useconds_t>(kZeroFillPauseFactor * (clock.MonotonicNanos() - begin_ns) /
                                       1000));
  }
  return OkStatus();
}

/// Says whether the blocks of a new file must be written, or need only be reserved.
enum class NewBlocks : uint8_t { kWritten, kReserved };

/// Creates the file under a temporary name and renames it, so that a crash cannot leave a partly
/// zeroed file at `path`.
Status WriteZeroFile(const std::string& path, uint64_t bytes, NewBlocks blocks,
                     const BackgroundFile* background) {
  const std::string partial = path + ".partial";
  {
    UniqueFd fd(open(partial.c_str(), O_CREAT | O_TRUNC | O_WRONLY | O_CLOEXEC | O_DIRECT, 0600));
    if (!fd.valid())
      fd.Reset(open(partial.c_str(), O_CREAT | O_TRUNC | O_WRONLY | O_CLOEXEC, 0600));
    if (!fd.valid()) return ErrnoStatus(errno, fmt::format("create {}", partial));
    const int allocation_error = posix_fallocate(fd.get(), 0, static_cast<off_t>(bytes));
    if (allocation_error == ENOSPC) {
      unlink(partial.c_str());
      return ErrnoStatus(ENOSPC, fmt::format("create {} of {} bytes", path, bytes));
    }
    const bool reserved = allocation_error == 0;
    if (blocks == NewBlocks::kWritten || !reserved)
      RETURN_IF_ERROR(WithContext(WriteZeros(fd.get(), bytes, reserved, background), path));
    if (fsync(fd.get()) != 0) return ErrnoStatus(errno, fmt::format("sync {}", partial));
  }
  if (rename(partial.c_str(), path.c_str()) != 0)
    return ErrnoStatus(errno, fmt::format("rename {}", partial));
  return SyncDirectory(ParentOf(path));
}

}  // namespace

Status CheckLocalWritableDirectory(const std::string& directory) {
  struct stat info;
  if (stat(directory.c_str(), &info) != 0) {
    return ErrnoStatus(
        errno, fmt::format("cannot access mount {} (check that its disk is mounted, or correct the "
                           "path in the configuration file)",
                           directory));
  }
  if (!S_ISDIR(info.st_mode))
    return FailedPrecondition(
        "mount {} is not a directory; correct the path in the configuration file", directory);
  struct statfs fs;
  if (statfs(directory.c_str(), &fs) != 0)
    return ErrnoStatus(errno, fmt::format("statfs {}", directory));
  for (const auto& refused : kNetworkFileSystems) {
    if (static_cast<unsigned long>(fs.f_type & 0xffffffff) != refused.magic) continue;
    return FailedPrecondition(
        "mount {} is on {}, a network file system; copies require a local file system such as "
        "ext4 or XFS, so mount a local disk there",
        directory, refused.name);
  }
  if (access(directory.c_str(), W_OK | X_OK) != 0) {
    return ErrnoStatus(
        errno, fmt::format("mount {} is not writable; give this user write permission", directory));
  }
  return OkStatus();
}

class PosixDisk::PosixFile final : public File {
 public:
  PosixFile(PosixDisk& disk, std::shared_ptr<WriteRing::Target> target, uint64_t size)
      : disk_(disk), target_(std::move(target)), size_(size) {}
  ~PosixFile() override { target_->callbacks_enabled = false; }

  void SubmitWrite(uint64_t offset, std::string_view bytes, Done done) override {
    CHECK_EQ(offset % kBlockBytes, 0u);
    CHECK_EQ(bytes.size() % kBlockBytes, 0u);
    CHECK_EQ(reinterpret_cast<uintptr_t>(bytes.data()) % kBlockBytes, 0u);
    disk_.foreground_.written_bytes.fetch_add(bytes.size(), std::memory_order_relaxed);
    disk_.ring_->Submit(target_, offset, bytes, std::move(done));
  }

  Status WriteNow(uint64_t offset, std::string_view bytes) override {
    AlignedBuffer aligned;
    aligned.Append(bytes);
    RETURN_IF_ERROR(
        WithContext(WriteFully(target_->fd.get(), offset, aligned.view()), target_->path));
    if (fdatasync(target_->fd.get()) != 0)
      return ErrnoStatus(errno, fmt::format("sync {}", target_->path));
    return OkStatus();
  }

  Status Read(uint64_t offset, size_t bytes, char* out) override {
    size_t got = 0;
    while (got < bytes) {
      const ssize_t n =
          pread(target_->fd.get(), out + got, bytes - got, static_cast<off_t>(offset + got));
      if (n < 0 && errno == EINTR) continue;
      if (n < 0) return ErrnoStatus(errno, fmt::format("read {}", target_->path));
      if (n == 0)
        return Status(StatusCode::kOutOfRange,
                      fmt::format("read past the end of {}", target_->path));
      got += static_cast<size_t>(n);
    }
    return OkStatus();
  }

  uint64_t size() const override { return size_; }

 private:
  PosixDisk& disk_;
  std::shared_ptr<WriteRing::Target> target_;
  uint64_t size_;
};

PosixDisk::PosixDisk(EventLoop& loop, bool use_io_uring)
    : loop_(loop), ring_(std::make_unique<WriteRing>(loop, use_io_uring)) {}
PosixDisk::~PosixDisk() = default;

BackgroundWorker& PosixDisk::WorkerFor(const std::string& path) {
  struct stat info;
  // If the directory is inaccessible, the job reports that.
  const dev_t device = stat(ParentOf(path).c_str(), &info) == 0 ? info.st_dev : 0;
  std::unique_ptr<BackgroundWorker>& worker = workers_[device];
  if (worker == nullptr) worker = std::make_unique<WorkerThread>(loop_);
  return *worker;
}

StatusOr<std::unique_ptr<File>> PosixDisk::Open(const std::string& path) {
  auto target = std::make_shared<WriteRing::Target>();
  target->path = path;
  target->fd.Reset(open(path.c_str(), O_RDWR | O_CLOEXEC | O_DIRECT | O_DSYNC));
  if (!target->fd.valid() && errno == EINVAL) {
    target->fd.Reset(open(path.c_str(), O_RDWR | O_CLOEXEC));
    target->synchronous = true;
  }
  if (!target->fd.valid()) return ErrnoStatus(errno, fmt::format("open {}", path));
  struct stat info;
  if (fstat(target->fd.get(), &info) != 0) return ErrnoStatus(errno, fmt::format("stat {}", path));
  target->device = info.st_dev;
  return std::make_unique<PosixFile>(*this, std::move(target), static_cast<uint64_t>(info.st_size));
}

StatusOr<std::unique_ptr<File>> PosixDisk::CreateZeroed(const std::string& path, uint64_t bytes) {
  RETURN_IF_ERROR(WriteZeroFile(path, bytes, NewBlocks::kWritten, nullptr));
  return Open(path);
}

void PosixDisk::CreateZeroedInBackground(const std::string& path, uint64_t bytes, OpenDone done) {
  const auto create = [path, bytes, file = BackgroundFile{foreground_, ++files_requested_}] {
    return WriteZeroFile(path, bytes, NewBlocks::kWritten, &file);
  };
  CreateInBackground(path, create, std::move(done));
}

void PosixDisk::AllocateInBackground(const std::string& path, uint64_t bytes, OpenDone done) {
  const auto create = [path, bytes, file = BackgroundFile{foreground_, ++files_requested_}] {
    return WriteZeroFile(path, bytes, NewBlocks::kReserved, &file);
  };
  CreateInBackground(path, create, std::move(done));
}

void PosixDisk::CreateInBackground(const std::string& path, std::function<Status()> create,
                                   OpenDone done) {
  auto status = std::make_shared<Status>();
  WorkerFor(path).Run(
      [create = std::move(create), status] { *status = create(); },
      // This callback is posted to the loop, so it may run after the disk is destroyed.
      [this, alive = std::weak_ptr<bool>(alive_), path, status, done = std::move(done)] {
        if (alive.expired()) return;
        done(status->ok() ? Open(path) : StatusOr<std::unique_ptr<File>>(std::move(*status)));
      });
}

void PosixDisk::Flush() { ring_->Flush(); }
void PosixDisk::SetAfterCompletions(std::function<void()> after) {
  ring_->set_after(std::move(after));
}
size_t PosixDisk::pending_writes() const { return ring_->pending(); }

StatusOr<std::vector<std::string>> PosixDisk::List(const std::string& directory) {
  std::error_code error;
  std::vector<std::string> names;
  for (const auto& entry : std::filesystem::directory_iterator(directory, error)) {
    names.push_back(entry.path().filename().string());
  }
  if (error) return ErrnoStatus(error.value(), fmt::format("list {}", directory));
  std::sort(names.begin(), names.end());
  return names;
}

StatusOr<bool> PosixDisk::Exists(const std::string& path) { return PathExists(path); }

StatusOr<std::unique_ptr<DirectoryLock>> PosixDisk::Lock(const std::string& directory,
                                                         const std::string& data_dir) {
  auto lock = std::make_unique<PosixDirectoryLock>();
  ASSIGN_OR_RETURN(lock->directory, LockDirectory(directory, data_dir));
  return lock;
}

StatusOr<uint64_t> PosixDisk::ResizeReserve(const std::string& path, uint64_t bytes) {
  return ResizeReserveFile(path, bytes);
}

StatusOr<DiskSpace> PosixDisk::Space(const std::string& path) {
  struct statvfs info;
  if (statvfs(path.c_str(), &info) != 0) return ErrnoStatus(errno, "statvfs " + path);
  if (info.f_blocks == 0) return DiskSpace{UINT64_MAX, UINT64_MAX};  // ramfs has no limit.
  return DiskSpace{info.f_blocks * info.f_frsize, info.f_bavail * info.f_frsize};
}

Status PosixDisk::MakeDirectories(const std::string& path) {
  RETURN_IF_ERROR(CreatePrivateDirectories(path));
  return SyncDirectory(ParentOf(path));
}

Status PosixDisk::Rename(const std::string& from, const std::string& to) {
  if (rename(from.c_str(), to.c_str()) != 0)
    return ErrnoStatus(errno, fmt::format("rename {} to {}", from, to));
  return SyncDirectory(ParentOf(to));
}

Status PosixDisk::Remove(const std::string& path) {
  if (unlink(path.c_str()) != 0) return ErrnoStatus(errno, fmt::format("remove {}", path));
  return SyncDirectory(ParentOf(path));
}

bool PosixDisk::IsBeingRemoved(const std::string& path) { return removing_.contains(path); }

void PosixDisk::RemoveInBackground(const std::string& path) {
  removing_.insert(path);
  WorkerFor(path).Run(
      [path] {
        if (unlink(path.c_str()) != 0) {
          if (errno != ENOENT) log::Warning("cannot remove {}: {}", path, strerror(errno));
          return;
        }
        if (const Status status = SyncDirectory(ParentOf(path)); !status.ok())
          log::Warning("{}", ToString(status));
      },
      // This callback is posted to the loop, so it may run after the disk is destroyed.
      [this, alive = std::weak_ptr<bool>(alive_), path] {
        if (!alive.expired()) removing_.erase(removing_.find(path));
      });
}

}  // namespace sixfold
