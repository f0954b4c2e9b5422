// Tests of SaturatingCast().
#include "core/engine/types/numeric/saturating_cast.h"

#include <gtest/gtest.h>

#include <cstdint>

namespace sixfold::types {
namespace {

TEST(SaturatingCast, limits_a_number_to_the_range_of_the_type) {
  EXPECT_EQ(SaturatingCast<int64_t>(-2.9), -2);
  EXPECT_EQ(SaturatingCast<int64_t>(0x1p63), INT64_MAX);
  EXPECT_EQ(SaturatingCast<int64_t>(-1e30), INT64_MIN);
  EXPECT_EQ(SaturatingCast<uint64_t>(0x1p63), uint64_t{1} << 63);
  EXPECT_EQ(SaturatingCast<uint64_t>(0x1p64), UINT64_MAX);
  EXPECT_EQ(SaturatingCast<uint64_t>(-1), 0u);
  EXPECT_EQ(SaturatingCast<uint32_t>(std::nan("")), 0u);
}

}  // namespace
}  // namespace sixfold::types
