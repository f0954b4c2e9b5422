#include "storage/node/checkpoint/group_growth.h"

#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

constexpr uint64_t kMiB = 1 << 20;
constexpr uint64_t kLimit = 64 * kMiB;
using Places = std::vector<size_t>;

TEST(GroupsToMergeTest, EmptyGroupsAreMergedIntoAnyPredecessor) {
  EXPECT_EQ(GroupsToMerge({60 * kMiB, 63 * kMiB, 4096, 4096, 40 * kMiB}, kLimit), Places({2, 3}));
}

TEST(GroupsToMergeTest, SmallGroupsAreMergedWhileTheResultIsSmall) {
  EXPECT_EQ(GroupsToMerge({60 * kMiB, 7 * kMiB, 8 * kMiB, 5 * kMiB, 6 * kMiB}, kLimit),
            Places({2, 4}));
}

TEST(GroupsToMergeTest, TheResultsOfASplitAreNotMerged) {
  EXPECT_EQ(GroupsToMerge({32 * kMiB, 32 * kMiB, 20 * kMiB, 12 * kMiB}, kLimit), Places());
}

TEST(GroupsToMergeTest, TheFirstGroupStays) {
  EXPECT_EQ(GroupsToMerge({4096}, kLimit), Places());
  EXPECT_EQ(GroupsToMerge({4096, 60 * kMiB}, kLimit), Places());
}

}  // namespace
}  // namespace sixfold::storage
