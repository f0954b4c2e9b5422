#include "storage/log/time/time_map.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/base/utc_time.h"

namespace sixfold::storage {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

/// The tests count in seconds. The volume starts at 1,000, on a host that was booted at 900.
class TimeMapTest : public testing::Test {
 protected:
  static int64_t Us(int64_t seconds) { return seconds * 1'000'000; }

  TimeMapTest() { Start(1'000, 1'000, 100, 0); }

  void Start(int64_t commit, int64_t clock, int64_t monotonic, int64_t previous) {
    history_.Add({Us(commit), {Us(clock), Us(monotonic)}, Us(previous)});
  }
  /// Sets the clock of the first writer at a commit time.
  void SetClock(int64_t commit, int64_t clock) { Start(commit, clock, commit - 900, commit - 1); }
  TimeMap MapUntil(int64_t commit, std::optional<int64_t> now_us = std::nullopt) const {
    const Period extent{Us(earliest_), Us(commit)};
    return {history_, extent, {extent}, now_us};
  }
  static std::string Refusal(const TimeMap& times, int64_t clock) {
    const Status status = times.CommitTimeAt(Us(clock)).status();
    return absl::IsInvalidArgument(status) ? std::string(MessageOf(status)) : "";
  }

  int64_t earliest_ = 1'000;
  ClockHistory history_;
};

TEST_F(TimeMapTest, RestartsAndFailoversLeaveOnePeriod) {
  Start(1'500, 1'500, 600, 1'100);
  EXPECT_EQ(history_.segments().size(), 1u);
  Start(1'800, 1'800, 7, 1'600);
  const TimeMap times = MapUntil(2'000);
  EXPECT_THAT(times.SafePeriods(), ElementsAre(Period{Us(1'000), Us(2'000)}));
  EXPECT_EQ(times.CommitTimeAt(Us(1'700)).value(), Us(1'700));
  EXPECT_TRUE(absl::IsOutOfRange(times.CommitTimeAt(Us(999)).status()));
  EXPECT_TRUE(absl::IsOutOfRange(times.CommitTimeAt(INT64_MAX).status()));
}

TEST_F(TimeMapTest, TheLogOfAnOlderReleaseKeepsItsTimes) {
  earliest_ = 500;
  history_ = {};
  Start(1'000, 1'000, 100, 800);
  EXPECT_THAT(MapUntil(2'000).SafePeriods(), ElementsAre(Period{Us(500), Us(2'000)}));
  EXPECT_EQ(history_.CommitTimeBefore(Us(1'100), Us(300)), Us(600));
  history_ = {};
  Start(9'001, 1'000, 100, 9'000);  // Its clock had once been ahead.
  EXPECT_EQ(history_.CommitTimeBefore(Us(9'101), Us(300)), Us(800));
}

TEST_F(TimeMapTest, RefusesRepeatedTimesAndNamesTheNearestSafeOnes) {
  SetClock(1'500, 1'400);
  EXPECT_EQ(MapUntil(1'530).RemainingRepetitionUs(), Us(70) - 1);
  const TimeMap times = MapUntil(2'000);
  EXPECT_THAT(Refusal(times, 1'450),
              HasSubstr(FormatUtcTime(Us(1'400) - 1) + " and " + FormatUtcTime(Us(1'500))));
  EXPECT_EQ(times.CommitTimeAt(Us(1'400) - 1).value(), Us(1'400) - 1);
  EXPECT_EQ(times.CommitTimeAt(Us(1'500)).value(), Us(1'600));
  EXPECT_EQ(times.RemainingRepetitionUs(), 0);
}

TEST_F(TimeMapTest, CorrectsAStepAlthoughTheWriterHasAlternatedBetweenHosts) {
  Start(1'100, 1'100, 7, 1'099);
  SetClock(1'200, 1'200);
  SetClock(1'300, 5'000);
  SetClock(1'400, 1'400);
  Start(1'500, 1'500, 407, 1'499);
  EXPECT_EQ(MapUntil(2'000).CommitTimeAt(Us(1'350)).value(), Us(1'350));
}

TEST_F(TimeMapTest, CorrectsAStepExactlyOnAHostThatWasBootedSlightlyLater) {
  for (const auto& [commit, clock] : {std::pair{1'100, 1'100}, {1'300, 5'000}, {1'400, 1'400}})
    history_.Add({Us(commit), {Us(clock), Us(commit - 900) - 20'000}, Us(commit - 1)});
  EXPECT_EQ(MapUntil(2'000).CommitTimeAt(Us(1'350)).value(), Us(1'350));
}

TEST_F(TimeMapTest, RefusesSkippedTimes) {
  SetClock(1'500, 5'000);
  EXPECT_THAT(Refusal(MapUntil(2'000), 1'600), HasSubstr("jumped over"));
  EXPECT_THAT(MapUntil(2'000).SafePeriods(),
              ElementsAre(Period{Us(1'000), Us(1'500) - 1}, Period{Us(5'000), Us(5'500)}));
}

TEST_F(TimeMapTest, ACorrectedClockLeavesNoTrace) {
  SetClock(1'100, 9'000);
  SetClock(1'200, 10);
  SetClock(1'300, 1'300);
  SetClock(1'400, 1'405);
  SetClock(1'500, 1'500);
  for (const int64_t earliest : {1'000, 1'250, 1'450}) {
    history_.ForgetBefore(Us(earliest_ = earliest));
    for (int64_t time = earliest; time <= 10'000; ++time)
      ASSERT_EQ(MapUntil(10'000).CommitTimeAt(Us(time)).value_or(0), Us(time));
  }
}

TEST_F(TimeMapTest, AClockIsCorrectedAfterItsStepHasExpired) {
  SetClock(1'100, 9'000);
  history_.ForgetBefore(Us(earliest_ = 1'200));
  SetClock(1'300, 1'300);
  EXPECT_EQ(MapUntil(1'400).CommitTimeAt(Us(1'250)).value_or(0), Us(1'250));
  for (int64_t time = 2'000; time < 2'100; ++time) Start(time, time, 7, time - 1);
  history_.ForgetBefore(Us(2'100));
  EXPECT_LT(history_.segments().size(), 10u);
}

TEST_F(TimeMapTest, ARestartWithAWrongClockIsCorrectedToo) {
  Start(9'000, 9'000, 300, 1'100);
  Start(9'050, 1'250, 350, 9'010);
  EXPECT_EQ(MapUntil(9'100).CommitTimeAt(Us(1'220)).value(), Us(9'020));
  EXPECT_THAT(MapUntil(9'100).SafePeriods(), ElementsAre(Period{Us(1'000), Us(1'300)}));
}

TEST_F(TimeMapTest, NeitherOfTwoAlternatingSettingsIsPreferred) {
  SetClock(1'100, 6'100);
  SetClock(1'200, 1'200);
  SetClock(1'300, 6'300);
  EXPECT_EQ(MapUntil(1'400).CommitTimeAt(Us(1'250)).value(), Us(1'250));
  EXPECT_NE(Refusal(MapUntil(1'400), 1'150), "");
}

TEST_F(TimeMapTest, AFailoverToAClockThatIsAheadIsNotTakenForAnOutage) {
  Start(9'000, 9'000, 7, 1'100);
  EXPECT_NE(Refusal(MapUntil(9'050, /*now_us=*/Us(1'160)), 1'150), "");
  Start(9'100, 1'210, 107, 9'090);
  EXPECT_NE(Refusal(MapUntil(9'200), 1'150), "");
  EXPECT_EQ(MapUntil(9'200).CommitTimeAt(Us(1'220)).value(), Us(9'110));
}

TEST_F(TimeMapTest, AFailoverToAClockThatIsBehindRepeatsTheIdleTimeBeforeIt) {
  history_.Add({Us(1'500), {Us(1'500), Us(7)}, Us(1'100), /*by_majority=*/true});
  Start(1'501, 1'401, 8, 1'500);
  EXPECT_THAT(Refusal(MapUntil(1'550), 1'420), HasSubstr("twice"));
  Start(1'560, 1'560, 67, 1'550);
  for (const int64_t time : {1'420, 1'520})
    EXPECT_EQ(MapUntil(1'600).CommitTimeAt(Us(time)).value(), Us(time));
}

TEST_F(TimeMapTest, OnlyMeasuredTimeCountsTowardExpiry) {
  SetClock(1'100, 50'000);
  Start(50'100, 50'100, 300, 1'150);  // A restart, whose outage is measured.
  EXPECT_EQ(history_.CommitTimeBefore(Us(50'110), Us(160)), Us(1'050));
  Start(90'000, 90'000, 7, 50'110);  // A reboot, whose outage is not.
  EXPECT_EQ(history_.CommitTimeBefore(Us(90'020), Us(180)), Us(1'050));
  EXPECT_EQ(history_.CommitTimeBefore(Us(90'020), Us(5)), Us(90'015));
}

TEST_F(TimeMapTest, ASegmentSurvivesEncodingUnlessItIsMalformed) {
  const auto decode = [](std::string_view bytes) {
    ByteReader in(bytes);
    return ClockSegment::Decode(in);
  };
  std::string bytes;
  history_.segments()[0].EncodeTo(&bytes);
  EXPECT_EQ(decode(bytes), history_.segments()[0]);
  EXPECT_EQ(decode(bytes.substr(1)), std::nullopt);
  EXPECT_EQ(decode(std::string(bytes.size(), '\x7f')), std::nullopt);
}

}  // namespace
}  // namespace sixfold::storage
