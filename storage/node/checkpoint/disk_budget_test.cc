#include "storage/node/checkpoint/disk_budget.h"

#include <gtest/gtest.h>

#include <array>

namespace sixfold::storage {

TEST(DiskBudgetTest, DaemonsDivideAQuarterOfTheTime) {
  for (const uint64_t daemons : {1, 3}) {
    DiskBudget budget(daemons);
    budget.OnCommits(0);
    budget.Charge(0, 1'000);
    EXPECT_EQ(1'000 + budget.PauseUs(), 4'000 * daemons);
  }
}

TEST(DiskBudgetTest, OtherWorkDelaysAStepButDoesNotStarveIt) {
  DiskBudget budget(1);
  budget.OnCommits(0);
  budget.Charge(0, 100'000);
  budget.Charge(100'000, 101'000);
  EXPECT_EQ(budget.DeferAfterLastStep(), 8'000u);
}

TEST(DiskBudgetTest, ConcurrentScrubsShareTheBudget) {
  constexpr uint64_t kStepUs = 1'000, kTotalUs = 1'000'000;
  DiskBudget budget(1);
  std::array<uint64_t, 5> next_us = {};
  uint64_t worked_us = 0;
  for (uint64_t now_us = 0; now_us < kTotalUs; worked_us += kStepUs) {
    uint64_t& first_us = *std::ranges::min_element(next_us);
    const uint64_t began_us = std::max(now_us, first_us);
    now_us = began_us + kStepUs;
    budget.OnCommits(now_us);
    budget.Charge(began_us, now_us);
    first_us = now_us + budget.DeferAfterLastStep();
  }
  EXPECT_NEAR(static_cast<double>(worked_us) / kTotalUs, 0.25, 0.01);
}

TEST(DiskBudgetTest, NothingIsOwedWithoutCommits) {
  DiskBudget budget(3);
  budget.OnCommits(0);
  budget.Charge(0, DiskBudget::kQuietUs);
  EXPECT_EQ(budget.DeferAfterLastStep(), 0u);
}

}  // namespace sixfold::storage
