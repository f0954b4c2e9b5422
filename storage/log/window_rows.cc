#include "storage/log/window_rows.h"

#include <algorithm>

#include "core/base/bytes.h"
#include "core/base/check.h"

namespace sixfold::storage {
namespace {

constexpr uint8_t kWindowFloorVersion = 1;
// The longest dropped prefix omits this many bytes of the time.
constexpr size_t kUnitTimeBytes = 3;

std::string EncodeFloorValue(Lsn lsn, int64_t time_us) {
  std::string value;
  PutFixed(&value, kWindowFloorVersion);
  PutFixed(&value, lsn.value());
  PutFixed(&value, time_us);
  return value;
}

/// Returns the first time that differs from `time_us` in more than its last `bytes` bytes.
uint64_t EndOfTimePrefix(uint64_t time_us, size_t bytes) {
  return ((time_us >> (8 * bytes)) + 1) << (8 * bytes);
}

}  // namespace

std::string EncodeWindowStart(int64_t now_us) { return EncodeFloorValue(Lsn(0), now_us); }

std::string EncodeWindowFloor(Lsn lsn, int64_t time_us) {
  CHECK_GT(lsn, Lsn(0));
  return EncodeFloorValue(lsn, time_us);
}

StatusOr<WindowFloor> DecodeWindowFloor(std::string_view value, Lsn row_lsn) {
  ByteReader reader(value);
  const auto version = reader.Fixed<uint8_t>();
  const Lsn lsn(reader.Fixed<uint64_t>());
  const auto time_us = reader.Fixed<int64_t>();
  if (!reader.ok() || !reader.empty() || version != kWindowFloorVersion || lsn > row_lsn)
    return Corrupt("the window floor that was written at LSN {} is malformed", row_lsn);
  const bool initial = lsn == Lsn(0);
  return WindowFloor{initial ? row_lsn : lsn, time_us, initial};
}

std::string CommitTimeKey(int64_t time_us) {
  std::string key(kCommitTimePrefix);
  PutBigEndian64(&key, static_cast<uint64_t>(std::max<int64_t>(time_us, 0)));
  return key;
}

StatusOr<int64_t> DecodeCommitTimeKey(std::string_view key) {
  if (key.size() == kCommitTimePrefix.size() + sizeof(int64_t) &&
      key.starts_with(kCommitTimePrefix)) {
    const auto time_us = static_cast<int64_t>(LoadBigEndian64(&key[kCommitTimePrefix.size()]));
    if (time_us >= 0) return time_us;
  }
  return Corrupt("key {} of the commit time index is malformed", ToHex(key));
}

/// Each prefix is as short as possible, even if it then reaches back before `old_us`. That removes
/// the rows that an earlier window has left behind.
std::vector<std::string> ExpiredCommitTimePrefixes(int64_t old_us, int64_t new_us) {
  std::vector<std::string> prefixes;
  const auto end = static_cast<uint64_t>(std::max<int64_t>(new_us, 0));
  auto at = static_cast<uint64_t>(std::max<int64_t>(old_us, 0));
  while (EndOfTimePrefix(at, kUnitTimeBytes) <= end) {
    size_t omitted = kUnitTimeBytes;
    while (omitted + 1 < sizeof(at) && EndOfTimePrefix(at, omitted + 1) <= end) ++omitted;
    const std::string key = CommitTimeKey(static_cast<int64_t>(at));
    prefixes.push_back(key.substr(0, key.size() - omitted));
    at = EndOfTimePrefix(at, omitted);
  }
  return prefixes;
}

}  // namespace sixfold::storage
