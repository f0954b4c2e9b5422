#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "core/base/disk/temporary_directory.h"
#include "core/base/utc_time.h"
#include "core/publisher/event_channel.h"
#include "core/publisher/log_reader.h"

namespace sixfold::publisher {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

TEST(LogBatchTest, RespectsTheLimitsOfPutLogEvents) {
  LogBatch many, large, old;
  for (size_t i = 0; i < LogBatch::kMaxEvents; ++i) ASSERT_TRUE(many.Add(0, "x"));
  EXPECT_FALSE(many.Add(0, "x"));
  for (int i = 0; i < 4; ++i) ASSERT_TRUE(large.Add(0, std::string(300'000, 'x')));
  EXPECT_FALSE(large.Add(0, "x"));
  ASSERT_TRUE(old.Add(LogBatch::kMaxSpanMs, "second"));
  EXPECT_FALSE(old.Add(0, "x"));
  EXPECT_FALSE(old.Add(2 * LogBatch::kMaxSpanMs, "x"));
  ASSERT_TRUE(old.Add(1, "first"));
  EXPECT_EQ(old.events().front().message, "first");
}

TEST(LogBatchTest, ReplacesInvalidUtf8) {
  LogBatch batch;
  ASSERT_TRUE(batch.Add(0, "é😀 \xFF \xC0\x80 \xED\xA0\x80 \xF4\x90\x80\x80 \xE2\x82"));
  EXPECT_EQ(batch.events().front().message, "é😀 ? ?? ??? ???? ??");
}

class LogReaderTest : public ::testing::Test {
 protected:
  static constexpr char kHeader[] = "banner\nTime                 Id Command    Argument\n";

  /// Returns an entry of the general log, with a time after that of the previous one.
  std::string Entry(std::string_view text) {
    return fmt::format("{}\t{}\n", FormatUtcTime(++last_ms_ * 1'000), text);
  }
  void Append(std::string_view text) { std::ofstream(path_, std::ios::app) << text; }

  /// Reads the log to its end, and returns the messages without their timestamps.
  std::vector<std::string> Read() {
    std::vector<std::string> messages;
    for (int i = 0; i < 100; ++i) {
      const LogReading reading =
          ReadLogBatch(path_, LogFormat::kGeneral, position_, start_ms_ + delay_ms_).value();
      gaps_ += reading.lost;
      position_ = reading.end;
      if (reading.batch.events().empty()) break;
      for (const LogEvent& event : reading.batch.events())
        messages.push_back(event.message.substr(event.message.find('\t') + 1));
    }
    return messages;
  }

  const TemporaryDirectory directory_{"log-reader"};
  const std::string path_ = directory_ / "general.log";
  const int64_t start_ms_ = SystemClock().WallMicros() / 1'000;
  int64_t last_ms_ = start_ms_;
  int64_t delay_ms_ = 3'600'000;  // Every write has finished by then.
  LogPosition position_{.time_ms = start_ms_};
  int gaps_ = 0;
};

TEST_F(LogReaderTest, SkipsTheHeaderAndEarlierEntriesAndKeepsLinesTogether) {
  EXPECT_THAT(Read(), IsEmpty());
  Append(kHeader + std::string("2001-01-01T00:00:00Z\told\n") + Entry("SELECT\n1"));
  Append(Entry("next"));
  EXPECT_THAT(Read(), ElementsAre("SELECT\n1", "next"));
  EXPECT_THAT(Read(), IsEmpty());
}

TEST_F(LogReaderTest, WaitsForTheRestOfTheLastEntry) {
  Append(Entry("one"));
  Append(Entry("two"));
  std::filesystem::resize_file(path_, std::filesystem::file_size(path_) - 2);
  const auto written = std::chrono::file_clock::to_sys(std::filesystem::last_write_time(path_));
  delay_ms_ = written.time_since_epoch() / std::chrono::milliseconds(1) - start_ms_;
  EXPECT_THAT(Read(), ElementsAre("one"));
  Append("o\n");
  delay_ms_ = 3'600'000;
  EXPECT_THAT(Read(), ElementsAre("two"));
}

TEST_F(LogReaderTest, FollowsRenamedAndCopiedFiles) {
  Append(kHeader + Entry("one"));
  ASSERT_THAT(Read(), ElementsAre("one"));
  Append(Entry("two"));
  std::filesystem::rename(path_, path_ + ".2");
  Append(kHeader + Entry("three"));
  std::filesystem::copy_file(path_, path_ + ".1");
  std::filesystem::resize_file(path_, 0);
  Append(Entry("four"));
  EXPECT_THAT(Read(), ElementsAre("two", "three", "four"));
  EXPECT_EQ(gaps_, 0);
}

TEST_F(LogReaderTest, ReportsOneGapForALostFile) {
  Append(Entry("one"));
  ASSERT_THAT(Read(), ElementsAre("one"));
  std::filesystem::resize_file(path_, 0);
  Append(Entry("a longer entry in the same inode"));
  EXPECT_THAT(Read(), ElementsAre("a longer entry in the same inode"));
  EXPECT_EQ(gaps_, 1);
}

TEST_F(LogReaderTest, SplitsALargeEntryBetweenCharacters) {
  std::string text;
  for (int i = 0; i < 800'000; ++i) text += "€";
  Append(Entry(text));
  std::string joined;
  for (const std::string& part : Read()) joined += part;
  EXPECT_TRUE(joined == text);
}

TEST_F(LogReaderTest, DisbelievesTimestampsInStatements) {
  Append(Entry("'\n2001-01-01T00:00:00Z\tpast\n2999-01-01T00:00:00Z\tfuture'"));
  EXPECT_THAT(Read(), ElementsAre("'", "past", "future'"));
  EXPECT_LE(position_.time_ms, last_ms_);
}

TEST_F(LogReaderTest, ImitatedTimestampsCannotMoveTheTimeBackStepByStep) {
  std::string statement;
  for (int64_t hours = 1; hours <= 400; ++hours)
    statement += fmt::format("\n{}\tx", FormatUtcTime((start_ms_ - hours * 3'500'000) * 1'000));
  Append(Entry(statement));
  const LogReading reading =
      ReadLogBatch(path_, LogFormat::kGeneral, position_, start_ms_ + delay_ms_).value();
  ASSERT_EQ(reading.batch.events().size(), 401u);
  EXPECT_GE(reading.batch.events().front().time_ms, start_ms_ - 3'600'000);
}

TEST(CursorTest, KeepsItsStartAndReportsCorruption) {
  const TemporaryDirectory directory("cursor");
  ASSERT_TRUE(Cursor(directory / "c", 5).Save().ok());
  EXPECT_EQ(Cursor(directory / "c", 9).since_us(), 5);
  std::ofstream(directory / "c") << "{\"since_us\": ";
  const Cursor corrupt(directory / "c", 9);
  EXPECT_TRUE(corrupt.was_corrupt());
  EXPECT_EQ(corrupt.since_us(), 9);
}

class EventSelectionTest : public ::testing::Test {
 protected:
  void Record(int64_t time_s, bool host_only) {
    events_.emplace_back().time_us = time_s * 1'000'000;
    events_.back().host_only = host_only;
  }
  std::vector<int64_t> Pending(Leader found, uint64_t now_s) {
    const Leader leader = window_.ActingLeader(found, now_s * 1'000);
    const int64_t left_until_us = window_.Advance(events_, leader, now_s * 1'000);
    std::vector<int64_t> times_s;
    for (const auto& event : SelectPendingEvents(events_, leader, left_until_us, cursor_))
      times_s.push_back(event.time_us / 1'000'000);
    return times_s;
  }

  const TemporaryDirectory directory_{"events"};
  Cursor cursor_{directory_ / "cursor", 0};
  std::vector<control::Event> events_;
  TakeoverWindow window_{30'000};
};

TEST_F(EventSelectionTest, ANewLeaderTakesOverOnlyRecentEvents) {
  Record(10, /*host_only=*/false);
  EXPECT_THAT(Pending(Leader::kOtherHost, 10), IsEmpty());
  Record(90, /*host_only=*/false);
  Record(95, /*host_only=*/true);
  EXPECT_THAT(Pending(Leader::kOtherHost, 100), ElementsAre(95));
  MarkEventHandled(events_[2], cursor_);
  EXPECT_THAT(Pending(Leader::kThisHost, 101), ElementsAre(90));
}

TEST_F(EventSelectionTest, TheWindowStartsAgainWithTheNextLeader) {
  Record(10, /*host_only=*/false);
  EXPECT_THAT(Pending(Leader::kOtherHost, 10), IsEmpty());
  EXPECT_THAT(Pending(Leader::kUnknown, 15), IsEmpty());
  EXPECT_THAT(Pending(Leader::kUnknown, 44), IsEmpty());
  EXPECT_THAT(Pending(Leader::kOtherHost, 45), IsEmpty());
  EXPECT_THAT(Pending(Leader::kUnknown, 50), IsEmpty());
  EXPECT_THAT(Pending(Leader::kThisHost, 51), ElementsAre(10));
}

TEST_F(EventSelectionTest, AHostThatFindsNoLeaderDeliversTheEventsItself) {
  Record(10, /*host_only=*/false);
  EXPECT_THAT(Pending(Leader::kUnknown, 15), IsEmpty());
  Record(20, /*host_only=*/false);
  EXPECT_THAT(Pending(Leader::kUnknown, 45), ElementsAre(10, 20));
}

TEST_F(EventSelectionTest, PostdatedEventsAreLeftToTheLeaderLikeAnyOthers) {
  Record(900, /*host_only=*/false);
  EXPECT_THAT(Pending(Leader::kOtherHost, 10), IsEmpty());
  EXPECT_THAT(Pending(Leader::kOtherHost, 40), IsEmpty());
  EXPECT_THAT(Pending(Leader::kThisHost, 41), IsEmpty());
}

TEST_F(EventSelectionTest, ANewSubscriptionSkipsOnlyTheExistingEventsOfAClockThatWasAhead) {
  Record(900, /*host_only=*/true);
  Record(901, /*host_only=*/false);
  SkipPostdatedEvents(events_, 10'000'000, cursor_);
  Record(902, /*host_only=*/false);
  SkipPostdatedEvents(events_, 11'000'000, cursor_);
  EXPECT_THAT(Pending(Leader::kThisHost, 11), ElementsAre(902));
}

TEST_F(EventSelectionTest, PostdatedEventsAreDeliveredAtOnceAndInOrder) {
  Record(900, /*host_only=*/false);
  Record(901, /*host_only=*/true);
  Record(902, /*host_only=*/false);
  EXPECT_THAT(Pending(Leader::kThisHost, 10), ElementsAre(900, 901, 902));
}

TEST_F(EventSelectionTest, AFormerLeaderKeepsItsBacklog) {
  Record(10, /*host_only=*/false);
  EXPECT_THAT(Pending(Leader::kThisHost, 11), ElementsAre(10));
  Record(20, /*host_only=*/false);
  EXPECT_THAT(Pending(Leader::kOtherHost, 500), ElementsAre(10));
  EXPECT_THAT(Pending(Leader::kOtherHost, 501), ElementsAre(10));
  MarkEventHandled(events_[0], cursor_);
  EXPECT_THAT(Pending(Leader::kOtherHost, 502), IsEmpty());
}

}  // namespace
}  // namespace sixfold::publisher
