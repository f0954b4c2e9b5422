// PlanMemory: owns everything a plan is made of (expressions, nodes, copied syntax trees of
// views) and counts the ids its runs need. Also what must be checked at each run: the versions of
// the tables and the privileges.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/arena.h"
#include "core/catalog/definitions.h"
#include "core/types/error/sql_error.h"

namespace sixfold::types {
struct Charset;
}

namespace sixfold::plan {

class SessionContext;
struct QueryBlock;

/// Does `work` as the view's definer; null: as the session. What is denied to a definer is told as
/// 1356, which names nothing behind the view.
void RunAsDefinerOf(const catalog::ViewDef* view, SessionContext& session,
                    const std::function<void()>& work);

struct PlanMemory {
  Arena arena;
  uint32_t constant_count = 0;
  uint32_t state_count = 0;
  uint32_t parameter_count = 0;

  struct UsedTable {
    std::string schema, name;
    uint64_t version = 0;
    bool is_view = false;
    std::string alias;  // what the statement calls it; empty under a view
    bool writes = false;
  };
  std::vector<UsedTable> used_tables;
  void UseTable(std::string_view schema, std::string_view name, const catalog::TableDef& table,
                std::string_view alias, bool writes = false) {
    used_tables.push_back(
        {std::string(schema), std::string(name), table.version, false, std::string(alias), writes});
    session_only |= table.temporary;
  }

  struct UsedFunction {
    std::string schema, name;
    uint64_t version = 0;      // 0: it comes with the server
    catalog::ViewPtr of_view;  // whose definer needs EXECUTE; null: the session does
  };
  std::vector<UsedFunction> used_functions;  // stored ones

  /// In place of a privilege's name: what SELECT … FOR UPDATE takes beside SELECT.
  static constexpr std::string_view kLockRows = "SELECT with locking clause";
  struct Privilege {
    std::string_view privilege;
    std::string schema, table;
    /// A grant on the columns used will do, where none on the table is.
    bool by_column = false;
    bool needs_column = true;  // without columns: one on any of them, or none at all
    bool wildcard = false;     // columns were not named one by one
    std::set<std::string, std::less<>> columns;
    catalog::ViewPtr of_view;  // whose definer needs it; null: the session does
  };
  std::vector<Privilege> privileges;
  /// The plan is shown, and with it what views hide: that takes SHOW VIEW, and the session's own
  /// privileges on what is behind them.
  bool shown = false;
  /// Throws 1142, 1143, 1370; for what a view's definer lacks 1356, or 1449; for a plan that is
  /// shown 1345.
  void RequirePrivileges(SessionContext& session) const;

  /// A text parameter that meets texts of another set, and the error (1267 …) for a value with
  /// characters which that set lacks.
  struct NarrowParameter {
    uint32_t ordinal = 0;
    const types::Charset* charset = nullptr;
    SqlError refusal;
  };
  std::vector<NarrowParameter> narrow_parameters;

  /// Texts of warning 3128, for each run: hints name indexes that are not there.
  std::vector<std::string> unresolved_hints;

  std::vector<QueryBlock*> blocks;  // all of the statement, as they were planned

  /// Depends on more than definitions (information_schema …): never kept by a plan cache.
  bool volatile_plan = false;
  /// Made of what only this session has (temporary tables, its variables): not for others.
  bool session_only = false;
};

}  // namespace sixfold::plan
