#include "storage/node/checkpoint/checkpoint_schedule.h"

#include <gtest/gtest.h>

#include <set>

namespace sixfold::storage {
namespace {

TEST(CheckpointScheduleTest, OneCheckpointPerInterval) {
  const CheckpointSchedule schedule{.interval = 100, .phase = 0};
  EXPECT_FALSE(schedule.IsDue(190, 100));
  EXPECT_TRUE(schedule.IsDue(200, 100));
  EXPECT_FALSE(schedule.IsDue(201, 200));
}

TEST(CheckpointScheduleTest, DaemonsAreStaggered) {
  const CheckpointSchedule a{.interval = 300, .phase = 0}, b{.interval = 300, .phase = 100},
      c{.interval = 300, .phase = 200};
  EXPECT_TRUE(a.IsDue(600, 299) && !b.IsDue(600, 500) && !c.IsDue(600, 400));
  EXPECT_TRUE(!a.IsDue(700, 600) && !b.IsDue(700, 500) && c.IsDue(700, 400));
  EXPECT_TRUE(!a.IsDue(800, 600) && b.IsDue(800, 500) && !c.IsDue(800, 700));
}

TEST(CheckpointScheduleTest, AnUnscheduledCheckpointDoesNotShiftTheSchedule) {
  const CheckpointSchedule schedule{.interval = 100, .phase = 0};
  EXPECT_FALSE(schedule.IsDue(205, 190));  // The last checkpoint is too recent.
  EXPECT_FALSE(schedule.IsDue(299, 190));
  EXPECT_TRUE(schedule.IsDue(300, 190));
  EXPECT_FALSE(schedule.IsDue(299, 240));
  EXPECT_TRUE(schedule.IsDue(300, 240));
}

TEST(CheckpointScheduleTest, DaemonsStayStaggeredAfterACommonCheckpoint) {
  for (uint64_t last = 0; last < 300; ++last) {
    std::set<uint64_t> starts;
    for (const uint64_t phase : {0, 100, 200}) {
      const CheckpointSchedule schedule{.interval = 300, .phase = phase};
      uint64_t now = last;
      while (now < last + 600 && !schedule.IsDue(now, last)) ++now;
      starts.insert(now);
    }
    const uint64_t first = *starts.begin();
    ASSERT_EQ(starts, (std::set{first, first + 100, first + 200})) << last;
  }
}

TEST(CheckpointScheduleTest, TheLogIntervalLeavesRoomInTheRecentLayer) {
  EXPECT_EQ(CheckpointLogInterval(512, 400, 0.4), 512u);
  EXPECT_EQ(CheckpointLogInterval(512, 200, 0.4), 256u);
  EXPECT_EQ(CheckpointLogInterval(512, 20, 0.5), 16u);
  EXPECT_EQ(CheckpointLogInterval(512, 1, 0.1), 512u);
  EXPECT_EQ(CheckpointLogInterval(512, 0, 2), 1u);
}

}  // namespace
}  // namespace sixfold::storage
