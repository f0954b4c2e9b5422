// Resolves column names and select list aliases.
#include <algorithm>

#include "core/base/work_monitor.h"
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/bind/state/resolved_names.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/sql_mode.h"

namespace sixfold::plan {

namespace {

bool NameMatchesTable(const FromTable& table, const sql::ColumnReference& name) {
  if (!name.table.empty() && table.alias != name.table) return false;
  return name.schema.empty() || table.schema == name.schema;
}

std::string FullName(const sql::ColumnReference& name) {
  std::string text;
  if (!name.schema.empty()) text.append(name.schema).append(".");
  if (!name.table.empty()) text.append(name.table).append(".");
  return text.append(name.column);
}

int CountColumns(const Scope& scope, std::string_view name) {
  int matches = 0;
  for (const FromColumn& column : scope.columns) matches += EqualNames(column.name, name) ? 1 : 0;
  return matches;
}

bool SameFromColumn(const FromColumn* a, const FromColumn* b) {
  if (a == nullptr || b == nullptr) return a == b;
  return a->table == b->table && a->ordinal == b->ordinal;
}

/// Returns the column with this name for which `matches` is true, or null if there is none. Throws
/// ER_NON_UNIQ_ERROR (1052) if there are several.
const FromColumn* FindHavingMatch(const Scope& scope, std::string_view name,
                                  const std::function<bool(const FromColumn&)>& matches) {
  const FromColumn* found = nullptr;
  for (const FromColumn& column : scope.columns) {
    if (!EqualNames(column.name, name) || !matches(column)) continue;
    if (found != nullptr) throw MakeError(ErrorCode::kNonUniqError, name, "having clause");
    found = &column;
  }
  return found;
}

/// Resolves `_rowid`, which is a synonym for a primary key that consists of one integer column.
bool FindRowId(const Scope& scope, const sql::ColumnReference& name, FromColumn* storage) {
  if (!EqualNames(name.column, "_rowid")) return false;
  for (const FromTable& table : scope.tables) {
    const catalog::TableDef* def = table.ref == nullptr ? nullptr : table.ref->table.get();
    if (def == nullptr || def->implicit_row_id || !NameMatchesTable(table, name)) continue;
    const std::vector<catalog::KeyPart>& parts = def->indexes[0].parts;
    if (parts.size() != 1 || !def->columns[parts[0].column].type.IsInteger()) continue;
    *storage = {table.column_names[parts[0].column], &table, parts[0].column};
    return true;
  }
  return false;
}

bool AnyTables(const Scope* scope) {
  for (; scope != nullptr; scope = scope->parent) {
    if (!scope->tables.empty()) return true;
  }
  return false;
}

/// Looks up an unqualified name in the index of the scope's only table. Returns null if the caller
/// must search the columns of the scope.
const FromColumn* FindInOnlyTable(const Scope& scope, std::string_view name) {
  if (scope.tables.size() != 1) return nullptr;
  const FromTable& table = scope.tables.front();
  if (scope.columns.size() != table.column_names.size()) return nullptr;
  const std::optional<uint32_t> ordinal = table.name_index.Find(table.column_names, name);
  if (!ordinal || !EqualNames(scope.columns[*ordinal].name, name)) return nullptr;
  return &scope.columns[*ordinal];
}

}  // namespace

std::string_view ClauseName(Clause clause) {
  switch (clause) {
    case Clause::kSelect:
    case Clause::kValues:
    case Clause::kSet:
      return "field list";
    case Clause::kFrom:
      return "from clause";
    case Clause::kOn:
      return "on clause";
    case Clause::kWhere:
      return "where clause";
    case Clause::kGroupBy:
      return "group statement";
    case Clause::kHaving:
      return "having clause";
    case Clause::kOrderBy:
      return "order clause";
    case Clause::kWindow:
      return "window";
    case Clause::kLimit:
      return "limit clause";
  }
  return "field list";
}

const FromColumn* Binder::FindColumn(const Scope& scope, const sql::ColumnReference& name,
                                     FromColumn* storage) {
  CountWork(scope.columns.size());
  if (name.table.empty()) {
    if (const FromColumn* column = FindInOnlyTable(scope, name.column)) return column;
    const FromColumn* found = nullptr;
    for (const FromColumn& column : scope.columns) {
      if (!EqualNames(column.name, name.column)) continue;
      if (found != nullptr)
        throw MakeError(ErrorCode::kNonUniqError, std::string(name.column), ClauseName(clause_));
      found = &column;
    }
    if (found != nullptr) return found;
    for (const FromTable& table : scope.tables) {  // Invisible columns can be named explicitly.
      if (table.invisible.empty()) continue;
      for (uint32_t c = 0; c < table.column_names.size(); c++) {
        if (!table.invisible[c] || !EqualNames(table.column_names[c], name.column)) continue;
        *storage = {table.column_names[c], &table, c};
        return storage;
      }
    }
    return FindRowId(scope, name, storage) ? storage : nullptr;
  }
  bool found = false;
  for (size_t t = scope.tables_begin; t < scope.tables.size(); t++) {
    const FromTable& table = scope.tables[t];
    if (!NameMatchesTable(table, name)) continue;
    const std::optional<uint32_t> only = table.name_index.Find(table.column_names, name.column);
    const size_t end = only ? *only + 1 : table.column_names.size();
    for (uint32_t c = only.value_or(0); c < end; c++) {
      if (!EqualNames(table.column_names[c], name.column)) continue;
      if (found) throw MakeError(ErrorCode::kNonUniqError, FullName(name), ClauseName(clause_));
      *storage = {table.column_names[c], &table, c};
      found = true;
    }
  }
  return found || FindRowId(scope, name, storage) ? storage : nullptr;
}

const FromColumn* Binder::ColumnOfItem(const Scope& scope, const SelectAlias& item,
                                       FromColumn* storage) {
  if (item.expression == nullptr) return &item.column;
  const auto* name = sql::TryAs<sql::ColumnReference>(item.expression);
  return name == nullptr ? nullptr : FindColumn(scope, *name, storage);
}

/// As in MySQL, the search ends at the first item with that name that is not a plain column. Only
/// different columns before it make the name ambiguous.
const SelectAlias* Binder::FindAlias(const Scope& scope, std::string_view name, Clause clause) {
  if (scope.aliases == nullptr) return nullptr;
  CountWork(scope.aliases->size());
  const SelectAlias* found = nullptr;
  for (const SelectAlias& alias : *scope.aliases) {
    if (!EqualNames(alias.name, name)) continue;
    if (alias.expression != nullptr &&
        alias.expression->kind != sql::Expression::Kind::kColumnReference)
      return &alias;
    FromColumn first, second;
    if (found == nullptr) {
      found = &alias;
    } else if (!SameFromColumn(ColumnOfItem(scope, *found, &first),
                               ColumnOfItem(scope, alias, &second))) {
      throw MakeError(ErrorCode::kNonUniqError, name, ClauseName(clause));
    }
  }
  return found;
}

Expression* Binder::BindAlias(const Scope& scope, const SelectAlias& alias) {
  if (alias.expression == nullptr) return BindFromColumn(alias.column);
  if (binding_alias_ > 16)
    throw MakeError(ErrorCode::kIllegalReference, alias.name, "forward reference in item list");
  // Window functions are computed last, so only the ORDER BY of the same query can refer to them.
  const bool is_order_by_item = clause_ == Clause::kOrderBy && scope.block->level == level_;
  if (!is_order_by_item && ContainsWindowCall(*alias.expression))
    throw MakeError(ErrorCode::kWindowInvalidWindowFuncAliasUse, alias.name);
  binding_alias_++;
  const bool aliases_before = aliases_visible_;
  aliases_visible_ = false;
  const uint32_t external_calls_before = memory_.external_call_count;
  Expression* bound = Bind(*alias.expression);
  // The reference is a second evaluation of the select item, which would repeat the call.
  if (memory_.external_call_count != external_calls_before) {
    throw MakeError(ErrorCode::kNotSupportedYet,
                    "a reference to the alias of a Lambda call; make the call in a derived table");
  }
  aliases_visible_ = aliases_before;
  binding_alias_--;
  return bound;
}

bool Binder::IsGroupKey(const Scope& scope, const FromColumn& column) {
  const std::vector<Expression*>& keys = scope.block->group_by;
  if (keys.empty()) return false;
  if (column.table->merged != nullptr) {
    const Expression* bound = BindFromColumn(column);
    return std::ranges::any_of(keys, [&](const auto* key) { return SameExpression(key, bound); });
  }
  return std::ranges::any_of(keys, [&](const Expression* key) {
    const auto* bound = dynamic_cast<const ColumnExpr*>(Unpadded(key));
    return bound != nullptr && bound->table() == column.table->ref &&
           bound->ordinal() == column.ordinal;
  });
}

/// Returns true if `column` is in the select list or in GROUP BY. Any other name in HAVING is
/// looked up in the enclosing queries.
bool Binder::IsVisibleInHaving(const Scope& scope, const FromColumn& column) {
  if (scope.aliases == nullptr) return true;
  for (const SelectAlias& alias : *scope.aliases) {
    FromColumn storage;
    if (SameFromColumn(ColumnOfItem(scope, alias, &storage), &column)) return true;
  }
  return IsGroupKey(scope, column);
}

const FromColumn* Binder::FindHavingColumn(const Scope& scope, const sql::ColumnReference& name,
                                           FromColumn* storage) {
  const auto is_visible = [&](const FromColumn& c) { return IsVisibleInHaving(scope, c); };
  if (name.table.empty() && CountColumns(scope, name.column) > 1) {
    const auto is_key = [&](const FromColumn& c) { return IsGroupKey(scope, c); };
    const FromColumn* key = FindHavingMatch(scope, name.column, is_key);
    return key != nullptr ? key : FindHavingMatch(scope, name.column, is_visible);
  }
  const FromColumn* column = FindColumn(scope, name, storage);
  return column != nullptr && is_visible(*column) ? column : nullptr;
}

/// A column that GROUP BY lists hides an alias in HAVING. Inside an ORDER BY expression, any table
/// column hides an alias. A name that is a whole ORDER BY item does not get here.
bool Binder::ColumnHidesAlias(const Scope& scope, std::string_view name) {
  if (clause_ == Clause::kHaving) {
    const auto is_key = [&](const FromColumn& column) { return IsGroupKey(scope, column); };
    return FindHavingMatch(scope, name, is_key) != nullptr;
  }
  return CountColumns(scope, name) == 1 &&
         std::ranges::any_of(*scope.aliases, [&](const SelectAlias& alias) {
           return alias.is_explicit && EqualNames(alias.name, name);
         });
}

/// Returns a reference to the group key that GROUP BY named through `alias`. Reading the key avoids
/// running a subquery twice, and yields the NULLs of ROLLUP. Returns null if the item is not a
/// group key, or if it is a plain column, which RewriteGrouped() matches anyway.
Expression* Binder::GroupKeyOf(const Scope& scope, const SelectAlias& alias) {
  const QueryBlock& block = *scope.block;
  const auto output = static_cast<int>(&alias - scope.aliases->data());
  for (uint32_t k = 0; k < block.group_outputs.size(); k++) {
    if (block.group_outputs[k] != output) continue;
    const Expression* item = block.output[static_cast<size_t>(output)];
    const auto* column = dynamic_cast<const ColumnExpr*>(item);
    if (!block.rollup && column != nullptr) return nullptr;
    types::DataType type = item->type();
    type.nullable |= block.rollup;
    uint32_t first = 0;
    while (first < k && !SameExpression(block.group_by[first], item)) first++;
    if (first == k && column != nullptr && column->depth() == 0 && column->table() != nullptr) {
      // Use a column reference, so that other keys that contain the column still match.
      Expression* copy = NewColumn(column->table(), column->ordinal());
      copy->set_type(type);
      return copy;
    }
    auto* slot = arena()->New<SlotExpr>(k, 0, std::move(type));
    slot->set_coercibility(item->coercibility());
    return slot;
  }
  return nullptr;
}

/// Records the column that an unaliased select item refers to, so that the stored definition of a
/// view has the qualified column name in ORDER BY and HAVING.
void Binder::RecordItemColumn(const Scope& scope, const sql::ColumnReference& name,
                              const SelectAlias& alias) {
  if (resolved == nullptr || InView() || alias.is_explicit) return;
  FromColumn storage;
  const FromColumn* column = ColumnOfItem(scope, alias, &storage);
  if (column != nullptr) resolved->AddColumn(name, *column);
}

Expression* Binder::BindColumn(const sql::ColumnReference& name) {
  // A name in LIMIT can only be a stored program variable, because there is no current row.
  if (clause_ == Clause::kLimit)
    throw MakeError(ErrorCode::kSpUndeclaredVar, std::string(name.column));
  FromColumn storage;
  Scope* start = scope_;
  for (Scope* scope = start; scope != nullptr; scope = scope->parent) {
    const bool here = scope == start;
    // HAVING and ORDER BY search the select list first. GROUP BY searches the tables first.
    const bool aliases =
        name.table.empty() && (here ? aliases_visible_ : true) && scope->aliases != nullptr;
    const bool alias_first = here && aliases && !inside_aggregate_ &&
                             (clause_ == Clause::kOrderBy || clause_ == Clause::kHaving);
    if (alias_first && !ColumnHidesAlias(*scope, name.column)) {
      if (const SelectAlias* alias = FindAlias(*scope, name.column, clause_)) {
        RecordItemColumn(*scope, name, *alias);
        if (Expression* key = GroupKeyOf(*scope, *alias)) return key;
        return BindAlias(*scope, *alias);
      }
    }
    if (here && aliases && clause_ == Clause::kGroupBy && !inside_aggregate_ &&
        CountColumns(*scope, name.column) > 1) {
      // The name is ambiguous among the tables, so the select list decides.
      const SelectAlias* alias = FindAlias(*scope, name.column, clause_);
      if (alias != nullptr) return BindAlias(*scope, *alias);
    }
    const bool groups_only = here && clause_ == Clause::kHaving && !inside_aggregate_ &&
                             !inside_any_value_ && binding_alias_ == 0;
    const FromColumn* column =
        groups_only ? FindHavingColumn(*scope, name, &storage) : FindColumn(*scope, name, &storage);
    if (column != nullptr) {
      if (resolved != nullptr && !InView()) resolved->AddColumn(name, *column);
      return BindFromColumn(*column);
    }
    if (aliases && !alias_first &&
        (here || clause_ != Clause::kWhere || scope->aliases != nullptr)) {
      const SelectAlias* alias = FindAlias(*scope, name.column, clause_);
      if (alias != nullptr && here) return BindAlias(*scope, *alias);
      if (alias != nullptr) {
        // The alias belongs to an enclosing query. Bind it in that scope, but at the current level.
        if (clause_ != Clause::kHaving && alias->expression != nullptr &&
            ContainsAggregate(*alias->expression))
          throw MakeError(ErrorCode::kIllegalReference, alias->name, "reference to group function");
        const ScopedIncrement within(&named_items_);
        Scope* saved = scope_;
        scope_ = scope;
        outer_results_++;
        Expression* bound = BindAlias(*scope, *alias);
        scope_ = saved;
        return bound;
      }
    }
  }
  if (!name.table.empty()) {
    bool table_known = false;
    for (Scope* scope = start; scope != nullptr; scope = scope->parent) {
      for (const FromTable& table : scope->tables) table_known |= NameMatchesTable(table, name);
    }
    if (!table_known && clause_ == Clause::kSelect && name.column == "*")
      throw MakeError(ErrorCode::kUnknownTable, std::string(name.table), ClauseName(clause_));
  }
  if (fallback_column) {
    if (Expression* found = fallback_column(name)) return found;
  }
  if (!name.table.empty() && !AnyTables(start)) {
    throw MakeError(ErrorCode::kUnknownTable, std::string(name.table), ClauseName(clause_));
  }
  throw MakeError(ErrorCode::kBadFieldError, FullName(name), ClauseName(clause_));
}

Expression* Binder::BindViewItem(const MergedView& merged, const sql::Expression& item) {
  try {
    return Bind(item);
  } catch (const SqlError& error) {
    const ErrorCode code = error.code();
    const bool gone = code == ErrorCode::kBadFieldError || code == ErrorCode::kSpDoesNotExist ||
                      code == ErrorCode::kViewInvalid;
    if (!gone || merged.view == nullptr) throw;
    throw MakeError(ErrorCode::kViewInvalid, merged.view->schema, merged.view->name);
  }
}

Expression* Binder::BindFromColumn(const FromColumn& column) {
  CountWork();
  const FromTable& table = *column.table;
  RecordColumnRead(column, false);
  if (table.merged == nullptr) {
    Expression* bound = NewColumn(table.ref, column.ordinal);
    return table.ref->kind == TableKind::kBase ? PadCharIfEnabled(bound) : bound;
  }
  const MergedView::Item& item = table.merged->items[column.ordinal];
  const ScopedViewContext view_context(this, table.merged->view);
  if (item.expression == nullptr) return BindFromColumn(item.column);
  const ScopedIncrement within(&named_items_);
  Scope* saved_scope = scope_;
  const bool saved_aliases = aliases_visible_;
  const Clause saved_clause = clause_;
  scope_ = table.merged->scope;
  aliases_visible_ = false;
  clause_ = Clause::kSelect;
  Expression* bound = BindViewItem(*table.merged, *item.expression);
  scope_ = saved_scope;
  aliases_visible_ = saved_aliases;
  clause_ = saved_clause;
  if (table.merged->key_table == nullptr ||
      item.expression->kind == sql::Expression::Kind::kColumnReference)
    return bound;
  Expression* key = NewColumn(table.merged->key_table, table.merged->key_column);
  return Call("if", {Call("is null", {key}), NullLiteral(), bound});
}

const Expression* Unpadded(const Expression* expression) {
  const auto* call = dynamic_cast<const FunctionCall*>(expression);
  return call != nullptr && call->def().name == "full length" ? call->args()[0] : expression;
}

Expression* Unpadded(Expression* expression) {
  return const_cast<Expression*>(Unpadded(static_cast<const Expression*>(expression)));
}

// Rows and keys are stored without trailing spaces in every SQL mode, so reads add the padding.
Expression* Binder::PadCharIfEnabled(Expression* stored) {
  const bool pads = stored->type().id == types::TypeId::kChar && definition_depth_ == 0 &&
                    (session_.sql_mode() & types::kSqlModePadCharToFullLength) != 0;
  return pads ? Call("full length", {stored}) : stored;
}

Expression* Binder::NewColumn(TableRef* table, uint32_t ordinal) {
  const uint32_t table_level = table->block->level;
  CHECK_LE(table_level, level_);
  const uint32_t depth = level_ - table_level;
  types::DataType type = table->columns[ordinal].type;
  if (table->inner_of_outer_join) type.nullable = true;
  auto* column = arena()->New<ColumnExpr>(table, ordinal, depth, std::move(type));
  const bool is_text =
      column->type().collation != nullptr || column->type().id == types::TypeId::kBit;
  // A string column of a derived table keeps the coercibility of the expression that defines it.
  const bool is_computed =
      table->kind == TableKind::kDerived || table->kind == TableKind::kRecursive;
  const uint8_t of_text = is_computed ? table->columns[ordinal].coercibility : 2;
  column->set_coercibility(is_text ? of_text : 5);
  table->references.push_back(column);
  // Every query between the current one and the table's own query becomes correlated.
  for (auto open = open_queries_.rbegin();
       open != open_queries_.rend() && open->level > table_level; ++open) {
    open->query->outer_references.push_back(
        {column, nullptr, table_level, inside_any_value_ || named_items_ > 0});
  }
  return column;
}

}  // namespace sixfold::plan
