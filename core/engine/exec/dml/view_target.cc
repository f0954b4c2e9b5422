#include "core/engine/exec/dml/view_target.h"

#include <algorithm>
#include <span>

#include "core/engine/exec/dml/joined_row_binder.h"
#include "core/engine/exec/dml/pipeline/row_program.h"
#include "core/engine/plan/bind/ast_walk.h"
#include "core/engine/plan/bind/named_partitions.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/parser.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::exec {

namespace {

/// Returns true if the expression contains an aggregate or window function.
bool ReadsOtherRows(const sql::Expression& expression) {
  bool reads = expression.kind == sql::Expression::Kind::kAggregateCall;
  plan::ForEachOperand(expression,
                       [&](const sql::Expression& operand) { reads |= ReadsOtherRows(operand); });
  return reads;
}

/// Maps the view's select list to the columns of `source` and adds the result to `target`. Returns
/// false if the select list makes the view non-insertable.
bool AddViewColumns(const sql::QuerySpecification& select, const ViewTarget& source,
                    const catalog::ViewDef& view, ViewTarget* target) {
  const auto name_of_next = [&](std::string_view own) {
    const size_t position = target->columns.size() + target->computed.size();
    return position < view.column_names.size() ? view.column_names[position] : std::string(own);
  };
  for (const sql::SelectItem& item : select.items) {
    if (item.expression->kind == sql::Expression::Kind::kWildcard) {
      if (!source.computed.empty()) return false;
      for (const ViewTarget::Column& column : source.columns)
        target->columns.push_back({name_of_next(column.name), column.ordinal});
      continue;
    }
    if (ReadsOtherRows(*item.expression)) return false;
    const auto* name = sql::TryAs<sql::ColumnReference>(WithoutCollation(item.expression));
    const auto stored = std::ranges::find_if(source.columns, [name](const auto& column) {
      return name != nullptr && EqualNames(column.name, name->column);
    });
    if (stored == source.columns.end()) {
      target->computed.push_back({name_of_next(item.name), item.expression});
    } else {
      target->columns.push_back({name_of_next(item.name), stored->ordinal});
    }
  }
  return !target->columns.empty();
}

}  // namespace

void ViewTarget::RequireStored(std::string_view column) const {
  for (const Computed& one : computed) {
    if (EqualNames(one.name, column)) throw MakeError(ErrorCode::kNonupdateableColumn, one.name);
  }
}

ViewTarget FindViewTarget(Binder& binder, const catalog::ViewPtr& view, bool outer_check,
                          int depth) {
  ViewTarget target;
  if (depth > 16 || view->algorithm == "TEMPTABLE") return target;
  const std::string_view text = binder.arena()->Copy(view->select_text);
  const sql::QueryExpression* query = sql::ParseQuery(text, {}, binder.arena());
  const auto* select = sql::TryAs<sql::QuerySpecification>(query->body);
  if (select == nullptr || select->distinct || !select->group_by.empty() ||
      select->having != nullptr || query->has_limit || select->from == nullptr) {
    return target;
  }
  const auto* base = sql::TryAs<sql::BaseTable>(select->from);
  if (base == nullptr) return target;
  binder.memory().used_tables.push_back({view->schema, view->name, view->version, true});
  const std::string schema(base->name.schema.empty() ? std::string_view(view->schema)
                                                     : base->name.schema);
  txn::CatalogView& catalog = binder.session().transaction().catalog();
  const bool check = outer_check || !view->check_option.empty();
  ViewTarget source;
  const std::string_view source_name = base->alias.empty() ? base->name.table : base->alias;
  if (catalog::TablePtr table = catalog.FindPermanentTable(schema, base->name.table)) {
    source.table = table;
    if (!base->partitions.empty()) source.stores = plan::StoresOf(*table, base->partitions);
    source.alias = std::string(source_name);
    for (uint32_t c = 0; c < table->columns.size(); c++) {
      if (!table->columns[c].hidden) source.columns.push_back({table->columns[c].name, c});
    }
  } else if (catalog::ViewPtr inner = catalog.FindView(schema, base->name.table)) {
    source =
        FindViewTarget(binder, inner, view->check_option == "CASCADED" || outer_check, depth + 1);
  }
  if (source.table == nullptr) return target;
  // Checks are bound to the table's row, which has no computed columns.
  if (check && select->where != nullptr && !source.computed.empty()) return target;
  if (!AddViewColumns(*select, source, *view, &target)) return {};
  target.table = source.table;
  target.alias = source.alias;
  target.stores = source.stores;
  target.checks = source.checks;
  target.levels = std::move(source.levels);
  const ViewTarget::Source from{schema, std::string(source_name), !base->alias.empty(),
                                std::move(source.columns)};
  target.levels.insert(target.levels.begin(), {view, target.columns, target.computed, from});
  if (check && select->where != nullptr) target.checks.push_back({select->where, from, view});
  return target;
}

namespace {

/// Collects the tables of a join. Returns false if an operand is not a named table or view.
bool AddLeaves(const sql::TableReference& from, std::vector<const sql::BaseTable*>* leaves) {
  if (const auto* join = sql::TryAs<sql::JoinTable>(&from))
    return AddLeaves(*join->left, leaves) && AddLeaves(*join->right, leaves);
  const auto* base = sql::TryAs<sql::BaseTable>(&from);
  if (base != nullptr) leaves->push_back(base);
  return base != nullptr;
}

/// Resolves one operand of a join view. The result has a null `table` if it is not insertable.
ViewTarget LeafTarget(Binder& binder, const sql::BaseTable& leaf, const catalog::ViewDef& view,
                      const std::vector<std::string_view>& wanted, int depth) {
  const std::string schema(leaf.name.schema.empty() ? std::string_view(view.schema)
                                                    : leaf.name.schema);
  txn::CatalogView& catalog = binder.session().transaction().catalog();
  ViewTarget target;
  if (catalog::TablePtr table = catalog.FindPermanentTable(schema, leaf.name.table)) {
    target.table = table;
    target.alias = std::string(leaf.alias.empty() ? leaf.name.table : leaf.alias);
    for (uint32_t c = 0; c < table->columns.size(); c++) {
      if (!table->columns[c].hidden) target.columns.push_back({table->columns[c].name, c});
    }
    return target;
  }
  const catalog::ViewPtr inner = catalog.FindView(schema, leaf.name.table);
  if (inner == nullptr) return target;
  target = FindViewTarget(binder, inner, false, depth + 1);
  return target.table != nullptr ? target : FindJoinViewTarget(binder, inner, wanted, depth + 1);
}

}  // namespace

ViewTarget FindJoinViewTarget(Binder& binder, const catalog::ViewPtr& view,
                              const std::vector<std::string_view>& wanted, int depth) {
  ViewTarget none;
  if (depth > 16 || view->algorithm == "TEMPTABLE") return none;
  const std::string_view text = binder.arena()->Copy(view->select_text);
  const sql::QueryExpression* query = sql::ParseQuery(text, {}, binder.arena());
  const auto* select = sql::TryAs<sql::QuerySpecification>(query->body);
  std::vector<const sql::BaseTable*> leaves;
  if (select == nullptr || select->distinct || !select->group_by.empty() ||
      select->having != nullptr || query->has_limit || select->from == nullptr ||
      select->from->kind != sql::TableReference::Kind::kJoin ||
      !AddLeaves(*select->from, &leaves)) {
    return none;
  }
  if (wanted.empty()) throw MakeError(ErrorCode::kViewNoInsertFieldList, view->schema, view->name);
  // For each view column, find the table column that it refers to.
  struct Item {
    std::string name;
    const sql::ColumnReference* column;
  };
  std::vector<Item> items;
  for (size_t i = 0; i < select->items.size(); i++) {
    const sql::SelectItem& item = select->items[i];
    items.push_back({i < view->column_names.size() ? view->column_names[i] : std::string(item.name),
                     sql::TryAs<sql::ColumnReference>(WithoutCollation(item.expression))});
  }
  std::string_view owner;
  std::vector<std::string_view> names;
  for (const std::string_view name : wanted) {
    const auto item = std::find_if(items.begin(), items.end(),
                                   [&](const Item& i) { return EqualNames(i.name, name); });
    if (item == items.end())
      throw MakeError(ErrorCode::kBadFieldError, std::string(name), "field list");
    if (item->column == nullptr) throw MakeError(ErrorCode::kNonupdateableColumn, item->name);
    if (!owner.empty() && owner != item->column->table)
      throw MakeError(ErrorCode::kViewMultiupdate, view->schema, view->name);
    owner = item->column->table;
    names.push_back(item->column->column);
  }
  for (const sql::BaseTable* leaf : leaves) {
    if (owner != (leaf->alias.empty() ? leaf->name.table : leaf->alias)) continue;
    binder.memory().used_tables.push_back({view->schema, view->name, view->version, true});
    ViewTarget source = LeafTarget(binder, *leaf, *view, names, depth);
    std::vector<ViewTarget::Column> columns;
    for (const Item& item : items) {
      if (item.column == nullptr || item.column->table != owner) continue;
      for (const ViewTarget::Column& column : source.columns) {
        if (EqualNames(column.name, item.column->column))
          columns.push_back({item.name, column.ordinal});
      }
    }
    source.columns = std::move(columns);
    source.levels.insert(source.levels.begin(), {view, source.columns});
    source.computed.clear();
    // The checks may read the other tables of the join, whose rows are unknown.
    source.checks.clear();
    return source;
  }
  return none;
}

bool FollowOneLevel(Binder& binder, FromColumn* column) {
  const plan::MergedView::Item& item = column->table->merged->items[column->ordinal];
  if (item.expression == nullptr) {
    *column = item.column;
    return true;
  }
  const auto* inner = sql::TryAs<sql::ColumnReference>(WithoutCollation(item.expression));
  if (inner == nullptr) return false;
  FromColumn storage;
  const FromColumn* found =
      binder.names().FindColumn(*column->table->merged->scope, *inner, &storage);
  if (found == nullptr)
    throw MakeError(ErrorCode::kBadFieldError, std::string(inner->column), "field list");
  *column = *found;
  return true;
}

bool FollowToTable(Binder& binder, FromColumn* column) {
  while (column->table->merged != nullptr) {
    if (!FollowOneLevel(binder, column)) return false;
  }
  return true;
}

Expression* BindToUpdatedRow(Binder& binder, const sql::Expression& value, Scope* scope,
                             RowProgram* program) {
  std::vector<ColumnExpr*>& references = scope->block->tables[0].references;
  const auto known = static_cast<ptrdiff_t>(references.size());
  Expression* bound = binder.expressions().BindScalarIn(value, scope, plan::Clause::kSelect);
  // AssignRowSlots() then sets the slots of the new references, instead of the optimizer.
  std::vector<ColumnExpr*>& of_program = program->ref->references;
  of_program.insert(of_program.end(), references.begin() + known, references.end());
  references.erase(references.begin() + known, references.end());
  return bound;
}

bool AssignsTo(const sql::UpdateStatement& update, std::string_view alias,
               std::string_view column) {
  for (const sql::Assignment& assignment : update.assignments) {
    const sql::ColumnReference& name = *assignment.column;
    if ((name.table.empty() || name.table == alias) && EqualNames(name.column, column)) return true;
  }
  return false;
}

bool LacksKey(Binder& binder, const FromTable& written, const catalog::TableDef& table) {
  if (written.merged == nullptr || written.merged->view == nullptr) return false;
  std::vector<bool> shown(table.columns.size());
  for (uint32_t c = 0; c < written.column_names.size(); c++) {
    FromColumn column{written.column_names[c], &written, c};
    if (FollowToTable(binder, &column) && column.table->ref->table.get() == &table)
      shown[column.ordinal] = true;
  }
  const auto shows = [&](const catalog::KeyPart& part) {
    return shown[part.column] && !table.columns[part.column].type.nullable;
  };
  const auto has_key = [&](const catalog::IndexDef& index) {
    return index.unique() && !index.parts.empty() &&
           std::all_of(index.parts.begin(), index.parts.end(), shows);
  };
  return std::none_of(table.indexes.begin(), table.indexes.end(), has_key) &&
         std::ranges::contains(shown, false);
}

namespace {

bool ContainsTable(const Scope& scope, const TableRef& table) {
  return std::any_of(scope.tables.begin(), scope.tables.end(), [&](const FromTable& named) {
    return named.merged == nullptr ? named.ref == &table
                                   : ContainsTable(*named.merged->scope, table);
  });
}

/// Returns a scope that presents the program's row as one table, with the name and columns of
/// `named`.
Scope* ScopeOfNames(Binder& binder, const RowProgram& program, const ViewTarget::Source& named) {
  auto* scope = binder.arena()->New<Scope>();
  scope->block = program.block;
  FromTable& table = scope->tables.emplace_back();
  table.schema = named.schema;
  table.alias = named.name;
  table.aliased = named.aliased;
  table.merged = binder.arena()->New<plan::MergedView>();
  table.merged->scope = program.scope;
  for (const ViewTarget::Column& column : named.columns) {
    const FromColumn underlying{column.name, &program.scope->tables[0], column.ordinal};
    scope->columns.push_back(
        {column.name, &table, static_cast<uint32_t>(table.column_names.size())});
    table.merged->items.push_back({nullptr, underlying});
    table.column_names.push_back(column.name);
  }
  return scope;
}

/// Returns a scope that presents the program's row as the first view in `levels`, including its
/// computed columns. If `levels` is empty, the scope presents the base table.
Scope* ScopeOfLevels(Binder& binder, const RowProgram& program, const ViewTarget::Source& named,
                     std::span<const ViewTarget::Level> levels) {
  Scope* scope = ScopeOfNames(binder, program, named);
  if (levels.empty()) return scope;
  const ViewTarget::Level& level = levels.front();
  FromTable& table = scope->tables.front();
  table.merged->view = level.view;
  binder.privileges().RequireSelectIfRead(level.view->schema, level.view->name);
  if (level.computed.empty()) return scope;
  const plan::ScopedViewContext view_context(&binder.state(), level.view);
  table.merged->scope = ScopeOfLevels(binder, program, level.source, levels.subspan(1));
  for (const ViewTarget::Computed& computed : level.computed) {
    scope->columns.push_back(
        {computed.name, &table, static_cast<uint32_t>(table.column_names.size())});
    table.merged->items.push_back({computed.expression, {}});
    table.column_names.push_back(computed.name);
  }
  return scope;
}

class UpdateChecks {
 public:
  UpdateChecks(Binder& binder, QueryBlock* block, const TableRef& target, RowProgram* program,
               std::vector<uint32_t>* read)
      : binder_(binder),
        target_(target),
        program_(*program),
        joined_(binder, block, target, program, read) {}

  /// Adds the checks of the views in `scope` that contain the target. `called` is the view that the
  /// statement names, or null at the outermost level.
  void Add(const Scope& scope, const catalog::ViewDef* called, bool cascaded) {
    for (const FromTable& table : scope.tables) {
      if (table.merged == nullptr || !ContainsTable(*table.merged->scope, target_)) continue;
      const catalog::ViewDef* view = table.merged->view.get();
      const catalog::ViewDef* named = called != nullptr ? called : view;
      const std::string_view option = view == nullptr ? "" : std::string_view(view->check_option);
      Scope* inside = table.merged->scope;
      const plan::ScopedViewContext view_context(&binder_.state(), table.merged->view);
      Add(*inside, named, cascaded || option == "CASCADED");
      if (!cascaded && option.empty()) continue;
      const sql::QuerySpecification& select = *inside->specification;
      if (select.where != nullptr) AddCondition(*select.where, inside, *named);
      AddJoins(*select.from, inside, *named);
    }
  }

 private:
  void AddJoins(const sql::TableReference& from, Scope* scope, const catalog::ViewDef& view) {
    const auto* join = sql::TryAs<sql::JoinTable>(&from);
    if (join == nullptr) return;
    AddJoins(*join->left, scope, view);
    AddJoins(*join->right, scope, view);
    if (join->on != nullptr) AddCondition(*join->on, scope, view);
  }

  void AddCondition(const sql::Expression& condition, Scope* scope, const catalog::ViewDef& view) {
    program_.view_checks.push_back(
        {view.schema, view.name, joined_.Bind(condition, scope, plan::Clause::kWhere)});
  }

  Binder& binder_;
  const TableRef& target_;
  RowProgram& program_;
  JoinedRowBinder joined_;
};

}  // namespace

void AddUpdateChecks(Binder& binder, const Scope& scope, QueryBlock* block, const TableRef& target,
                     RowProgram* program, std::vector<uint32_t>* read) {
  UpdateChecks(binder, block, target, program, read).Add(scope, nullptr, false);
}

void ExposeViewColumns(Binder& binder, const ViewTarget& resolved, RowProgram* program) {
  const catalog::ViewPtr& view = resolved.levels.front().view;
  program->scope = ScopeOfLevels(
      binder, *program, {view->schema, view->name, false, resolved.columns}, resolved.levels);
}

void AddViewChecks(Binder& binder, const catalog::ViewDef& view, const ViewTarget& resolved,
                   RowProgram* program) {
  for (const ViewTarget::Check& check : resolved.checks) {
    Scope* scope = ScopeOfNames(binder, *program, check.source);
    const plan::ScopedViewContext view_context(&binder.state(), check.view);
    program->view_checks.push_back(
        {view.schema, view.name,
         binder.expressions().BindScalarIn(*check.condition, scope, plan::Clause::kWhere)});
  }
}

void AddReplaceFilters(Binder& binder, const catalog::ViewPtr& view, RowProgram* program) {
  // A cascaded check consists of the conditions of all levels.
  const ViewTarget resolved = FindViewTarget(binder, view, /*outer_check=*/true, /*depth=*/0);
  std::vector<RowProgram::Check> checks = std::exchange(program->view_checks, {});
  AddViewChecks(binder, *view, resolved, program);
  program->view_filters = std::exchange(program->view_checks, std::move(checks));
}

}  // namespace sixfold::exec
