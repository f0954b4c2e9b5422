// Defines ResultColumn, the metadata that a client receives for a column of a result set.
#pragma once

#include <optional>
#include <string>

#include "core/base/ids.h"
#include "core/engine/types/data_type.h"

namespace sixfold::plan {

/// The origin of the values of a result column. MySQL has different rules for each origin, both for
/// the metadata that it sends and for the column type that it chooses for a new table or view.
enum class ColumnSource : uint8_t {
  kStored,  // A column of a table, view, derived table or set operation.
  kLiteral,
  kFunction,
  kIfNull,    // A call of IFNULL, which preserves integer types.
  kSubquery,  // A scalar subquery that reads tables.
  kAggregate,
  kWindow,
};

/// The metadata of one column of a result set.
struct ResultColumn {
  std::string schema, table, original_table;  // `table` is the alias.
  /// `name` is the alias, or else the source text of the expression.
  std::string name, original_name;
  // If the column is read through a view or derived table, these are sent to the client in place of
  // `original_table` and `original_name`.
  std::string view, name_in_from;
  std::optional<Lsn> as_of;  // The LSN of `original_table`, if it is read AS OF TIMESTAMP.
  types::DataType type;
  ColumnSource source = ColumnSource::kFunction;
  /// True if the values pass through an internal temporary table, whose column then describes them.
  bool is_materialized = false;
  bool primary_key = false, unique_key = false, multiple_key = false, auto_increment = false,
       no_default = false, set_to_now = false;  // A TIMESTAMP with DEFAULT or ON UPDATE.
  bool now_on_update = false;                   // A TIMESTAMP with ON UPDATE.

  /// Returns true if this is a column of a table, which may be an internal temporary table.
  bool IsTableColumn() const { return source == ColumnSource::kStored || is_materialized; }
};

/// Returns the type that a new table or view uses for a column that holds the values of `column`.
types::DataType TypeToStore(const ResultColumn& column);

}  // namespace sixfold::plan
