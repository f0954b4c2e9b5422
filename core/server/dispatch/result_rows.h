// Builds the small result sets that the server produces without the executor, such as those of SHOW
// WARNINGS and CHECK TABLE, and collects the results of the server's own queries.
#pragma once

#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/exec/result_sink.h"

namespace sixfold::server {

/// Lists the column types. Integers are unsigned. A kSeconds cell is given in nanoseconds and sent
/// as a DOUBLE number of seconds.
enum class ResultType : uint8_t { kText, kInt, kBigInt, kSeconds };
enum class Nulls : uint8_t { kNever, kNullable };

/// Describes one column of a ResultRows.
struct ResultColumnSpec {
  std::string_view name;
  uint64_t length = 64;  // The length in characters, for numbers as well.
  ResultType type = ResultType::kText;
  Nulls nulls = Nulls::kNever;
};

/// Returns the column for a definition, as in SHOW CREATE TABLE. As in MySQL, its length is that of
/// `text`, but at least 1024.
ResultColumnSpec DefinitionColumn(std::string_view name, std::string_view text,
                                  Nulls nulls = Nulls::kNever);

/// Holds the value of one cell: a string, a number or NULL.
struct ResultCell {
  // NOLINTBEGIN(google-explicit-constructor): rows are written as lists of plain values.
  ResultCell(std::string_view t) : text(t) {}
  ResultCell(const char* t) : text(t) {}
  ResultCell(const std::string& t) : text(t) {}
  ResultCell(uint64_t n) : number(n), is_number(true) {}
  ResultCell(std::nullptr_t) : is_null(true) {}
  // NOLINTEND(google-explicit-constructor)

  std::string text;
  uint64_t number = 0;
  bool is_number = false;
  bool is_null = false;
};

/// Writes a result set row by row to `sink`, the receiver of a statement's rows. The constructor
/// sends the column definitions.
class ResultRows {
 public:
  ResultRows(exec::ResultSink& sink, std::span<const ResultColumnSpec> columns);
  ResultRows(exec::ResultSink& sink, std::initializer_list<ResultColumnSpec> columns)
      : ResultRows(sink, std::span(columns.begin(), columns.size())) {}
  /// Appends a row, which must have one cell for each column.
  void Add(std::vector<ResultCell> cells);
  /// Sends the remaining rows, ends the result set and returns the result of the statement.
  exec::StatementResult Finish();

 private:
  exec::ResultSink& sink_;
  std::vector<plan::ResultColumn> columns_;
  types::RowBatch batch_;
};

/// Stores a copy of every row that it receives, for the server's own queries.
class CollectingSink final : public exec::ResultSink {
 public:
  void BeginRows(std::span<const plan::ResultColumn> columns) override;
  void AddRows(const types::RowBatch& batch) override;
  void EndRows() override {}

  const std::vector<plan::ResultColumn>& columns() const { return columns_; }
  const std::vector<std::vector<types::Value>>& rows() const { return rows_; }

 private:
  Arena arena_;
  std::vector<plan::ResultColumn> columns_;
  std::vector<std::vector<types::Value>> rows_;
};

/// Returns the sum of the hashes of all rows, which does not depend on their order.
uint64_t HashRows(const types::RowBatch& batch);

}  // namespace sixfold::server
