#include "storage/client/space_budget.h"

#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

class SpaceBudgetTest : public testing::Test {
 protected:
  void Limit(uint64_t copy, uint64_t room_bytes) {
    budget_.OnReport({CopyId(copy), room_bytes, fmt::format("disk{}", copy)}, 0);
  }
  std::string FullDisk(uint64_t bytes,
                       std::initializer_list<uint64_t> following = {1, 2, 3, 4, 5, 6}) {
    std::set<CopyId> copies;
    for (const uint64_t copy : following) copies.emplace(copy);
    const Membership members =
        Membership::Initial({CopyId(1), CopyId(2), CopyId(3), CopyId(4), CopyId(5), CopyId(6)});
    return budget_.FindFullDisk(bytes, members, copies).value_or("");
  }

  SpaceBudget budget_;
};

TEST_F(SpaceBudgetTest, ACommitNeedsRoomOnAWriteQuorum) {
  Limit(1, 0);
  Limit(2, 0);
  EXPECT_EQ(FullDisk(100), "");
  Limit(3, 100);
  EXPECT_EQ(FullDisk(100), "");
  EXPECT_EQ(FullDisk(101), "disk1");
  budget_.Spend(1);
  EXPECT_EQ(FullDisk(100), "disk1");
  Limit(1, SpaceReport::kUnlimited);
  EXPECT_EQ(FullDisk(100), "");
}

TEST_F(SpaceBudgetTest, TheRoomOfTheQuorumIgnoresCopiesThatItCanSpare) {
  const Membership members =
      Membership::Initial({CopyId(1), CopyId(2), CopyId(3), CopyId(4), CopyId(5), CopyId(6)});
  std::set<CopyId> following = {CopyId(1), CopyId(2), CopyId(3), CopyId(4), CopyId(5), CopyId(6)};
  Limit(1, 10);
  Limit(2, 20);
  EXPECT_EQ(budget_.QuorumRoom(members, following), UINT64_MAX);
  Limit(3, 30);
  EXPECT_EQ(budget_.QuorumRoom(members, following), 30u);
  following.erase(CopyId(6));
  EXPECT_EQ(budget_.QuorumRoom(members, following), 20u);
}

TEST_F(SpaceBudgetTest, AFullDiskIsBlamedOnlyIfMoreSpaceWouldHelp) {
  Limit(1, 0);
  EXPECT_EQ(FullDisk(1, {2, 3, 4}), "disk1");
  EXPECT_EQ(FullDisk(1, {1, 2, 3}), "");
  budget_.RetainOnly({CopyId(2), CopyId(3), CopyId(4)});
  EXPECT_EQ(FullDisk(1, {2, 3, 4}), "");
}

TEST(SpaceReportMessage, RoundTripsAndRejectsTruncation) {
  const SpaceReport report{{{CopyId(3), 77, "/mnt/a"}, {CopyId(4), SpaceReport::kUnlimited, ""}}};
  const std::string bytes = report.Encode();
  EXPECT_EQ(SpaceReport::Decode(bytes).value().copies, report.copies);
  for (size_t cut = 0; cut < bytes.size(); ++cut)
    EXPECT_FALSE(SpaceReport::Decode(bytes.substr(0, cut)).ok()) << cut;
}

}  // namespace
}  // namespace sixfold::storage
