#include "core/control/events/event_history.h"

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

}  // namespace
}  // namespace sixfold::control
