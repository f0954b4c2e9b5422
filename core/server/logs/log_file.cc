#include "core/server/logs/log_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <utility>

#include "core/base/log.h"

namespace sixfold::server {

LogFile::LogFile(std::string path, std::string header, Rotation rotation)
    : path_(std::move(path)),
      header_(std::move(header)),
      rotation_(rotation),
      queue_([this](std::string_view text, uint64_t dropped) { WriteEntries(text, dropped); }) {
  // Creates the file before its first entry. If this fails, the first write reports the error.
  Open();
}

void LogFile::WriteEntries(std::string_view text, uint64_t dropped) {
  if (reopen_.exchange(false)) file_.Reset();
  bool written = Write(text);
  if (dropped != 0)
    written &=
        Write(fmt::format("# {} log entries were dropped: the disk was too slow\n", dropped));
  if (!written && !error_logged_)
    log::Warning("cannot write to log file {}: {}; log entries are being dropped", path_,
                 std::strerror(errno));
  error_logged_ = !written;
}

bool LogFile::Write(std::string_view text) {
  if (!file_.valid() && !Open()) return false;
  while (!text.empty()) {
    const ssize_t written = ::write(file_.get(), text.data(), text.size());
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return false;
    text.remove_prefix(static_cast<size_t>(written));
    file_bytes_ += static_cast<uint64_t>(written);
  }
  if (rotation_.max_bytes != 0 && file_bytes_ >= rotation_.max_bytes) Rotate();
  return true;
}

void LogFile::Rotate() {
  const auto name = [this](int i) { return i == 0 ? path_ : fmt::format("{}.{}", path_, i); };
  for (int i = rotation_.files - 1; i > 0; --i)
    ::rename(name(i - 1).c_str(), name(i).c_str());  // The source may not exist yet.
  file_.Reset();
}

bool LogFile::Open() {
  file_ = UniqueFd(::open(path_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  struct stat info {};
  if (!file_.valid() || ::fstat(file_.get(), &info) != 0) return false;
  file_bytes_ = static_cast<uint64_t>(info.st_size);
  return info.st_size != 0 || Write(header_);
}

}  // namespace sixfold::server
