#include "storage/node/state/comparison_timer.h"

#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

TEST(ComparisonTimerTest, OnlyThePeersSilenceCountsAsIdle) {
  constexpr uint64_t kHeldMaxMs = 100'000;
  ComparisonTimer timer;
  timer.Begin(1'000);
  timer.OnRequest();
  EXPECT_FALSE(timer.HasExpired(60'000, kHeldMaxMs));
  timer.OnReply(60'000);
  EXPECT_FALSE(timer.HasExpired(64'999, kHeldMaxMs));
  EXPECT_TRUE(timer.HasExpired(65'000, kHeldMaxMs));
  timer.OnRequest();
  EXPECT_FALSE(timer.HasExpired(100'999, kHeldMaxMs));
  EXPECT_TRUE(timer.HasExpired(101'000, kHeldMaxMs));
}

}  // namespace
}  // namespace sixfold::storage
