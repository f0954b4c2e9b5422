#include "core/control/monitoring/events/event_history.h"

#include <gtest/gtest.h>

#include "core/base/disk/temporary_directory.h"

namespace sixfold::control {
namespace {

class EventHistoryTest : public testing::Test {
 protected:
  struct SettableClock final : Clock {
    int64_t WallMicros() const override { return now_us; }
    uint64_t MonotonicNanos() const override { return 0; }
    int64_t now_us = 1'800'000'000'000'000;
  };

  void Reopen() { history_.emplace(loop_, clock_, directory_ / "events"); }
  void SetUp() override { Reopen(); }
  void Add(const std::string& cluster, const std::string& message) {
    history_->RecordCluster(cluster, EventCategory::kNotification, message);
  }

  const TemporaryDirectory directory_{"events"};
  SettableClock clock_;
  EventLoop loop_;
  std::optional<EventHistory> history_;
};

TEST_F(EventHistoryTest, ANoisyClusterDropsOnlyItsOwnEvents) {
  Add("quiet", "only");
  for (size_t i = 0; i < EventHistory::kMaxEventsPerCluster + 2; ++i)
    Add("noisy", std::to_string(i));
  Reopen();
  EXPECT_EQ(history_->List("quiet", 0).size(), 1u);
  const std::vector<Event> noisy = history_->List("noisy", 0);
  ASSERT_EQ(noisy.size(), EventHistory::kMaxEventsPerCluster);
  EXPECT_EQ(noisy.front().message, "2");
}

TEST_F(EventHistoryTest, KeepsTheOrderIfTheClockGoesBackAndDropsExpiredEvents) {
  Add("a", "first");
  clock_.now_us -= 1'000'000;
  Add("a", "second");
  Reopen();
  ASSERT_EQ(history_->List("a", 0).size(), 2u);
  EXPECT_EQ(history_->List("a", 0).back().message, "second");
  clock_.now_us += 2 * EventHistory::kRetentionUs;
  EXPECT_TRUE(history_->List(std::nullopt, 0).empty());
}

TEST_F(EventHistoryTest, TellsWhichEventsWereDiscarded) {
  const int64_t first_us = clock_.now_us;
  Add("a", "expires");
  EXPECT_TRUE(history_->ListDiscarded("a", 0).empty());
  clock_.now_us += EventHistory::kRetentionUs + 1;
  EXPECT_EQ(history_->ListDiscarded("a", first_us).size(), 1u);
  Add("b", "drops the first");
  Reopen();
  const std::vector<Event> discarded = history_->ListDiscarded("a", first_us);
  ASSERT_EQ(discarded.size(), 1u);
  EXPECT_EQ(discarded[0].time_us, first_us);
  EXPECT_EQ(discarded[0].category, "notification");
  EXPECT_TRUE(history_->ListDiscarded("a", first_us + 1).empty());
  EXPECT_TRUE(history_->ListDiscarded("b", 0).empty());
  EXPECT_EQ(history_->List(std::nullopt, 0).size(), 1u);
}

}  // namespace
}  // namespace sixfold::control
