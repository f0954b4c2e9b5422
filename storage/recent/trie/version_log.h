// The file `versions` of a TrieEnv holds the row versions in the order of their arrival. A version
// is never changed after it has been written.
//
//   offset  size  field
//        0     4  checksum of the head: everything up to the value, and the value if it is small
//        4     4  size of the value
//        8     8  LSN
//       16     2  size of the key
//       18     2  flags
//       20    12  VersionLinks, if the key has an older version
//              4  checksum of the value, if the value is large
//                 key, value, and padding to a multiple of 8 bytes
//
// The versions of a key are numbered from 1. Version n links to version n - 1, and to the version
// whose number is n without its lowest set bit. A search for an old snapshot therefore reads
// O(log^2 n) versions. A large value has its own checksum so that a search need not read it.
#pragma once

#include <cstdint>
#include <string_view>

#include "storage/recent/env/recent_version.h"
#include "storage/recent/trie/trie_index.h"

namespace sixfold::storage {

/// Links a version to older versions of its key. A target of 0 means that there is none.
struct VersionLinks {
  uint32_t number = 1;
  uint32_t older = 0;
  uint32_t skip = 0;
};

/// A version whose head has been verified. A large value is verified separately.
struct LoggedVersion {
  std::string_view key;
  RecentVersion version;
  VersionLinks links;
  uint32_t target = 0;  // The offset of this version, divided by kTrieUnitBytes.
  uint32_t value_checksum = 0;
};

/// Reads and writes the versions in a mapping of the file. It does not own the mapping.
class VersionLog {
 public:
  /// The offset of the first version. The target 0 is not used.
  static constexpr size_t kStart = kTrieUnitBytes;
  /// The file extends at least this far beyond its last version, so that corrupt sizes in a head
  /// do not lead a reader past the end of the file.
  static constexpr size_t kSlackBytes = 20 << 10;

  VersionLog(char* map, uint64_t seed) : map_(map), seed_(seed) {}

  /// Returns the most bytes that a version takes.
  static size_t MaxBytes(std::string_view key, std::string_view value);
  /// Writes a version at `offset`, and returns the offset of the next one.
  size_t Write(size_t offset, std::string_view key, const RecentVersion& version,
               const VersionLinks& links) const;

  // The next three functions return false if they find corruption.
  /// Loads and verifies the head of the version at `target`.
  bool Load(uint32_t target, LoggedVersion* logged) const;
  /// Verifies the value, unless Load() has done so.
  static bool VerifyValue(const LoggedVersion& logged) {
    return logged.version.value.size() <= kSmallValueBytes || VerifyLargeValue(logged);
  }
  /// Replaces `*logged` by the newest version of its key at or below `snapshot`, or by any newer
  /// version if there is none.
  bool Rewind(Lsn snapshot, LoggedVersion* logged) const;

  /// Returns the offset of the version that follows `logged` in the file.
  size_t OffsetAfter(const LoggedVersion& logged) const;
  const char* AddressOf(uint32_t target) const { return map_ + size_t{target} * kTrieUnitBytes; }

 private:
  static constexpr size_t kSmallValueBytes = 512;

  static bool VerifyLargeValue(const LoggedVersion& logged);
  /// Returns the checksum of the head that starts at `start` and ends before `end`.
  uint32_t HeadChecksum(const char* start, const char* end) const;

  char* const map_;
  const uint64_t seed_;
};

}  // namespace sixfold::storage
