#include "core/engine/exec/dml/change_privileges.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace sixfold::exec {
namespace {

/// Returns the schema and name to check privileges on, or nullopt for a derived table.
std::optional<std::pair<std::string_view, std::string_view>> GrantedName(const FromTable& table) {
  if (table.merged == nullptr) return {{table.ref->schema, table.ref->name}};
  if (table.merged->view == nullptr) return std::nullopt;
  return {{table.merged->view->schema, table.merged->view->name}};
}

}  // namespace

void RequireUpdateOf(Binder& binder, const FromColumn& column) {
  const FromTable& table = *column.table;
  if (const auto name = GrantedName(table)) {
    binder.privileges().RequireColumns("UPDATE", name->first, name->second);
    binder.privileges().UseColumn("UPDATE", name->first, name->second,
                                  table.column_names[column.ordinal]);
    binder.privileges().MakeSelectOptional(name->first, name->second);
  }
  if (table.merged == nullptr) return;
  const plan::ScopedViewContext view_context(&binder.state(), table.merged->view);
  FromColumn underlying = column;
  if (FollowOneLevel(binder, &underlying)) RequireUpdateOf(binder, underlying);
}

void RequireDeleteFrom(Binder& binder, const FromTable& table) {
  if (const auto name = GrantedName(table)) {
    binder.privileges().RequirePrivilege("DELETE", name->first, name->second);
    binder.privileges().MakeSelectOptional(name->first, name->second);
  }
  if (table.merged == nullptr) return;
  const plan::ScopedViewContext view_context(&binder.state(), table.merged->view);
  RequireDeleteFrom(binder, table.merged->scope->tables.front());
}

template <typename Require>
void TargetPrivileges::ForEachLevel(const Require& require, size_t from) {
  if (from == through_.levels.size()) return require(table_.schema, table_.name, nullptr);
  const ViewTarget::Level& level = through_.levels[from];
  require(level.view->schema, level.view->name, &level);
  const plan::ScopedViewContext view_context(&binder_.state(), level.view);
  ForEachLevel(require, from + 1);
}

void TargetPrivileges::RequireOnTable(std::string_view privilege) {
  ForEachLevel([&](std::string_view schema, std::string_view name, const ViewTarget::Level*) {
    binder_.privileges().RequirePrivilege(privilege, schema, name);
  });
}

void TargetPrivileges::RequireOnColumns(std::string_view privilege,
                                        std::span<const uint32_t> ordinals, bool wildcard) {
  ForEachLevel([&](std::string_view schema, std::string_view name, const ViewTarget::Level* level) {
    binder_.privileges().RequireColumns(privilege, schema, name);
    if (level == nullptr) {
      for (const uint32_t c : ordinals)
        binder_.privileges().UseColumn(privilege, schema, name, table_.columns[c].name, wildcard);
      return;
    }
    for (const ViewTarget::Column& column : level->columns) {
      if (std::ranges::contains(ordinals, column.ordinal))
        binder_.privileges().UseColumn(privilege, schema, name, column.name, wildcard);
    }
  });
}

}  // namespace sixfold::exec
