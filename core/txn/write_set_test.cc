#include "core/txn/write_set.h"

#include <gtest/gtest.h>

#include <map>
#include <random>

namespace sixfold::txn {
namespace {

constexpr uint64_t kPlenty = 1 << 26;

std::string KeyOf(uint32_t number) { return fmt::format("{:06}", number); }

std::vector<std::string> KeysOf(const WriteSet& set) {
  std::vector<std::string> keys;
  for (const WriteSet::Entry* e = set.First(); e != nullptr; e = WriteSet::Next(e))
    keys.emplace_back(e->key);
  return keys;
}

/// Inserts ascending and descending runs of adjacent keys from random positions, as statements do.
TEST(WriteSetTest, SortsKeysForAnyInsertionOrder) {
  std::mt19937 random(7);
  WriteSet set(kPlenty);
  for (int round = 0; round < 3; ++round) {
    std::map<std::string, std::string> model;
    for (int run = 0; run < 300; ++run) {
      const uint32_t begin = 1000 + random() % 5000;
      const int step = static_cast<int>(random() % 5) - 2;
      for (uint32_t i = 0; i < random() % 20; ++i) {
        const std::string key = KeyOf(begin + static_cast<uint32_t>(step) * i);
        model[key] = fmt::format("{}", run);
        set.Put(key, model[key], 1);
        const std::string other = KeyOf(random() % 7000);
        const WriteSet::Entry* bound = set.LowerBound(other);
        const auto expected = model.lower_bound(other);
        ASSERT_EQ(bound == nullptr, expected == model.end()) << other;
        if (bound != nullptr) {
          ASSERT_EQ(bound->key, expected->first) << other;
        }
      }
    }
    std::vector<std::string> keys;
    for (const auto& [key, value] : model) {
      keys.push_back(key);
      ASSERT_NE(set.Find(key), nullptr);
      EXPECT_EQ(set.Find(key)->newest->value, value);
    }
    EXPECT_EQ(KeysOf(set), keys);
    set.Clear();
    EXPECT_EQ(set.First(), nullptr);
    EXPECT_EQ(set.Find(keys.front()), nullptr);
  }
}

TEST(WriteSetTest, UndoRemovesChangesAfterTheMark) {
  WriteSet set(kPlenty);
  set.Put("a", "1", 1);
  const size_t mark = set.Mark();
  set.Put("a", "2", 2);
  set.Put("b", "1", 2);
  set.Undo(mark);
  EXPECT_EQ(set.Find("a")->newest->value, "1");
  EXPECT_EQ(set.Find("b")->newest, nullptr);
  set.Put("c", "3", 3);
  EXPECT_EQ(KeysOf(set), (std::vector<std::string>{"a", "b", "c"}));
}

}  // namespace
}  // namespace sixfold::txn
