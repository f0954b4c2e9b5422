#include "storage/node/scrub/copy_vote.h"

#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

TEST(CopyVote, TheMajorityOfReadableCopiesWins) {
  const CopyVote a{true, 1}, b{true, 2}, corrupt{false, 1};
  EXPECT_EQ(MajorityHash(std::vector{a, a, b}), 1u);
  EXPECT_EQ(MajorityHash(std::vector{b, a, b, corrupt}), 2u);
  EXPECT_EQ(MajorityHash(std::vector{corrupt, corrupt, b}), 2u);
  EXPECT_EQ(MajorityHash(std::vector{a, b}), std::nullopt);
  EXPECT_EQ(MajorityHash(std::vector{a, b, a, b}), std::nullopt);
  EXPECT_EQ(MajorityHash(std::vector{corrupt}), std::nullopt);
  EXPECT_EQ(MajorityHash(std::vector<CopyVote>{}), std::nullopt);
}

}  // namespace
}  // namespace sixfold::storage
