// Syntax tree nodes for queries: SELECT, TABLE, VALUES, set operations and table references.
//
// A QueryExpression has the form [WITH ...] body [ORDER BY ...] [LIMIT ...]. Its body is one of:
//
//   QuerySpecification   SELECT ... FROM ... WHERE ...
//   SetOperation         left {UNION | INTERSECT | EXCEPT} right
//   ParenthesizedQuery   ( QueryExpression ), only if the inner query has clauses of its own
//   TableStatementBody   TABLE t
//   ValuesBody           VALUES ROW(...), ...
//
// The ORDER BY and LIMIT clauses of a single SELECT belong to its QueryExpression, never to the
// QuerySpecification.
#pragma once

#include "core/engine/sql/ast/expression.h"

namespace sixfold::sql {

struct OptimizerHints;

struct OrderItem {
  Expression* expression = nullptr;
  bool descending = false;
};

struct Limit {
  Expression* count = nullptr;   // The maximum number of rows, or null for no limit.
  Expression* offset = nullptr;  // The number of rows to skip, or null for none.
};

enum class FrameUnit : uint8_t { kRows, kRange };
enum class FrameBoundKind : uint8_t {
  kUnboundedPreceding,
  kPreceding,
  kCurrentRow,
  kFollowing,
  kUnboundedFollowing,
};
/// The start or end of a window frame.
struct FrameBound {
  FrameBoundKind kind = FrameBoundKind::kCurrentRow;
  Expression* offset = nullptr;
  bool is_interval = false;  // True for INTERVAL offset unit.
  IntervalUnit unit = IntervalUnit::kDay;
};

/// A window definition. For OVER name, `is_reference` is true and only `base_name` is set.
struct WindowSpecification {
  std::string_view name;       // The name that the WINDOW clause gives to this window.
  std::string_view base_name;  // The named window that this one refers to or extends.
  bool is_reference = false;
  List<Expression*> partition_by;
  List<OrderItem> order_by;
  bool has_frame = false;
  FrameUnit frame_unit = FrameUnit::kRows;
  FrameBound frame_start;
  FrameBound frame_end;
};

/// The base of the nodes in a FROM clause. Use As() or TryAs() to cast it according to `kind`.
struct TableReference {
  enum class Kind : uint8_t { kBase, kDerived, kJoin, kJsonTable };
  explicit TableReference(Kind k) : kind(k) {}

  Kind kind;
  SourceSpan span;
  /// The alias, or else the table's name, in the letter case of the statement, for the metadata of
  /// result columns. It is set only with ParseOptions::lower_case_names.
  std::string_view label;
};

enum class IndexHintKind : uint8_t { kUse, kForce, kIgnore };
enum class IndexHintScope : uint8_t { kAll, kJoin, kOrderBy, kGroupBy };
/// A USE INDEX, FORCE INDEX or IGNORE INDEX hint.
struct IndexHint {
  IndexHintKind kind = IndexHintKind::kUse;
  IndexHintScope scope = IndexHintScope::kAll;
  List<std::string_view> indexes;  // The index names; "PRIMARY" for the primary key.
};

/// A reference by name to a table, view or common table expression.
struct BaseTable : TableReference {
  static constexpr Kind kKind = Kind::kBase;
  BaseTable() : TableReference(kKind) {}

  TableName name;
  std::string_view alias;
  List<std::string_view> partitions;
  Expression* as_of = nullptr;  // The time in AS OF TIMESTAMP, or null.
  List<IndexHint> hints;
};

/// A subquery in a FROM clause.
struct DerivedTable : TableReference {
  static constexpr Kind kKind = Kind::kDerived;
  DerivedTable() : TableReference(kKind) {}

  QueryExpression* query = nullptr;
  bool lateral = false;
  std::string_view alias;
  List<std::string_view> columns;
};

enum class JoinType : uint8_t { kInner, kCross, kLeft, kRight, kStraight };

/// A join of two table references. A comma is a kCross join. JOIN and INNER JOIN are kInner even if
/// they have no condition.
struct JoinTable : TableReference {
  static constexpr Kind kKind = Kind::kJoin;
  JoinTable() : TableReference(kKind) {}

  JoinType type = JoinType::kInner;
  bool natural = false;
  bool parenthesized = false;
  TableReference* left = nullptr;
  TableReference* right = nullptr;
  Expression* on = nullptr;
  List<std::string_view> using_columns;
};

enum class JsonColumnKind : uint8_t { kOrdinality, kPath, kExistsPath, kNested };
struct JsonTableColumn {
  JsonColumnKind kind = JsonColumnKind::kPath;
  std::string_view name;
  TypeSyntax type;
  Expression* path = nullptr;
  JsonFallback on_empty;
  JsonFallback on_error;
  List<JsonTableColumn*> nested;
};

struct JsonTable : TableReference {
  static constexpr Kind kKind = Kind::kJsonTable;
  JsonTable() : TableReference(kKind) {}

  Expression* document = nullptr;
  Expression* path = nullptr;
  List<JsonTableColumn*> columns;
  std::string_view alias;
};

/// The base of the nodes that form the body of a query. See the top of this file.
struct QueryBody {
  enum class Kind : uint8_t {
    kSpecification,
    kSetOperation,
    kParenthesized,
    kTable,
    kValues,
  };
  explicit QueryBody(Kind k) : kind(k) {}

  Kind kind;
  SourceSpan span;
};

struct SelectItem {
  Expression* expression = nullptr;
  std::string_view alias;
  bool has_alias = false;
  /// The name of the result column, following MySQL's rules. It is the alias if there is one.
  /// Otherwise it is the name of the column, the value of a string literal, or the source text of
  /// the expression without the markers of version comments.
  std::string_view name;
};

/// One SELECT query block, without its ORDER BY and LIMIT clauses.
struct QuerySpecification : QueryBody {
  static constexpr Kind kKind = Kind::kSpecification;
  QuerySpecification() : QueryBody(kKind) {}

  OptimizerHints* hints = nullptr;  // Null if the block has no hints.
  bool distinct = false;
  bool straight_join = false;
  bool high_priority = false;
  bool sql_small_result = false;
  bool sql_big_result = false;
  bool sql_buffer_result = false;
  bool sql_no_cache = false;
  bool sql_calc_found_rows = false;
  List<SelectItem> items;
  TableReference* from = nullptr;  // Null if there is no FROM clause or it is FROM DUAL.
  bool from_dual = false;
  Expression* where = nullptr;
  List<OrderItem> group_by;
  bool with_rollup = false;
  Expression* having = nullptr;
  List<WindowSpecification*> windows;
};

enum class SetOperator : uint8_t { kUnion, kIntersect, kExcept };

struct SetOperation : QueryBody {
  static constexpr Kind kKind = Kind::kSetOperation;
  SetOperation() : QueryBody(kKind) {}

  SetOperator op = SetOperator::kUnion;
  bool all = false;
  QueryBody* left = nullptr;
  QueryBody* right = nullptr;
};

struct ParenthesizedQuery : QueryBody {
  static constexpr Kind kKind = Kind::kParenthesized;
  ParenthesizedQuery() : QueryBody(kKind) {}

  QueryExpression* query = nullptr;
};

struct TableStatementBody : QueryBody {
  static constexpr Kind kKind = Kind::kTable;
  TableStatementBody() : QueryBody(kKind) {}

  TableName name;
};

struct ValuesBody : QueryBody {
  static constexpr Kind kKind = Kind::kValues;
  ValuesBody() : QueryBody(kKind) {}

  List<RowExpression*> rows;  // The rows. An item may be a Default node.
};

struct CommonTableExpression {
  std::string_view name;
  List<std::string_view> columns;
  QueryExpression* query = nullptr;
};

enum class LockStrength : uint8_t { kShare, kUpdate };
enum class LockWait : uint8_t { kWait, kNoWait, kSkipLocked };
/// A FOR UPDATE, FOR SHARE or LOCK IN SHARE MODE clause.
struct LockingClause {
  LockStrength strength = LockStrength::kUpdate;
  LockWait wait = LockWait::kWait;
  List<TableName> of;  // The tables listed with OF, or empty for all tables.
};

enum class IntoKind : uint8_t { kNone, kVariables, kOutfile, kDumpfile };

/// The FIELDS and LINES clauses of LOAD DATA and SELECT ... INTO OUTFILE.
struct FileFormat {
  std::string_view fields_terminated = "\t";
  std::string_view fields_enclosed;
  bool optionally_enclosed = false;
  std::string_view fields_escaped = "\\";
  std::string_view lines_starting;
  std::string_view lines_terminated = "\n";
};

/// The options that INTO OUTFILE S3 has in addition to those of INTO OUTFILE.
struct S3OutfileOptions {
  bool csv = false;  // True for FORMAT CSV, which also changes the defaults of the FileFormat.
  bool header = false;
  bool manifest = false;
  bool overwrite = false;
};

/// The INTO clause of a SELECT statement.
struct SelectInto {
  IntoKind kind = IntoKind::kNone;
  /// The byte offset of the keyword INTO.
  uint32_t begin = 0;
  /// True if INTO directly follows the select list, as in SELECT a INTO @a FROM t.
  bool after_select_list = false;
  std::string_view file;
  std::string_view charset;
  FileFormat format;
  S3OutfileOptions* s3 = nullptr;  // It is set for INTO OUTFILE S3, whose `file` is a URI.
  /// The targets. Each is a UserVariable, or a Parameter for a stored program variable.
  List<Expression*> variables;
};

/// A complete query. See the top of this file.
struct QueryExpression {
  bool recursive = false;
  List<CommonTableExpression*> with;
  QueryBody* body = nullptr;
  List<OrderItem> order_by;
  bool has_limit = false;
  Limit limit;
  List<LockingClause> locking;
  SelectInto into;  // Set only in the outermost query of a SELECT statement.
  SourceSpan span;
};

}  // namespace sixfold::sql
