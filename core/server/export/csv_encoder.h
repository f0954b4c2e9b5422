// CsvEncoder formats the rows of one table for a snapshot export. The text is UTF-8, each record
// ends with a line feed, and fields are quoted as RFC 4180 specifies.
//
// Numbers and NULL are never quoted, and all other values always are, so no value can be mistaken
// for NULL. docs/how-to/export-a-snapshot.md specifies the form of each type.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/types/row_batch.h"

namespace sixfold::server {

/// Returns the Athena type that holds every value of a column, such as "decimal(20,0)".
std::string AthenaTypeOf(const types::DataType& type);
/// Returns the name of the form in which the values of a column are written: "number", "text",
/// "hex", "json", "ewkt", "date", "time", "datetime" or "utc_datetime".
std::string_view CsvFormOf(const types::DataType& type);

class CsvEncoder {
 public:
  /// `table` must outlive the encoder. `null_text` is written for NULL.
  CsvEncoder(const catalog::TableDef& table, std::string null_text);

  /// Returns the ordinals of the exported columns: all except the hidden ones.
  const std::vector<uint32_t>& columns() const { return columns_; }
  /// Returns the number of characters so far that have no Unicode equivalent and became "?".
  uint64_t replaced_characters() const { return replaced_characters_; }

  /// Appends the record with the names of the columns.
  void AppendHeader(std::string* out) const;
  /// Appends one row of a batch that holds the values of columns().
  void AppendRow(const types::RowBatch& batch, uint32_t row, std::string* out);

 private:
  void AppendValue(const types::Value& value, const types::DataType& type, std::string* out);
  /// Returns the text of a value that is not a number. It is valid until the next call.
  std::string_view TextOf(const types::Value& value, const types::DataType& type);

  const catalog::TableDef& table_;
  const std::string null_text_;
  std::vector<uint32_t> columns_;
  std::string text_;
  uint64_t replaced_characters_ = 0;
};

}  // namespace sixfold::server
