#include "core/cluster/config/maintenance_window.h"

#include <gtest/gtest.h>

namespace sixfold {
namespace {

constexpr int64_t kHour = 3600;
constexpr int64_t kSunday = 1'797'724'800;  // 2026-12-20, 00:00 UTC

TEST(MaintenanceWindow, UsesAurorasFormat) {
  for (const char* text : {"sun:03:00-sun:04:00", "mon:00:00-mon:00:30", "sat:23:45-sun:00:15",
                           "sun:23:00-mon:01:00"}) {
    const auto window = ParseMaintenanceWindow(text);
    ASSERT_TRUE(window) << text;
    EXPECT_EQ(window->ToString(), text);
  }
  EXPECT_EQ(ParseMaintenanceWindow("Sun:03:00-SUN:04:00")->ToString(), "sun:03:00-sun:04:00");
  for (const char* text :
       {"", "-", "sun:03:00", "sun:03:00-", "sun:03:00-sun:03:29", "sun:03:00-sun:03:00",
        "sun:24:00-mon:01:00", "sun:03:60-sun:05:00", "day:03:00-day:04:00", "sun:3:00-sun:4:00",
        "03:00-04:00", "sun:03:00-sun:04:00 ", "sun:-1:00-sun:04:00"})
    EXPECT_FALSE(ParseMaintenanceWindow(text)) << text;
}

TEST(MaintenanceWindow, ContainsOnlyItsOwnTimeRange) {
  const MaintenanceWindow window = *ParseMaintenanceWindow("sun:03:00-sun:04:00");
  const int64_t begin = kSunday + 3 * kHour;
  EXPECT_EQ(window.BeganAt(begin - 1), std::nullopt);
  EXPECT_EQ(window.BeganAt(begin), begin);
  EXPECT_EQ(window.BeganAt(begin + kHour - 1), begin);
  EXPECT_EQ(window.BeganAt(begin + kHour), std::nullopt);
  EXPECT_EQ(window.BeganAt(begin + 24 * kHour), std::nullopt);
  EXPECT_EQ(window.BeganAt(begin + 7 * 24 * kHour + 60), begin + 7 * 24 * kHour);
}

TEST(MaintenanceWindow, MayPassMidnightAndTheWeeksEnd) {
  const int64_t begin = kSunday + 23 * kHour;
  const MaintenanceWindow window = *ParseMaintenanceWindow("sun:23:00-mon:01:00");
  for (const int64_t after : {int64_t{0}, kHour, 2 * kHour - 1})
    EXPECT_EQ(window.BeganAt(begin + after), begin) << after;
  EXPECT_EQ(window.BeganAt(begin + 2 * kHour), std::nullopt);
  EXPECT_EQ(window.BeganAt(begin - 1), std::nullopt);
}

}  // namespace
}  // namespace sixfold
