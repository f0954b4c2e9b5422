// Remembers which file a path named. A mapping outlives the deletion or replacement of its file,
// so a process that shares memory through a path must check that the path still leads there.
#pragma once

#include <sys/stat.h>

#include <cerrno>
#include <string>

#include "core/base/status.h"

namespace sixfold::storage {

/// Detects that the file at a path has been deleted, replaced or truncated.
class WatchedFile {
 public:
  /// Remembers the file that `path` names now. The caller keeps the file open or mapped, so that
  /// its inode number is not reused.
  static StatusOr<WatchedFile> At(std::string path) {
    WatchedFile file;
    file.path_ = std::move(path);
    if (::stat(file.path_.c_str(), &file.info_) != 0)
      return ErrnoStatus(errno, "stat " + file.path_);
    return file;
  }

  /// Returns DataLoss if the file has been deleted, replaced or truncated.
  Status Check() const {
    struct stat now;
    if (::stat(path_.c_str(), &now) != 0) return Corrupt("{} was deleted", path_);
    if (now.st_dev != info_.st_dev || now.st_ino != info_.st_ino)
      return Corrupt("{} was replaced", path_);
    if (now.st_size < info_.st_size) return Corrupt("{} was truncated", path_);
    return OkStatus();
  }

 private:
  std::string path_;
  struct stat info_ = {};
};

}  // namespace sixfold::storage
