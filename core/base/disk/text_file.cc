#include "core/base/disk/text_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>

#include "core/base/disk/replace_file.h"
#include "core/base/unique_fd.h"

namespace sixfold {

StatusOr<std::string> ReadTextFile(const std::string& path) {
  const UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.valid()) return ErrnoStatus(errno, "open " + path);
  std::string text;
  char buffer[4096];
  while (const ssize_t bytes = ::read(file.get(), buffer, sizeof(buffer))) {
    if (bytes < 0 && errno != EINTR) return ErrnoStatus(errno, "read " + path);
    if (bytes > 0) text.append(buffer, static_cast<size_t>(bytes));
  }
  return text;
}

Status UpdateTextFile(const std::string& path, const std::string& text) {
  const StatusOr<std::string> present = ReadTextFile(path);
  return present.ok() && *present == text ? OkStatus() : ReplaceFile(path, text);
}

}  // namespace sixfold
