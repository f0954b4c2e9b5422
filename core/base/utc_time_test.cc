#include "core/base/utc_time.h"

#include <gtest/gtest.h>

namespace sixfold {
namespace {

constexpr int64_t kFirstOfMarchUs = 1'772'375'400'000'000;

TEST(UtcTime, ParsesIsoAndMysqlForms) {
  for (const char* text :
       {"2026-03-01T14:30:00Z", "2026-03-01 14:30:00", "2026-03-01T14:30:00",
        "2026-03-01 14:30:00 UTC", "2026-03-01T16:30:00+02:00", "2026-03-01 09:30:00 -0500"})
    EXPECT_EQ(ParseUtcTime(text).value_or(0), kFirstOfMarchUs) << text;
  EXPECT_EQ(ParseUtcTime("2026-03-01 14:30:00.25").value_or(0), kFirstOfMarchUs + 250'000);
}

TEST(UtcTime, RejectsEverythingElse) {
  for (const char* text : {"", "yesterday", "infinite-future", "2026-03-01", "2026-02-30 00:00:00",
                           "2026-03-01 25:00:00", "2026-03-01 14:30:00 CET", "1969-12-31 23:59:59"})
    EXPECT_EQ(ParseUtcTime(text).status().code(), StatusCode::kInvalidArgument) << text;
}

TEST(UtcTime, ParsesRelativeTimes) {
  const auto seconds_ago = [](const char* text) {
    return (kFirstOfMarchUs - ParseAbsoluteOrRelativeTime(text, kFirstOfMarchUs).value()) /
           1'000'000;
  };
  EXPECT_EQ(seconds_ago("now"), 0);
  EXPECT_EQ(seconds_ago("1 second ago"), 1);
  EXPECT_EQ(seconds_ago("10 minutes ago"), 600);
  EXPECT_EQ(seconds_ago("1h30m ago"), 5'400);
  EXPECT_EQ(seconds_ago("2 days 5 secs ago"), 172'805);
  EXPECT_EQ(seconds_ago("2026-03-01 14:29:00"), 60);
  for (const char* text : {" ago", "10 ago", "minutes ago", "10 minutes", "-1 hour ago",
                           "1.5 hours ago", "1 month ago", "5 ms ago", "99999 days ago"})
    EXPECT_FALSE(ParseAbsoluteOrRelativeTime(text, kFirstOfMarchUs).ok()) << text;
}

TEST(UtcTime, FormatsInUtc) {
  EXPECT_EQ(FormatUtcTime(kFirstOfMarchUs), "2026-03-01T14:30:00Z");
  EXPECT_EQ(FormatUtcTime(kFirstOfMarchUs + 1), "2026-03-01T14:30:00.000001Z");
}

}  // namespace
}  // namespace sixfold
