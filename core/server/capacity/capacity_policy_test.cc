#include "core/server/capacity/capacity_policy.h"

#include <gtest/gtest.h>

#include <cmath>
#include <random>

#include "core/cluster/config/instance_resources.h"

namespace sixfold::server {
namespace {

class CapacityPolicyTest : public testing::Test {
 protected:
  /// Feeds the policy the same sample for a number of seconds, and returns the capacity.
  double After(int seconds, const CapacitySample& sample) {
    for (int i = 0; i < seconds; ++i) acu_ = policy_.Next(acu_, sample, bounds_);
    return acu_;
  }

  CapacityPolicy policy_;
  CapacityBounds bounds_{.min_acu = 0.5, .max_acu = 64};
  double acu_ = 0.5;
};

TEST_F(CapacityPolicyTest, GrowsToTheDemandInOneSecond) {
  EXPECT_EQ(After(1, {.cpus = 0.05}), 0.5);
  EXPECT_EQ(After(1, {.cpus = 0.25}), 1.5);
  EXPECT_EQ(After(1, {.cpus = 2}), 10);
  EXPECT_EQ(After(1, {.memory_bytes = 24ull << 30}), 16);
  EXPECT_EQ(After(1, {.cpus = 100}), 64);
}

TEST_F(CapacityPolicyTest, DoublesTheWorkersWhileStatementsWait) {
  EXPECT_EQ(After(1, {.queue_length = 0.1}), 0.5);
  for (const uint64_t workers : {2, 4, 8, 16, 16})
    EXPECT_EQ(WorkersOfCapacity(After(1, {.queue_length = 3})), workers);
}

TEST_F(CapacityPolicyTest, ShrinksGraduallyAfterADelay) {
  acu_ = 20;
  EXPECT_EQ(After(9, {}), 20);
  EXPECT_EQ(After(1, {}), 18);
  EXPECT_EQ(After(1, {}), 18);
  EXPECT_EQ(After(1, {}), 16.5);
  EXPECT_EQ(After(60, {}), 0.5);
}

TEST_F(CapacityPolicyTest, ABurstRestartsTheDelay) {
  for (int burst = 0; burst < 5; ++burst) {
    EXPECT_EQ(After(1, {.cpus = 2}), 10);
    EXPECT_EQ(After(9, {}), 10);
  }
}

TEST_F(CapacityPolicyTest, KeepsRoomForTheMemoryInUse) {
  acu_ = 32;
  EXPECT_EQ(After(300, {.memory_bytes = 6ull << 30}), 4);
}

TEST_F(CapacityPolicyTest, AFollowerStaysAtTheWritersCapacityOrAbove) {
  bounds_.followed_acu = 12;
  EXPECT_EQ(After(1, {}), 12);
  EXPECT_EQ(After(1, {.cpus = 4}), 20);
  EXPECT_EQ(After(300, {}), 12);
  bounds_.followed_acu = 100;
  EXPECT_EQ(After(1, {}), 64);
}

TEST_F(CapacityPolicyTest, ARunningInstanceHasAtLeastOneStep) {
  bounds_.min_acu = 0;
  EXPECT_EQ(After(300, {}), 0.5);
}

TEST_F(CapacityPolicyTest, AlwaysChoosesAStepOfTheRangeThatFitsTheMemory) {
  std::mt19937 random(1);
  for (int second = 0; second < 10'000; ++second) {
    if (second % 100 == 0) {
      bounds_.min_acu = random() % 8 * kAcuStep;
      bounds_.max_acu = bounds_.min_acu + (1 + random() % 40) * kAcuStep;
    }
    const CapacitySample sample{.cpus = random() % 40 == 0 ? random() % 500 / 100.0 : 0,
                                .memory_bytes = random()};
    const double acu = After(1, sample);
    ASSERT_EQ(std::fmod(acu, kAcuStep), 0);
    ASSERT_GE(acu, bounds_.min_acu);
    ASSERT_LE(acu, bounds_.max_acu);
    ASSERT_TRUE(acu == bounds_.max_acu || MemoryBytesOfCapacity(acu) >= sample.memory_bytes);
  }
}

}  // namespace
}  // namespace sixfold::server
