// Collects the privileges that a statement needs while its names are resolved.
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/catalog/catalog_view.h"

namespace sixfold::plan {

Binder::ScopedViewContext::ScopedViewContext(Binder* binder, const catalog::ViewPtr& view)
    : binder_(*binder),
      outer_view_(binder->inner_view_),
      outer_definer_view_(binder->definer_view_) {
  if (view == nullptr) return;
  binder_.inner_view_ = view;
  if (!view->security_invoker) binder_.definer_view_ = view;
}

Binder::ScopedViewContext::~ScopedViewContext() {
  binder_.definer_view_ = std::move(outer_definer_view_);
  binder_.inner_view_ = std::move(outer_view_);
}

bool Binder::NeedsPrivileges(std::string_view schema, std::string_view table) const {
  // A user who writes a row needs no SELECT privilege for the table's own expressions.
  if (definition_depth_ > 0) return false;
  if (definer_view_ != nullptr && definer_view_->version == 0) return false;  // A built-in view.
  if (InView()) return true;
  // A session needs no privileges on its own temporary tables.
  const catalog::TablePtr found = session_.transaction().catalog().FindTable(schema, table);
  return found == nullptr || !found->temporary;
}

void Binder::RequireTableVisible(std::string_view command, std::string_view schema,
                                 std::string_view table) {
  if (!InView() && NeedsPrivileges(schema, table))
    session_.RequireTableVisible(command, schema, table);
}

void Binder::RequirePrivilege(std::string_view privilege, std::string_view schema,
                              std::string_view table) {
  if (!NeedsPrivileges(schema, table) || FindRequired(privilege, schema, table, false) != nullptr)
    return;
  memory_.privileges.push_back({.privilege = privilege,
                                .schema = std::string(schema),
                                .table = std::string(table),
                                .definer_view = definer_view_});
}

PlanMemory::Privilege* Binder::FindRequired(std::string_view privilege, std::string_view schema,
                                            std::string_view table, bool by_column) {
  for (PlanMemory::Privilege& p : memory_.privileges) {
    if (p.privilege == privilege && p.schema == schema && p.table == table &&
        p.by_column == by_column && p.definer_view == definer_view_) {
      return &p;
    }
  }
  return nullptr;
}

void Binder::RequireColumns(std::string_view privilege, std::string_view schema,
                            std::string_view table) {
  if (!NeedsPrivileges(schema, table)) return;
  if (PlanMemory::Privilege* required = FindRequired(privilege, schema, table, true)) {
    required->needs_column = true;
    return;
  }
  memory_.privileges.push_back({.privilege = privilege,
                                .schema = std::string(schema),
                                .table = std::string(table),
                                .by_column = true,
                                .definer_view = definer_view_});
}

void Binder::UseColumn(std::string_view privilege, std::string_view schema, std::string_view table,
                       std::string_view column, bool wildcard) {
  if (definition_depth_ > 0) return;
  PlanMemory::Privilege* required = FindRequired(privilege, schema, table, true);
  if (required == nullptr) return;
  required->wildcard |= wildcard;
  if (!required->columns.contains(column)) required->columns.emplace(column);
}

void Binder::MakeSelectOptional(std::string_view schema, std::string_view table) {
  PlanMemory::Privilege* required = FindRequired("SELECT", schema, table, true);
  if (required != nullptr) required->needs_column = false;
}

void Binder::RequireSelectIfRead(std::string_view schema, std::string_view table) {
  if (FindRequired("SELECT", schema, table, true) != nullptr) return;
  RequireColumns("SELECT", schema, table);
  MakeSelectOptional(schema, table);
}

void Binder::RecordColumnRead(const FromColumn& column, bool wildcard) {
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
