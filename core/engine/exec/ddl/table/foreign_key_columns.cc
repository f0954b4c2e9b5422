#include "core/engine/exec/ddl/table/foreign_key_columns.h"

#include <algorithm>

#include "core/engine/exec/ddl/table/definition_scope.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/metadata.h"

namespace sixfold::exec {
namespace {

using catalog::ColumnDef;
using catalog::ForeignKeyDef;
using catalog::ReferentialAction;

/// Returns the referential action that writes the key's child columns, or an empty string if there
/// is none.
std::string_view WritingClause(const ForeignKeyDef& key) {
  if (key.on_update == ReferentialAction::kSetNull) return "ON UPDATE SET NULL";
  if (key.on_delete == ReferentialAction::kSetNull) return "ON DELETE SET NULL";
  return key.on_update == ReferentialAction::kCascade ? "ON UPDATE CASCADE" : "";
}

void CheckColumnOfKey(const ForeignKeyDef& key, const ColumnDef& column) {
  if (types::IsLargeObject(column.type))
    throw MakeError(ErrorCode::kBlobKeyWithoutLength, column.name);
  if (column.generated && !WritingClause(key).empty())
    throw MakeError(ErrorCode::kWrongFkOptionForGeneratedColumn, WritingClause(key));
  if (column.generated && !column.generated_stored)
    throw MakeError(ErrorCode::kFkCannotUseVirtualColumn, key.name, column.name);
  const bool sets_null =
      key.on_delete == ReferentialAction::kSetNull || key.on_update == ReferentialAction::kSetNull;
  if (sets_null && !column.type.nullable)
    throw MakeError(ErrorCode::kFkColumnNotNull, column.name, key.name);
}

void CheckReadersOfKey(const catalog::TableDef& table, const ForeignKeyDef& key,
                       const ColumnDef& column) {
  const bool writes = !WritingClause(key).empty();
  for (const catalog::CheckDef& check : table.checks) {
    if (writes && ReferencesColumn(check.expression, column.name)) {
      throw MakeError(ErrorCode::kCheckConstraintClauseUsingFkReferActionColumn, column.name,
                      check.name, key.name);
    }
  }
  if (!writes && key.on_delete != ReferentialAction::kCascade) return;
  for (const ColumnDef& other : table.columns) {
    if (other.generated && other.generated_stored && !other.hidden &&
        ReferencesColumn(*other.generated, column.name))
      throw MakeError(ErrorCode::kCannotAddForeign);
  }
}

}  // namespace

void CheckForeignKeyColumns(const catalog::TableDef& table) {
  for (const ForeignKeyDef& key : table.foreign_keys) {
    for (const uint32_t ordinal : key.columns) {
      const ColumnDef& column = table.columns[ordinal];
      if (std::ranges::count(key.columns, ordinal) > 1)
        throw MakeError(ErrorCode::kDupFieldname, column.name);
      CheckColumnOfKey(key, column);
      CheckReadersOfKey(table, key, column);
    }
  }
}

}  // namespace sixfold::exec
