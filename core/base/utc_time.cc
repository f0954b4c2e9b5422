#include "core/base/utc_time.h"

#include <absl/time/time.h>

#include <charconv>
#include <optional>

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

/// Removes the characters of `set` from the start of `*text`, and returns them.
std::string_view TakeLeading(std::string_view* text, std::string_view set) {
  const std::string_view taken = text->substr(0, text->find_first_not_of(set));
  text->remove_prefix(taken.size());
  return taken;
}

/// Returns the length of a unit, which may be abbreviated, or nullopt if it is unknown.
std::optional<int64_t> SecondsOfUnit(std::string_view unit) {
  constexpr std::pair<std::string_view, int64_t> kUnits[] = {{"seconds", 1},   {"secs", 1},
                                                             {"minutes", 60},  {"mins", 60},
                                                             {"hours", 3'600}, {"days", 86'400}};
  for (const auto& [name, seconds] : kUnits) {
    if (!unit.empty() && name.starts_with(unit)) return seconds;
  }
  return std::nullopt;
}

/// Parses whole numbers with units, such as "1 hour 30 minutes". Returns nullopt for other text,
/// and if the period is longer than `max_s`.
std::optional<int64_t> ParsePeriodSeconds(std::string_view text, int64_t max_s) {
  int64_t total_s = 0;
  do {
    const std::string_view digits = TakeLeading(&text, "0123456789");
    TakeLeading(&text, " ");
    const auto unit_s = SecondsOfUnit(TakeLeading(&text, "abcdefghijklmnopqrstuvwxyz"));
    TakeLeading(&text, " ");
    uint32_t count = 0;
    if (!unit_s || std::from_chars(digits.begin(), digits.end(), count).ec != std::errc())
      return std::nullopt;
    total_s += count * *unit_s;
    if (total_s > max_s) return std::nullopt;
  } while (!text.empty());
  return total_s;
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
    if (const auto seconds = ParsePeriodSeconds(period, now_us / 1'000'000))
      return now_us - *seconds * 1'000'000;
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
