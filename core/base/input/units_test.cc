#include "core/base/input/units.h"

#include <gtest/gtest.h>

namespace sixfold {
namespace {

TEST(Units, ParsesSizes) {
  for (const char* text : {"64MiB", "64 MiB", "64M", "64mb", "65536KiB", "67108864B"})
    EXPECT_EQ(ParseQuantity(text, units::kBytes), 64u << 20) << text;
  EXPECT_EQ(ParseQuantity("2GiB", units::kMebibytes), 2048u);
  for (const char* text : {"", "64", "MiB", "-1K", "1.5G", "5s", "1K 2", "16777216TiB"})
    EXPECT_FALSE(ParseQuantity(text, units::kBytes)) << text;
}

TEST(Units, ParsesDurationsWithoutRounding) {
  EXPECT_EQ(ParseQuantity("1m 5ms", units::kMilliseconds), 60'005u);
  EXPECT_EQ(ParseQuantity("48 hours", units::kDays), 2u);
  for (const char* text : {"1500ms", "1M", "1 month"})
    EXPECT_FALSE(ParseQuantity(text, units::kSeconds)) << text;
}

TEST(Units, AKeyNamesItsUnit) {
  EXPECT_EQ(UnitOfKey("move_bytes_per_s").value().name, "bytes");
  EXPECT_EQ(UnitOfKey("restart_delay_ms_max").value().name, "milliseconds");
  EXPECT_EQ(UnitOfKey("read_hold_max_s").value().name, "seconds");
  EXPECT_FALSE(UnitOfKey("open_groups_max"));
}

}  // namespace
}  // namespace sixfold
