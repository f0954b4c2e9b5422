#include "core/engine/txn/key_tree.h"

#include <gtest/gtest.h>

#include <random>
#include <set>
#include <string>

#include "core/base/bytes.h"

namespace sixfold::txn {
namespace {

/// Applies every operation to a tree and to a std::set, and compares the results.
class KeyTreeTest : public testing::Test {
 protected:
  void CheckFind(const std::string& key) {
    const KeyTree::Position position = tree_.Find(key);
    const auto bound = model_.lower_bound(key);
    ASSERT_EQ(position.found, model_.contains(key)) << ToHex(key);
    ASSERT_EQ(position.lower_bound == nullptr, bound == model_.end()) << ToHex(key);
    ASSERT_EQ(position.before == nullptr, bound == model_.begin()) << ToHex(key);
    ASSERT_TRUE(bound == model_.end() || position.lower_bound->key == *bound) << ToHex(key);
    ASSERT_TRUE(bound == model_.begin() || position.before->key == *std::prev(bound)) << ToHex(key);
  }

  void Add(const std::string& key) {
    CheckFind(key);
    if (!model_.insert(key).second) return;
    tree_.Insert(tree_.Find(key), arena_.New<KeyTree::Item>(KeyTree::Item{arena_.Copy(key)}));
  }

  void CheckAll() {
    std::vector<std::string> keys;
    tree_.AnyFrom("", [&](const KeyTree::Item& item) {
      keys.emplace_back(item.key);
      return false;
    });
    ASSERT_TRUE(std::ranges::equal(keys, model_));
    EXPECT_EQ(tree_.size(), model_.size());
    EXPECT_EQ(tree_.Last()->key, *model_.rbegin());
    for (const std::string& key : model_) {
      ASSERT_NO_FATAL_FAILURE(CheckFind(key));
      ASSERT_NO_FATAL_FAILURE(CheckFind(key + '\0'));
    }
  }

  static std::string NumberKey(std::string prefix, uint64_t number) {
    PutBigEndian64(&prefix, number);
    return prefix;
  }

  std::mt19937 random_{11};
  Arena arena_;
  KeyTree tree_{arena_};
  std::set<std::string> model_;
};

TEST_F(KeyTreeTest, AnEmptyTreeHasNoItems) {
  CheckFind("a");
  EXPECT_EQ(tree_.Last(), nullptr);
  EXPECT_FALSE(tree_.AnyFrom("", [](const KeyTree::Item&) { return true; }));
}

/// Zero bytes and keys that are prefixes of others have the same heads as different keys.
TEST_F(KeyTreeTest, OrdersKeysOfAnyLength) {
  for (int i = 0; i < 20'000 && !HasFailure(); ++i) {
    std::string key(random_() % 3 * 9, '\0');
    for (size_t length = random_() % 12; length > 0; --length) key += "\0\1\xFF"[random_() % 3];
    Add(key);
  }
  CheckAll();
}

TEST_F(KeyTreeTest, OrdersInterleavedAscendingDescendingAndRandomKeys) {
  for (uint64_t i = 0; i < 8'000 && !HasFailure(); ++i) {
    Add(NumberKey("a", 2 * i));
    Add(NumberKey("b", ~i));
    Add(NumberKey(NumberKey("c", random_() % 50), i));
  }
  for (uint64_t i = 0; i < 8'000 && !HasFailure(); ++i) Add(NumberKey("a", i));
  CheckAll();
}

TEST_F(KeyTreeTest, AscendingKeysFillTheirLeaves) {
  constexpr uint64_t kKeys = 10'000;
  Add("z");
  for (uint64_t i = 0; i < kKeys && !HasFailure(); ++i) Add(NumberKey("", i));
  CheckAll();
  // An item and its key take 24 bytes. A slot takes 16, or twice as much in a half-empty leaf.
  EXPECT_LT(arena_.bytes_allocated(), kKeys * (24 + 28));
}

}  // namespace
}  // namespace sixfold::txn
