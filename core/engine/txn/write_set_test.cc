#include "core/engine/txn/write_set.h"

#include <gtest/gtest.h>

#include <map>
#include <random>

#include "core/engine/txn/encoding/keyspace.h"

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

/// Returns the versions of the entries in [begin, end) as text.
std::string VersionsIn(const WriteSet& set, std::string_view begin, std::string_view end) {
  std::string text;
  for (auto* e = set.LowerBound(begin, end); e != nullptr && e->key < end; e = WriteSet::Next(e)) {
    for (const WriteSet::Version* v = e->newest; v != nullptr; v = v->older)
      text +=
          fmt::format("{} {} {} {},", e->key, static_cast<int>(v->kind), v->value, v->statement);
  }
  return text;
}

/// Returns the newest value of `key`, or a dash if it has no version.
std::string_view NewestValue(const WriteSet& set, std::string_view key) {
  const WriteSet::Entry* entry = set.Find(key);
  return entry == nullptr || entry->newest == nullptr ? "-" : entry->newest->value;
}

/// There are more indexes than can be deferred, and few keys, so that many changes are merged.
TEST(WriteSetTest, DeferredChangesEqualImmediateOnes) {
  std::mt19937 random(9);
  WriteSet deferring(kPlenty), plain(kPlenty);
  for (uint32_t step = 0; step < 40'000; ++step) {
    const std::string prefix = IndexPrefix(TableId(1000), IndexId(1001 + random() % 20));
    const std::string key = prefix + KeyOf(random() % (step < 6000 ? 100'000 : 30));
    const std::string value = random() % 3 == 0 ? "" : std::to_string(step);
    const auto kind = value.empty() ? storage::MutationKind::kDelete : storage::MutationKind::kPut;
    value.empty() ? plain.Delete(key, step) : plain.Put(key, value, step);
    deferring.ChangeDeferred({kind, key, value}, step);
    const auto action = random() % 2000;
    if (action == 0) {
      const std::string end = PrefixEnd(prefix);
      ASSERT_EQ(VersionsIn(deferring, key, end), VersionsIn(plain, key, end));
    } else if (action == 1) {
      ASSERT_EQ(NewestValue(deferring, key), NewestValue(plain, key));
    } else if (action == 2) {
      ASSERT_EQ(deferring.Before(key + '\0')->key, key);
    } else if (action == 3) {
      for (WriteSet* set : {&deferring, &plain}) set->Put(key, "direct", step);
    } else if (action < 8) {
      const size_t mark = plain.Mark() - random() % std::min<size_t>(plain.Mark(), 600);
      for (WriteSet* set : {&deferring, &plain}) set->Undo(mark);
    }
  }
  storage::CommitRequest from_deferring, from_plain;
  deferring.Collect(&from_deferring);
  plain.Collect(&from_plain);
  EXPECT_GT(from_plain.mutations.size(), 1000u);
  EXPECT_EQ(from_deferring.mutations.size(), from_plain.mutations.size());
  EXPECT_EQ(VersionsIn(deferring, "", "\xFF"), VersionsIn(plain, "", "\xFF"));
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
