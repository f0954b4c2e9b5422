// Tests how a large transaction moves from the log into the recent layer: how far base stores may
// be checkpointed meanwhile, and what happens when one transaction fills the layer.
#include "storage/node/apply/recent_feeder.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "storage/recent/env/recent_cursor.h"
#include "test/lib/fed_layer_fixture.h"

namespace sixfold::storage {
namespace {

class RecentFeederTest : public FedLayerTest {};

/// A restart from a base store needs all parts of every transaction that the base store lacks.
TEST_F(RecentFeederTest, CheckpointsStopBeforeAnUnpublishedTransaction) {
  Append(1);
  const Lsn opened = Append(2, kPart, 0);
  Append(3);
  while (Advance()) {
  }
  ASSERT_EQ(feeder_->recent().applied(), end());
  EXPECT_EQ(feeder_->checkpoint_limit(), opened);

  AppendParts(2, 1, 8);
  int slices = 0;
  while (Advance()) {
    EXPECT_EQ(feeder_->checkpoint_limit(), opened);
    slices += feeder_->in_round() ? 1 : 0;
  }
  EXPECT_GT(slices, 1);
  EXPECT_EQ(feeder_->recent().applied(), end());
  EXPECT_EQ(feeder_->checkpoint_limit(), end());
}

/// A record must not be skipped while there is briefly no base store to read its counter from.
TEST_F(RecentFeederTest, AFailedSliceIsRetried) {
  bool base_is_there = false;
  feeder_->recent().set_base_lookup([&](std::string_view, std::string* value) -> StatusOr<bool> {
    if (!base_is_there) return Unavailable("no base is served");
    *value = "5";
    return true;
  });
  Append(1, 0, 0, 1, MutationKind::kMax);
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(feeder_->Advance(feeder_->in_round() ? nullptr : host_).status().code(),
              StatusCode::kUnavailable);
    EXPECT_LT(feeder_->recent().applied(), end());
  }
  const Lsn first_end = end();
  Append(2);
  base_is_there = true;
  for (int i = 0; i < 10 && feeder_->recent().applied() < end(); ++i) Advance();
  EXPECT_EQ(feeder_->recent().applied(), end());
  const auto cursor = feeder_->recent().env().NewCursor();
  ASSERT_TRUE(cursor->Renew(first_end).ok());
  RecentVersion version;
  EXPECT_TRUE(*cursor->Get("key 000 of 001", &version));
}

TEST_F(RecentFeederTest, NoRecordOfAMalformedBatchIsApplied) {
  Append(1);
  const Lsn intact_end = end();
  AppendBatch({Record(2), Record(3, kPart | kLastPart, /*part=*/1)});  // Part 0 is missing.
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(feeder_->Advance(host_).status().code(), StatusCode::kDataLoss);
    while (feeder_->in_round()) Advance();
    EXPECT_EQ(feeder_->recent().applied(), intact_end);
  }
}

TEST_F(RecentFeederTest, ALayerThatCannotBeResetIsNoLongerRead) {
  Append(1);
  while (Advance()) {
  }
  Append(2);
  std::filesystem::remove_all(directory_ / "recent");
  std::ofstream(directory_ / "recent") << "a file in the place of the directory";
  EXPECT_FALSE(feeder_->Reset(end(), "").ok());
  EXPECT_TRUE(feeder_->recent().corrupt());
}

TEST_F(RecentFeederTest, ATransactionThatFillsTheLayerDoesNotStopTheNextOnes) {
  OpenFeeder(1 << 20);
  Append(1);
  AppendParts(2, 0, 8);
  while (Advance()) {
  }
  EXPECT_EQ(feeder_->recent().applied(), end());
  EXPECT_GT(feeder_->recent().bytes(), size_t{4} << 20);
  EXPECT_TRUE(feeder_->IsOverflowing());
  Append(3);
  Advance();
  EXPECT_EQ(feeder_->recent().applied(), end());
  EXPECT_FALSE(feeder_->MustWait());
}

TEST_F(RecentFeederTest, AFullLayerGrowsByHalfAndThenWaitsForACheckpoint) {
  constexpr size_t kFullBytes = 4 << 20, kValueBytes = 64 << 10;
  OpenFeeder(kFullBytes);
  for (uint64_t txn = 1; txn < 500 && !feeder_->MustWait(); ++txn) {
    Append(txn, 0, 0, kValueBytes);
    while (Advance()) {
    }
  }
  EXPECT_NEAR(static_cast<double>(feeder_->recent().bytes()), 1.5 * kFullBytes, 3 * kValueBytes);
  Append(500);
  EXPECT_FALSE(Advance());
  EXPECT_LT(feeder_->recent().applied(), end());

  ASSERT_TRUE(feeder_->recent().Trim(feeder_->checkpoint_limit()).ok());
  Advance();
  EXPECT_EQ(feeder_->recent().applied(), end());
  EXPECT_FALSE(feeder_->overflow().exhausted());
}

TEST_F(RecentFeederTest, ALargeTransactionIsChargedAsItsPartsArrive) {
  OpenFeeder(8 << 20);
  AppendParts(1, 0, 16);
  while (Advance()) {
  }
  ASSERT_TRUE(feeder_->IsOverflowing());
  Append(2, kPart, 0, 512 << 10);
  Advance();
  const uint64_t one_part_bytes = feeder_->overflow().charged_bytes();
  EXPECT_GT(one_part_bytes, size_t{512} << 10);
  AppendParts(2, 1, 3);
  while (Advance()) {
  }
  EXPECT_EQ(feeder_->recent().applied(), end());
  EXPECT_EQ(feeder_->overflow().charged_bytes(), 4 * one_part_bytes);
}

}  // namespace
}  // namespace sixfold::storage
