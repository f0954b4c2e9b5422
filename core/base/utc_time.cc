#include "core/base/utc_time.h"

#include <absl/time/time.h>

#include "core/base/input/units.h"

namespace sixfold {
namespace {

/// Returns true if `text` begins with a complete date and time. Abseil alone would also accept
/// short fields and the word "infinite-future".
bool StartsWithDateAndTime(std::string_view text) {
  constexpr std::string_view kShape = "0000-00-00?00:00:00";
  if (text.size() < kShape.size()) return false;
  for (size_t i = 0; i < kShape.size(); ++i) {
    const bool matches = kShape[i] == '0'   ? text[i] >= '0' && text[i] <= '9'
                         : kShape[i] == '?' ? text[i] == 'T' || text[i] == ' '
                                            : text[i] == kShape[i];
    if (!matches) return false;
  }
  return true;
}

}  // namespace

StatusOr<int64_t> ParseUtcTime(std::string_view text) {
  if (StartsWithDateAndTime(text)) {
    std::string normal(text);
    normal[10] = ' ';
    for (const char* zone : {"", " %Ez", " UTC"}) {
      absl::Time time;
      if (absl::ParseTime(std::string("%Y-%m-%d %H:%M:%E*S") + zone, normal, &time, nullptr) &&
          time >= absl::UnixEpoch())
        return absl::ToUnixMicros(time);
    }
  }
  return InvalidArgument(
      "invalid timestamp \"{}\": expected a date and time such as 2026-03-01T14:30:00Z, "
      "\"2026-03-01 14:30:00.25\" (UTC) or 2026-03-01T16:30:00+02:00",
      text);
}

StatusOr<int64_t> ParseAbsoluteOrRelativeTime(std::string_view text, int64_t now_us) {
  constexpr std::string_view kAgo = " ago";
  if (text == "now") return now_us;
  if (text.ends_with(kAgo)) {
    const std::string_view period = text.substr(0, text.size() - kAgo.size());
    const auto seconds = ParseQuantity(period, units::kSeconds);
    if (seconds && *seconds <= static_cast<uint64_t>(now_us / 1'000'000))
      return now_us - static_cast<int64_t>(*seconds) * 1'000'000;
  }
  StatusOr<int64_t> time_us = ParseUtcTime(text);
  if (time_us.ok()) return time_us;
  return InvalidArgument(R"({}, or a relative time such as "10 minutes ago")",
                         MessageOf(time_us.status()));
}

std::string FormatUtcTime(int64_t unix_us) {
  const char* const format =
      unix_us % 1'000'000 == 0 ? "%Y-%m-%dT%H:%M:%SZ" : "%Y-%m-%dT%H:%M:%E6SZ";
  return absl::FormatTime(format, absl::FromUnixMicros(unix_us), absl::UTCTimeZone());
}

}  // namespace sixfold
