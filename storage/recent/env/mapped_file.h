// A file of a RecentEnv (recent_env.h) that is mapped once with a very large size, and grows under
// the mapping. Addresses in it therefore stay valid. A read-only mapping is guarded (map_guard.h).
// Thread-safe, except for Grow().
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/status.h"
#include "core/base/unique_fd.h"
#include "storage/lmdb/map_guard.h"

namespace sixfold::storage {

/// A shared mapping of a growing file.
class MappedFile {
 public:
  static constexpr size_t kMapBytes = size_t{16} << 30;

  /// Maps the file at `path`. If `writable` is true, a missing file is created.
  static StatusOr<std::unique_ptr<MappedFile>> Open(const std::string& path, bool writable);
  ~MappedFile();

  /// Points `*value` at `bytes` bytes from `offset` on. Returns DataLoss if they are outside the
  /// mapping. In a read-only file, it also returns an error if the file has been truncated.
  Status Read(uint64_t offset, uint32_t bytes, std::string_view* value) const;
  const std::string& path() const { return path_; }
  /// Returns the start of the mapping. It spans kMapBytes, of which the first size() are backed by
  /// the file.
  char* data() const { return map_; }
  /// Returns the size of the file when this process opened it or last extended it.
  size_t size() const { return size_; }
  /// Extends the file by `bytes` zeros. Returns ResourceExhausted if the file system or the mapping
  /// has no space for them.
  Status Grow(size_t bytes);
  /// Returns true if a page could not be read and was replaced by zeros (see map_guard.h).
  bool faulted() const { return range_.faulted(); }

 private:
  explicit MappedFile(std::string path) : path_(std::move(path)) {}

  const std::string path_;
  UniqueFd file_;
  char* map_ = nullptr;
  size_t size_ = 0;
  GuardedRange range_;
};

}  // namespace sixfold::storage
