#include "storage/copy/group/group_map.h"

#include <gtest/gtest.h>

#include <set>

#include "core/base/random.h"

namespace sixfold::storage {
namespace {

/// The keys often share their first 16 bytes, or differ only in trailing zero bytes.
std::string RandomGroupKey(Random& random) {
  std::string key(random.Uniform(2) * 14, 'k');
  for (size_t left = 1 + random.Uniform(5); left > 0; --left) key += "\0\1\xff"[random.Uniform(3)];
  return key;
}

TEST(GroupMapSearchTest, FindsTheGroupWhoseRangeHoldsTheKey) {
  SeededRandom random(1);
  for (size_t splits = 1; splits < 70; ++splits) {
    std::set<std::string> keys;
    while (keys.size() < splits) keys.insert(RandomGroupKey(random));
    const GroupMap map = GroupMap::FromSplitKeys({keys.begin(), keys.end()});
    EXPECT_EQ(map.IndexOf(""), 0u);
    for (int i = 0; i < 200; ++i) {
      const std::string key = RandomGroupKey(random);
      const GroupRange& range = map.group(map.IndexOf(key));
      ASSERT_TRUE(range.begin <= key && (range.end.empty() || key < range.end)) << splits;
    }
  }
}

}  // namespace
}  // namespace sixfold::storage
