#include "core/control/store/state/log_files.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "core/base/unique_fd.h"

namespace sixfold::control {

std::vector<LogFileInfo> ListLogFiles(const std::string& directory) {
  std::vector<LogFileInfo> files;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(directory, error), end; !error && entry != end;
       entry.increment(error)) {
    struct stat info {};
    if (::lstat(entry->path().c_str(), &info) != 0 || !S_ISREG(info.st_mode)) continue;
    files.push_back({entry->path().filename().string(), static_cast<uint64_t>(info.st_size),
                     static_cast<int64_t>(info.st_mtim.tv_sec)});
  }
  std::sort(files.begin(), files.end(),
            [](const LogFileInfo& a, const LogFileInfo& b) { return a.name < b.name; });
  return files;
}

StatusOr<std::string> ReadLogFile(const std::string& directory, const std::string& name,
                                  std::optional<uint64_t> from, size_t max_bytes) {
  // The name must not lead outside the directory, even through a symbolic link.
  const bool is_name = !name.empty() && name.find('/') == name.npos;
  const std::string path = directory + "/" + name;
  const UniqueFd file(is_name ? ::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)
                              : -1);
  struct stat info {};
  if (!file.valid() || ::fstat(file.get(), &info) != 0 || !S_ISREG(info.st_mode))
    return NotFound("there is no log {}", name);
  const auto size = static_cast<uint64_t>(info.st_size);
  const uint64_t begin = std::min(size, from.value_or(size - std::min<uint64_t>(size, max_bytes)));
  std::string text(std::min<uint64_t>(max_bytes, size - begin), '\0');
  const ssize_t count = ::pread(file.get(), text.data(), text.size(), static_cast<off_t>(begin));
  if (count < 0) return ErrnoStatus(errno, "read log " + name);
  text.resize(static_cast<size_t>(count));
  if (!from && begin > 0) text.erase(0, text.find('\n') + 1);
  return text;
}

}  // namespace sixfold::control
