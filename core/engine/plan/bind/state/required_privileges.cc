#include "core/engine/plan/bind/state/required_privileges.h"

#include "core/engine/plan/session_context.h"
#include "core/engine/txn/catalog/catalog_view.h"

namespace sixfold::plan {

RequiredPrivileges::RequiredPrivileges(BindState& state) : state_(state) {}

bool RequiredPrivileges::NeedsPrivileges(std::string_view schema, std::string_view table) const {
  // A user who writes a row needs no SELECT privilege for the table's own expressions.
  if (state_.nesting.definition_depth > 0) return false;
  if (state_.views.definer != nullptr && state_.views.definer->version == 0)
    return false;  // A built-in view.
  if (state_.InView()) return true;
  // A session needs no privileges on its own temporary tables.
  const catalog::TablePtr found = state_.session.transaction().catalog().FindTable(schema, table);
  return found == nullptr || !found->temporary;
}

void RequiredPrivileges::RequireTableVisible(std::string_view command, std::string_view schema,
                                             std::string_view table) {
  if (!state_.InView() && NeedsPrivileges(schema, table))
    state_.session.RequireTableVisible(command, schema, table);
}

void RequiredPrivileges::RequirePrivilege(std::string_view privilege, std::string_view schema,
                                          std::string_view table) {
  if (!NeedsPrivileges(schema, table) || FindRequired(privilege, schema, table, false) != nullptr)
    return;
  state_.memory.privileges.push_back({.privilege = privilege,
                                      .schema = std::string(schema),
                                      .table = std::string(table),
                                      .definer_view = state_.views.definer});
}

PlanMemory::Privilege* RequiredPrivileges::FindRequired(std::string_view privilege,
                                                        std::string_view schema,
                                                        std::string_view table, bool by_column) {
  for (PlanMemory::Privilege& p : state_.memory.privileges) {
    if (p.privilege == privilege && p.schema == schema && p.table == table &&
        p.by_column == by_column && p.definer_view == state_.views.definer) {
      return &p;
    }
  }
  return nullptr;
}

void RequiredPrivileges::RequireColumns(std::string_view privilege, std::string_view schema,
                                        std::string_view table) {
  if (!NeedsPrivileges(schema, table)) return;
  if (PlanMemory::Privilege* required = FindRequired(privilege, schema, table, true)) {
    required->needs_column = true;
    return;
  }
  state_.memory.privileges.push_back({.privilege = privilege,
                                      .schema = std::string(schema),
                                      .table = std::string(table),
                                      .by_column = true,
                                      .definer_view = state_.views.definer});
}

void RequiredPrivileges::UseColumn(std::string_view privilege, std::string_view schema,
                                   std::string_view table, std::string_view column, bool wildcard) {
  if (state_.nesting.definition_depth > 0) return;
  PlanMemory::Privilege* required = FindRequired(privilege, schema, table, true);
  if (required == nullptr) return;
  required->wildcard |= wildcard;
  if (!required->columns.contains(column)) required->columns.emplace(column);
}

void RequiredPrivileges::MakeSelectOptional(std::string_view schema, std::string_view table) {
  PlanMemory::Privilege* required = FindRequired("SELECT", schema, table, true);
  if (required != nullptr) required->needs_column = false;
}

void RequiredPrivileges::RequireSelectIfRead(std::string_view schema, std::string_view table) {
  if (FindRequired("SELECT", schema, table, true) != nullptr) return;
  RequireColumns("SELECT", schema, table);
  MakeSelectOptional(schema, table);
}

void RequiredPrivileges::RecordColumnRead(const FromColumn& column, bool wildcard) {
  const FromTable& table = *column.table;
  const std::string_view name = table.column_names[column.ordinal];
  if (table.merged != nullptr && table.merged->view != nullptr) {
    const catalog::ViewDef& view = *table.merged->view;
    UseColumn("SELECT", view.schema, view.name, name, wildcard);
  } else if (table.view != nullptr) {
    UseColumn("SELECT", table.view->schema, table.view->name, name, wildcard);
  } else if (table.ref != nullptr && table.ref->kind == TableKind::kBase) {
    UseColumn("SELECT", table.ref->schema, table.ref->name, name, wildcard);
  }
}

}  // namespace sixfold::plan
