#include "storage/node/apply/recent_overflow.h"

#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

constexpr uint64_t kOverflowTestLayerBytes = 1 << 30;

TEST(RecentOverflowTest, ABulkLoadSlowsDownInSmallStepsForMoreThanAMinute) {
  constexpr uint64_t kBatchBytes = 2 << 20;
  RecentOverflow overflow(kOverflowTestLayerBytes);
  uint64_t total_us = 0, last_us = overflow.DelayUs(kBatchBytes);
  EXPECT_LT(last_us, 50'000u);
  while (!overflow.exhausted()) {
    overflow.Charge(kBatchBytes);
    const uint64_t delay_us = overflow.DelayUs(kBatchBytes);
    EXPECT_GE(delay_us, last_us);
    EXPECT_LT(delay_us, last_us + last_us / 10);
    total_us += last_us = delay_us;
  }
  EXPECT_EQ(last_us, RecentOverflow::kDelayMaxUs);
  EXPECT_GT(total_us, 60'000'000u);
  EXPECT_EQ(overflow.charged_bytes(), kOverflowTestLayerBytes / 2);
}

TEST(RecentOverflowTest, ASmallCheckpointReturnsOnlyWhatItHasRemoved) {
  RecentOverflow overflow(kOverflowTestLayerBytes);
  overflow.Charge(kOverflowTestLayerBytes / 2);
  overflow.Refund(100);
  overflow.Charge(99);
  EXPECT_FALSE(overflow.exhausted());
  overflow.Charge(1);
  EXPECT_TRUE(overflow.exhausted());
}

}  // namespace
}  // namespace sixfold::storage
