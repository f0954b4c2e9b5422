#include "core/engine/plan/bind/state/scope_tables.h"

#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::plan {

TableRef* NewTableRef(const BindPosition& position, Scope* scope, TableKind kind) {
  QueryBlock* block = scope->block;
  if (block->tables.size() >= kMaxTablesPerBlock)
    throw MakeError(ErrorCode::kTooManyTables, kMaxTablesPerBlock);
  TableRef& ref = block->tables.emplace_back();
  ref.kind = kind;
  ref.block = block;
  ref.ordinal = static_cast<uint32_t>(block->tables.size() - 1);
  ref.inner_of_outer_join = position.outer_join_depth > 0;
  return &ref;
}

FromTable* AddFromTable(Scope* scope, TableRef* ref, bool with_columns) {
  for (const FromTable& other : scope->tables) {
    if (other.alias == ref->alias && other.schema == ref->schema)
      throw MakeError(ErrorCode::kNonuniqTable, ref->alias);
  }
  FromTable& table = scope->tables.emplace_back();
  table.schema = ref->schema;
  table.alias = ref->alias;
  table.ref = ref;
  for (uint32_t c = 0; c < ref->columns.size(); c++) {
    table.column_names.push_back(ref->columns[c].info.name);
    const bool invisible =
        ref->table != nullptr && c < ref->table->columns.size() && ref->table->columns[c].invisible;
    if (invisible && table.invisible.empty()) table.invisible.resize(ref->columns.size(), false);
    if (invisible) table.invisible[c] = true;
    if (invisible && ref->table->columns[c].hidden) table.column_names.back().clear();
    if (with_columns && !invisible)
      scope->columns.push_back({ref->columns[c].info.name, &table, c});
  }
  return &table;
}

// The columns of a join are added to the scope only when the join is complete.
std::vector<FromColumn> ExposeAllColumns(Scope* scope) {
  std::vector<FromColumn> joined_so_far = std::move(scope->columns);
  scope->columns.clear();
  for (const FromTable& table : scope->tables) {
    for (uint32_t c = 0; c < table.column_names.size(); c++)
      scope->columns.push_back({table.column_names[c], &table, c});
  }
  return joined_so_far;
}

uint32_t RowKeyColumn(TableRef* ref) {
  const catalog::TableDef& table = *ref->table;
  if (!table.implicit_row_id) return table.indexes[0].parts[0].column;
  if (ref->columns.size() == table.columns.size()) {
    OutputColumn& row_id = ref->columns.emplace_back();
    row_id.type.id = types::TypeId::kBigInt;
    row_id.type.is_unsigned = true;
  }
  return static_cast<uint32_t>(table.columns.size());
}

}  // namespace sixfold::plan
