#include "storage/node/placement/history_offers.h"

#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

class HistoryOffersTest : public testing::Test {
 protected:
  bool Accepts(std::string source, Lsn floor) {
    offer_.source = std::move(source);
    offer_.floor = floor;
    return offers_.Consider(offer_).ok();
  }

  HistoryOffers offers_;
  HistoryOffers::Offer offer_{.sources = {"a", "b"}};
};

TEST_F(HistoryOffersTest, MoveWaitsForEverySourceAndTakesTheLongestHistory) {
  for (int n = 0; n < 100; ++n) EXPECT_FALSE(Accepts("a", Lsn(10)));
  EXPECT_FALSE(Accepts("b", Lsn(20)));
  EXPECT_TRUE(Accepts("a", Lsn(30)));  // The floors have risen with the log.
}

TEST_F(HistoryOffersTest, IgnoresOtherChunksAndFormerOwners) {
  EXPECT_FALSE(Accepts("a", Lsn(10)));
  offer_.first_key = "next";
  EXPECT_FALSE(Accepts("b", Lsn(5)));
  offer_.sources = {"a"};
  EXPECT_TRUE(Accepts("a", Lsn(10)));
}

TEST_F(HistoryOffersTest, RepairStopsWaitingForASilentSource) {
  offer_.repair = true;
  for (size_t n = 0; n < HistoryOffers::kOffersPerRepair; ++n) EXPECT_FALSE(Accepts("a", Lsn(10)));
  EXPECT_TRUE(Accepts("a", Lsn(10)));
}

TEST_F(HistoryOffersTest, RepairStopsWaitingForTheBestSource) {
  offer_.repair = true;
  EXPECT_FALSE(Accepts("a", Lsn(10)));
  for (size_t n = 1; n < 2 * HistoryOffers::kOffersPerRepair; ++n)
    EXPECT_FALSE(Accepts("b", Lsn(20)));
  EXPECT_TRUE(Accepts("b", Lsn(20)));
}

TEST_F(HistoryOffersTest, OnlyARepairShortensTheWindowDuringABacktrack) {
  offer_ = {.sources = {"a"}, .backtracking = true};
  EXPECT_FALSE(Accepts("a", Lsn(10)));
  offer_.repair = true;
  EXPECT_TRUE(Accepts("a", Lsn(10)));
}

TEST_F(HistoryOffersTest, OnlyARepairUsesASourceThatSendsNoHistory) {
  offer_.sources = {"a"};
  EXPECT_FALSE(Accepts("a", kMaxLsn));
  offer_.repair = true;
  EXPECT_TRUE(Accepts("a", kMaxLsn));
}

}  // namespace
}  // namespace sixfold::storage
