#include "core/engine/txn/online_ddl/entry_run.h"

#include <gtest/gtest.h>

#include <map>
#include <random>
#include <string>

namespace sixfold::txn {
namespace {

/// Zero bytes and keys that are prefixes of others have the same heads as different keys.
TEST(EntryRunTest, ReturnsEveryEntryOnceInKeyOrder) {
  std::mt19937 random(5);
  std::map<std::string, std::string> model;
  EntryRun run;
  for (int i = 0; i < 20'000; ++i) {
    std::string key = "index" + std::string(random() % 4 * 7, '\0');
    for (size_t length = random() % 12; length > 0; --length) key += "\0\1\xFF"[random() % 3];
    const std::string value = i % 5 == 0 ? "" : std::to_string(i);
    if (model.emplace(key, value).second) run.Add(key, value);
  }
  run.Sort();
  std::vector<storage::Mutation> mutations;
  while (!run.empty()) run.TakeInto(1000, &mutations);
  ASSERT_EQ(mutations.size(), model.size());
  auto expected = model.begin();
  for (const storage::Mutation& mutation : mutations) {
    ASSERT_EQ(mutation.key, expected->first);
    ASSERT_EQ(mutation.value, expected->second);
    ASSERT_EQ(mutation.kind == storage::MutationKind::kDelete, expected->second.empty());
    ++expected;
  }
}

}  // namespace
}  // namespace sixfold::txn
