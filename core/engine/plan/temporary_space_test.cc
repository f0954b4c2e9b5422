#include "core/engine/plan/temporary_space.h"

#include <gtest/gtest.h>

#include "core/engine/types/error/sql_error.h"

namespace sixfold::plan {
namespace {

TEST(TemporarySpace, TheLimitIsExactAndARefusalReservesNothing) {
  TemporarySpace space;
  space.Reserve(60, /*limit_bytes=*/100, /*free_bytes=*/0);
  EXPECT_THROW(space.Reserve(41, 100, 0), SqlError);
  EXPECT_NO_THROW(space.Reserve(40, 100, 0));
  space.Release(100);
  EXPECT_NO_THROW(space.Reserve(100, 100, 0));
}

TEST(TemporarySpace, TheDefaultLeavesHalfOfTheFreeSpace) {
  TemporarySpace space;
  uint64_t free_bytes = 1000;
  for (; free_bytes > 500; free_bytes -= 100) space.Reserve(100, /*limit_bytes=*/0, free_bytes);
  EXPECT_THROW(space.Reserve(1, 0, free_bytes), SqlError);
}

}  // namespace
}  // namespace sixfold::plan
