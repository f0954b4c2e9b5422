// Compares two definitions of a table for differences that affect stored rows and index entries.
// Columns are matched by storage id, which identifies a column's value in stored rows and does not
// change when the column is renamed or moved.
#pragma once

#include "core/engine/catalog/definitions.h"

namespace sixfold::exec {

/// Returns the column with the given storage id, or null if there is none. Returns null for id 0,
/// which new columns have.
const catalog::ColumnDef* FindColumnByStorageId(const catalog::TableDef& table,
                                                uint32_t storage_id);
/// Returns true if values stored as type `from` read the same as type `to`. Ignores nullability.
bool SameStoredValues(const types::DataType& from, const types::DataType& to);
/// Returns true if both types are FLOAT or both are DOUBLE, and they differ at most in (M,D).
bool IsSameFloatingPointType(const types::DataType& from, const types::DataType& to);

/// Returns true if changing `old` to `column` leaves all stored values unchanged. Adding
/// AUTO_INCREMENT counts as a change, because it replaces zeros.
bool PreservesValues(const catalog::ColumnDef& old, const catalog::ColumnDef& column);
/// Returns true if each name in `expression` refers to the same column in both definitions. That is
/// not so if a column is dropped or renamed and another one takes its name.
bool ReadsSameColumns(const catalog::TableDef& from, const catalog::TableDef& to,
                      std::string_view expression);
/// Returns true if the column is generated in neither definition, or in both by the same expression
/// on the same columns.
bool SameGeneratedValues(const catalog::TableDef& from, const catalog::ColumnDef& old,
                         const catalog::TableDef& to, const catalog::ColumnDef& column);
/// Returns true if `column` is a newly added VIRTUAL column. This includes the hidden column of a
/// functional index.
bool IsNewVirtual(const catalog::ColumnDef& column);
/// Returns true if the new definition `table` has a newly added AUTO_INCREMENT column.
bool AddsAutoIncrementColumn(const catalog::TableDef& table);
/// Returns true if rows have the same clustered key under both definitions.
bool SameClusteredIndex(const catalog::TableDef& from, const catalog::TableDef& to);
/// Marks for rebuilding the indexes of `to` that include a column that becomes nullable, by
/// clearing their ids. Index entries have a NULL marker before each nullable column, so they change
/// although the rows do not.
void InvalidateNewlyNullableIndexes(const catalog::TableDef& from, catalog::TableDef* to);
/// Returns the ordinals of the indexes whose entries have yet to be written.
std::vector<uint32_t> IndexesToBuild(const catalog::TableDef& table);

}  // namespace sixfold::exec
