// Privilege checks for statements that modify rows.
//
// A change through a view needs privileges at every level. The session needs them on the view that
// the statement names, the view's definer needs them on the underlying table or view, and so on
// down to the base table. Otherwise, any user who can read a table could modify it by creating a
// view on it.
#pragma once

#include <span>
#include <string_view>

#include "core/engine/exec/dml/view_target.h"

namespace sixfold::exec {

/// Requires the UPDATE privilege on `column` and on each underlying column down to the base table.
void RequireUpdateOf(Binder& binder, const FromColumn& column);
/// Requires the DELETE privilege on `table` and, if it is a single-table view, on each underlying
/// view and on the base table.
void RequireDeleteFrom(Binder& binder, const FromTable& table);

/// Requires privileges on the target of INSERT or LOAD DATA: the base table `table` and the views
/// in `through`, if there are any.
class TargetPrivileges {
 public:
  TargetPrivileges(Binder& binder, const catalog::TableDef& table, const ViewTarget& through)
      : binder_(binder), table_(table), through_(through) {}

  /// Requires `privilege` at table level on each view and on the base table.
  void RequireOnTable(std::string_view privilege);
  /// Requires `privilege` on the given columns of each view and of the base table. `ordinals` are
  /// column positions in the base table. `wildcard` is true if the statement has no column list.
  void RequireOnColumns(std::string_view privilege, std::span<const uint32_t> ordinals,
                        bool wildcard);

 private:
  /// Calls `require(schema, name, level)` for each view, starting at level `from`, and then for the
  /// base table, for which `level` is null. Each call runs in the security context that needs
  /// privileges at that level.
  template <typename Require>
  void ForEachLevel(const Require& require, size_t from = 0);

  Binder& binder_;
  const catalog::TableDef& table_;
  const ViewTarget& through_;
};

}  // namespace sixfold::exec
