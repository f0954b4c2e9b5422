#include "storage/client/batch_pace.h"

#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

constexpr uint64_t kNow = 1'000'000'000;

TEST(BatchPaceTest, ACommitAloneLeavesAtOnce) {
  BatchPace pace;
  EXPECT_TRUE(pace.MayLeave(0, 1, false, kNow));
  pace.OnSent();
  pace.OnDurable(1, 0, kNow + 500);
  EXPECT_TRUE(pace.MayLeave(0, 1, false, kNow + 600));
}

TEST(BatchPaceTest, TwoConnectionsDoNotWaitForEachOther) {
  BatchPace pace;
  pace.OnDurable(1, 1, kNow);
  EXPECT_TRUE(pace.MayLeave(0, 1, false, kNow + 10));
}

TEST(BatchPaceTest, WhatComesMeanwhileWaits) {
  BatchPace pace;
  EXPECT_FALSE(pace.MayLeave(1, 5, false, kNow));
}

TEST(BatchPaceTest, AFullBatchNeedNotWait) {
  BatchPace pace;
  EXPECT_TRUE(pace.MayLeave(1, 1, true, kNow));
  EXPECT_FALSE(pace.MayLeave(BatchPace::kFullBatchesUnderWay, 1, true, kNow));
}

TEST(BatchPaceTest, TheFirstOfManyWaitsForCompanyButNotLong) {
  BatchPace pace;
  pace.OnDurable(7, 1, kNow);
  EXPECT_FALSE(pace.MayLeave(0, 1, false, kNow + 10));
  EXPECT_FALSE(pace.MayLeave(0, 3, false, kNow + 50));
  EXPECT_TRUE(pace.MayLeave(0, 4, false, kNow + 60));
  EXPECT_TRUE(pace.MayLeave(0, 1, false, kNow + 10 + BatchPace::kCompanyUs));
}

TEST(BatchPaceTest, EachBatchWaitsAnew) {
  BatchPace pace;
  pace.OnDurable(8, 0, kNow);
  EXPECT_FALSE(pace.MayLeave(0, 1, false, kNow));
  EXPECT_TRUE(pace.MayLeave(0, 1, false, kNow + BatchPace::kCompanyUs));
  pace.OnSent();
  pace.OnDurable(1, 0, kNow + 1000);  // Eight committers were active just before.
  EXPECT_FALSE(pace.MayLeave(0, 1, false, kNow + 1100));
}

TEST(BatchPaceTest, CompanyOfLongAgoIsForgotten) {
  BatchPace pace;
  pace.OnDurable(8, 0, kNow);
  EXPECT_TRUE(pace.MayLeave(0, 1, false, kNow + BatchPace::kLatelyUs));
  pace.OnSent();
  pace.OnDurable(1, 0, kNow + BatchPace::kLatelyUs + 300);
  EXPECT_EQ(pace.Enough(kNow + BatchPace::kLatelyUs + 400), 1u);
}

}  // namespace
}  // namespace sixfold::storage
