#include "storage/node/scrub/copy_vote.h"

#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

TEST(CopyVote, MostSoundCopiesAreRight) {
  const CopyVote a{true, 1}, b{true, 2}, damaged{false, 1};
  EXPECT_EQ(MostAgreed(std::vector{a, a, b}), 1u);
  EXPECT_EQ(MostAgreed(std::vector{b, a, b, damaged}), 2u);
  EXPECT_EQ(MostAgreed(std::vector{damaged, damaged, b}), 2u);
  EXPECT_EQ(MostAgreed(std::vector{a, b}), std::nullopt);
  EXPECT_EQ(MostAgreed(std::vector{a, b, a, b}), std::nullopt);
  EXPECT_EQ(MostAgreed(std::vector{damaged}), std::nullopt);
  EXPECT_EQ(MostAgreed(std::vector<CopyVote>{}), std::nullopt);
}

}  // namespace
}  // namespace sixfold::storage
