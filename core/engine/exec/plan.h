// Executable statement plans, and the functions that build one for each kind of statement.
#pragma once

#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "core/engine/exec/plan_names.h"
#include "core/engine/exec/result_sink.h"
#include "core/engine/plan/expression/execution.h"
#include "core/engine/plan/known_parameters.h"
#include "core/engine/plan/query/plan_memory.h"
#include "core/engine/txn/transaction.h"

namespace sixfold::sql {
struct Statement;
}

namespace sixfold::exec {

/// The executable form of a statement. Prepare() builds it and Execute() runs it any number of
/// times. A plan is immutable once it is built; all run-time state is in the Execution.
class Plan {
 public:
  virtual ~Plan() = default;
  /// Executes the plan and sends its result rows, if any, to `sink`. Throws SqlError on failure.
  virtual StatementResult Run(Execution& execution, ResultSink& sink) const = 0;
  /// Returns the operator tree for EXPLAIN, or null if there is none to show.
  virtual const PlanNode* root() const { return nullptr; }
  /// Returns the query if this is a SELECT that may use parallel query, or null.
  virtual const BoundQuery* parallel_candidate() const { return nullptr; }

  std::vector<ResultColumn> columns;
  PlanMemory memory;
  /// The contents of `memory.used_tables` in the form that the transaction needs for locking. It is
  /// computed once because every execution uses it.
  std::vector<txn::Transaction::NamedTable> tables;
  /// The number of bytes that were allocated for this plan.
  size_t bytes = 0;
  /// True for a DML statement without IGNORE. In strict mode, a warning from one of its expressions
  /// becomes an error.
  bool strict = false;
};

/// Binds and optimizes `tree`, whose source is `text`, by calling the function below that matches
/// the kind of statement. Throws ER_NOT_SUPPORTED_YET (1235) for other kinds, and SqlError if
/// binding fails.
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
