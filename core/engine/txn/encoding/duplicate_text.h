// Formats the key values of a row for the message of ER_DUP_ENTRY (1062).
#pragma once

#include <span>
#include <string>

#include "core/engine/catalog/definitions.h"
#include "core/engine/types/value.h"

namespace sixfold::types {
class TimeZone;
}

namespace sixfold::txn {

/// Returns the values that `row` has in `index`, joined by dashes, such as "a-1". TIMESTAMP values
/// are shown in `zone`, or in UTC if it is null.
std::string DuplicateText(const catalog::TableDef& table, const catalog::IndexDef& index,
                          std::span<const types::Value> row, const types::TimeZone* zone = nullptr);

}  // namespace sixfold::txn
