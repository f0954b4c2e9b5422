#include "storage/copy/format/row_value.h"

// A scan verifies every row, and for a short row a call into the library costs as much as the hash.
#define XXH_INLINE_ALL
#include <xxhash.h>

#include <cstring>

#include "core/base/bytes.h"
#include "core/base/checksum.h"

namespace sixfold::storage {
namespace {

constexpr uint8_t kTombstone = 1;
constexpr uint8_t kHasPrevious = 2;
constexpr uint8_t kKnownFlags = kTombstone | kHasPrevious;
constexpr size_t kSummedFrom = 5;
constexpr size_t kHeaderBytes = 13;
constexpr size_t kInlineHashBytesMax = 1024;

uint32_t RowChecksum(std::string_view user_key, uint8_t flags, std::string_view summed) {
  const uint64_t seed = XXH3_64bits(user_key.data(), user_key.size()) + flags;
  if (summed.size() > kInlineHashBytesMax) return static_cast<uint32_t>(Checksum64(summed, seed));
  return static_cast<uint32_t>(XXH3_64bits_withSeed(summed.data(), summed.size(), seed));
}

uint8_t RowFlagsOf(std::string_view bytes) {
  return bytes.empty() ? 0xff : static_cast<uint8_t>(bytes[0]);
}

size_t RowHeaderBytes(uint8_t flags) {
  return kHeaderBytes + ((flags & kHasPrevious) != 0 ? 8 : 0);
}

}  // namespace

size_t RowValueBytes(const StoredVersion& version) {
  return kHeaderBytes + (version.previous == Lsn(0) ? 0 : 8) + version.value.size();
}

void EncodeRowValue(std::string_view user_key, const StoredVersion& version, char* to) {
  uint8_t flags = version.tombstone ? kTombstone : 0;
  if (version.previous != Lsn(0)) flags |= kHasPrevious;
  to[0] = static_cast<char>(flags);
  StoreFixed(to + 5, version.lsn.value());
  size_t at = kHeaderBytes;
  if (version.previous != Lsn(0)) {
    StoreFixed(to + at, version.previous.value());
    at += 8;
  }
  if (!version.value.empty()) std::memcpy(to + at, version.value.data(), version.value.size());
  at += version.value.size();
  StoreFixed(to + 1, RowChecksum(user_key, flags, {to + kSummedFrom, at - kSummedFrom}));
}

std::string EncodeRowValue(std::string_view user_key, const StoredVersion& version) {
  std::string bytes(RowValueBytes(version), '\0');
  EncodeRowValue(user_key, version, bytes.data());
  return bytes;
}

[[gnu::flatten]] bool TryDecodeRowValue(std::string_view user_key, std::string_view bytes,
                                        StoredVersion* version) {
  const uint8_t flags = RowFlagsOf(bytes);
  const size_t header = RowHeaderBytes(flags);
  if ((flags & ~kKnownFlags) != 0 || bytes.size() < header) return false;
  if (LoadFixed<uint32_t>(bytes.data() + 1) !=
      RowChecksum(user_key, flags, bytes.substr(kSummedFrom))) {
    return false;
  }
  const bool has_previous = (flags & kHasPrevious) != 0;
  version->value = bytes.substr(header);
  version->lsn = Lsn(LoadFixed<uint64_t>(bytes.data() + 5));
  version->previous = Lsn(has_previous ? LoadFixed<uint64_t>(bytes.data() + kHeaderBytes) : 0);
  version->tombstone = (flags & kTombstone) != 0;
  return true;
}

StatusOr<StoredVersion> DecodeRowValue(std::string_view user_key, std::string_view bytes) {
  if (StoredVersion version; TryDecodeRowValue(user_key, bytes, &version)) return version;
  const uint8_t flags = RowFlagsOf(bytes);
  if ((flags & ~kKnownFlags) != 0) return Corrupt("row {}: unknown format", ToHex(user_key));
  if (bytes.size() < RowHeaderBytes(flags))
    return Corrupt("row {}: value is too short ({} bytes)", ToHex(user_key), bytes.size());
  return Corrupt("row {}: checksum mismatch", ToHex(user_key));
}

Lsn PeekRowLsn(std::string_view bytes) {
  ByteReader in(bytes);
  in.Bytes(sizeof(uint8_t) + sizeof(uint32_t));  // The flags and the checksum.
  return Lsn(in.Fixed<uint64_t>());
}

}  // namespace sixfold::storage
