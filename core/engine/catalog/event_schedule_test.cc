#include "core/engine/catalog/event_schedule.h"

#include <gtest/gtest.h>

#include "core/engine/types/temporal/time_zone.h"

namespace sixfold::catalog {
namespace {

int64_t At(int year, int month, int day, int hour = 0, int minute = 0) {
  types::DateTime t;
  t.year = year;
  t.month = month;
  t.day = day;
  t.hour = hour;
  t.minute = minute;
  return types::UnixMicrosOfDatetime(types::PackDatetime(t));
}

EventDef Every(std::string amount, types::IntervalUnit unit, int64_t starts) {
  EventDef event;
  event.every = std::move(amount);
  event.unit = unit;
  event.starts_us = starts;
  event.time_zone = "+00:00";
  return event;
}

TEST(EventSchedule, ResumesAfterTheClockWasSetBack) {
  const EventDef event = Every("1", types::IntervalUnit::kMinute, At(2030, 1, 1));
  EXPECT_EQ(ResumeTime(event, At(2031, 6, 1), At(2030, 5, 1, 12)), At(2030, 5, 1, 12, 1));
}

TEST(EventSchedule, DoesNotRepeatADailyRunAfterTheClockWasSetBackAnHour) {
  const EventDef event = Every("1", types::IntervalUnit::kDay, At(2030, 1, 1, 12));
  EXPECT_EQ(ResumeTime(event, At(2030, 5, 1, 12), At(2030, 5, 1, 11, 10)), At(2030, 5, 2, 12));
}

TEST(EventSchedule, DoesNotCatchUpOnARunFromBeforeItWasEnabled) {
  constexpr int64_t kSecond = types::kMicrosPerSecond;
  EventDef event = Every("1", types::IntervalUnit::kDay, At(2030, 1, 1));
  const int64_t due = At(2030, 5, 1);
  event.altered_us = due + kSecond / 2;
  EXPECT_EQ(ResumeTime(event, 0, due + 20 * kSecond), due);
  event.altered_us = due + 10 * kSecond;
  EXPECT_EQ(ResumeTime(event, 0, due + 20 * kSecond), At(2030, 5, 2));
}

TEST(EventSchedule, OneTimeEventRunsOnce) {
  EventDef event;
  event.at_us = At(2030, 1, 1);
  EXPECT_EQ(NextScheduledTime(event, At(2029, 12, 31)), At(2030, 1, 1));
  EXPECT_EQ(NextScheduledTime(event, At(2030, 1, 1)), 0);
}

TEST(EventSchedule, CountsFromItsStart) {
  const EventDef event = Every("90", types::IntervalUnit::kMinute, At(2030, 1, 1));
  EXPECT_EQ(NextScheduledTime(event, At(2029, 1, 1)), At(2030, 1, 1));
  EXPECT_EQ(NextScheduledTime(event, At(2030, 1, 1)), At(2030, 1, 1, 1, 30));
  EXPECT_EQ(NextScheduledTime(event, At(2030, 1, 1, 4)), At(2030, 1, 1, 4, 30));
}

TEST(EventSchedule, StopsAtItsEnd) {
  EventDef event = Every("1:30", types::IntervalUnit::kHourMinute, At(2030, 1, 1));
  event.ends_us = At(2030, 1, 1, 2);
  EXPECT_EQ(NextScheduledTime(event, At(2030, 1, 1)), At(2030, 1, 1, 1, 30));
  EXPECT_EQ(NextScheduledTime(event, At(2030, 1, 1, 1, 30)), 0);
}

TEST(EventSchedule, MonthsKeepTheirDay) {
  const EventDef event = Every("1", types::IntervalUnit::kMonth, At(2030, 1, 31));
  EXPECT_EQ(NextScheduledTime(event, At(2030, 1, 31)), At(2030, 2, 28));
  EXPECT_EQ(NextScheduledTime(event, At(2030, 2, 28)), At(2030, 3, 31));
  EXPECT_EQ(NextScheduledTime(event, At(2031, 5, 1)), At(2031, 5, 31));
}

TEST(EventSchedule, DaysKeepTheirHourWhenClocksChange) {
  EventDef event = Every("1", types::IntervalUnit::kDay, At(2030, 3, 30, 2));  // 3:00 in Berlin
  event.time_zone = "Europe/Berlin";
  EXPECT_EQ(NextScheduledTime(event, At(2030, 3, 30, 2)), At(2030, 3, 31, 1));
}

}  // namespace
}  // namespace sixfold::catalog
