// What differs between two definitions of one table, as far as stored rows and keys care. Columns
// pair up by their storage ids.
#pragma once

#include "core/catalog/definitions.h"

namespace sixfold::exec {

/// Null: there is none, as for a new column (id 0).
const catalog::ColumnDef* ColumnWithStorage(const catalog::TableDef& table, uint32_t storage_id);
/// True where values stored as `from` read the same as `to`; NULL is no value.
bool SameStoredValues(const types::DataType& from, const types::DataType& to);
/// Rows hold in `column` what they held in `old`: no value is converted, and none is numbered (0
/// is, where a column becomes AUTO_INCREMENT).
bool KeepsValues(const catalog::ColumnDef& old, const catalog::ColumnDef& column);
/// A VIRTUAL column that the change adds, that behind a functional key too.
bool IsNewVirtual(const catalog::ColumnDef& column);
/// The change adds an AUTO_INCREMENT column to make `table`.
bool AddsNumbers(const catalog::TableDef& table);
/// Rows have the same keys in both.
bool SameClusteredIndex(const catalog::TableDef& from, const catalog::TableDef& to);
/// A column that may be NULL from now on has a marker for that in front of its keys: they are built
/// anew, while the rows read the same.
void RebuildKeysOfNullables(const catalog::TableDef& from, catalog::TableDef* to);
/// Ordinals of the indexes whose entries are still to be written.
std::vector<uint32_t> IndexesToBuild(const catalog::TableDef& table);

}  // namespace sixfold::exec
