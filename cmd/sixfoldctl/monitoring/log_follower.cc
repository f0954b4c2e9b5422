#include "cmd/sixfoldctl/monitoring/log_follower.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>

#include "core/base/unique_fd.h"

namespace sixfold::control {
namespace {

constexpr unsigned kLogPollIntervalUs = 100'000;

UniqueFd OpenFollowedLog(const std::string& path) {
  return UniqueFd(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
}

/// Prints the file from `offset` to its end, and advances `offset`.
Status PrintRestOfLog(const UniqueFd& file, uint64_t& offset) {
  char buffer[16384];
  while (true) {
    const ssize_t count = ::pread(file.get(), buffer, sizeof(buffer), static_cast<off_t>(offset));
    if (count == 0) return OkStatus();
    if (count < 0) return ErrnoStatus(errno, "read the log");
    const auto size = static_cast<size_t>(count);
    if (std::fwrite(buffer, 1, size, stdout) != size || std::fflush(stdout) != 0)
      return ErrnoStatus(errno, "write to standard output");
    offset += size;
  }
}

}  // namespace

Status FollowLog(const std::string& path, uint64_t offset) {
  UniqueFd file = OpenFollowedLog(path);
  if (!file.valid()) return ErrnoStatus(errno, "open " + path);
  while (true) {
    // The successor is opened first, so that the last lines of a rotated file are not missed.
    UniqueFd latest = OpenFollowedLog(path);
    struct stat followed {
    }, named{};
    if (::fstat(file.get(), &followed) != 0) return ErrnoStatus(errno, "examine " + path);
    if (static_cast<uint64_t>(followed.st_size) < offset) offset = 0;
    RETURN_IF_ERROR(PrintRestOfLog(file, offset));
    if (latest.valid() && ::fstat(latest.get(), &named) == 0 && named.st_ino != followed.st_ino) {
      file = std::move(latest);
      offset = 0;
    } else {
      ::usleep(kLogPollIntervalUs);
    }
  }
}

}  // namespace sixfold::control
