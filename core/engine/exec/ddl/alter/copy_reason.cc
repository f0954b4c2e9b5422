#include "core/engine/exec/ddl/alter/copy_reason.h"

#include <algorithm>

#include "core/engine/exec/ddl/alter/row_completion.h"
#include "core/engine/exec/ddl/alter/table_changes.h"
#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/geometry/column_type.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

using catalog::ColumnDef;
using catalog::TableDef;
using types::DataType;
using types::TypeId;

/// Returns true for ENUM and SET, whose rows and keys store member numbers rather than text.
bool HasNamedMembers(const DataType& type) {
  return type.id == TypeId::kEnum || type.id == TypeId::kSet;
}

/// Returns true if `to` is the binary counterpart of the text type `from` and can hold all of its
/// bytes.
bool IsBinaryCounterpart(const DataType& from, const DataType& to) {
  if (types::IsLargeObject(from) && types::IsLargeObject(to))
    return types::LargeObjectBytes(from.id) == types::LargeObjectBytes(to.id);
  const uint64_t bytes = uint64_t{from.length} * from.collation->charset->mbmaxlen;
  if (from.id == TypeId::kChar) return to.id == TypeId::kBinary && to.length == bytes;
  return from.id == TypeId::kVarchar && to.id == TypeId::kVarbinary && to.length >= bytes;
}

/// Returns true if the stored bytes remain valid in type `to`. That is the case for another
/// collation, a superset of the character set, a binary type, or a more general geometry type.
bool WidensText(const DataType& from, DataType to) {
  if (from.collation == nullptr || to.collation == nullptr) return false;
  // A BLOB may not hold a valid geometry.
  if (from.id == TypeId::kGeometry || to.id == TypeId::kGeometry) {
    return from.id == to.id && geometry::AcceptsKind(geometry::KindOf(to), geometry::KindOf(from));
  }
  if (to.collation->IsBinary() && !HasNamedMembers(from)) return IsBinaryCounterpart(from, to);
  const std::string_view old_set = from.collation->charset->name,
                         new_set = to.collation->charset->name;
  const bool contained = old_set == new_set || to.collation->IsBinary() ||
                         (old_set == "utf8mb3" && new_set == "utf8mb4");
  if (!contained) return false;
  to.collation = from.collation;
  return SameStoredValues(from, to);
}

/// Returns true if an existing index includes the column. A new collation would reorder that index.
bool IsIndexed(const TableDef& table, const ColumnDef& column) {
  return std::ranges::any_of(table.indexes, [&](const catalog::IndexDef& index) {
    return index.id != IndexId() && std::ranges::any_of(index.parts, [&](const auto& part) {
             return &table.columns[part.column] == &column;
           });
  });
}

bool IsInPlaceTypeChange(const TableDef& next, const ColumnDef& old, const ColumnDef& column) {
  if (SameStoredValues(old.type, column.type)) return PreservesValues(old, column);
  if (IsSameFloatingPointType(old.type, column.type))
    return old.auto_increment || !column.auto_increment;
  const bool reordered = old.type.collation != column.type.collation &&
                         !HasNamedMembers(old.type) && IsIndexed(next, column);
  return !reordered && WidensText(old.type, column.type);
}

CopyReason FindColumnCopyReason(const Alteration& change, const ColumnDef& column, bool strict) {
  const ColumnDef* old = FindColumnByStorageId(*change.table, column.storage_id);
  if (old == nullptr) {
    const bool computed = column.generated_stored || HasComputedDefault(column);
    return computed ? CopyReason::kComputedValues : CopyReason::kNone;
  }
  if (!SameGeneratedValues(*change.table, *old, change.next, column))
    return CopyReason::kComputedValues;
  if (!IsInPlaceTypeChange(change.next, *old, column))
    return column.generated ? CopyReason::kComputedValues : CopyReason::kColumnType;
  if (!old->type.nullable || column.type.nullable) return CopyReason::kNone;
  // A NULL becomes the next AUTO_INCREMENT value or, outside strict mode, the type's zero value.
  return strict && !column.auto_increment ? CopyReason::kNone : CopyReason::kSilentNulls;
}

bool CopiesWholeTable(const Alteration& change) {
  const TableDef &from = *change.table, &to = change.next;
  return change.algorithm == sql::DdlAlgorithm::kCopy || from.temporary ||
         from.engine != "InnoDB" || to.engine != "InnoDB" || change.partitions.redefined ||
         HasNewChecks(from, to);
}

}  // namespace

CopyReason FindCopyReason(SessionContext& session, const Alteration& change) {
  const TableDef &from = *change.table, &to = change.next;
  if (CopiesWholeTable(change)) return CopyReason::kWholeTable;
  const bool strict = (session.sql_mode() & types::kSqlModeStrict) != 0;
  for (const ColumnDef& column : to.columns) {
    const CopyReason reason = FindColumnCopyReason(change, column, strict);
    if (reason != CopyReason::kNone) return reason;
  }
  if (to.implicit_row_id && !from.implicit_row_id) return CopyReason::kNoPrimaryKey;
  if (session.UnsignedVariable("foreign_key_checks") != 0 && !NewForeignKeys(from, to).empty())
    return CopyReason::kForeignKeys;
  return CopyReason::kNone;
}

std::optional<std::string_view> FindLockReason(const Alteration& change, bool rebuilds) {
  const TableDef& table = change.next;
  if (AddsAutoIncrementColumn(table)) return "Adding an auto-increment column requires a lock";
  if (change.partitions.rebuild || !change.partitions.moved.empty()) return "";
  for (const catalog::IndexDef& index : table.indexes) {
    const bool is_new = index.id == IndexId();
    if (!is_new && !rebuilds) continue;
    if (index.is_spatial()) return "Do not support online operation on table with GIS index";
    if (index.is_fulltext()) {
      return is_new ? "Fulltext index creation requires a lock"
                    : "InnoDB presently supports one FULLTEXT index creation at a time";
    }
    const auto is_virtual = [&](const auto& part) {
      return IsNewVirtual(table.columns[part.column]);
    };
    if (std::ranges::any_of(index.parts, is_virtual))
      return "ADD COLUMN col...VIRTUAL, ADD INDEX(col)";
  }
  return std::nullopt;
}

std::string_view CopyReasonText(CopyReason reason) {
  switch (reason) {
    case CopyReason::kColumnType:
      return "Cannot change column type INPLACE";
    case CopyReason::kNoPrimaryKey:
      return "Dropping a primary key is not allowed without also adding a new primary key";
    case CopyReason::kSilentNulls:
      return "cannot silently convert NULL values, as required in this SQL_MODE";
    case CopyReason::kForeignKeys:
      return "Adding foreign keys needs foreign_key_checks=OFF";
    default:
      return "";
  }
}

}  // namespace sixfold::exec
