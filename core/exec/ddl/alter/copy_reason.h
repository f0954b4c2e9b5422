// Why MySQL 8.0 would not change a table in place, or not beside changes of its rows: its manual's
// "Online DDL Operations", and what 8.0.33 answers.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/exec/ddl/alter/alter_items.h"

namespace sixfold::exec {

enum class CopyReason : uint8_t {
  kNone,
  kWholeTable,      // the engine, the partitioning, a new CHECK, or ALGORITHM=COPY
  kComputedValues,  // of a STORED column or a DEFAULT expression
  kColumnType,
  kNoPrimaryKey,
  kSilentNulls,
  kForeignKeys,
};

/// Of a change that has to go over the rows.
CopyReason WhyCopy(SessionContext& session, const Alteration& change);
/// As error 1846 gives it; empty where MySQL gives none.
std::string_view ReasonText(CopyReason reason);

/// Why it keeps changes out while it works in place, in the same form; nothing: it does not.
/// `rebuilds`: all rows are written anew, and not only for a VIRTUAL column.
std::optional<std::string_view> WhyLock(const Alteration& change, bool rebuilds);

}  // namespace sixfold::exec
