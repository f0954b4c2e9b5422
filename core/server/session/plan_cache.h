// PlanCache caches the plans of the text queries that one session runs.
//
// The key is the statement text without its literals (core/engine/sql/parameterize.h), plus the
// settings that affect planning: the current database, sql_mode, the connection collation and a few
// other variables (SessionSettings::PlanVariables). On a miss, the cache consults the instance's
// SharedPlans, to which it also publishes new plans. A statement is cached only when the instance
// sees its key for the second time, so statements that run once are not planned twice. The size is
// bounded, and the least recently used entry is evicted first.
//
// A plan checks its tables and privileges at each execution. A shared plan therefore never carries
// over an outdated definition or the privileges of another session. The class is not thread-safe.
#pragma once

#include <list>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "core/base/arena.h"
#include "core/engine/exec/statement.h"
#include "core/engine/sql/parameterize.h"
#include "core/server/session/shared_plans.h"

namespace sixfold::server {

class Session;
class StatementDigest;

/// Holds one entry of a PlanCache.
struct CachedPlan {
  std::string key;
  std::shared_ptr<const StatementSource> source;
  /// Built by the first execution, unless a shared plan was found.
  std::unique_ptr<exec::PreparedStatement> plan;
  /// The value of plan->plans_made() when the plan was last exchanged with SharedPlans. A different
  /// value means that the plan has been rebuilt since.
  uint32_t shared_plans = 0;
  StatementDigest* digest = nullptr;  // Set by the first execution.
  size_t bytes = 0;                   // The size of the entry after its last execution.
};

class PlanCache {
 public:
  PlanCache(SharedPlans& shared, size_t max_bytes) : shared_(shared), max_bytes_(max_bytes) {}
  ~PlanCache();

  /// Returns the entry to execute for `text`, or null if the caller must parse the text itself.
  /// Stores the literals of the text in `*parameters`. They are valid until the next call.
  CachedPlan* Find(Session& session, std::string_view text,
                   std::vector<plan::Parameter>* parameters);
  /// Updates an entry after each execution. Shares a newly built plan, or removes the entry if
  /// planning failed. Then evicts entries, possibly this one, until the cache is within its size.
  void RecordExecution(CachedPlan* entry);
  void Clear();

 private:
  /// The most recently used entry comes first.
  using Entries = std::list<std::unique_ptr<CachedPlan>>;

  CachedPlan* Insert(std::unique_ptr<CachedPlan> entry);
  void Erase(Entries::iterator entry);
  /// Publishes the entry's plan to SharedPlans if it is new or has been rebuilt.
  void Share(CachedPlan* entry);
  /// Creates an entry from a plan that was found in SharedPlans.
  std::unique_ptr<CachedPlan> Adopt(const SharedPlan& shared);
  std::unique_ptr<CachedPlan> Parse(Session& session, std::string_view text);
  void BindLiterals(Session& session, std::vector<plan::Parameter>* parameters);

  SharedPlans& shared_;
  const size_t max_bytes_;
  size_t bytes_ = 0;  // The total size of all entries.
  Entries entries_;
  std::unordered_map<std::string_view, Entries::iterator> by_key_;
  sql::ParameterizedText parameterized_;
  std::string key_;
  Arena arena_;
};

}  // namespace sixfold::server
