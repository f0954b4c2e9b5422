// Values on their way between the columns of a foreign key and those it refers to. The two need not
// have the same type: lengths, digits and NULL may differ, and all else where the parent was made
// later, while nobody checked.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "core/catalog/definitions.h"
#include "core/types/value.h"

namespace sixfold::txn {

struct KeyColumns {
  const catalog::TableDef& table;
  std::span<const uint32_t> ordinals;
};

/// What `row` has in the columns `from`, as the columns `to` hold it; perhaps in the arena. None:
/// they cannot hold it exactly.
std::optional<std::vector<types::Value>> ValuesFor(KeyColumns to, KeyColumns from,
                                                   std::span<const types::Value> row, Arena* arena);

}  // namespace sixfold::txn
