// The key values of a row as error 1062 shows them: "a-1".
#pragma once

#include <span>
#include <string>

#include "core/catalog/definitions.h"
#include "core/types/value.h"

namespace sixfold::types {
class TimeZone;
}

namespace sixfold::txn {

/// `zone`: in which TIMESTAMPs are shown; null: UTC.
std::string DuplicateText(const catalog::TableDef& table, const catalog::IndexDef& index,
                          std::span<const types::Value> row, const types::TimeZone* zone = nullptr);

}  // namespace sixfold::txn
