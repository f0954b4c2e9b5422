#include "core/base/disk/disk_guard.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <vector>

#include "core/base/log.h"
#include "core/base/unique_fd.h"

namespace sixfold {
namespace {

thread_local std::vector<DiskGuard*> thread_guards;

}  // namespace

DiskGuard::DiskGuard(std::string directory, uint64_t timeout_ms)
    : directory_(std::move(directory)), queue_(timeout_ms) {
  thread_guards.push_back(this);
}

DiskGuard::~DiskGuard() { std::erase(thread_guards, this); }

DiskGuard* DiskGuard::Of(const std::string& path) {
  for (DiskGuard* const guard : thread_guards)
    if ((path + "/").starts_with(guard->directory_ + "/")) return guard;
  return nullptr;
}

void DiskGuard::Probe(const std::string& file) {
  if (!queue_.empty()) return;
  // The empty write waits for a frozen file system, and the sync for the device.
  queue_.Post([file] {
    const UniqueFd opened(::open(file.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
    if (opened.valid() && ::write(opened.get(), "", 0) == 0) ::fdatasync(opened.get());
  });
}

Status DiskGuard::TimeoutError() const {
  return Unavailable("the disk of {} does not respond; check the disk and the kernel's log",
                     directory_);
}

Status AccessDiskLater(const std::string& path, std::function<Status()> function) {
  DiskGuard* const guard = DiskGuard::Of(path);
  if (guard == nullptr) return function();
  const bool queued = guard->queue().Post([function = std::move(function)] {
    if (const Status status = function(); !status.ok()) log::Warning("{}", MessageOf(status));
  });
  return queued ? OkStatus() : guard->TimeoutError();
}

Status AwaitDisk(const std::string& path) {
  DiskGuard* const guard = DiskGuard::Of(path);
  return guard == nullptr || guard->queue().Flush() ? OkStatus() : guard->TimeoutError();
}

Status CheckDiskResponds(const std::string& path) {
  DiskGuard* const guard = DiskGuard::Of(path);
  return guard != nullptr && guard->queue().overdue() ? guard->TimeoutError() : OkStatus();
}

StatusOr<bool> RemovePath(const std::string& path) {
  // ENOTDIR means that a file is in the place of an ancestor.
  if (struct stat info{};
      ::lstat(path.c_str(), &info) != 0 && (errno == ENOENT || errno == ENOTDIR))
    return false;
  return AccessDisk(path, [path]() -> StatusOr<bool> {
    std::error_code error;
    const auto removed = std::filesystem::remove_all(path, error);
    if (error) return ErrnoStatus(error.value(), "remove " + path);
    return removed != 0;
  });
}

}  // namespace sixfold
