// The file `values` of a RecentEnv (recent_env.h) holds large row values outside the LMDB tree.
//
// There are two reasons. LMDB copies a page for each entry that it adds, so it is faster when many
// entries share a page. Also, for a value that spans several pages, LMDB searches its free list for
// a run of adjacent pages, and after a trim that list is long and has few runs. With rows of 64
// KiB, this took 70% of the storage daemon's time.
//
// The file is mapped once with a very large size, and grows under the mapping. ValueHeap allocates
// its space. Thread-safe, except for Grow().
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

/// The location and checksum of a value in the file.
struct [[gnu::packed]] ValueLocation {
  uint64_t offset;
  uint32_t bytes;
  uint32_t checksum;  // The result of RecentEnv::ValueChecksum().
};
static_assert(sizeof(ValueLocation) == 16);

/// A mapping of the file `values`.
class ValueFile {
 public:
  static constexpr size_t kMapBytes = size_t{16} << 30;
  static std::string PathIn(const std::string& directory) { return directory + "/values"; }

  /// Maps the file in `directory`. If `writable` is true, a missing file is created.
  static StatusOr<std::unique_ptr<ValueFile>> Open(const std::string& directory, bool writable);
  ~ValueFile();

  /// Points `*value` at the value in the mapping. Returns DataLoss if the location is outside the
  /// mapping. In a read-only file, it also returns an error if the file has been truncated.
  Status Read(ValueLocation place, std::string_view* value) const;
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
  explicit ValueFile(std::string path) : path_(std::move(path)) {}

  const std::string path_;
  UniqueFd file_;
  char* map_ = nullptr;
  size_t size_ = 0;
  GuardedRange range_;
};

}  // namespace sixfold::storage
