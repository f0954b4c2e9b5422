// Maps user keys to stored keys, because LMDB limits keys to 511 bytes.
//
// - A plain key is a user key of at most 490 bytes, stored unchanged.
// - A bucket key is the first 490 bytes of a longer user key, followed by a zero byte. No plain key
//   has that length. The value of a bucket holds all long keys that start with those 490 bytes.
//
// A bucket sorts immediately after the plain key of its 490 bytes and before every greater plain
// key, so the byte order of user keys is preserved.
//
// The recent layer (recent_layer.h) and the table `history` (base_group.h) use versioned keys,
// which have 8 more bytes and are compared with KeyOrder::kVersioned. For a plain key these bytes
// are the big-endian ~LSN, so the newest version comes first. For a bucket they are zeros, and the
// versions are inside the bucket.
//
// The value of a bucket is a list of entries, ordered by suffix and then newest first:
//
//   u16 suffix size, u32 payload size, suffix, payload
#pragma once

#include <bit>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/ids.h"

namespace sixfold::storage {

inline constexpr size_t kMaxPlainKeyBytes = 490;
inline constexpr size_t kBucketKeyBytes = kMaxPlainKeyBytes + 1;
inline constexpr size_t kMaxUserKeyBytes = 16384;
inline constexpr size_t kVersionBytes = 8;

/// Returns true if a user key is too long to be a plain key, and is stored in a bucket.
inline bool IsLongKey(std::string_view user_key) { return user_key.size() > kMaxPlainKeyBytes; }
inline bool IsBucketKey(std::string_view stored) { return stored.size() == kBucketKeyBytes; }

/// Returns the plain key or, for a long key, the key of its bucket.
inline std::string StoredKeyOf(std::string_view user_key) {
  std::string stored(user_key.substr(0, kMaxPlainKeyBytes));
  if (IsLongKey(user_key)) stored += '\0';
  return stored;
}

/// Builds stored keys without allocating.
class KeyBuffer {
 public:
  std::string_view view() const { return {bytes_, size_}; }

  /// Sets the buffer to the plain key or, for a long key, to the key of its bucket.
  void SetStored(std::string_view user_key) {
    size_ = 0;
    AppendStored(user_key);
  }
  /// Appends a number in big-endian order.
  void Append64(uint64_t value) {
    StoreFixed(bytes_ + size_, std::byteswap(value));
    size_ += 8;
  }
  void AppendStored(std::string_view user_key) {
    if (!IsLongKey(user_key)) [[likely]] {
      std::memcpy(bytes_ + size_, user_key.data(), user_key.size());
      size_ += user_key.size();
      return;
    }
    CHECK_LE(user_key.size(), kMaxUserKeyBytes);
    std::memcpy(bytes_ + size_, user_key.data(), kMaxPlainKeyBytes);
    bytes_[size_ + kMaxPlainKeyBytes] = '\0';
    size_ += kBucketKeyBytes;
  }
  void AppendVersion(Lsn lsn) { Append64(~lsn.value()); }

 private:
  char bytes_[512];
  size_t size_ = 0;
};

/// Returns the LSN at the end of a versioned key.
inline Lsn VersionOf(std::string_view versioned) {
  return Lsn(~LoadBigEndian64(versioned.data() + versioned.size() - kVersionBytes));
}
inline std::string_view WithoutVersion(std::string_view versioned) {
  return versioned.substr(0, versioned.size() - kVersionBytes);
}
/// Returns the part of a long key that is stored in its bucket entry.
inline std::string_view SuffixOf(std::string_view user_key) {
  return user_key.substr(kMaxPlainKeyBytes);
}

/// One entry of a bucket. The views point into the bucket's value.
struct BucketEntry {
  std::string_view suffix;
  std::string_view payload;
};

/// Parses the value of a bucket into `*entries`. Returns false if it is malformed or out of order.
bool ParseBucket(std::string_view value, std::vector<BucketEntry>* entries);
/// Appends one entry to the value of a bucket. The caller adds entries in order.
void AppendBucketEntry(std::string* out, std::string_view suffix, std::string_view payload);

}  // namespace sixfold::storage
