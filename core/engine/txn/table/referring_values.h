// Converts values between the columns of a foreign key and the parent columns it refers to. Their
// types may differ in length, precision and nullability. If the parent was created later, with
// foreign_key_checks=0, they may differ in any way.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/types/value.h"

namespace sixfold::txn {

/// Identifies a list of columns in a table.
struct KeyColumns {
  const catalog::TableDef& table;
  std::span<const uint32_t> ordinals;
};

/// Returns the values of the `from` columns of `row`, converted to the types of the `to` columns.
/// They may be allocated in `arena`. Returns nullopt if a value cannot be represented exactly.
std::optional<std::vector<types::Value>> ValuesFor(KeyColumns to, KeyColumns from,
                                                   std::span<const types::Value> row, Arena* arena);

}  // namespace sixfold::txn
