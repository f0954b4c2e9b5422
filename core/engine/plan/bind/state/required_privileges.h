// Collects the privileges that a statement needs while its names are resolved.
#pragma once

#include <string_view>

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class RequiredPrivileges {
 public:
  explicit RequiredPrivileges(BindState& state);

  /// Throws ER_TABLEACCESS_DENIED_ERROR (1142) immediately if the session has no privilege at all
  /// on the table. This prevents other errors from revealing whether the table or its columns
  /// exist.
  void RequireTableVisible(std::string_view command, std::string_view schema,
                           std::string_view table);
  /// Records that the statement needs `privilege` on the whole table. Recorded privileges are
  /// checked on every execution.
  void RequirePrivilege(std::string_view privilege, std::string_view schema,
                        std::string_view table);
  /// Records that the statement needs `privilege` on the columns that are passed to UseColumn().
  void RequireColumns(std::string_view privilege, std::string_view schema, std::string_view table);
  /// Adds `column` to the requirement that RequireColumns() recorded. Does nothing if there is no
  /// such requirement. `wildcard` is true if the statement selects the column through `*`.
  void UseColumn(std::string_view privilege, std::string_view schema, std::string_view table,
                 std::string_view column, bool wildcard = false);
  /// Waives the recorded SELECT requirement on a table that is modified, provided that the
  /// statement reads none of its columns.
  void MakeSelectOptional(std::string_view schema, std::string_view table);
  /// Records that the target table of an INSERT needs SELECT on the columns that are read, if any.
  void RequireSelectIfRead(std::string_view schema, std::string_view table);
  /// Records that the statement needs the SELECT privilege on `column`.
  void RecordColumnRead(const FromColumn& column, bool wildcard);

 private:
  bool NeedsPrivileges(std::string_view schema, std::string_view table) const;
  /// Returns the matching privilege requirement, or null if none has been recorded.
  PlanMemory::Privilege* FindRequired(std::string_view privilege, std::string_view schema,
                                      std::string_view table, bool by_column);

  BindState& state_;
};

}  // namespace sixfold::plan
