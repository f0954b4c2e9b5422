#include "storage/node/checkpoint/disk_budget.h"

#include <gtest/gtest.h>

namespace sixfold::storage {

TEST(DiskBudgetTest, DaemonsDivideHalfOfTheTime) {
  for (const uint64_t daemons : {1, 3}) {
    DiskBudget budget(daemons);
    budget.OnCommits(0);
    budget.Charge(0, 1'000);
    EXPECT_EQ(1'000 + budget.PauseUs(0, 1'000), 2'000 * daemons);
  }
}

TEST(DiskBudgetTest, OtherWorkDelaysAStepButDoesNotStarveIt) {
  DiskBudget budget(1);
  budget.OnCommits(0);
  budget.Charge(0, 100'000);
  budget.Charge(100'000, 101'000);
  EXPECT_EQ(budget.PauseUs(100'000, 101'000), 4'000u);
}

TEST(DiskBudgetTest, NothingIsOwedWithoutCommits) {
  DiskBudget budget(3);
  budget.OnCommits(0);
  budget.Charge(0, DiskBudget::kQuietUs);
  EXPECT_EQ(budget.PauseUs(0, DiskBudget::kQuietUs), 0u);
}

}  // namespace sixfold::storage
