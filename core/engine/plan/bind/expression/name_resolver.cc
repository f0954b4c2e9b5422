#include "core/engine/plan/bind/expression/name_resolver.h"

#include <algorithm>

#include "core/base/work_monitor.h"
#include "core/engine/plan/bind/ast_walk.h"
#include "core/engine/plan/bind/call/call_builder.h"
#include "core/engine/plan/bind/call/literal_builder.h"
#include "core/engine/plan/bind/expression/expression_binder.h"
#include "core/engine/plan/bind/result_names.h"
#include "core/engine/plan/bind/state/required_privileges.h"
#include "core/engine/plan/bind/state/resolved_names.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/if_present.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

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

NameResolver::NameResolver(BindState& state, RequiredPrivileges& privileges, CallBuilder& calls,
                           ExpressionBinder& expressions)
    : state_(state),
      privileges_(privileges),

      calls_(calls),
      expressions_(expressions) {}

const FromColumn* NameResolver::FindColumn(const Scope& scope, const sql::ColumnReference& name,
                                           FromColumn* storage) {
  CountWork(scope.columns.size());
  if (name.table.empty()) {
    if (const FromColumn* column = FindInOnlyTable(scope, name.column)) return column;
    const FromColumn* found = nullptr;
    for (const FromColumn& column : scope.columns) {
      if (!EqualNames(column.name, name.column)) continue;
      if (found != nullptr)
        throw MakeError(ErrorCode::kNonUniqError, std::string(name.column),
                        ClauseName(state_.position.clause));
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
      if (found)
        throw MakeError(ErrorCode::kNonUniqError, FullName(name),
                        ClauseName(state_.position.clause));
      *storage = {table.column_names[c], &table, c};
      found = true;
    }
  }
  return found || FindRowId(scope, name, storage) ? storage : nullptr;
}

const FromColumn* NameResolver::ColumnOfItem(const Scope& scope, const SelectAlias& item,
                                             FromColumn* storage) {
  if (item.expression == nullptr) return &item.column;
  const auto* name = sql::TryAs<sql::ColumnReference>(item.expression);
  return name == nullptr ? nullptr : FindColumn(scope, *name, storage);
}

/// As in MySQL, the search ends at the first item with that name that is not a plain column. Only
/// different columns before it make the name ambiguous.
const SelectAlias* NameResolver::FindAlias(const Scope& scope, std::string_view name,
                                           Clause clause) {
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

Expression* NameResolver::BindAlias(const Scope& scope, const SelectAlias& alias) {
  if (alias.expression == nullptr) return BindFromColumn(alias.column);
  if (state_.position.alias_depth > 16)
    throw MakeError(ErrorCode::kIllegalReference, alias.name, "forward reference in item list");
  // Window functions are computed last, so only the ORDER BY of the same query can refer to them.
  const bool is_order_by_item =
      state_.position.clause == Clause::kOrderBy && scope.block->level == state_.position.level;
  if (!is_order_by_item && ContainsWindowCall(*alias.expression))
    throw MakeError(ErrorCode::kWindowInvalidWindowFuncAliasUse, alias.name);
  state_.position.alias_depth++;
  const bool aliases_before = state_.position.aliases_visible;
  state_.position.aliases_visible = false;
  const uint32_t external_calls_before = state_.memory.external_call_count;
  Expression* bound = expressions_.Bind(*alias.expression);
  // The reference is a second evaluation of the select item, which would repeat the call.
  if (state_.memory.external_call_count != external_calls_before) {
    throw MakeError(ErrorCode::kNotSupportedYet,
                    "a reference to the alias of a Lambda call; make the call in a derived table");
  }
  state_.position.aliases_visible = aliases_before;
  state_.position.alias_depth--;
  return bound;
}

bool NameResolver::IsGroupKey(const Scope& scope, const FromColumn& column) {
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
bool NameResolver::IsVisibleInHaving(const Scope& scope, const FromColumn& column) {
  if (scope.aliases == nullptr) return true;
  for (const SelectAlias& alias : *scope.aliases) {
    FromColumn storage;
    if (SameFromColumn(ColumnOfItem(scope, alias, &storage), &column)) return true;
  }
  return IsGroupKey(scope, column);
}

const FromColumn* NameResolver::FindHavingColumn(const Scope& scope,
                                                 const sql::ColumnReference& name,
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
bool NameResolver::ColumnHidesAlias(const Scope& scope, std::string_view name) {
  if (state_.position.clause == Clause::kHaving) {
    const auto is_key = [&](const FromColumn& column) { return IsGroupKey(scope, column); };
    return FindHavingMatch(scope, name, is_key) != nullptr;
  }
  return CountColumns(scope, name) == 1 &&
         std::ranges::any_of(*scope.aliases, [&](const SelectAlias& alias) {
           return alias.is_explicit && EqualNames(alias.name, name);
         });
}

Expression* NameResolver::GroupKeyOf(const Scope& scope, const SelectAlias& alias) {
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
    auto* slot = state_.arena()->New<SlotExpr>(k, 0, std::move(type));
    slot->set_coercibility(item->coercibility());
    return slot;
  }
  return nullptr;
}

void NameResolver::RecordItemColumn(const Scope& scope, const sql::ColumnReference& name,
                                    const SelectAlias& alias) {
  if (!state_.RecordsNames() || alias.is_explicit) return;
  FromColumn storage;
  const FromColumn* column = ColumnOfItem(scope, alias, &storage);
  if (column != nullptr) state_.resolved->AddColumn(name, *column);
}

Expression* NameResolver::BindColumn(const sql::ColumnReference& name) {
  // A name in LIMIT can only be a stored program variable, because there is no current row.
  if (state_.position.clause == Clause::kLimit)
    throw MakeError(ErrorCode::kSpUndeclaredVar, std::string(name.column));
  FromColumn storage;
  Scope* start = state_.position.scope;
  for (Scope* scope = start; scope != nullptr; scope = scope->parent) {
    const bool here = scope == start;
    // HAVING and ORDER BY search the select list first. GROUP BY searches the tables first.
    const bool aliases = name.table.empty() && (here ? state_.position.aliases_visible : true) &&
                         scope->aliases != nullptr;
    const bool alias_first =
        here && aliases && !state_.position.inside_aggregate &&
        (state_.position.clause == Clause::kOrderBy || state_.position.clause == Clause::kHaving);
    if (alias_first && !ColumnHidesAlias(*scope, name.column)) {
      if (const SelectAlias* alias = FindAlias(*scope, name.column, state_.position.clause)) {
        RecordItemColumn(*scope, name, *alias);
        if (Expression* key = GroupKeyOf(*scope, *alias)) return key;
        return BindAlias(*scope, *alias);
      }
    }
    if (here && aliases && state_.position.clause == Clause::kGroupBy &&
        !state_.position.inside_aggregate && CountColumns(*scope, name.column) > 1) {
      // The name is ambiguous among the tables, so the select list decides.
      const SelectAlias* alias = FindAlias(*scope, name.column, state_.position.clause);
      if (alias != nullptr) return BindAlias(*scope, *alias);
    }
    const bool groups_only = here && state_.position.clause == Clause::kHaving &&
                             !state_.position.inside_aggregate &&
                             !state_.position.inside_any_value && state_.position.alias_depth == 0;
    const FromColumn* column =
        groups_only ? FindHavingColumn(*scope, name, &storage) : FindColumn(*scope, name, &storage);
    if (column != nullptr) {
      if (state_.RecordsNames()) state_.resolved->AddColumn(name, *column);
      return BindFromColumn(*column);
    }
    if (aliases && !alias_first &&
        (here || state_.position.clause != Clause::kWhere || scope->aliases != nullptr)) {
      const SelectAlias* alias = FindAlias(*scope, name.column, state_.position.clause);
      if (alias != nullptr && here) return BindAlias(*scope, *alias);
      if (alias != nullptr) {
        // The alias belongs to an enclosing query. Bind it in that scope, but at the current level.
        if (state_.position.clause != Clause::kHaving && alias->expression != nullptr &&
            ContainsAggregate(*alias->expression))
          throw MakeError(ErrorCode::kIllegalReference, alias->name, "reference to group function");
        const ScopedIncrement within(&named_items_);
        Scope* saved = state_.position.scope;
        state_.position.scope = scope;
        state_.nesting.outer_results++;
        Expression* bound = BindAlias(*scope, *alias);
        state_.position.scope = saved;
        return bound;
      }
    }
  }
  if (!name.table.empty()) {
    bool table_known = false;
    for (Scope* scope = start; scope != nullptr; scope = scope->parent) {
      for (const FromTable& table : scope->tables) table_known |= NameMatchesTable(table, name);
    }
    if (!table_known && state_.position.clause == Clause::kSelect && name.column == "*")
      throw MakeError(ErrorCode::kUnknownTable, std::string(name.table),
                      ClauseName(state_.position.clause));
  }
  if (fallback_column_) {
    if (Expression* found = fallback_column_(name)) return found;
  }
  if (!name.table.empty() && !AnyTables(start)) {
    throw MakeError(ErrorCode::kUnknownTable, std::string(name.table),
                    ClauseName(state_.position.clause));
  }
  throw MakeError(ErrorCode::kBadFieldError, FullName(name), ClauseName(state_.position.clause));
}

Expression* NameResolver::BindViewItem(const MergedView& merged, const sql::Expression& item) {
  try {
    return expressions_.Bind(item);
  } catch (const SqlError& error) {
    const ErrorCode code = error.code();
    const bool gone = code == ErrorCode::kBadFieldError || code == ErrorCode::kSpDoesNotExist ||
                      code == ErrorCode::kViewInvalid;
    if (!gone || merged.view == nullptr) throw;
    throw MakeError(ErrorCode::kViewInvalid, merged.view->schema, merged.view->name);
  }
}

Expression* NameResolver::BindFromColumn(const FromColumn& column) {
  CountWork();
  const FromTable& table = *column.table;
  privileges_.RecordColumnRead(column, false);
  if (table.merged == nullptr) {
    Expression* bound = NewColumn(table.ref, column.ordinal);
    return table.ref->kind == TableKind::kBase ? calls_.PadCharIfEnabled(bound) : bound;
  }
  const MergedView::Item& item = table.merged->items[column.ordinal];
  const ScopedViewContext view_context(&state_, table.merged->view);
  if (item.expression == nullptr) return BindFromColumn(item.column);
  const ScopedIncrement within(&named_items_);
  Scope* saved_scope = state_.position.scope;
  const bool saved_aliases = state_.position.aliases_visible;
  const Clause saved_clause = state_.position.clause;
  state_.position.scope = table.merged->scope;
  state_.position.aliases_visible = false;
  state_.position.clause = Clause::kSelect;
  Expression* bound = BindViewItem(*table.merged, *item.expression);
  state_.position.scope = saved_scope;
  state_.position.aliases_visible = saved_aliases;
  state_.position.clause = saved_clause;
  if (table.merged->key_table == nullptr) return bound;
  // The outer join itself sets the columns of the view's tables to NULL.
  const auto* plain = dynamic_cast<const ColumnExpr*>(bound);
  if (plain != nullptr && plain->table() != nullptr &&
      plain->table()->block == table.merged->key_table->block)
    return bound;
  Expression* key = NewColumn(table.merged->key_table, table.merged->key_column);
  return calls_.CallDef(&kIfPresent, {key, bound});
}

Expression* NameResolver::NewColumn(TableRef* table, uint32_t ordinal) {
  const uint32_t table_level = table->block->level;
  CHECK_LE(table_level, state_.position.level);
  const uint32_t depth = state_.position.level - table_level;
  types::DataType type = table->columns[ordinal].type;
  if (table->inner_of_outer_join) type.nullable = true;
  auto* column = state_.arena()->New<ColumnExpr>(table, ordinal, depth, std::move(type));
  const bool is_text =
      column->type().collation != nullptr || column->type().id == types::TypeId::kBit;
  // A string column of a derived table keeps the coercibility of the expression that defines it.
  const bool is_computed =
      table->kind == TableKind::kDerived || table->kind == TableKind::kRecursive;
  const uint8_t of_text = is_computed ? table->columns[ordinal].coercibility : 2;
  column->set_coercibility(is_text ? of_text : 5);
  table->references.push_back(column);
  // Every query between the current one and the table's own query becomes correlated.
  for (auto open = state_.nesting.open_queries.rbegin();
       open != state_.nesting.open_queries.rend() && open->level > table_level; ++open) {
    open->query->outer_references.push_back(
        {column, nullptr, table_level, state_.position.inside_any_value || named_items_ > 0});
  }
  return column;
}

std::vector<FromColumn> NameResolver::ExpandWildcard(const sql::Wildcard& wildcard,
                                                     const Scope& scope, bool read) {
  std::vector<FromColumn> columns =
      wildcard.table.empty() ? scope.columns : ColumnsOfTable(wildcard, scope);
  if (state_.RecordsNames()) state_.resolved->AddWildcard(wildcard, columns);
  if (!read) return columns;
  for (const FromColumn& column : columns) privileges_.RecordColumnRead(column, true);
  return columns;
}

std::vector<FromColumn> NameResolver::ColumnsOfTable(const sql::Wildcard& wildcard,
                                                     const Scope& scope) {
  std::vector<FromColumn> columns;
  bool found = false;
  for (const FromTable& table : scope.tables) {
    if (table.alias != wildcard.table ||
        (!wildcard.schema.empty() && table.schema != wildcard.schema))
      continue;
    found = true;
    for (uint32_t c = 0; c < table.column_names.size(); c++) {
      if (!table.invisible.empty() && table.invisible[c]) continue;
      columns.push_back({table.column_names[c], &table, c});
    }
  }
  if (!found) throw MakeError(ErrorCode::kBadTableError, std::string(wildcard.table));
  return columns;
}

std::string NameResolver::ResultName(const Scope& scope, const sql::SelectItem& item) {
  const auto* name = sql::TryAs<sql::ColumnReference>(item.expression);
  if (name == nullptr || item.has_alias) return std::string(ItemName(item));
  FromColumn storage;
  const FromColumn* column = FindColumn(scope, *name, &storage);
  if (column == nullptr || !column->table->defines_result_names) return std::string(name->column);
  return column->table->column_names[column->ordinal];
}

}  // namespace sixfold::plan
