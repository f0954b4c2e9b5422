#include "core/cluster/config/maintenance_window.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>

namespace sixfold {
namespace {

constexpr std::array<std::string_view, 7> kDays = {"mon", "tue", "wed", "thu", "fri", "sat", "sun"};
constexpr uint32_t kDayMinutes = 24 * 60;
constexpr uint32_t kWeekMinutes = 7 * kDayMinutes;
constexpr uint32_t kMinWindowMinutes = 30;

/// Parses two decimal digits. Returns nullopt unless their value is below `end`.
std::optional<uint32_t> TwoDigits(std::string_view text, uint32_t end) {
  if (text[0] < '0' || text[0] > '9' || text[1] < '0' || text[1] > '9') return std::nullopt;
  const auto value = static_cast<uint32_t>((text[0] - '0') * 10 + (text[1] - '0'));
  return value < end ? std::optional(value) : std::nullopt;
}

/// Converts a time such as "sun:03:00" to minutes since Monday 00:00.
std::optional<uint32_t> MinuteOfWeek(std::string_view text) {
  if (text.size() != 9 || text[3] != ':' || text[6] != ':') return std::nullopt;
  std::string name(text.substr(0, 3));
  for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  const auto day = std::find(kDays.begin(), kDays.end(), name);
  const auto hour = TwoDigits(text.substr(4), 24), minute = TwoDigits(text.substr(7), 60);
  if (day == kDays.end() || !hour || !minute) return std::nullopt;
  return static_cast<uint32_t>(day - kDays.begin()) * kDayMinutes + *hour * 60 + *minute;
}

std::string FormatMinuteOfWeek(uint32_t minute) {
  return fmt::format("{}:{:02}:{:02}", kDays[minute / kDayMinutes], minute % kDayMinutes / 60,
                     minute % 60);
}

}  // namespace

std::string MaintenanceWindow::ToString() const {
  return fmt::format("{}-{}", FormatMinuteOfWeek(begin),
                     FormatMinuteOfWeek((begin + minutes) % kWeekMinutes));
}

std::optional<int64_t> MaintenanceWindow::BeganAt(int64_t now_s) const {
  constexpr int64_t kFirstDay = 3 * kDayMinutes;  // 1970-01-01 was a Thursday.
  const int64_t now = now_s / 60;
  const int64_t since = (now + kFirstDay + kWeekMinutes - begin) % kWeekMinutes;
  if (since >= minutes) return std::nullopt;
  return (now - since) * 60;
}

std::optional<MaintenanceWindow> ParseMaintenanceWindow(std::string_view text) {
  const size_t dash = text.find('-');
  if (dash == std::string_view::npos) return std::nullopt;
  const auto begin = MinuteOfWeek(text.substr(0, dash)), end = MinuteOfWeek(text.substr(dash + 1));
  if (!begin || !end) return std::nullopt;
  const uint32_t minutes = (*end + kWeekMinutes - *begin) % kWeekMinutes;
  if (minutes < kMinWindowMinutes) return std::nullopt;
  return MaintenanceWindow{*begin, minutes};
}

}  // namespace sixfold
