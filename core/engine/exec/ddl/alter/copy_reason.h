// Determines why MySQL 8.0 would not alter a table in place, or would block concurrent writes while
// doing so.
//
// Source: "Online DDL Operations" in the MySQL manual, and the observed behavior of MySQL 8.0.33.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/engine/exec/ddl/alter/alter_items.h"

namespace sixfold::exec {

/// The reasons for which MySQL requires ALGORITHM=COPY.
enum class CopyReason : uint8_t {
  /// MySQL can work in place.
  kNone,
  /// A temporary or non-InnoDB table, repartitioning, a new CHECK, or ALGORITHM=COPY.
  kWholeTable,
  /// A generated column or a DEFAULT expression must be evaluated.
  kComputedValues,
  /// The type of a column changes.
  kColumnType,
  /// The primary key is dropped without a replacement.
  kNoPrimaryKey,
  /// NULL values are silently replaced.
  kSilentNulls,
  /// A foreign key is added while foreign_key_checks is on.
  kForeignKeys,
};

/// Returns the reason why MySQL would copy the table, or kNone if it would work in place. `change`
/// must be one that rewrites rows.
CopyReason FindCopyReason(SessionContext& session, const Alteration& change);
/// Returns the reason as ER_ALTER_OPERATION_NOT_SUPPORTED_REASON (1846) words it, or an empty
/// string if MySQL gives no reason.
std::string_view CopyReasonText(CopyReason reason);

/// Returns the reason why MySQL would block writes during an in-place change, in the form of
/// CopyReasonText(). Returns nullopt if MySQL would allow writes. `rebuilds` is true if all rows
/// are rewritten for a reason other than a new VIRTUAL column.
std::optional<std::string_view> FindLockReason(const Alteration& change, bool rebuilds);

}  // namespace sixfold::exec
