// The file `values` of a recent environment: bytes of versions that lie beside LMDB's tree.
//
// LMDB copies a page for each entry that it adds, so the more entries share one the better; and for
// a value of several pages it searches its list of free pages for so many neighbours, which after a
// trim is long and has few. (Rows of 64 KiB: seven tenths of a daemon's time went there.)
//
// The file is mapped once, hugely, and grows under the map. What lies where is ValueHeap's
// business. Thread-safe but for Grow().
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/disk/unique_fd.h"
#include "core/base/status.h"
#include "storage/lmdb/map_guard.h"

namespace sixfold::storage {

/// Where a value lies.
struct [[gnu::packed]] ValuePlace {
  uint64_t offset;
  uint32_t bytes;
  uint32_t checksum;  // RecentEnv::ValueChecksum()
};
static_assert(sizeof(ValuePlace) == 16);

class ValueFile {
 public:
  static constexpr size_t kMapBytes = size_t{16} << 30;
  static std::string PathIn(const std::string& directory) { return directory + "/values"; }

  /// A writable one is created where it is missing.
  static StatusOr<std::unique_ptr<ValueFile>> Open(const std::string& directory, bool writable);
  ~ValueFile();

  /// A view into the map. DataLoss beyond it; for a reader an error, too, where the file was cut.
  Status Read(ValuePlace place, std::string_view* value) const;
  /// Its map, of kMapBytes; there is memory behind size() of them.
  char* data() const { return map_; }
  /// When it was opened, or last grown by this process.
  size_t size() const { return size_; }
  /// By so many zeros. ResourceExhausted where shared memory or the map has no room for them.
  Status Grow(size_t bytes);
  /// A page could not be read and shows zeros (map_guard.h).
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
