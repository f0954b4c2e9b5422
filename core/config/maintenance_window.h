// When a cluster may be worked on without anybody asking for it: once a week, in UTC, written as
// Aurora's "sun:03:00-sun:04:00". It may pass midnight and the end of the week.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace sixfold {

struct MaintenanceWindow {
  uint32_t begin = 0;    // minutes since Monday, 00:00
  uint32_t minutes = 0;  // 30 or more, and less than a week

  std::string ToString() const;
  /// When the window began that holds this moment, both in seconds since 1970; nothing: none does.
  std::optional<int64_t> BeganAt(int64_t now_s) const;
  bool operator==(const MaintenanceWindow&) const = default;
};

/// Nothing: the text is no window.
std::optional<MaintenanceWindow> ParseMaintenanceWindow(std::string_view text);

}  // namespace sixfold
