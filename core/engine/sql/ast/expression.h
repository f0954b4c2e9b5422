// Syntax tree nodes for expressions.
//
// Forms that MySQL treats as different spellings of one operation produce the same node:
//
//   Written as                                      Parsed as
//   DATE_ADD, ADDDATE, TIMESTAMPADD, + INTERVAL     DateArithmetic
//   POSITION(a IN b)                                locate()
//   SUBSTRING, SUBSTR, MID                          substr()
//   ->                                              json_extract()
//   ->>                                             json_unquote(json_extract())
//   REGEXP, RLIKE                                   regexp_like()
//   CURRENT_TIMESTAMP, LOCALTIME, LOCALTIMESTAMP    now()
//   a != b                                          a <> b
//   +a                                              a
#pragma once

#include "core/engine/sql/ast/node.h"

namespace sixfold::sql {

struct QueryExpression;
struct WindowSpecification;
struct OrderItem;

/// The base of all expression nodes. Use As() or TryAs() to cast it according to `kind`.
struct Expression {
  enum class Kind : uint8_t {
    kLiteral,
    kParameter,
    kColumnReference,
    kWildcard,
    kUserVariable,
    kUserVariableAssignment,
    kSystemVariable,
    kUnary,
    kBinary,
    kLogical,
    kIsTest,
    kBetween,
    kInList,
    kInSubquery,
    kLike,
    kCase,
    kExists,
    kSubquery,
    kQuantified,
    kRow,
    kCollate,
    kFunctionCall,
    kAggregateCall,
    kCast,
    kConvertUsing,
    kExtract,
    kTrim,
    kDateArithmetic,
    kTimestampDiff,
    kWeightString,
    kMatchAgainst,
    kValuesReference,
    kDefault,
    kJsonValue,
  };

  explicit Expression(Kind k) : kind(k) {}

  Kind kind;
  SourceSpan span;
};

/// The type of a literal. The comments say which Literal member holds the value.
enum class LiteralType : uint8_t {
  kNull,
  kTrue,
  kFalse,
  kInteger,    // `integer`; the value is unsigned if it exceeds 2^63-1.
  kDecimal,    // `text`, as written: a number such as 1.5, or an integer too large for 64 bits.
  kFloat,      // `text`, as written: a number with an exponent.
  kString,     // `text`, with escapes decoded.
  kHex,        // `text`, the bytes of x'...' or 0x...
  kBit,        // `text`, the bytes of b'...' or 0b...
  kDate,       // `text`, the string in DATE '...'.
  kTime,       // `text`, the string in TIME '...'.
  kTimestamp,  // `text`, the string in TIMESTAMP '...'.
};

struct Literal : Expression {
  static constexpr Kind kKind = Kind::kLiteral;
  Literal() : Expression(kKind) {}

  LiteralType type = LiteralType::kNull;
  uint64_t integer = 0;
  std::string_view text;
  /// The length in bytes of the first string if adjacent strings are concatenated ('a' 'b'). Only
  /// that part is used as the column name.
  uint32_t first_part_bytes = UINT32_MAX;
  /// The character set of the introducer: "utf8mb4" for _utf8mb4'...' and "utf8mb3" for N'...'.
  /// Empty if there is no introducer.
  std::string_view introducer;
  /// True for the ODBC forms {d '...'}, {t '...'} and {ts '...'}. An invalid value in these forms
  /// is treated as a string, whereas DATE '...' raises an error.
  bool is_odbc = false;
};

/// A value that is supplied at execution time. It is one of the following:
/// - a `?` placeholder, or a literal that the plan cache has parameterized (see parameterize.h),
///   where `ordinal` counts from 0 in the order of the text;
/// - a variable of a stored program, where `ordinal` is its position in Program::variables.
struct Parameter : Expression {
  static constexpr Kind kKind = Kind::kParameter;
  Parameter() : Expression(kKind) {}

  uint32_t ordinal = 0;
  /// The literal that this parameter replaces and takes its type from, or null if it replaces none.
  Literal* literal = nullptr;
  std::string_view variable;  // The name of a stored program variable; otherwise empty.
};

/// A column name of the form [[schema.]table.]column.
struct ColumnReference : Expression {
  static constexpr Kind kKind = Kind::kColumnReference;
  ColumnReference() : Expression(kKind) {}

  std::string_view schema;
  std::string_view table;
  std::string_view column;
};

/// The wildcard `*`, `t.*` or `db.t.*`. It occurs only as a select item.
struct Wildcard : Expression {
  static constexpr Kind kKind = Kind::kWildcard;
  Wildcard() : Expression(kKind) {}

  std::string_view schema;
  std::string_view table;
};

/// A reference to the user variable @name.
struct UserVariable : Expression {
  static constexpr Kind kKind = Kind::kUserVariable;
  UserVariable() : Expression(kKind) {}

  std::string_view name;
};

/// The assignment @name := value.
struct UserVariableAssignment : Expression {
  static constexpr Kind kKind = Kind::kUserVariableAssignment;
  UserVariableAssignment() : Expression(kKind) {}

  std::string_view name;
  Expression* value = nullptr;
};

enum class VariableScope : uint8_t { kDefault, kGlobal, kSession, kPersist, kPersistOnly };

/// A system variable of the form @@[scope.][base.]name.
struct SystemVariable : Expression {
  static constexpr Kind kKind = Kind::kSystemVariable;
  SystemVariable() : Expression(kKind) {}

  VariableScope scope = VariableScope::kDefault;
  std::string_view base;  // The name of a key cache or component, if any.
  std::string_view name;
};

enum class UnaryOperator : uint8_t { kNegate, kNot, kBitNot };

struct Unary : Expression {
  static constexpr Kind kKind = Kind::kUnary;
  Unary() : Expression(kKind) {}

  UnaryOperator op = UnaryOperator::kNot;
  Expression* operand = nullptr;
};

enum class BinaryOperator : uint8_t {
  kEqual,
  kNullSafeEqual,
  kNotEqual,
  kLess,
  kLessEqual,
  kGreater,
  kGreaterEqual,
  kAdd,
  kSubtract,
  kMultiply,
  kDivide,
  kIntegerDivide,
  kModulo,
  kBitOr,
  kBitAnd,
  kBitXor,
  kShiftLeft,
  kShiftRight,
  kXor,  // Logical XOR.
  kSoundsLike,
  kMemberOf,  // left MEMBER OF (right)
};

struct Binary : Expression {
  static constexpr Kind kKind = Kind::kBinary;
  Binary() : Expression(kKind) {}

  BinaryOperator op = BinaryOperator::kEqual;
  Expression* left = nullptr;
  Expression* right = nullptr;
};

/// An AND or OR with two or more operands. `a AND b AND c` is a single node.
struct Logical : Expression {
  static constexpr Kind kKind = Kind::kLogical;
  Logical() : Expression(kKind) {}

  bool is_and = true;
  List<Expression*> operands;
};

enum class TruthTest : uint8_t { kNull, kTrue, kFalse, kUnknown };

/// The test IS [NOT] NULL, TRUE, FALSE or UNKNOWN.
struct IsTest : Expression {
  static constexpr Kind kKind = Kind::kIsTest;
  IsTest() : Expression(kKind) {}

  Expression* operand = nullptr;
  TruthTest test = TruthTest::kNull;
  bool negated = false;
};

struct Between : Expression {
  static constexpr Kind kKind = Kind::kBetween;
  Between() : Expression(kKind) {}

  Expression* operand = nullptr;
  Expression* low = nullptr;
  Expression* high = nullptr;
  bool negated = false;
};

struct InList : Expression {
  static constexpr Kind kKind = Kind::kInList;
  InList() : Expression(kKind) {}

  Expression* operand = nullptr;
  List<Expression*> items;
  bool negated = false;
};

struct InSubquery : Expression {
  static constexpr Kind kKind = Kind::kInSubquery;
  InSubquery() : Expression(kKind) {}

  Expression* operand = nullptr;
  QueryExpression* query = nullptr;
  bool negated = false;
};

struct Like : Expression {
  static constexpr Kind kKind = Kind::kLike;
  Like() : Expression(kKind) {}

  Expression* operand = nullptr;
  Expression* pattern = nullptr;
  Expression* escape = nullptr;  // Null for the default escape character, the backslash.
  bool negated = false;
};

struct CaseBranch {
  Expression* when = nullptr;
  Expression* then = nullptr;
};

struct Case : Expression {
  static constexpr Kind kKind = Kind::kCase;
  Case() : Expression(kKind) {}

  Expression* operand = nullptr;  // The operand in CASE operand WHEN, or null for a searched CASE.
  List<CaseBranch> branches;
  Expression* otherwise = nullptr;  // The ELSE result, or null.
};

struct Exists : Expression {
  static constexpr Kind kKind = Kind::kExists;
  Exists() : Expression(kKind) {}

  QueryExpression* query = nullptr;
};

/// A scalar or row subquery.
struct Subquery : Expression {
  static constexpr Kind kKind = Kind::kSubquery;
  Subquery() : Expression(kKind) {}

  QueryExpression* query = nullptr;
};

/// A quantified comparison: left op {ANY | ALL} (query).
struct Quantified : Expression {
  static constexpr Kind kKind = Kind::kQuantified;
  Quantified() : Expression(kKind) {}

  BinaryOperator op = BinaryOperator::kEqual;
  bool all = false;
  Expression* left = nullptr;
  QueryExpression* query = nullptr;
};

/// A row constructor: ROW(a, b) or (a, b).
struct RowExpression : Expression {
  static constexpr Kind kKind = Kind::kRow;
  RowExpression() : Expression(kKind) {}

  List<Expression*> items;
};

struct Collate : Expression {
  static constexpr Kind kKind = Kind::kCollate;
  Collate() : Expression(kKind) {}

  Expression* operand = nullptr;
  std::string_view collation;
};

/// A call of a function that is not an aggregate or window function and has no node type of its
/// own.
struct FunctionCall : Expression {
  static constexpr Kind kKind = Kind::kFunctionCall;
  FunctionCall() : Expression(kKind) {}

  std::string_view schema;  // The database of a stored function that is called as db.name().
  /// The canonical name in lowercase (see the top of this file). If a name such as COUNT is quoted
  /// or is followed by a space, MySQL looks for a stored function of that name. For such calls
  /// `name` includes backticks, so that it matches no built-in function.
  std::string_view name;
  std::string_view written_name;  // The name as written, for use in messages.
  List<Expression*> arguments;
  std::string_view using_charset;  // The character set in CHAR(... USING charset).
  /// True if an argument has an alias, as in f(a AS b), which is valid only for loadable functions.
  bool has_named_arguments = false;
};

enum class AggregateFunction : uint8_t {
  kCount,
  kSum,
  kAvg,
  kMin,
  kMax,
  kBitAnd,
  kBitOr,
  kBitXor,
  kStdPop,
  kStdSamp,
  kVarPop,
  kVarSamp,
  kGroupConcat,
  kJsonArrayAgg,
  kJsonObjectAgg,
  kAnyValue,
  kGrouping,  // GROUPING(a, …)
  kStCollect,
  // The remaining functions require an OVER clause.
  kRowNumber,
  kRank,
  kDenseRank,
  kCumeDist,
  kPercentRank,
  kNtile,
  kLead,
  kLag,
  kFirstValue,
  kLastValue,
  kNthValue,
};

/// A call of an aggregate function or a window function.
struct AggregateCall : Expression {
  static constexpr Kind kKind = Kind::kAggregateCall;
  AggregateCall() : Expression(kKind) {}

  AggregateFunction function = AggregateFunction::kCount;
  bool distinct = false;
  bool star = false;  // True for COUNT(*).
  List<Expression*> arguments;
  List<OrderItem> order_by;          // Used only by GROUP_CONCAT.
  std::string_view separator = ",";  // Used only by GROUP_CONCAT.
  bool respect_nulls_written = false;
  WindowSpecification* over = nullptr;  // The OVER clause, or null for a plain aggregate.
};

enum class TypeKeyword : uint8_t {
  kTinyInt,
  kSmallInt,
  kMediumInt,
  kInt,
  kBigInt,
  kFloat,
  kDouble,
  kDecimal,
  kBit,
  kBool,    // A synonym for TINYINT(1).
  kSerial,  // A synonym for BIGINT UNSIGNED NOT NULL AUTO_INCREMENT UNIQUE.
  kDate,
  kTime,
  kDateTime,
  kTimestamp,
  kYear,
  kChar,
  kVarChar,
  kBinary,
  kVarBinary,
  kTinyText,
  kText,
  kMediumText,
  kLongText,
  kTinyBlob,
  kBlob,
  kMediumBlob,
  kLongBlob,
  kEnum,
  kSet,
  kJson,
  kGeometry,
  kPoint,
  kLineString,
  kPolygon,
  kMultiPoint,
  kMultiLineString,
  kMultiPolygon,
  kGeometryCollection,
  // The remaining types occur only in CAST.
  kSigned,
  kUnsigned,
};

/// The data type of a column or a CAST, as written.
struct TypeSyntax {
  TypeKeyword keyword = TypeKeyword::kInt;
  /// The length or precision, or -1 if not specified. For TIME, DATETIME and TIMESTAMP, this is the
  /// number of fractional digits.
  int64_t length = -1;
  int32_t decimals = -1;  // The scale, or -1 if not specified.
  bool is_unsigned = false;
  bool zerofill = false;
  /// True for the BINARY attribute of a string type, which selects the _bin collation.
  bool binary = false;
  bool national = false;            // True for NCHAR and NVARCHAR, which use utf8mb3.
  bool array = false;               // True for CAST(... AS type ARRAY).
  std::string_view charset;         // The character set; "binary" for CHARACTER SET BINARY.
  std::string_view collation;       // The name given with COLLATE.
  List<std::string_view> elements;  // The members of an ENUM or SET.
};

/// The expression CAST(operand AS type), CONVERT(operand, type) or BINARY operand.
struct Cast : Expression {
  static constexpr Kind kKind = Kind::kCast;
  Cast() : Expression(kKind) {}

  Expression* operand = nullptr;
  TypeSyntax type;
  Expression* at_time_zone = nullptr;  // The zone in CAST(ts AT TIME ZONE '+00:00' AS DATETIME).
};

/// The expression CONVERT(operand USING charset).
struct ConvertUsing : Expression {
  static constexpr Kind kKind = Kind::kConvertUsing;
  ConvertUsing() : Expression(kKind) {}

  Expression* operand = nullptr;
  std::string_view charset;
};

enum class IntervalUnit : uint8_t {
  kMicrosecond,
  kSecond,
  kMinute,
  kHour,
  kDay,
  kWeek,
  kMonth,
  kQuarter,
  kYear,
  kSecondMicrosecond,
  kMinuteMicrosecond,
  kMinuteSecond,
  kHourMicrosecond,
  kHourSecond,
  kHourMinute,
  kDayMicrosecond,
  kDaySecond,
  kDayMinute,
  kDayHour,
  kYearMonth,
};

struct Extract : Expression {
  static constexpr Kind kKind = Kind::kExtract;
  Extract() : Expression(kKind) {}

  IntervalUnit unit = IntervalUnit::kDay;
  Expression* operand = nullptr;
};

enum class TrimSide : uint8_t { kBoth, kLeading, kTrailing };

struct Trim : Expression {
  static constexpr Kind kKind = Kind::kTrim;
  Trim() : Expression(kKind) {}

  TrimSide side = TrimSide::kBoth;
  bool side_written = false;
  Expression* remove = nullptr;  // The string to remove, or null to remove spaces.
  Expression* operand = nullptr;
};

/// The expression date {+ | -} INTERVAL amount unit, or an equivalent function such as DATE_ADD().
struct DateArithmetic : Expression {
  static constexpr Kind kKind = Kind::kDateArithmetic;
  DateArithmetic() : Expression(kKind) {}

  Expression* date = nullptr;
  Expression* amount = nullptr;
  IntervalUnit unit = IntervalUnit::kDay;
  bool subtract = false;
};

/// The expression TIMESTAMPDIFF(unit, from, to).
struct TimestampDiff : Expression {
  static constexpr Kind kKind = Kind::kTimestampDiff;
  TimestampDiff() : Expression(kKind) {}

  IntervalUnit unit = IntervalUnit::kDay;
  Expression* from = nullptr;
  Expression* to = nullptr;
};

/// The expression WEIGHT_STRING(operand [AS CHAR(n) | AS BINARY(n)]).
struct WeightString : Expression {
  static constexpr Kind kKind = Kind::kWeightString;
  WeightString() : Expression(kKind) {}

  Expression* operand = nullptr;
  bool as_binary = false;
  int64_t length = -1;
  /// Set by the internal form WEIGHT_STRING(operand, result_length, length, flags); otherwise -1.
  int64_t result_length = -1;
};

enum class MatchMode : uint8_t {
  kNatural,
  kNaturalWithExpansion,
  kBoolean,
};

/// The full-text search expression MATCH (columns) AGAINST (...).
struct MatchAgainst : Expression {
  static constexpr Kind kKind = Kind::kMatchAgainst;
  MatchAgainst() : Expression(kKind) {}

  List<Expression*> columns;
  Expression* against = nullptr;
  MatchMode mode = MatchMode::kNatural;
};

/// The expression VALUES(column) in ON DUPLICATE KEY UPDATE.
struct ValuesReference : Expression {
  static constexpr Kind kKind = Kind::kValuesReference;
  ValuesReference() : Expression(kKind) {}

  ColumnReference* column = nullptr;
};

/// The keyword DEFAULT or the expression DEFAULT(column).
struct Default : Expression {
  static constexpr Kind kKind = Kind::kDefault;
  Default() : Expression(kKind) {}

  ColumnReference* column = nullptr;  // Null for the keyword alone.
};

enum class JsonFallbackKind : uint8_t { kNotWritten, kNull, kError, kDefault };

/// The action of an ON EMPTY or ON ERROR clause: NULL, ERROR or DEFAULT value.
struct JsonFallback {
  JsonFallbackKind kind = JsonFallbackKind::kNotWritten;
  Expression* value = nullptr;
};

/// The expression JSON_VALUE(document, path [RETURNING type] [... ON EMPTY] [... ON ERROR]).
struct JsonValue : Expression {
  static constexpr Kind kKind = Kind::kJsonValue;
  JsonValue() : Expression(kKind) {}

  Expression* document = nullptr;
  Expression* path = nullptr;
  bool has_type = false;
  TypeSyntax type;
  JsonFallback on_empty;
  JsonFallback on_error;
};

}  // namespace sixfold::sql
