// The steps of TableBuilder::Finish() that validate expressions (generated columns, defaults, CHECK
// constraints, functional key parts and partitioning functions), their types and their column
// dependencies.
#include <algorithm>

#include "core/engine/exec/ddl/table/definition_scope.h"
#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/key_array.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/names.h"

namespace sixfold::exec {

using catalog::ColumnDef;
using types::TypeId;

/// Removes the hidden columns that no key or partitioning function uses any longer.
void TableBuilder::DropUnusedHiddenColumns() {
  std::erase_if(table_.columns, [this](const ColumnDef& column) {
    if (!column.hidden || partitions_.UsesHidden(column.name)) return false;
    return std::none_of(keys_.begin(), keys_.end(), [&](const PendingKey& key) {
      return std::any_of(key.parts.begin(), key.parts.end(), [&](const PendingKeyPart& part) {
        return EqualNames(part.column, column.name);
      });
    });
  });
}

/// Returns the name of the first key that includes the column, or an empty string if there is no
/// such key or it has no name yet.
std::string_view TableBuilder::FindKeyNameForColumn(std::string_view column) const {
  for (const PendingKey& key : keys_) {
    for (const PendingKeyPart& part : key.parts)
      if (EqualNames(part.column, column)) return key.index.name;
  }
  return "";
}

/// Validates the expressions of the hidden columns and sets their types.
void TableBuilder::ResolveHiddenColumns() {
  const auto hidden = [](const ColumnDef& column) { return column.hidden; };
  if (std::none_of(table_.columns.begin(), table_.columns.end(), hidden)) return;
  // Hidden columns go last, because statements and clients refer to the others by position.
  std::stable_partition(table_.columns.begin(), table_.columns.end(), std::not_fn(hidden));
  DefinitionScope scope(session_, table_);
  for (ColumnDef& column : table_.columns) {
    if (!column.hidden) continue;
    const bool partitions = partitions_.UsesHidden(column.name);
    if (!partitions) scope.CheckKeyPart(*column.generated, FindKeyNameForColumn(column.name));
    const int numbered = table_.AutoIncrementColumn();
    if (!partitions && numbered >= 0 &&
        ReferencesColumn(*column.generated, table_.columns[numbered].name))
      throw MakeError(ErrorCode::kFunctionalIndexRefAutoIncrement,
                      FindKeyNameForColumn(column.name));
    column.elements = partitions ? std::nullopt : scope.ArrayElementType(*column.generated);
    if (column.elements) {
      column.type = types::KeyArrayType();
      continue;
    }
    types::DataType type =
        scope.TypeOf(*column.generated, partitions ? "partition function" : "functional index");
    type.nullable = true;
    if (partitions) {
      if (!type.IsInteger() && type.id != TypeId::kYear)
        throw MakeError(ErrorCode::kPartitionFuncNotAllowedError, "PARTITION");
      type.id = TypeId::kBigInt;
      type.length = 20;
    } else if (type.id == TypeId::kJson || type.id == TypeId::kGeometry) {
      throw MakeError(ErrorCode::kFunctionalIndexOnJsonOrGeometryFunction);
    } else if (types::IsLargeObject(type)) {
      throw MakeError(ErrorCode::kFunctionalIndexOnLob);
    }
    column.type = type;
  }
}

/// Drops the existing CHECK constraints that reference only a dropped column, and throws if another
/// one references the column.
void TableBuilder::CheckDependentConstraints(std::string_view column, bool dropped) {
  const auto depends = [&](const catalog::CheckDef& check) {
    return std::ranges::contains(existing_checks_, check.name) &&
           ReferencesColumn(check.expression, column);
  };
  std::erase_if(table_.checks, [&](const catalog::CheckDef& check) {
    return dropped && depends(check) && ColumnsIn(check.expression).size() == 1;
  });
  const auto check = std::ranges::find_if(table_.checks, depends);
  if (check != table_.checks.end())
    throw MakeError(ErrorCode::kDependentByCheckConstraint, check->name, column);
}

/// Throws if an existing default, generated column or functional key part references the column.
void TableBuilder::CheckDependentColumns(std::string_view column) const {
  for (const ColumnDef& other : table_.columns) {
    if (other.storage_id == 0 || std::ranges::contains(redefined_, other.storage_id)) continue;
    if (other.default_expression && ReferencesColumn(*other.default_expression, column))
      throw MakeError(ErrorCode::kDependentByDefaultGeneratedValue, column, table_.name);
    if (!other.generated || !ReferencesColumn(*other.generated, column)) continue;
    if (!other.hidden) throw MakeError(ErrorCode::kDependentByGeneratedColumn, column);
    if (!partitions_.UsesHidden(other.name))
      throw MakeError(ErrorCode::kDependentByFunctionalIndex, column);
  }
}

/// Expressions are stored as text, so an existing one would keep the old name, and would read
/// whichever column takes that name. The statement's own expressions refer to the new definition.
void TableBuilder::CheckRemovedColumns() {
  for (const RemovedColumn& removed : removed_) {
    CheckDependentConstraints(removed.name, removed.dropped);
    CheckDependentColumns(removed.name);
    if (partitions_.DependsOn(removed.name))
      throw MakeError(ErrorCode::kDependentByPartitionFunc, removed.name);
  }
}

void TableBuilder::ValidateCheckConstraints() {
  if (table_.checks.empty()) return;
  DefinitionScope scope(session_, table_);
  for (const catalog::CheckDef& check : table_.checks) scope.CheckConstraint(table_, check);
}

void TableBuilder::CheckExpressions() {
  const auto computed = [](const ColumnDef& column) {
    return column.generated.has_value() ||
           (column.default_expression && !column.default_expression->starts_with("CURRENT_TIME"));
  };
  if (std::none_of(table_.columns.begin(), table_.columns.end(), computed)) return;
  DefinitionScope scope(session_, table_);
  for (const ColumnDef& column : table_.columns) {
    if (column.hidden || !computed(column)) continue;
    if (column.generated) {
      scope.CheckGenerated(table_, column);
    } else {
      scope.CheckDefault(table_, column);
    }
  }
}

}  // namespace sixfold::exec
