#include "storage/client/deleted_ranges.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

std::string FoundRange(const DeletedRanges& ranges, std::string_view key, bool forward = true) {
  const std::optional<DeletedRange> found = ranges.Find(key, forward);
  return found ? fmt::format("{}-{}@{}", found->begin, found->end, found->lsn.value()) : "none";
}

TEST(DeletedRanges, FindsTheRangeOfAKeyOrTheNextInEitherDirection) {
  DeletedRanges ranges;
  ranges.Add({"b", "d", Lsn(1)});
  ranges.Add({"f", "h", Lsn(2)});
  EXPECT_EQ(FoundRange(ranges, "b"), "b-d@1");
  EXPECT_EQ(FoundRange(ranges, "d"), "f-h@2");
  EXPECT_EQ(FoundRange(ranges, "h"), "none");
  EXPECT_EQ(FoundRange(ranges, "f", /*forward=*/false), "f-h@2");
  EXPECT_EQ(FoundRange(ranges, "e", /*forward=*/false), "b-d@1");
  EXPECT_EQ(FoundRange(ranges, "a", /*forward=*/false), "none");
}

TEST(DeletedRanges, OnlyANewerRangeReplacesWhatItOverlaps) {
  DeletedRanges ranges;
  ranges.Add({"b", "h", Lsn(2)});
  ranges.Add({"a", "c", Lsn(1)});
  ranges.Add({"d", "f", Lsn(3)});
  EXPECT_EQ(FoundRange(ranges, "a"), "b-d@2");
  EXPECT_EQ(FoundRange(ranges, "d"), "d-f@3");
  EXPECT_EQ(FoundRange(ranges, "f"), "f-h@2");
}

TEST(DeletedRanges, DropsTheOldestRangeWhenItIsFull) {
  DeletedRanges ranges;
  for (size_t i = 0; i <= DeletedRanges::kMaxRanges; ++i)
    ranges.Add({fmt::format("{:04}a", i), fmt::format("{:04}b", i), Lsn(i + 1)});
  EXPECT_EQ(FoundRange(ranges, "0"), "0001a-0001b@2");
}

}  // namespace
}  // namespace sixfold::storage
