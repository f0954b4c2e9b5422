// ResultColumn: what a client is told of a column of a result.
#pragma once

#include <string>

#include "core/types/data_type.h"

namespace sixfold::plan {

/// What the values of a result's column come from: MySQL describes them, and makes columns of a new
/// table or view for them, each in its own way.
enum class ColumnSource : uint8_t {
  kStored,  // a column of a table, a view or a derived table, or the rows of a set operation
  kLiteral,
  kFunction,
  kIfNull,    // IFNULL, whose integers keep their type
  kSubquery,  // a scalar one with tables
  kAggregate,
  kWindow,
};

struct ResultColumn {
  std::string schema, table, original_table;  // table: the alias
  std::string name, original_name;            // name: the alias or the expression's source text
  // Where it is read through a view or a derived table, clients are told these as the originals.
  std::string view, name_in_from;
  types::DataType type;
  ColumnSource source = ColumnSource::kFunction;
  bool was_kept = false;  // in a temporary table of the query, whose column describes the values
  bool primary_key = false, unique_key = false, multiple_key = false, auto_increment = false,
       no_default = false, set_to_now = false;  // a TIMESTAMP with DEFAULT or ON UPDATE
  bool now_on_update = false;                   // one with ON UPDATE

  /// A table's column, be the table a temporary one of the query.
  bool IsOfTable() const { return source == ColumnSource::kStored || was_kept; }
};

/// The type of a table's or view's column that holds these values.
types::DataType TypeToStore(const ResultColumn& column);

}  // namespace sixfold::plan
