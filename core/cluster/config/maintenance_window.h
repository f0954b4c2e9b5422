// Represents the weekly window in which Sixfold may perform automatic maintenance on a cluster. It
// is written in UTC in Aurora's format, such as "sun:03:00-sun:04:00", and may span midnight or the
// end of the week.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace sixfold {

/// Holds the start and the length of a weekly maintenance window.
struct MaintenanceWindow {
  uint32_t begin = 0;    // The start, in minutes since Monday 00:00.
  uint32_t minutes = 0;  // The length: at least 30 minutes and less than a week.

  std::string ToString() const;
  /// Returns the start time of the window that contains `now_s`, or nullopt if `now_s` is outside
  /// the window. Both times are in seconds since 1970-01-01 UTC.
  std::optional<int64_t> BeganAt(int64_t now_s) const;
  bool operator==(const MaintenanceWindow&) const = default;
};

/// Parses a window, ignoring the case of day names. Returns nullopt if the text is malformed or the
/// window is shorter than 30 minutes.
std::optional<MaintenanceWindow> ParseMaintenanceWindow(std::string_view text);

}  // namespace sixfold
