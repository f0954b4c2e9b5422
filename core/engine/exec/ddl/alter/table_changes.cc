#include "core/engine/exec/ddl/alter/table_changes.h"

#include <algorithm>

#include "core/engine/exec/ddl/table/definition_scope.h"

namespace sixfold::exec {

using catalog::ColumnDef;
using catalog::IndexDef;
using catalog::TableDef;
using types::DataType;
using types::TypeId;

namespace {

/// Returns true if the indexes have the same kind, columns (by storage id), prefix lengths and sort
/// directions.
bool SameParts(const TableDef& a, const IndexDef& in_a, const TableDef& b, const IndexDef& in_b) {
  if (in_a.parts.size() != in_b.parts.size() || in_a.kind != in_b.kind) return false;
  for (size_t i = 0; i < in_a.parts.size(); ++i) {
    const catalog::KeyPart &p = in_a.parts[i], &q = in_b.parts[i];
    if (a.columns[p.column].storage_id != b.columns[q.column].storage_id ||
        a.columns[p.column].storage_id == 0)
      return false;
    if (p.prefix_length != q.prefix_length || p.descending != q.descending) return false;
  }
  return true;
}

}  // namespace

bool SameStoredValues(const DataType& from, const DataType& to) {
  if (from.id != to.id || from.is_unsigned != to.is_unsigned || from.scale != to.scale)
    return false;
  if (from.collation != to.collation) return false;
  switch (from.id) {
    case TypeId::kDecimal:
      return from.precision == to.precision;
    case TypeId::kVarchar:
    case TypeId::kVarbinary:
      return from.length <= to.length;
    case TypeId::kChar:
    case TypeId::kBinary:
    case TypeId::kBit:
      return from.length == to.length;
    case TypeId::kEnum:
    case TypeId::kSet:
      // Members may be appended.
      return from.members->size() <= to.members->size() &&
             std::equal(from.members->begin(), from.members->end(), to.members->begin());
    case TypeId::kGeometry:
      return from.length == to.length && from.precision == to.precision;
    default:
      return true;
  }
}

bool IsSameFloatingPointType(const DataType& from, const DataType& to) {
  return (from.id == TypeId::kFloat || from.id == TypeId::kDouble) && from.id == to.id &&
         from.is_unsigned == to.is_unsigned;
}

bool PreservesValues(const ColumnDef& old, const ColumnDef& column) {
  return SameStoredValues(old.type, column.type) && (old.auto_increment || !column.auto_increment);
}

bool ReadsSameColumns(const TableDef& from, const TableDef& to, std::string_view expression) {
  return std::ranges::all_of(ColumnsIn(expression), [&](const std::string& name) {
    const ColumnDef *old = from.FindColumn(name), *column = to.FindColumn(name);
    return old != nullptr && column != nullptr && old->storage_id == column->storage_id;
  });
}

bool SameGeneratedValues(const TableDef& from, const ColumnDef& old, const TableDef& to,
                         const ColumnDef& column) {
  return old.generated == column.generated &&
         (!column.generated || ReadsSameColumns(from, to, *column.generated));
}

bool IsNewVirtual(const ColumnDef& column) {
  return column.storage_id == 0 && column.generated && !column.generated_stored;
}

bool AddsAutoIncrementColumn(const TableDef& table) {
  return std::ranges::any_of(table.columns, [](const ColumnDef& column) {
    return column.auto_increment && column.storage_id == 0;
  });
}

const ColumnDef* FindColumnByStorageId(const TableDef& table, uint32_t storage_id) {
  for (const ColumnDef& column : table.columns) {
    if (storage_id != 0 && column.storage_id == storage_id) return &column;
  }
  return nullptr;
}

bool SameClusteredIndex(const TableDef& from, const TableDef& to) {
  if (from.implicit_row_id != to.implicit_row_id) return false;
  return from.implicit_row_id || SameParts(from, from.indexes[0], to, to.indexes[0]);
}

void InvalidateNewlyNullableIndexes(const TableDef& from, TableDef* to) {
  const auto gets_marker = [&](const catalog::KeyPart& part) {
    const ColumnDef& column = to->columns[part.column];
    const ColumnDef* old = FindColumnByStorageId(from, column.storage_id);
    return old != nullptr && column.type.nullable && !old->type.nullable;
  };
  for (IndexDef& index : to->indexes) {
    if (std::any_of(index.parts.begin(), index.parts.end(), gets_marker)) index.id = IndexId();
  }
}

std::vector<uint32_t> IndexesToBuild(const TableDef& table) {
  std::vector<uint32_t> ordinals;
  for (uint32_t i = 0; i < table.indexes.size(); ++i) {
    if (table.indexes[i].id == IndexId() && table.indexes[i].has_entries()) ordinals.push_back(i);
  }
  return ordinals;
}

}  // namespace sixfold::exec
