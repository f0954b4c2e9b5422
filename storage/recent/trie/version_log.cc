#include "storage/recent/trie/version_log.h"

// A scan verifies every version, so the hash of a head is computed inline.
#define XXH_INLINE_ALL
#include <xxhash.h>

#include <algorithm>

#include "core/base/checksum.h"
#include "storage/lmdb/version_key.h"

namespace sixfold::storage {
namespace {

enum VersionFlags : uint16_t { kVersionIsTombstone = 1, kVersionHasLinks = 2 };

struct [[gnu::packed]] VersionHeader {
  uint32_t checksum;
  uint32_t value_bytes;
  uint64_t lsn;
  uint16_t key_bytes;
  uint16_t flags;
};
static_assert(sizeof(VersionHeader) == 20 && sizeof(VersionLinks) == 12);
static_assert(4 * kMaxUserKeyBytes - 2 < TrieSlot::kVersion);

size_t RoundUpToUnit(size_t offset) {
  return (offset + kTrieUnitBytes - 1) & ~(kTrieUnitBytes - 1);
}

template <typename T>
char* AppendField(char* to, const T& field) {
  StoreFixed(to, field);
  return to + sizeof(field);
}

template <typename T>
T TakeField(const char** from) {
  return LoadFixed<T>(std::exchange(*from, *from + sizeof(T)));
}

}  // namespace

size_t VersionLog::MaxBytes(std::string_view key, std::string_view value) {
  return RoundUpToUnit(sizeof(VersionHeader) + sizeof(VersionLinks) + sizeof(uint32_t) +
                       key.size() + value.size());
}

/// The offset and the seed are included, so that a version is valid only in its own place.
uint32_t VersionLog::HeadChecksum(const char* start, const char* end) const {
  const uint64_t place = (seed_ + static_cast<uint64_t>(start - map_)) * 0x9e3779b9'7f4a7c15;
  const std::string_view summed(start + sizeof(uint32_t), end);
  return static_cast<uint32_t>(XXH3_64bits(summed.data(), summed.size()) ^ place >> 32);
}

size_t VersionLog::Write(size_t offset, std::string_view key, const RecentVersion& version,
                         const VersionLinks& links) const {
  const std::string_view value = version.value;
  const bool large = value.size() > kSmallValueBytes;
  const int flags =
      (version.tombstone ? kVersionIsTombstone : 0) | (links.older != 0 ? kVersionHasLinks : 0);
  char* const start = map_ + offset;
  char* to = AppendField(
      start, VersionHeader{0, static_cast<uint32_t>(value.size()), version.lsn.value(),
                           static_cast<uint16_t>(key.size()), static_cast<uint16_t>(flags)});
  if (links.older != 0) to = AppendField(to, links);
  if (large) to = AppendField(to, static_cast<uint32_t>(Checksum64(value)));
  char* const key_end = std::copy_n(key.data(), key.size(), to);
  char* const end = std::copy_n(value.data(), value.size(), key_end);
  StoreFixed(start, HeadChecksum(start, large ? key_end : end));
  return RoundUpToUnit(static_cast<size_t>(end - map_));
}

bool VersionLog::Load(uint32_t target, LoggedVersion* logged) const {
  const char* const start = AddressOf(target);
  const char* from = start;
  const auto header = TakeField<VersionHeader>(&from);
  const size_t reach = size_t{target} * kTrieUnitBytes + header.value_bytes + kSlackBytes;
  if (header.key_bytes > kMaxUserKeyBytes || reach > MappedFile::kMapBytes) return false;
  const bool large = header.value_bytes > kSmallValueBytes;
  logged->links =
      (header.flags & kVersionHasLinks) != 0 ? TakeField<VersionLinks>(&from) : VersionLinks();
  if (large) logged->value_checksum = TakeField<uint32_t>(&from);
  const char* const value = from + header.key_bytes;
  logged->key = {from, value};
  logged->version = {{value, size_t{header.value_bytes}},
                     Lsn(uint64_t{header.lsn}),
                     (header.flags & kVersionIsTombstone) != 0};
  logged->target = target;
  // Links lead backward, so that no search can loop.
  return HeadChecksum(start, large ? value : value + header.value_bytes) == header.checksum &&
         std::max(logged->links.older, logged->links.skip) < target;
}

bool VersionLog::VerifyLargeValue(const LoggedVersion& logged) {
  return static_cast<uint32_t>(Checksum64(logged.version.value)) == logged.value_checksum;
}

bool VersionLog::Rewind(Lsn snapshot, LoggedVersion* logged) const {
  while (logged->version.lsn > snapshot && logged->links.older != 0) {
    const VersionLinks links = logged->links;
    if (links.skip != 0 && links.skip != links.older) {
      if (!Load(links.skip, logged)) return false;
      if (logged->version.lsn > snapshot) continue;
    }
    if (!Load(links.older, logged)) return false;
  }
  return true;
}

size_t VersionLog::OffsetAfter(const LoggedVersion& logged) const {
  const std::string_view value = logged.version.value;
  return RoundUpToUnit(static_cast<size_t>(value.data() - map_) + value.size());
}

}  // namespace sixfold::storage
