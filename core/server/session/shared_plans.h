// SharedPlans is the instance-wide cache of the plans of text queries. PlanCache computes the keys.
//
// A shared plan is immutable, and each session executes it through a PreparedStatement of its own.
// A plan checks at each execution whether its tables have changed. The next session that uses an
// outdated plan builds a new one and replaces it here.
//
// The cache holds at most kShards * kPlansPerShard plans and is also bounded in bytes. Each shard
// evicts its least recently used plan first. Sessions cache the plans that they use, so a shard's
// mutex is normally taken only once per session and statement.
//
// The class is thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <list>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>

#include "core/base/arena.h"
#include "core/base/mutex.h"
#include "core/engine/exec/statement.h"

namespace sixfold::sql {
struct Statement;
}

namespace sixfold::server {

/// Holds a statement's text and syntax tree. Plans point into both.
struct StatementSource {
  std::string text;
  Arena arena;
  const sql::Statement* tree = nullptr;
};

/// Holds a plan together with the source that it points into.
struct SharedPlan {
  std::shared_ptr<const StatementSource> source;
  /// This object is only shared, never executed.
  std::unique_ptr<const exec::PreparedStatement> plan;
  size_t bytes = 0;  // The size of the source and the plan.
};

class SharedPlans {
 public:
  static constexpr size_t kShards = 16;
  static constexpr size_t kPlansPerShard = 64;

  explicit SharedPlans(size_t max_bytes = SIZE_MAX) : max_shard_bytes_(max_bytes / kShards) {}

  /// Holds the result of Find().
  struct LookupResult {
    std::shared_ptr<const SharedPlan> plan;  // Null if no plan is cached.
    bool seen_before = false;                // True if the key was recently looked up before.
  };
  /// Looks up the plan for `key`. On a miss, remembers that the key has been seen.
  LookupResult Find(std::string_view key);
  /// Replaces the plan of the key. Ignores a plan that is larger than a shard may be.
  void Put(std::string_view key, std::shared_ptr<const SharedPlan> plan);
  size_t size() const;

 private:
  struct Entry {
    std::string key;
    std::shared_ptr<const SharedPlan> plan;
  };
  using Entries = std::list<Entry>;
  struct Shard {
    mutable Mutex mutex;
    Entries entries ABSL_GUARDED_BY(mutex);  // The most recently used entry comes first.
    std::unordered_map<std::string_view, Entries::iterator> by_key ABSL_GUARDED_BY(mutex);
    std::unordered_set<uint64_t> seen ABSL_GUARDED_BY(mutex);  // The hashes of keys that missed.
    size_t bytes ABSL_GUARDED_BY(mutex) = 0;                   // The total size of the plans.
  };

  const size_t max_shard_bytes_;
  std::array<Shard, kShards> shards_;
};

}  // namespace sixfold::server
