// Defines how rows are read, hashed and loaded, so that no value changes on the way:
//
//   column            read as                          loaded as
//   text, binary      bytes in the column's charset    the same bytes
//   geometry          the SRID and the WKB             the same bytes
//   FLOAT, DOUBLE     a DOUBLE with all its digits     text; FLOAT alone would show six digits
//   BIT, SET, ENUM    the number                       the number, because a name can be a numeral
//   JSON              text with the types of values    the same (types/json/typed_json.h)
//   stored generated  like any other column            the same; it is not computed again
//   TIMESTAMP         text in UTC                      text in UTC
#pragma once

#include <span>
#include <string>
#include <vector>

#include "core/migrate/definitions.h"

namespace sixfold::migrate {

class RowFormat {
 public:
  /// Verification also reads virtual columns, and the names of ENUM and SET members.
  enum class Purpose : uint8_t { kLoad, kVerify };

  /// `table` must outlive the object.
  RowFormat(const Table& table, Purpose purpose);

  /// Returns the query for the rows that satisfy `condition`. Their order is that of the table's
  /// key.
  std::string Select(Side side, const std::string& condition) const;
  /// Returns a hash that is the same on both sides if the rows are equal.
  uint64_t Hash(std::span<const Field> row) const;
  /// Returns the condition that selects this row by its key. The table must have a key.
  std::string KeyCondition(std::span<const Field> row) const;

  /// Returns the key of this row for messages, such as (7, 'a').
  std::string KeyText(std::span<const Field> row) const;

  /// Returns the LOAD DATA statement for a file of lines from AppendLine().
  std::string LoadStatement(const std::string& path) const;
  /// Appends the row as one line.
  void AppendLine(std::span<const Field> row, std::string* text) const;

 private:
  std::string KeyValue(std::span<const Field> row, const Column& column) const;

  const Table& table_;
  const Purpose purpose_;
  std::vector<const Column*> columns_;
};

/// Returns the literal for a value of a key column.
std::string KeyLiteral(const Column& column, const std::string& value);

/// Rewrites the numbers of a JSON text in one notation. Servers differ in how they print doubles.
std::string NormalizeJsonNumbers(const std::string& json);

}  // namespace sixfold::migrate
