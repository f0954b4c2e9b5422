#include "core/base/memory_account.h"

#include <gtest/gtest.h>

#include <thread>
#include <vector>

namespace sixfold {
namespace {

class MemoryAccountTest : public ::testing::Test {
 protected:
  static constexpr int64_t kMiB = 1 << 20;

  struct RefusingMonitor final : WorkMonitor {
    void Check() override { ++checks; }
    bool AllowsAllocation(size_t) const override { return false; }
    int checks = 0;
  };

  std::shared_ptr<MemoryPool> pool_ = std::make_shared<MemoryPool>();
  MemoryAccount::Handle account_ = MemoryAccount::Open(pool_);
};

TEST_F(MemoryAccountTest, CreditsTheOwnerWhicheverThreadFrees) {
  std::vector<void*> blocks;
  {
    const MemoryAccountScope scope(*account_);
    for (int i = 0; i < 1000; ++i) blocks.push_back(AllocateCounted(1000));
  }
  EXPECT_GE(account_->bytes(), 1'000'000);
  EXPECT_NEAR(pool_->bytes(), account_->bytes(), 64 << 10);
  const MemoryAccount::Handle other = MemoryAccount::Open(pool_);
  std::thread([&] {
    const MemoryAccountScope scope(*other);
    for (void* block : blocks) FreeCounted(block);
  }).join();
  EXPECT_EQ(account_->bytes(), 0);
  EXPECT_EQ(other->bytes(), 0);
  EXPECT_EQ(pool_->bytes(), 0);
}

TEST_F(MemoryAccountTest, BlocksOutliveTheirAccountAndStayInThePool) {
  void* block = nullptr;
  {
    const MemoryAccountScope scope(*account_);
    block = AllocateCounted(kMiB);
  }
  account_.reset();
  EXPECT_EQ(pool_->bytes(), kMiB);
  FreeCounted(block);
  EXPECT_EQ(pool_->bytes(), 0);
  EXPECT_EQ(pool_.use_count(), 1);  // The account has been deleted.
}

TEST_F(MemoryAccountTest, RefusesLargeBlocksAndReportsSmallOnesLater) {
  RefusingMonitor monitor;
  const MemoryAccountScope scope(*account_);
  const WorkMonitorScope monitored(&monitor);
  EXPECT_EQ(AllocateCounted(kMiB), nullptr);
  CountWork();
  EXPECT_EQ(monitor.checks, 0);
  void* const block = AllocateCounted(kMiB / 2);
  EXPECT_NE(block, nullptr);
  CountWork();
  EXPECT_EQ(monitor.checks, 1);
  FreeCounted(block);
}

TEST_F(MemoryAccountTest, SharedWorkIsNeitherChargedNorRefused) {
  RefusingMonitor monitor;
  const MemoryAccountScope scope(*account_);
  const WorkMonitorScope monitored(&monitor);
  const SharedWorkScope shared;
  void* const block = AllocateCounted(kMiB);
  EXPECT_NE(block, nullptr);
  EXPECT_EQ(account_->bytes(), 0);
  FreeCounted(block);
}

}  // namespace
}  // namespace sixfold
