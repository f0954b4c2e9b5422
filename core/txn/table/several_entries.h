// Indexes that have several entries of one row: a FULLTEXT key one for each different word
// (word_index.h), a multi-valued key one for each different element of the row's array.
//
// A row whose array is NULL or empty has one entry in a multi-valued key, with NULL for the
// element. So every row is in it, and its other parts can be searched by themselves.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "core/catalog/definitions.h"
#include "core/types/value.h"

namespace sixfold::txn {

inline bool HasSeveralEntries(const catalog::TableDef& table, const catalog::IndexDef& index) {
  return index.kind == catalog::IndexKind::kFulltext || table.ArrayPart(index) != nullptr;
}

/// The row's entries as they stand in such an index, less the clustered part: in order, each once.
std::vector<std::string> EntriesOf(const catalog::TableDef& table, const catalog::IndexDef& index,
                                   std::span<const types::Value> row);

/// One of the row's values in the index is NULL, or it has no value: it is no one's duplicate.
bool HasNullIn(const catalog::TableDef& table, const catalog::IndexDef& index,
               std::span<const types::Value> row);

}  // namespace sixfold::txn
