// MemoryFile publishes contents that change during a failover, and so must not depend on a disk. It
// is an anonymous file (memfd_create(2)), and its path is a symbolic link to /proc/<pid>/fd/<n>.
// Only the creation of the link needs the disk. The contents vanish with the process, so unlike a
// file in /dev/shm they need no cleanup, and no other program can delete them.
//
// The link outlives the process, whose pid may be reused, and it may be copied with its directory.
// The name of the anonymous file therefore identifies the link, and readers compare the two.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/status.h"
#include "core/base/unique_fd.h"

namespace sixfold::topology {

class MemoryFile {
 public:
  /// Creates the file, and replaces whatever is at `path` with its link (see AccessDiskLater()).
  static StatusOr<MemoryFile> Create(const std::string& path, std::string_view contents);

  /// Opens the file at `path` for reading. It may also be an ordinary file, as in older releases.
  /// Returns NotFound if there is none, or if its owner has exited.
  static StatusOr<UniqueFd> Open(const std::string& path);

  /// Replaces the file atomically. An inotify watch of the path receives IN_ATTRIB, and must then
  /// be added again.
  Status Replace(std::string_view contents);

  int fd() const { return fd_.get(); }

 private:
  MemoryFile(std::string name, UniqueFd fd) : name_(std::move(name)), fd_(std::move(fd)) {}

  std::string name_;
  UniqueFd fd_;
};

/// Publishes the contents of an ordinary file at `<path>.live`, ahead of the file itself. Readers
/// prefer them, and need the file only while its owner is not running.
class LiveFile {
 public:
  explicit LiveFile(const std::string& path) : link_(LinkOf(path)) {}

  /// Replaces the contents. The first call needs the disk, and so does one that finds no link.
  Status Publish(std::string_view contents);

  /// Returns the live contents of `path`, or NotFound.
  static StatusOr<std::string> Read(const std::string& path);
  static std::string LinkOf(const std::string& path) { return path + ".live"; }

 private:
  const std::string link_;
  std::optional<MemoryFile> file_;
};

}  // namespace sixfold::topology
