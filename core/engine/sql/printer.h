// Converts syntax trees back to SQL, in the canonical form that MySQL uses in SHOW CREATE VIEW and
// SHOW CREATE TABLE.
//
// Queries and expressions have lowercase keywords, names in backticks, parentheses around every
// operator and join, and an `AS` alias for each select item. DDL statements have uppercase
// keywords. The printed text parses again, and the resulting tree prints as the same text.
//
// By default, names are printed as they appear in the tree. A view definition needs fully qualified
// names (`db`.`t`.`c`) and expanded wildcards, which the binder supplies through the PrintNames
// interface.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/engine/sql/ast/select.h"

namespace sixfold::sql {

struct Statement;
struct ColumnDefinition;
struct KeyDefinition;
struct PartitionClause;
struct CheckConstraint;

/// The qualified name with which a column is printed.
struct PrintedColumn {
  std::string_view schema;  // Omitted from the output if empty.
  std::string_view table;
  std::string_view column;
};

/// Supplies resolved names to the printer. The default methods print the names as written.
class PrintNames {
 public:
  virtual ~PrintNames() = default;
  /// Returns the name to print for a column reference.
  virtual PrintedColumn Column(const ColumnReference& column) const {
    return {column.schema, column.table, column.column};
  }
  /// Returns the name to print for a table.
  virtual TableName Table(const BaseTable& table) const { return table.name; }
  /// Returns the columns that `wildcard` expands to in `select`, or an empty list to print the
  /// wildcard itself.
  virtual std::vector<PrintedColumn> Expand(const QuerySpecification& select,
                                            const Wildcard& wildcard) const {
    return {};
  }
  /// Returns the pairs of columns that a USING or NATURAL join compares, or an empty list to print
  /// the join as written.
  virtual std::vector<std::pair<PrintedColumn, PrintedColumn>> Equal(const JoinTable& join) const {
    return {};
  }
  /// Returns the alias to print after AS for a select item.
  virtual std::string_view Item(const SelectItem& item) const { return item.name; }
};

/// Controls how identifiers are quoted.
struct NameQuoting {
  char mark = '`';
  bool always = true;  // If false, only names for which NeedsQuotes() is true are quoted.

  bool operator==(const NameQuoting&) const = default;
};

struct PrintOptions {
  /// The resolved names, or null to print names as written.
  const PrintNames* names = nullptr;
  /// The character set to print as an introducer (_utf8mb4'x') before strings that have none, as
  /// MySQL does in DEFAULT expressions, CHECK constraints and generated columns. Non-ASCII strings
  /// get _utf8mb4 instead. If empty, no introducer is added.
  std::string_view string_introducer;
  /// The character set to print in a CAST(... AS CHAR) that names none, so that the stored text
  /// means the same in every session. If empty, no character set is added.
  std::string_view cast_charset;
  NameQuoting quoting;
};

/// Returns the SQL text of an expression.
std::string PrintExpression(const Expression& expression, const PrintOptions& options = {});
/// Returns the SQL text of a query.
std::string PrintQuery(const QueryExpression& query, const PrintOptions& options = {});
/// Returns the SQL text of a top-level statement. For an UnsupportedStatement, returns only its
/// name.
std::string PrintStatement(const Statement& statement, const PrintOptions& options = {});
/// Returns the SQL text of a type, such as `decimal(10,2) unsigned`. Includes CHARACTER SET and
/// COLLATE if they were specified.
std::string PrintType(const TypeSyntax& type);
/// Returns a column definition as it appears in CREATE TABLE.
std::string PrintColumnDefinition(const ColumnDefinition& column, const PrintOptions& options = {});

/// Appends `name` to `out`, quoted as `quoting` specifies. Quote characters in it are doubled.
void AppendIdentifier(std::string* out, std::string_view name, NameQuoting quoting = {});
/// Returns `name`, quoted as `quoting` specifies.
std::string PrintIdentifier(std::string_view name, NameQuoting quoting = {});
/// Returns true if `name` is empty, is a MySQL keyword, consists only of digits, or contains an
/// ASCII character other than a letter, a digit, '_' or '$'.
bool NeedsQuotes(std::string_view name);
/// Appends `text` to `out` as a single-quoted string literal with backslash escapes.
void AppendString(std::string* out, std::string_view text);
/// Returns the lowercase name of an aggregate or window function, such as "row_number".
std::string_view AggregateName(AggregateFunction function);
/// Returns the uppercase name of an interval unit, such as "DAY_HOUR".
std::string_view IntervalUnitName(IntervalUnit unit);

}  // namespace sixfold::sql
