#include "storage/log/window_rows.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace sixfold::storage {
namespace {

TEST(WindowRows, StartTakesTheLsnOfItsRow) {
  const auto floor = DecodeWindowFloor(EncodeWindowStart(7), Lsn(500));
  ASSERT_TRUE(floor.ok());
  EXPECT_EQ(floor->lsn, Lsn(500));
  EXPECT_TRUE(floor->initial);
}

TEST(WindowRows, FloorKeepsItsLsnAndTime) {
  const auto floor = DecodeWindowFloor(EncodeWindowFloor(Lsn(400), 7), Lsn(500));
  ASSERT_TRUE(floor.ok());
  EXPECT_EQ(floor->lsn, Lsn(400));
  EXPECT_EQ(floor->time_us, 7);
  EXPECT_FALSE(floor->initial);
}

TEST(WindowRows, MalformedRowsAreRejected) {
  EXPECT_FALSE(DecodeWindowFloor("", Lsn(500)).ok());
  EXPECT_FALSE(DecodeWindowFloor(EncodeWindowFloor(Lsn(501), 7), Lsn(500)).ok());
  EXPECT_FALSE(DecodeCommitTimeKey(kCommitTimePrefix).ok());
  EXPECT_EQ(DecodeCommitTimeKey(CommitTimeKey(123)).value_or(0), 123);
}

TEST(WindowRows, ExpiredPrefixesCoverOldTimesOnly) {
  constexpr int64_t kOld = 1'800'000'000'000'000, kUnit = 1 << 24;
  for (const int64_t step : {int64_t{1}, kUnit, 300 * kUnit, 100'000 * kUnit}) {
    const auto prefixes = ExpiredCommitTimePrefixes(kOld, kOld + step);
    const auto dropped = [&](int64_t time_us) {
      return std::ranges::any_of(prefixes, [&](const std::string& prefix) {
        return CommitTimeKey(time_us).starts_with(prefix);
      });
    };
    EXPECT_LT(prefixes.size(), 600u);
    EXPECT_FALSE(dropped(kOld + step));
    for (int64_t at = kOld; at + kUnit <= kOld + step; at += step / 50) EXPECT_TRUE(dropped(at));
  }
}

}  // namespace
}  // namespace sixfold::storage
