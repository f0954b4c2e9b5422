#include "core/exec/ddl/alter_way.h"

#include <algorithm>

#include "core/exec/ddl/complete_row.h"
#include "core/exec/ddl/table_changes.h"
#include "core/exec/ddl/table_draft.h"
#include "core/plan/session_context.h"
#include "core/types/charset.h"
#include "core/types/collation.h"
#include "core/types/error_codes.h"
#include "core/types/geometry/column_type.h"
#include "core/types/sql_error.h"
#include "core/types/sql_mode.h"

namespace sixfold::exec {
namespace {

using catalog::ColumnDef;
using catalog::TableDef;
using types::DataType;
using types::TypeId;

AlterWay CheapestWay(const TableDef& from, const TableDef& to, bool force) {
  if (force || from.merge.active != to.merge.active) return AlterWay::kCopy;
  for (const ColumnDef& column : to.columns) {
    const ColumnDef* old = ColumnWithStorage(from, column.storage_id);
    if (old == nullptr) {
      if (HasComputedDefault(column) || column.auto_increment || column.generated)
        return AlterWay::kCopy;
    } else if (!SameStoredBytes(old->type, column.type) || old->generated != column.generated) {
      return AlterWay::kCopy;
    } else if (column.auto_increment && !old->auto_increment) {
      return AlterWay::kCopy;  // the counter learns of its numbers, and 0 becomes one
    }
  }
  if (!SameClusteredIndex(from, to)) return AlterWay::kCopy;
  return IndexesToBuild(to).empty() ? AlterWay::kInstant : AlterWay::kBuild;
}

/// MySQL counts copied rows only where it cannot rebuild the table in place: for changed types.
bool ChangesTypes(const TableDef& from, const TableDef& to) {
  return std::any_of(to.columns.begin(), to.columns.end(), [&](const ColumnDef& column) {
    const ColumnDef* old = ColumnWithStorage(from, column.storage_id);
    if (old == nullptr) return column.generated && column.generated_stored;
    if (column.auto_increment && !old->auto_increment) return true;
    DataType type = column.type;
    type.nullable = old->type.nullable;
    return !SameStoredBytes(old->type, type);
  });
}

/// Outside of strict mode MySQL writes zeros for them, which it cannot do in place.
bool ForbidsNulls(const TableDef& from, const TableDef& to) {
  return std::any_of(to.columns.begin(), to.columns.end(), [&](const ColumnDef& column) {
    const ColumnDef* old = ColumnWithStorage(from, column.storage_id);
    return old != nullptr && old->type.nullable && !column.type.nullable;
  });
}

/// Another character set that the old one is part of, or bytes: MySQL changes these in place.
bool WidensText(const DataType& from, const DataType& to) {
  if (from.collation == nullptr || to.collation == nullptr) return false;
  if (from.id == TypeId::kGeometry || to.id == TypeId::kGeometry) {  // a BLOB's bytes may be none
    return from.id == to.id && geometry::Takes(geometry::KindOf(to), geometry::KindOf(from));
  }
  if (to.collation->IsBinary()) return true;
  const std::string_view old_set = from.collation->charset->name,
                         new_set = to.collation->charset->name;
  return from.id == to.id && (old_set == new_set || (old_set == "utf8mb3" && new_set == "utf8mb4"));
}

bool NeedsCopyInMySql(const TableDef& from, const TableDef& to) {
  return std::any_of(to.columns.begin(), to.columns.end(), [&](const ColumnDef& column) {
    const ColumnDef* old = ColumnWithStorage(from, column.storage_id);
    if (old == nullptr || WidensText(old->type, column.type)) return false;
    DataType type = column.type;
    type.nullable = old->type.nullable;
    return !SameStoredBytes(old->type, type);
  });
}

/// Whether the rows have to be held to a new constraint, which is done while they are copied.
bool ChecksRows(SessionContext& session, const Alteration& change) {
  if (HasNewChecks(*change.table, change.next)) return true;
  return session.UnsignedVariable("foreign_key_checks") != 0 &&
         !NewForeignKeys(*change.table, change.next).empty();
}

void CheckAsked(const Alteration& change, AlterWay way) {
  const TableDef& next = change.next;
  const bool types = way == AlterWay::kCopy && NeedsCopyInMySql(*change.table, next);
  const bool numbers = change.table->AutoIncrementColumn() < 0 && next.AutoIncrementColumn() >= 0;
  if (change.lock == sql::DdlLock::kNone && numbers) {
    throw MakeError(ErrorCode::kAlterOperationNotSupportedReason, "LOCK=NONE",
                    "Adding an auto-increment column requires a lock", "LOCK=SHARED");
  }
  if (change.algorithm == sql::DdlAlgorithm::kInstant && types) {
    throw MakeError(ErrorCode::kAlterOperationNotSupportedReason, "ALGORITHM=INSTANT",
                    "Need to rebuild the table to change column type", "ALGORITHM=COPY/INPLACE");
  }
  if (change.algorithm == sql::DdlAlgorithm::kInstant && way != AlterWay::kInstant) {
    throw MakeError(ErrorCode::kAlterOperationNotSupported, "ALGORITHM=INSTANT",
                    "ALGORITHM=COPY/INPLACE");
  }
  if (change.algorithm == sql::DdlAlgorithm::kInplace && types &&
      change.table->engine != "InnoDB") {
    throw MakeError(ErrorCode::kAlterOperationNotSupported, "ALGORITHM=INPLACE", "ALGORITHM=COPY");
  }
  if (change.algorithm == sql::DdlAlgorithm::kInplace && types) {
    throw MakeError(ErrorCode::kAlterOperationNotSupportedReason, "ALGORITHM=INPLACE",
                    "Cannot change column type INPLACE", "ALGORITHM=COPY");
  }
  if (change.lock == sql::DdlLock::kNone &&
      (way == AlterWay::kCopy || !change.partitions.moved.empty() ||
       change.algorithm == sql::DdlAlgorithm::kCopy)) {
    throw MakeError(ErrorCode::kAlterOperationNotSupportedReason, "LOCK=NONE",
                    "COPY algorithm requires a lock", "LOCK=SHARED");
  }
}

}  // namespace

AlterWay ChooseWay(SessionContext& session, const Alteration& change) {
  const bool force = change.force || change.partitions.rebuild || ChecksRows(session, change);
  const AlterWay way = CheapestWay(*change.table, change.next, force);
  CheckAsked(change, way);
  return way;
}

txn::BuildOptions AskedOfBuild(SessionContext& session, const Alteration& change) {
  if (change.lock == sql::DdlLock::kExclusive) return {txn::LockMode::kExclusive};
  if (change.lock == sql::DdlLock::kShared || change.algorithm == sql::DdlAlgorithm::kCopy)
    return {txn::LockMode::kShared};
  return {txn::LockMode::kIntendExclusive,
          session.UnsignedVariable("innodb_online_alter_log_max_size")};
}

bool TellsCopiedRows(SessionContext& session, const Alteration& change) {
  const bool strict = (session.sql_mode() & types::kSqlModeStrict) != 0;
  return ChangesTypes(*change.table, change.next) || ChecksRows(session, change) ||
         change.algorithm == sql::DdlAlgorithm::kCopy ||
         (!strict && ForbidsNulls(*change.table, change.next));
}

bool ConvertsForeignKeys(const TableDef& from, const TableDef& to) {
  const auto converted = [&](uint32_t ordinal) {
    const ColumnDef* old = ColumnWithStorage(from, to.columns[ordinal].storage_id);
    return old == nullptr || !SameStoredBytes(old->type, to.columns[ordinal].type);
  };
  return std::ranges::any_of(to.foreign_keys, [&](const catalog::ForeignKeyDef& key) {
    return std::ranges::any_of(key.columns, converted);
  });
}

}  // namespace sixfold::exec
