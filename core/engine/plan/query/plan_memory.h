// Defines PlanMemory, which owns everything that a plan consists of: expressions, plan nodes and
// the syntax trees of views. It also counts the IDs that an execution needs, and lists what must be
// checked before each execution: the versions of the tables, and the privileges.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/arena.h"
#include "core/engine/catalog/definitions.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::types {
struct Charset;
}

namespace sixfold::plan {

class Expression;
class AccessControl;
class SessionContext;
struct QueryBlock;

/// The kind of value that the context of a `?` parameter expects. The numeric kinds are ordered
/// from the narrowest to the widest.
enum class ParameterContext : uint8_t { kInteger, kDecimal, kDouble, kRowCount };
/// Maps the ordinals of parameters to their contexts.
using ParameterContexts = std::map<uint32_t, ParameterContext>;

/// Runs `work` as the definer of `view`, or as the session's account if `view` is null. If the
/// definer is denied access, throws ER_VIEW_INVALID (1356), which does not reveal the underlying
/// objects of the view.
void RunAsDefinerOf(const catalog::ViewDef* view, AccessControl& session,
                    const std::function<void()>& work);

/// Owns the memory of one plan and records its dependencies.
struct PlanMemory {
  Arena arena;
  /// The number of constant subexpressions that an Execution caches.
  uint32_t constant_count = 0;
  /// The number of states, such as subquery results, in an Execution.
  uint32_t state_count = 0;
  uint32_t parameter_count = 0;
  /// The number of calls bound so far of functions with FunctionDef::has_external_effects.
  uint32_t external_call_count = 0;

  /// A table or view on whose definition the plan depends.
  struct UsedTable {
    std::string schema, name;
    uint64_t version = 0;
    bool is_view = false;
    std::string alias;  // The name or alias in the statement. It is empty inside a view.
    bool writes = false;
    bool is_past = false;  // True if it is read AS OF TIMESTAMP. `version` is then of that time.
  };
  std::vector<UsedTable> used_tables;
  /// Records that the plan depends on this version of `table`.
  void UseTable(std::string_view schema, std::string_view name, const catalog::TableDef& table,
                std::string_view alias, bool writes = false) {
    used_tables.push_back({std::string(schema), std::string(name), table.version, false,
                           std::string(alias), writes, table.as_of.has_value()});
    session_only |= table.temporary;
  }

  /// A stored function on whose definition the plan depends.
  struct UsedFunction {
    std::string schema, name;
    uint64_t version = 0;  // 0 for a built-in routine.
    /// The view whose definer needs EXECUTE, or null if the session's account needs it.
    catalog::ViewPtr definer_view;
  };
  std::vector<UsedFunction> used_functions;
  /// True once the binder has met a call of a machine learning function.
  bool calls_model = false;

  /// A pseudo-privilege that stands for the privileges that SELECT ... FOR UPDATE needs in addition
  /// to SELECT.
  static constexpr std::string_view kLockRows = "SELECT with locking clause";
  /// A privilege that the statement needs on a table or view.
  struct Privilege {
    std::string_view privilege;
    std::string schema, table;
    /// True if grants on `columns` are sufficient when there is no grant on the table.
    bool by_column = false;
    /// Applies if `columns` is empty. If true, a grant on some column is needed. If false, none is.
    bool needs_column = true;
    bool wildcard = false;  // True if columns were selected by `*`.
    std::set<std::string, std::less<>> columns;
    /// The view whose definer needs the privilege, or null if the session's account needs it.
    catalog::ViewPtr definer_view;
  };
  std::vector<Privilege> privileges;
  /// True if the plan is for EXPLAIN, which reveals the contents of views. This requires SHOW VIEW,
  /// and the session's own account must have the privileges on the underlying tables.
  bool is_explained = false;
  /// Checks all recorded privileges. Throws one of the following errors:
  ///
  /// - ER_TABLEACCESS_DENIED_ERROR (1142), ER_COLUMNACCESS_DENIED_ERROR (1143) or
  ///   ER_PROCACCESS_DENIED_ERROR (1370) if the session's account lacks a privilege.
  /// - ER_VIEW_INVALID (1356) if the definer of a view lacks a privilege.
  /// - ER_NO_SUCH_USER (1449) if the definer of a view does not exist.
  /// - ER_VIEW_NO_EXPLAIN (1345) if the account may not see the plan of a view.
  void RequirePrivileges(SessionContext& session) const;

  /// A string parameter that must be converted to `charset`. If a value has characters that
  /// `charset` lacks, execution throws `refusal`, such as ER_CANT_AGGREGATE_2COLLATIONS (1267).
  struct NarrowParameter {
    uint32_t ordinal = 0;
    const types::Charset* charset = nullptr;
    SqlError refusal;
  };
  std::vector<NarrowParameter> narrow_parameters;
  /// The contexts of the parameters. They are derived only if the plan is built without parameter
  /// types (see bind/call/parameter_context.h).
  ParameterContexts parameter_contexts;

  /// A constant string that is compared with a date. Execution fails unless it is a valid date,
  /// even if no row is compared.
  struct DateLiteral {
    const Expression* text = nullptr;
    const Expression* date = nullptr;
  };
  std::vector<DateLiteral> date_literals;

  /// The messages of the ER_UNRESOLVED_HINT_NAME (3128) warnings that each execution raises for
  /// hints that name unknown indexes.
  std::vector<std::string> unresolved_hints;
  /// The names in all FROM clauses. They are collected only if the statement has pinned hints.
  std::vector<std::string> aliases;

  std::vector<QueryBlock*> blocks;  // All blocks of the statement, in planning order.

  /// True if the plan depends on more than table definitions, for example on virtual tables, and
  /// must not be cached.
  bool volatile_plan = false;
  /// True if the plan depends on this session's temporary tables or variables, and must not be
  /// shared with other sessions.
  bool session_only = false;
  /// False if the plan is built with sixfold_optimizer = OFF (see optimizer_switch.h).
  bool optimized = true;
};

}  // namespace sixfold::plan
