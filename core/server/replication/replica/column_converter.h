// ColumnConverter checks that a column of the source matches a column of the replica, and completes
// the values that binlog::ReadColumnValue() returns for it.
#pragma once

#include <cstdint>

#include "core/base/arena.h"
#include "core/engine/binlog/decode/table_map.h"
#include "core/engine/catalog/definitions.h"
#include "core/engine/types/value.h"

namespace sixfold::server {

/// The flags of replica_type_conversions.
struct TypeConversions {
  bool lossy = false;  // The text of MariaDB's JSON type may be stored in a JSON column.
  /// The replica may have larger integers and strings, more columns, and utf8mb4 for any text.
  bool non_lossy = false;
};

class ColumnConverter {
 public:
  /// `table` must outlive the converter. Throws ER_SERVER_REPLICA_CONVERSION_FAILED (13146) unless
  /// the types are equal. It also compares the `details` that the source has sent.
  ColumnConverter(const binlog::SourceColumn& source, const binlog::ColumnDetails& details,
                  const catalog::TableDef& table, uint32_t ordinal, TypeConversions conversions);

  /// Returns the ordinal of the replica's column.
  uint32_t ordinal() const { return ordinal_; }
  const catalog::ColumnDef& column() const { return column_; }

  /// Returns `value` as the column stores it. Throws SqlError if the column cannot hold it.
  types::Value Convert(const types::Value& value, Arena* arena) const;
  /// Works like Convert() for the new value of an update, which may be a partial JSON update.
  types::Value ConvertUpdate(const types::Value& value, const types::Value& old_value,
                             Arena* arena) const;

 private:
  types::Value ConvertString(const types::Value& value, Arena* arena) const;
  [[noreturn]] void ThrowUnknownMember() const;

  binlog::SourceColumn source_;
  const catalog::ColumnDef& column_;
  uint32_t ordinal_;
  const types::Collation* foreign_collation_;  // The source's, if its text must be converted.
};

}  // namespace sixfold::server
