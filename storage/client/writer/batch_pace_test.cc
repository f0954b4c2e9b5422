#include "storage/client/writer/batch_pace.h"

#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

constexpr uint64_t kNow = 1'000'000'000;

TEST(BatchPaceTest, ASingleCommitIsSentAtOnce) {
  BatchPace pace;
  EXPECT_TRUE(pace.MaySend(0, 1, false, kNow));
  pace.OnSent(kNow);
  pace.OnDurable(1, 0, kNow + 500);
  EXPECT_TRUE(pace.MaySend(0, 1, false, kNow + 600));
}

TEST(BatchPaceTest, TwoConnectionsDoNotWaitForEachOther) {
  BatchPace pace;
  pace.OnDurable(1, 1, kNow);
  EXPECT_TRUE(pace.MaySend(0, 1, false, kNow + 10));
}

TEST(BatchPaceTest, CommitsWaitWhileABatchIsInFlight) {
  BatchPace pace;
  EXPECT_FALSE(pace.MaySend(1, 5, false, kNow));
}

TEST(BatchPaceTest, AFullBatchNeedNotWait) {
  BatchPace pace;
  EXPECT_TRUE(pace.MaySend(1, 1, true, kNow));
  EXPECT_FALSE(pace.MaySend(BatchPace::kMaxFullBatchesInFlight, 1, true, kNow));
}

TEST(BatchPaceTest, FullBatchesAreSentSinglyWhileAcknowledgementsAreSlow) {
  BatchPace pace;
  const uint64_t later = kNow + BatchPace::kSlowAckUs;
  pace.OnSent(kNow);
  pace.OnDurable(0, 1, later);
  EXPECT_TRUE(pace.MaySend(0, 1, true, later));
  pace.OnSent(later);
  EXPECT_FALSE(pace.MaySend(1, 1, true, later));
  pace.OnDurable(0, 1, later + 1000);
  EXPECT_TRUE(pace.MaySend(1, 1, true, later + 1000));
}

TEST(BatchPaceTest, TheFirstOfManyCommitsIsDelayedBriefly) {
  BatchPace pace;
  pace.OnDurable(7, 1, kNow);
  EXPECT_FALSE(pace.MaySend(0, 1, false, kNow + 10));
  EXPECT_FALSE(pace.MaySend(0, 3, false, kNow + 50));
  EXPECT_TRUE(pace.MaySend(0, 4, false, kNow + 60));
  EXPECT_TRUE(pace.MaySend(0, 1, false, kNow + 10 + BatchPace::kGroupCommitDelayUs));
}

TEST(BatchPaceTest, TheDelayRestartsForEachBatch) {
  BatchPace pace;
  pace.OnDurable(8, 0, kNow);
  EXPECT_FALSE(pace.MaySend(0, 1, false, kNow));
  EXPECT_TRUE(pace.MaySend(0, 1, false, kNow + BatchPace::kGroupCommitDelayUs));
  pace.OnSent(kNow);
  pace.OnDurable(1, 0, kNow + 1000);  // Eight committers were active just before.
  EXPECT_FALSE(pace.MaySend(0, 1, false, kNow + 1100));
}

TEST(BatchPaceTest, EarlierConcurrencyIsForgotten) {
  BatchPace pace;
  pace.OnDurable(8, 0, kNow);
  EXPECT_TRUE(pace.MaySend(0, 1, false, kNow + BatchPace::kRecentWindowUs));
  pace.OnSent(kNow);
  pace.OnDurable(1, 0, kNow + BatchPace::kRecentWindowUs + 300);
  EXPECT_EQ(pace.TargetCommits(kNow + BatchPace::kRecentWindowUs + 400), 1u);
}

}  // namespace
}  // namespace sixfold::storage
