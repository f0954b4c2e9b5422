// Determines whether a view is updatable, that is, whether its rows correspond one-to-one to rows
// of base tables.
#include "core/base/arena.h"
#include "core/engine/exec/ddl.h"
#include "core/engine/plan/bind/ast_walk.h"
#include "core/engine/plan/bind/binder.h"
#include "core/engine/sql/parser.h"
#include "core/engine/txn/catalog/catalog_view.h"

namespace sixfold::exec {

namespace {

constexpr int kMaxViewNestingDepth = 32;

bool IsUpdatable(const catalog::ViewDef& view, txn::CatalogView& catalog, int depth);

/// Returns true if the FROM clause has only base tables and updatable views, without outer joins.
bool FromTablesOnly(const sql::TableReference& from, const catalog::ViewDef& view,
                    txn::CatalogView& catalog, int depth) {
  if (const auto* join = sql::TryAs<sql::JoinTable>(&from)) {
    return join->type != sql::JoinType::kLeft && join->type != sql::JoinType::kRight &&
           FromTablesOnly(*join->left, view, catalog, depth) &&
           FromTablesOnly(*join->right, view, catalog, depth);
  }
  const auto* base = sql::TryAs<sql::BaseTable>(&from);
  if (base == nullptr) return false;
  const std::string_view schema = base->name.schema.empty() ? view.schema : base->name.schema;
  if (catalog.FindPermanentTable(schema, base->name.table) != nullptr) return true;
  const catalog::ViewPtr inner = catalog.FindView(schema, base->name.table);
  return inner != nullptr && IsUpdatable(*inner, catalog, depth + 1);
}

bool IsUpdatable(const catalog::ViewDef& view, txn::CatalogView& catalog, int depth) {
  if (view.algorithm == "TEMPTABLE" || depth > kMaxViewNestingDepth) return false;
  Arena arena;
  const sql::QueryExpression& query = *sql::ParseQuery(view.select_text, {}, &arena);
  const auto* select = sql::TryAs<sql::QuerySpecification>(query.body);
  if (select == nullptr || select->from == nullptr || select->distinct || query.has_limit ||
      !query.with.empty() || !select->group_by.empty() || select->having != nullptr) {
    return false;
  }
  bool any_column = false;
  for (const sql::SelectItem& item : select->items) {
    if (plan::ContainsAggregate(*item.expression)) return false;
    any_column |= item.expression->kind == sql::Expression::Kind::kColumnReference;
  }
  return any_column && FromTablesOnly(*select->from, view, catalog, depth);
}

}  // namespace

bool IsUpdatableView(const catalog::ViewDef& view, txn::CatalogView& catalog) {
  return IsUpdatable(view, catalog, 0);
}

}  // namespace sixfold::exec
