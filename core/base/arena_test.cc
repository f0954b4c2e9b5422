#include "core/base/arena.h"

#include <gtest/gtest.h>

#include <string>

namespace sixfold {
namespace {

TEST(Arena, ResetKeepsOneSmallBlock) {
  Arena arena;
  const char* const first = arena.Copy("first").data();
  arena.Allocate(1 << 20);
  arena.Reset();
  EXPECT_EQ(arena.Copy("second").data(), first);
  EXPECT_LT(arena.bytes_allocated(), 1u << 20);
}

TEST(Arena, ALargeArenaUsesLargeBlocksAndFreesThemOnReset) {
  Arena arena;
  arena.Allocate(32 << 20);
  const std::string text(1000, 'x');
  const std::string_view first = arena.Copy(text);
  const size_t allocated = arena.bytes_allocated();
  for (int i = 0; i < 1000; ++i) arena.Copy("another string, which is copied after the first one");
  EXPECT_EQ(arena.bytes_allocated(), allocated);
  EXPECT_EQ(first, text);
  arena.Reset();
  EXPECT_EQ(arena.bytes_allocated(), 0u);
  EXPECT_EQ(arena.Copy(text), text);
  EXPECT_LT(arena.bytes_allocated(), 1u << 20);
}

}  // namespace
}  // namespace sixfold
