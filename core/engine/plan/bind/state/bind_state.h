// Defines the state that the parts of the binder share: the inputs of the statement, and the place
// in it that is being bound. State that only one part uses belongs to that part.
//
// A function that changes the position or the nesting restores it before it returns. This is not
// guaranteed if it throws.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/engine/plan/advice/plan_advisor.h"
#include "core/engine/plan/bind/state/assigned_variables.h"
#include "core/engine/plan/bind/state/scope.h"
#include "core/engine/plan/known_parameters.h"
#include "core/engine/plan/query/plan_memory.h"
#include "core/engine/sql/ast/select.h"
#include "core/engine/types/error/tree_depth.h"

namespace sixfold::plan {

class FunctionLibrary;
class ResolvedNames;
class SessionContext;

/// The clause in which an expression appears. It affects name resolution and error messages.
enum class Clause : uint8_t {
  kSelect,
  kFrom,
  kOn,
  kWhere,
  kGroupBy,
  kHaving,
  kOrderBy,
  kWindow,
  kValues,
  kSet,
  kLimit
};
/// Returns the name that MySQL's error messages use for the clause, such as "field list".
std::string_view ClauseName(Clause clause);

/// Binds a column name in a way that is specific to one kind of statement.
using ColumnCallback = std::function<Expression*(const sql::ColumnReference&)>;

/// The place within one SELECT that is being bound. Each SELECT starts with a new position.
struct BindPosition {
  Scope* scope = nullptr;
  uint32_t level = 0;  // The nesting level of the block that will evaluate new expressions.
  Clause clause = Clause::kSelect;
  bool inside_aggregate = false;
  bool inside_any_value = false;  // True in the argument of ANY_VALUE.
  bool aliases_visible = false;   // True if names may refer to aliases of the select list.
  uint32_t alias_depth = 0;       // The number of nested alias references being resolved.
  uint32_t outer_join_depth = 0;  // The number of outer joins whose inner side is being bound.
  /// The nest to which the current WHERE clause may add semijoins, or null if it may not.
  JoinNest* semi_joins = nullptr;
};

/// A query whose binding has begun but not finished.
struct OpenQuery {
  uint32_t level;  // The nesting level of its blocks.
  BoundQuery* query;
};

/// A query counts as this many levels of TreeDepth, because its plan is a stack of several nodes.
inline constexpr size_t kLevelsPerQuery = 24;

/// The queries and other constructs that enclose the current position.
struct QueryNesting {
  /// Returns true among the tables that UPDATE or DELETE can modify.
  bool InTargetTables() const {
    return target_depth > 0 && subquery_depth == 0 && derived_depth == 0;
  }

  std::vector<OpenQuery> open_queries;  // The outermost query is first.
  TreeDepth depth;  // The depth of the plan, including expressions and expanded views.
  uint32_t subquery_depth = 0;
  /// The number of derived tables, including materialized views and common table expressions.
  uint32_t derived_depth = 0;
  uint32_t target_depth = 0;      // Nonzero within FromBinder::BindTargetTables().
  uint32_t definition_depth = 0;  // Nonzero within an expression of a table definition.
  uint32_t select_count = 0;      // The number of SELECTs so far, by which EXPLAIN numbers them.
  /// The number of bound references to an alias or aggregate of an enclosing query. An aggregate
  /// over such a reference cannot belong to that query too.
  uint32_t outer_results = 0;
};

/// The views whose definitions enclose the current position. Each is null if there is none.
struct EnclosingViews {
  catalog::ViewPtr innermost;
  catalog::ViewPtr definer;  // The innermost view with SQL SECURITY DEFINER.
};

struct BindState {
  Arena* arena() { return &memory.arena; }
  /// Allocates the ID of a new per-execution state (see Execution::state()).
  uint32_t NewState() { return memory.state_count++; }
  bool InView() const { return views.innermost != nullptr; }
  bool InOutermostQuery() const { return position.level == 0 && nesting.open_queries.size() == 1; }
  /// Returns true if the names at the current position must be added to `resolved`.
  bool RecordsNames() const { return resolved != nullptr && !InView(); }
  /// Returns true if the statement may assign the user variable with this lowercase name.
  bool MayAssign(const std::string& variable);

  SessionContext& session;
  const FunctionLibrary& functions;
  PlanMemory& memory;

  const std::string_view text;
  const std::vector<types::DataType> parameter_types;  // The types of the first parameters.
  AsOfResolver* const as_of_resolver;                  // If null, AS OF TIMESTAMP is refused.
  const PlanAdvice advice;
  const bool has_many_tables;  // See KnownParameters.
  /// If not null, receives the resolution of every name outside of view definitions.
  ResolvedNames* resolved = nullptr;
  /// The user variables that the statement assigns. If unset, they are found in its text.
  std::optional<AssignedVariables> assigned_variables;

  BindPosition position;
  QueryNesting nesting;
  EnclosingViews views;
};

/// While this object exists, names are resolved as part of the definition of `view`. Privileges
/// are required of the view's definer, unless it has SQL SECURITY INVOKER. If `view` is null, as
/// it is for a derived table, the object has no effect.
class ScopedViewContext {
 public:
  ScopedViewContext(BindState* state, const catalog::ViewPtr& view);
  ~ScopedViewContext() { views_ = std::move(outer_); }
  ScopedViewContext(const ScopedViewContext&) = delete;

 private:
  EnclosingViews& views_;
  EnclosingViews outer_;
};

/// Increments a depth counter for the lifetime of this object.
class ScopedIncrement {
 public:
  explicit ScopedIncrement(uint32_t* depth) : depth_(depth) { ++*depth_; }
  ~ScopedIncrement() { --*depth_; }
  ScopedIncrement(const ScopedIncrement&) = delete;

 private:
  uint32_t* depth_;
};

}  // namespace sixfold::plan
