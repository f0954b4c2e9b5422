// SharedPlans: the plans of text statements that all sessions of an instance share, found by their
// keys (PlanCache makes them). A plan is immutable; whoever finds one executes a statement of its
// own over it. Plans check themselves whether their tables are still what they were planned for, so
// an outdated one is planned anew by its next user and replaced here.
//
// Bounded: kShards * kPlansPerShard plans and a number of bytes; the least recently used of a
// shard goes first. What a session runs it keeps, so a lock here is taken once per session and
// text.
//
// Threads: all members thread-safe.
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
#include "core/exec/statement.h"

namespace sixfold::sql {
struct Statement;
}

namespace sixfold::server {

/// A text and its tree; plans point into both.
struct StatementSource {
  std::string text;
  Arena arena;
  const sql::Statement* tree = nullptr;
};

struct SharedPlan {
  std::shared_ptr<const StatementSource> source;
  std::unique_ptr<const exec::PreparedStatement> plan;  // never executed, only shared
  size_t bytes = 0;                                     // of both
};

class SharedPlans {
 public:
  static constexpr size_t kShards = 16;
  static constexpr size_t kPlansPerShard = 64;

  explicit SharedPlans(size_t max_bytes = SIZE_MAX) : max_shard_bytes_(max_bytes / kShards) {}

  struct Answer {
    std::shared_ptr<const SharedPlan> plan;  // null: none
    bool seen_before = false;                // somebody asked for the key before
  };
  Answer Find(std::string_view key);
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
    Entries entries ABSL_GUARDED_BY(mutex);  // most recently used first
    std::unordered_map<std::string_view, Entries::iterator> by_key ABSL_GUARDED_BY(mutex);
    std::unordered_set<uint64_t> seen ABSL_GUARDED_BY(mutex);  // hashes of keys
    size_t bytes ABSL_GUARDED_BY(mutex) = 0;                   // of all plans
  };

  const size_t max_shard_bytes_;
  std::array<Shard, kShards> shards_;
};

}  // namespace sixfold::server
