#include "storage/node/repair/rebuild_throttle.h"

#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

/// Simulates steps of 10 ms, with given log rates in bytes per ms during the steps and the pauses.
class RebuildThrottleTest : public testing::Test {
 protected:
  double PauseFactorAfter(int pieces, uint64_t step_rate, uint64_t pause_rate) {
    for (int i = 0; i < pieces; ++i) {
      throttle_.OnBegin(now_us_, durable_);
      Pass(20, step_rate);
      throttle_.OnStepEnd(now_us_, durable_);
      Pass(throttle_.PauseUs(10'000) / 1000, pause_rate);
      throttle_.OnPauseEnd(now_us_, durable_);
    }
    return static_cast<double>(throttle_.PauseUs(10'000)) / 10'000;
  }
  void Pass(uint64_t ms, uint64_t bytes) {
    now_us_ += ms * 1000;
    durable_ = durable_ + ms * bytes;
  }

  RebuildThrottle throttle_;
  uint64_t now_us_ = 1'000'000;
  Lsn durable_ = Lsn(4096);
};

TEST_F(RebuildThrottleTest, PausesInProportionToTheCostForCommits) {
  EXPECT_NEAR(PauseFactorAfter(20, 600, 1000), 2 * 0.4 / RebuildThrottle::kMaxThroughputLoss - 1,
              0.1);
}

TEST_F(RebuildThrottleTest, PausesLeastWhenItCostsNothing) {
  EXPECT_EQ(PauseFactorAfter(20, 1000, 1000), RebuildThrottle::kMinPauseFactor);
  EXPECT_EQ(PauseFactorAfter(20, 1200, 1000), RebuildThrottle::kMinPauseFactor);
}

TEST_F(RebuildThrottleTest, AlwaysMakesProgress) {
  EXPECT_NEAR(PauseFactorAfter(20, 0, 1000), RebuildThrottle::kMaxPauseFactor, 0.1);
  EXPECT_NEAR(PauseFactorAfter(200, 0, 0), RebuildThrottle::kMaxPauseFactor, 0.1);
}

TEST_F(RebuildThrottleTest, OldMeasurementsDecay) {
  EXPECT_NEAR(PauseFactorAfter(100, 0, 1000), RebuildThrottle::kMaxPauseFactor, 0.1);
  EXPECT_NEAR(PauseFactorAfter(500, 900, 1000), RebuildThrottle::kMinPauseFactor, 0.1);
}

}  // namespace
}  // namespace sixfold::storage
