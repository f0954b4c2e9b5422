#include "storage/client/writer/commit_delay.h"

#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

class CommitDelayTest : public testing::Test {
 protected:
  void RunForOneSecond(uint64_t commits, bool busy) {
    delay_.CountCommits(commits);
    delay_.Update(now_us_ += 1'000'000, [busy] { return busy; });
  }

  CommitDelay delay_;
  uint64_t now_us_ = 0;
};

TEST_F(CommitDelayTest, TheDelayIsHalfOfTheDurationUpToALimit) {
  RunForOneSecond(5'000, /*busy=*/true);
  EXPECT_EQ(delay_.DelayUs(0), 0u);
  EXPECT_EQ(delay_.DelayUs(3'000), 1'500u);
  EXPECT_EQ(delay_.DelayUs(60'000'000), CommitDelay::kMaxUs);
}

TEST_F(CommitDelayTest, NothingIsDelayedWhileCpusAreIdle) {
  RunForOneSecond(5'000, /*busy=*/false);
  EXPECT_EQ(delay_.DelayUs(3'000), 0u);
}

TEST_F(CommitDelayTest, ASingleConnectionIsNotDelayed) {
  RunForOneSecond(1'000, /*busy=*/true);
  EXPECT_EQ(delay_.DelayUs(1'000), 0u);
}

TEST_F(CommitDelayTest, DelaysEndWithTheLoad) {
  RunForOneSecond(5'000, /*busy=*/true);
  RunForOneSecond(0, /*busy=*/true);
  EXPECT_EQ(delay_.DelayUs(3'000), 0u);
}

}  // namespace
}  // namespace sixfold::storage
