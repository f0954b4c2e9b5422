// The privileges that a change of rows takes. One that goes through views takes them at each step:
// of the session on the view that it names, of that view's definer on what is behind it, and so on
// to the table. Else whoever may read a table could change it through a view of their own.
#pragma once

#include <span>
#include <string_view>

#include "core/exec/dml/view_target.h"

namespace sixfold::exec {

/// UPDATE of a column that stands for a table's.
void RequireUpdateOf(Binder& binder, const FromColumn& column);
/// DELETE from a table, or from a view of one table.
void RequireDeleteFrom(Binder& binder, const FromTable& table);

/// For INSERT and LOAD DATA, whose target is `table`, behind the views of `through` if it has any.
class TargetPrivileges {
 public:
  TargetPrivileges(Binder& binder, const catalog::TableDef& table, const ViewTarget& through)
      : binder_(binder), table_(table), through_(through) {}

  void RequireOnTable(std::string_view privilege);
  /// `ordinals`: of the table's columns. `wildcard`: the statement does not name them.
  void RequireOnColumns(std::string_view privilege, std::span<const uint32_t> ordinals,
                        bool wildcard);

 private:
  /// Calls with the schema, the name and the level (null: the table) of each step, as who needs
  /// privileges there.
  template <typename Require>
  void ForEachStep(const Require& require, size_t from = 0);

  Binder& binder_;
  const catalog::TableDef& table_;
  const ViewTarget& through_;
};

}  // namespace sixfold::exec
