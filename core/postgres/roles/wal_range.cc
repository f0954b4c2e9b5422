#include "core/postgres/roles/wal_range.h"

#include <algorithm>
#include <charconv>
#include <optional>

namespace sixfold::postgres {
namespace {

constexpr uint64_t kSegmentBytes = 16 << 20;  // The default of initdb.
constexpr size_t kNewestSegments = 3;

/// The name of a segment has three hexadecimal numbers of eight digits: the timeline, the upper
/// half of the position, and the number of the segment within that.
std::optional<uint64_t> SegmentStart(std::string_view name) {
  if (name.size() != 24 || name.find_first_not_of("0123456789ABCDEF") != name.npos)
    return std::nullopt;
  uint64_t digits = 0;
  std::from_chars(name.data() + 8, name.data() + name.size(), digits, 16);
  return (digits >> 32 << 32) + static_cast<uint32_t>(digits) * kSegmentBytes;
}

}  // namespace

WalRange WalRangeOf(std::span<const storage::files::LogEnd> files) {
  WalRange range;
  for (const storage::files::LogEnd& file : files) {
    const std::optional<uint64_t> start = SegmentStart(file.name);
    if (!start) continue;
    range.begin = range.end == 0 ? *start : std::min(range.begin, *start);
    range.end = std::max(range.end, *start + file.bytes);
  }
  return range;
}

StatusOr<WalRange> ReadWalRange(storage::ReadView& view) {
  ASSIGN_OR_RETURN(const auto files, storage::files::ReadLogEnds(view));
  return WalRangeOf(files);
}

StatusOr<WalRange> ReadNewestWalRange(storage::ReadView& view) {
  ASSIGN_OR_RETURN(const auto files, storage::files::ReadNewestLogEnds(view, kNewestSegments));
  return WalRangeOf(files);
}

}  // namespace sixfold::postgres
