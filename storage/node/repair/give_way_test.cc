#include "storage/node/repair/give_way.h"

#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

/// Simulates steps of 10 ms, with given log rates in bytes per ms during the steps and the pauses.
class GiveWayTest : public testing::Test {
 protected:
  double RestsAfter(int pieces, uint64_t beside, uint64_t resting) {
    for (int i = 0; i < pieces; ++i) {
      way_.OnBegin(now_us_, durable_);
      Pass(20, beside);
      way_.OnWorked(now_us_, durable_);
      Pass(way_.RestUs(10'000) / 1000, resting);
      way_.OnRested(now_us_, durable_);
    }
    return static_cast<double>(way_.RestUs(10'000)) / 10'000;
  }
  void Pass(uint64_t ms, uint64_t bytes) {
    now_us_ += ms * 1000;
    durable_ = durable_ + ms * bytes;
  }

  GiveWay way_;
  uint64_t now_us_ = 1'000'000;
  Lsn durable_ = Lsn(4096);
};

TEST_F(GiveWayTest, RestsAsLongAsItCostsCommits) {
  EXPECT_NEAR(RestsAfter(20, 600, 1000), 2 * 0.4 / GiveWay::kLossMost - 1, 0.1);
}

TEST_F(GiveWayTest, RestsLeastWhereItCostsNothing) {
  EXPECT_EQ(RestsAfter(20, 1000, 1000), GiveWay::kRestsLeast);
  EXPECT_EQ(RestsAfter(20, 1200, 1000), GiveWay::kRestsLeast);
}

TEST_F(GiveWayTest, GoesOnWhateverItCosts) {
  EXPECT_NEAR(RestsAfter(20, 0, 1000), GiveWay::kRestsMost, 0.1);
  EXPECT_NEAR(RestsAfter(200, 0, 0), GiveWay::kRestsMost, 0.1);
}

TEST_F(GiveWayTest, ForgetsWhatWas) {
  EXPECT_NEAR(RestsAfter(100, 0, 1000), GiveWay::kRestsMost, 0.1);
  EXPECT_NEAR(RestsAfter(500, 900, 1000), GiveWay::kRestsLeast, 0.1);
}

}  // namespace
}  // namespace sixfold::storage
