// Computes the entries of indexes that can have several entries per row. A FULLTEXT index has one
// for each distinct word (see fulltext_index.h). A multi-valued index has one for each distinct
// element of the row's array.
//
// A row whose array is NULL or empty has one entry in a multi-valued index, with NULL as the
// element. Every row is therefore in the index, and its other key parts can be searched on their
// own.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/types/value.h"

namespace sixfold::txn {

/// Returns true if `index` is a FULLTEXT or multi-valued index.
inline bool IsMultiEntryIndex(const catalog::TableDef& table, const catalog::IndexDef& index) {
  return index.kind == catalog::IndexKind::kFulltext || table.ArrayPart(index) != nullptr;
}

/// Returns the keys of the row's entries in a multi-entry index, without the clustered key suffix.
/// They are sorted and distinct.
std::vector<std::string> EntriesOf(const catalog::TableDef& table, const catalog::IndexDef& index,
                                   std::span<const types::Value> row);

/// Returns true if one of the row's values in the index is NULL or an empty array. Such a row is
/// never a duplicate.
bool HasNullIn(const catalog::TableDef& table, const catalog::IndexDef& index,
               std::span<const types::Value> row);

}  // namespace sixfold::txn
