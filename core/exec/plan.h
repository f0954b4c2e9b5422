// Plan: what Prepare makes of a statement and Execute runs, any number of times. Immutable.
#pragma once

#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "core/exec/plan_names.h"
#include "core/exec/result_sink.h"
#include "core/plan/expression/execution.h"
#include "core/plan/known_parameters.h"
#include "core/plan/query/plan_memory.h"
#include "core/txn/transaction.h"

namespace sixfold::sql {
struct Statement;
}

namespace sixfold::exec {

class Plan {
 public:
  virtual ~Plan() = default;
  virtual StatementResult Run(Execution& execution, ResultSink& sink) const = 0;
  /// For EXPLAIN; null: nothing to show.
  virtual const PlanNode* root() const { return nullptr; }

  std::vector<ResultColumn> columns;
  PlanMemory memory;
  /// memory.used_tables as transactions ask for them: made once, for every execution needs it.
  std::vector<txn::Transaction::NamedTable> tables;
  /// The memory that was allocated for this plan.
  size_t bytes = 0;
  /// Changes data, without IGNORE: in strict mode it fails where an expression warns.
  bool strict = false;
};

/// Throws SqlError.
std::unique_ptr<Plan> MakePlan(SessionContext& session, const sql::Statement& tree,
                               std::string_view text, const plan::KnownParameters& known);

std::unique_ptr<Plan> PlanSelect(SessionContext& session, const sql::Statement& tree,
                                 std::string_view text, const plan::KnownParameters& known);
std::unique_ptr<Plan> PlanInsert(SessionContext& session, const sql::Statement& tree,
                                 std::string_view text, const plan::KnownParameters& known);
std::unique_ptr<Plan> PlanUpdate(SessionContext& session, const sql::Statement& tree,
                                 std::string_view text, const plan::KnownParameters& known);
std::unique_ptr<Plan> PlanDelete(SessionContext& session, const sql::Statement& tree,
                                 std::string_view text, const plan::KnownParameters& known);
std::unique_ptr<Plan> PlanDo(SessionContext& session, const sql::Statement& tree,
                             std::string_view text, const plan::KnownParameters& known);
std::unique_ptr<Plan> PlanLoadData(SessionContext& session, const sql::Statement& tree,
                                   std::string_view text, const plan::KnownParameters& known);
std::unique_ptr<Plan> PlanExplain(SessionContext& session, const sql::Statement& tree,
                                  std::string_view text, const plan::KnownParameters& known);

}  // namespace sixfold::exec
