#include "core/engine/exec/ddl/alter/mysql_algorithm.h"

#include <algorithm>

#include "core/engine/exec/ddl/alter/copy_reason.h"
#include "core/engine/exec/ddl/alter/table_changes.h"
#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

using catalog::ColumnDef;
using catalog::TableDef;
using types::TypeId;

/// Returns true if `matches(old, column)` is true for a column that both definitions have.
bool AnyKeptColumn(const Alteration& change, const auto& matches) {
  return std::ranges::any_of(change.next.columns, [&](const ColumnDef& column) {
    const ColumnDef* old = FindColumnByStorageId(*change.table, column.storage_id);
    return old != nullptr && matches(*old, column);
  });
}

bool ChangesStoredForm(const ColumnDef& old, const ColumnDef& column) {
  return old.type.nullable != column.type.nullable || old.auto_increment != column.auto_increment ||
         !(SameStoredValues(old.type, column.type) ||
           IsSameFloatingPointType(old.type, column.type));
}

bool IsVariableLength(const ColumnDef& column) {
  return column.type.id == TypeId::kVarchar || column.type.id == TypeId::kVarbinary;
}

bool HasTwoLengthBytes(const ColumnDef& column) {
  const types::Collation* collation = column.type.collation;
  return IsVariableLength(column) &&
         column.type.length * (collation == nullptr ? 1 : collation->charset->mbmaxlen) > UINT8_MAX;
}

/// Returns true if the old columns are a prefix of the new ones.
bool KeepsColumnPositions(const TableDef& from, const TableDef& to) {
  return std::ranges::mismatch(from.columns, to.columns, {}, &ColumnDef::storage_id,
                               &ColumnDef::storage_id)
             .in1 == from.columns.end();
}

/// MyISAM rebuilds an index if a certain bit changes in the scale of one of its columns, as it does
/// between 2 and 4, but not between 2 and 10.
bool ChangesIndexedScale(const TableDef& table, const ColumnDef& old, const ColumnDef& column) {
  constexpr uint8_t kComparedScaleBit = 4;
  const auto is_column = [&](const catalog::KeyPart& part) {
    return &table.columns[part.column] == &old;
  };
  return ((old.type.scale ^ column.type.scale) & kComparedScaleBit) != 0 &&
         table.engine == "MyISAM" &&
         std::ranges::any_of(table.indexes, [&](const catalog::IndexDef& index) {
           return std::ranges::any_of(index.parts, is_column);
         });
}

/// Engines other than InnoDB copy the rows for any change but these.
bool ChangesOnlyMetadata(const Alteration& change) {
  const TableDef &from = *change.table, &to = change.next;
  const auto changes = [&](const ColumnDef& old, const ColumnDef& column) {
    return ChangesStoredForm(old, column) || old.invisible != column.invisible ||
           ChangesIndexedScale(from, old, column) || !SameGeneratedValues(from, old, to, column) ||
           (IsVariableLength(old) && old.type.length != column.type.length);
  };
  using enum sql::TableOptionKind;
  for (const auto option : {kAutoIncrement, kCharset, kChecksum, kCollation, kDelayKeyWrite,
                            kEngine, kMaxRows, kPackKeys})
    if (change.options.contains(option)) return false;
  return !change.force && !change.partitions.redefined && !change.partitions.rebuild &&
         !HasNewChecks(from, to) && from.engine == to.engine && from.row_format == to.row_format &&
         from.indexes.size() == to.indexes.size() && IndexesToBuild(to).empty() &&
         SameClusteredIndex(from, to) && from.columns.size() == to.columns.size() &&
         KeepsColumnPositions(from, to) && !AnyKeptColumn(change, changes);
}

/// InnoDB adds, moves and drops virtual columns in place only if little else changes.
bool CombinesVirtualColumnWithRebuild(const Alteration& change) {
  const TableDef &from = *change.table, &to = change.next;
  const auto is_displaced_virtual = [&](const ColumnDef& old) {
    if (!old.generated || old.generated_stored) return false;
    const ColumnDef* column = FindColumnByStorageId(to, old.storage_id);
    return column == nullptr ||
           (!old.hidden && column - to.columns.data() != &old - from.columns.data());
  };
  const bool adds = std::ranges::any_of(to.columns, IsNewVirtual);
  if (!adds && std::ranges::none_of(from.columns, is_displaced_virtual)) return false;
  const auto changes_scale = [](const ColumnDef& old, const ColumnDef& column) {
    return old.type.scale != column.type.scale;
  };
  return change.force || AddsAutoIncrementColumn(to) || !SameClusteredIndex(from, to) ||
         AnyKeptColumn(change, ChangesStoredForm) ||
         (!IndexesToBuild(to).empty() && AnyKeptColumn(change, changes_scale));
}

}  // namespace

bool MySqlCopiesRows(SessionContext& session, const Alteration& change) {
  const TableDef& from = *change.table;
  if (change.orders_rows || change.algorithm == sql::DdlAlgorithm::kCopy || from.temporary)
    return true;
  if (from.engine != "InnoDB") return !ChangesOnlyMetadata(change);
  const auto needs_copy = [](const ColumnDef& old, const ColumnDef& column) {
    return HasTwoLengthBytes(old) != HasTwoLengthBytes(column) ||
           old.auto_increment != column.auto_increment;
  };
  return FindCopyReason(session, change) != CopyReason::kNone ||
         AnyKeptColumn(change, needs_copy) || CombinesVirtualColumnWithRebuild(change);
}

}  // namespace sixfold::exec
