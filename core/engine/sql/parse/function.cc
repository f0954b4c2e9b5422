// Parses primary expressions that begin with a word: column references, function calls and the
// functions that have special syntax in MySQL.
#include <algorithm>
#include <cctype>
#include <string>

#include "core/engine/sql/parse/grammar.h"

namespace sixfold::sql {

namespace {

// Returns true if the unquoted keyword starts a call that has its own grammar rule.
bool HasOwnGrammar(Keyword keyword) {
  using K = Keyword;
  switch (keyword) {
    case K::kNotKeyword:
      return false;
    case K::kAvg:
    case K::kAnyValue:
    case K::kAdddate:
    case K::kSubdate:
    case K::kTimestampadd:
    case K::kTimestampdiff:
    case K::kGetFormat:
    case K::kWeightString:
    case K::kJsonValue:
    case K::kSessionUser:
    case K::kSystemUser:
    case K::kUser:
      return true;
    default:
      break;
  }
  const KeywordClass keyword_class = InfoOf(keyword).keyword_class;
  return keyword_class == KeywordClass::kReserved || keyword_class == KeywordClass::kFunction;
}

// The number of arguments that the grammar accepts for a function whose name is a keyword. Other
// functions accept any number here; the binder rejects a wrong number with
// ER_WRONG_PARAMCOUNT_TO_NATIVE_FCT (1582).
struct Arity {
  uint32_t min_arguments = 0;
  uint32_t max_arguments = UINT32_MAX;
};

const Arity* FindArity(std::string_view name) {
  struct Row {
    std::string_view name;
    Arity arity;
  };
  static constexpr uint32_t kAny = UINT32_MAX;
  static constexpr Row kRows[] = {
      {"ascii", {1, 1}},
      {"charset", {1, 1}},
      {"coalesce", {1, kAny}},
      {"collation", {1, 1}},
      {"database", {0, 0}},
      {"date", {1, 1}},
      {"day", {1, 1}},
      {"format", {2, 3}},
      {"geomcollection", {0, kAny}},
      {"geometrycollection", {0, kAny}},
      {"hour", {1, 1}},
      {"if", {3, 3}},
      {"insert", {4, 4}},
      {"left", {2, 2}},
      {"linestring", {1, kAny}},
      {"microsecond", {1, 1}},
      {"minute", {1, 1}},
      {"mod", {2, 2}},
      {"month", {1, 1}},
      {"multilinestring", {1, kAny}},
      {"multipoint", {1, kAny}},
      {"multipolygon", {1, kAny}},
      {"point", {2, 2}},
      {"polygon", {1, kAny}},
      {"quarter", {1, 1}},
      {"repeat", {2, 2}},
      {"replace", {3, 3}},
      {"reverse", {1, 1}},
      {"right", {2, 2}},
      {"row_count", {0, 0}},
      {"second", {1, 1}},
      {"time", {1, 1}},
      {"timestamp", {1, 2}},
      {"truncate", {2, 2}},
      {"user", {0, 0}},
      {"week", {1, 2}},
      {"year", {1, 1}},
  };
  for (const Row& row : kRows) {
    if (row.name == name) return &row.arity;
  }
  return nullptr;
}

Arity ArityOf(std::string_view name) {
  const Arity* arity = FindArity(name);
  return arity != nullptr ? *arity : Arity{};
}

}  // namespace

// Parses a column reference, variable or function call that starts with an identifier or with a
// keyword used as one.
Expression* Parser::ParseNameOrCall() {
  const uint32_t begin = token_.begin;
  if (!IsIdentifier()) SyntaxError();
  if (!PeekIs(1, T::kLeftParen)) {
    ColumnReference* column = New<ColumnReference>();
    column->column = Identifier();
    if (!Is(T::kDot)) {
      Parameter* variable =
          program_ == nullptr ? nullptr : ResolveLocalVariable(column->column, begin);
      return variable != nullptr ? variable : static_cast<Expression*>(Finish(column));
    }
    Advance();
    column->table = TableNameCase(column->column);
    column->column = Identifier();
    if (Is(T::kLeftParen)) return ParseGenericCall(column->table, column->column, begin);
    if (Accept(T::kDot)) {
      column->schema = column->table;
      column->table = TableNameCase(column->column);
      column->column = Identifier();
    }
    Finish(column);
    Parameter* variable = program_ == nullptr ? nullptr : ResolveTriggerColumn(*column);
    return variable != nullptr ? variable : static_cast<Expression*>(column);
  }
  const Keyword word = Is(T::kIdentifier) ? token_.keyword : Keyword::kNotKeyword;
  const std::string_view name = Identifier();
  const bool is_function = word == Keyword::kNotKeyword || FindArity(Lower(name)) != nullptr ||
                           InfoOf(word).keyword_class != KeywordClass::kOrdinary;
  // Among nonreserved keywords, only those listed in FindArity() are functions.
  if (!is_function) SyntaxError();
  return ParseGenericCall({}, name, begin);
}

// Parses the arguments of a call, starting at its '('.
Expression* Parser::ParseGenericCall(std::string_view schema, std::string_view name,
                                     uint32_t begin) {
  FunctionCall* call = arena_->New<FunctionCall>();
  call->span.begin = begin;
  call->schema = schema;
  call->name = Lower(name);
  call->written_name = name;
  const bool is_word = std::ranges::all_of(
      call->name, [](char c) { return c == '_' || std::isalnum(static_cast<unsigned char>(c)); });
  if (schema.empty() && (!is_word || HasOwnGrammar(LookUpKeyword(name)))) {
    // `count`(a) and count (a) do not call the built-in function, and `+`(a, b) is not the
    // operator. Backticks in the name prevent a match.
    call->name = arena_->Copy("`" + std::string(call->name) + "`");
  }
  const Arity arity = schema.empty() ? ArityOf(call->name) : Arity{};
  Expect(T::kLeftParen);
  if (!Is(T::kRightParen)) {
    do {
      if (call->arguments.size() == arity.max_arguments) SyntaxError();
      Add(&call->arguments, ParseExpr());
      if (Accept(K::kAs) || IsIdentifierOrString()) {
        IdentifierOrString();
        call->has_named_arguments = true;
      }
    } while (call->arguments.size() < arity.max_arguments && Accept(T::kComma));
  }
  if (call->arguments.size() < arity.min_arguments) SyntaxError();
  Expect(T::kRightParen);
  if (program_ != nullptr) AddXPathVariables(call);
  if (schema.empty() && call->name == "found_rows") {
    WarnDeprecated(ErrorCode::kWarnDeprecatedSyntax, "FOUND_ROWS()",
                   "Consider using COUNT(*) instead.");
  } else if (schema.empty() && call->name == "json_merge") {
    WarnReplaced("JSON_MERGE", "JSON_MERGE_PRESERVE/JSON_MERGE_PATCH");
  } else if (schema.empty() && call->name == "master_pos_wait") {
    WarnReplaced("MASTER_POS_WAIT", "SOURCE_POS_WAIT");
  }
  return Finish(call);
}

// Parses keyword(arguments) as a call of the function named `canonical`.
Expression* Parser::ParseSimpleCall(std::string_view canonical) {
  FunctionCall* call = New<FunctionCall>();
  call->name = canonical;
  call->written_name = lexer_.TextOf(token_);
  Advance();
  const Arity arity = ArityOf(canonical);
  Expect(T::kLeftParen);
  while (call->arguments.size() < arity.max_arguments && !Is(T::kRightParen)) {
    Add(&call->arguments, ParseExpr());
    if (call->arguments.size() == arity.max_arguments || !Accept(T::kComma)) break;
  }
  if (call->arguments.size() < arity.min_arguments) Expect(T::kComma);
  Expect(T::kRightParen);
  return Finish(call);
}

// Parses a function whose parentheses may be optional, such as NOW(), CURRENT_TIMESTAMP or
// CURRENT_TIMESTAMP(n).
Expression* Parser::ParseNowLike(std::string_view canonical, bool parentheses_required) {
  FunctionCall* call = New<FunctionCall>();
  call->name = canonical;
  call->written_name = lexer_.TextOf(token_);
  Advance();
  if (parentheses_required && !Is(T::kLeftParen)) SyntaxError();
  if (Accept(T::kLeftParen)) {
    const bool is_time =
        canonical != "curdate" && canonical != "utc_date" && canonical != "current_user";
    if (is_time && Is(T::kInteger)) Add<Expression*>(&call->arguments, ParseNumber());
    Expect(T::kRightParen);
  }
  return Finish(call);
}

// Parses a primary expression that starts with a reserved or nonreserved keyword.
Expression* Parser::ParseKeywordPrimary() {
  const K keyword = token_.keyword;
  switch (keyword) {
    case K::kNull:
      return MakeKeywordLiteral(LiteralType::kNull);
    case K::kTrue:
      return MakeKeywordLiteral(LiteralType::kTrue);
    case K::kFalse:
      return MakeKeywordLiteral(LiteralType::kFalse);
    case K::kCase:
      return ParseCase();
    case K::kExists: {
      Exists* node = New<Exists>();
      Advance();
      node->query = ParseParenthesizedSubquery();
      return Finish(node);
    }
    case K::kInterval:
      return ParseIntervalPrimary();
    case K::kDefault: {
      Default* node = New<Default>();
      Advance();
      Expect(T::kLeftParen);
      node->column = Column();
      Expect(T::kRightParen);
      return Finish(node);
    }
    case K::kValues: {
      ValuesReference* node = New<ValuesReference>();
      Advance();
      Expect(T::kLeftParen);
      node->column = Column();
      Expect(T::kRightParen);
      return Finish(node);
    }
    case K::kRow: {
      RowExpression* row = New<RowExpression>();
      Advance();
      Expect(T::kLeftParen);
      row->items = ParseExpressionList();
      if (row->items.size() < 2) SyntaxError();
      Expect(T::kRightParen);
      return Finish(row);
    }
    case K::kMatch:
      return ParseMatch();
    case K::kConvert:
      return ParseConvert();
    case K::kCurrentDate:
      return ParseNowLike("curdate", false);
    case K::kCurrentTime:
      return ParseNowLike("curtime", false);
    case K::kCurrentTimestamp:
    case K::kLocaltime:
    case K::kLocaltimestamp:
      return ParseNowLike("now", false);
    case K::kUtcDate:
      return ParseNowLike("utc_date", false);
    case K::kUtcTime:
      return ParseNowLike("utc_time", false);
    case K::kUtcTimestamp:
      return ParseNowLike("utc_timestamp", false);
    case K::kCurrentUser:
      return ParseNowLike("current_user", false);
    case K::kDate:
      if (PeekIs(1, T::kString)) return ParseTemporalLiteral(LiteralType::kDate);
      break;
    case K::kTime:
      if (PeekIs(1, T::kString)) return ParseTemporalLiteral(LiteralType::kTime);
      break;
    case K::kTimestamp:
      if (PeekIs(1, T::kString)) return ParseTemporalLiteral(LiteralType::kTimestamp);
      break;
    default:
      break;
  }
  if (PeekIs(1, T::kLeftParen)) {
    if (Expression* call = ParseFunctionKeyword(keyword); call != nullptr) return call;
  }
  return ParseNameOrCall();
}

// Parses a call that starts with `keyword` and '('. Returns null, without consuming anything, if
// the keyword has no special syntax.
Expression* Parser::ParseFunctionKeyword(K keyword) {
  using A = AggregateFunction;
  switch (keyword) {
    case K::kCount:
      return ParseAggregate(A::kCount);
    case K::kSum:
      return ParseAggregate(A::kSum);
    case K::kAvg:
      return ParseAggregate(A::kAvg);
    case K::kMin:
      return ParseAggregate(A::kMin);
    case K::kMax:
      return ParseAggregate(A::kMax);
    case K::kBitAnd:
      return ParseAggregate(A::kBitAnd);
    case K::kBitOr:
      return ParseAggregate(A::kBitOr);
    case K::kBitXor:
      return ParseAggregate(A::kBitXor);
    case K::kStd:
    case K::kStddev:
    case K::kStddevPop:
      return ParseAggregate(A::kStdPop);
    case K::kStddevSamp:
      return ParseAggregate(A::kStdSamp);
    case K::kVariance:
    case K::kVarPop:
      return ParseAggregate(A::kVarPop);
    case K::kVarSamp:
      return ParseAggregate(A::kVarSamp);
    case K::kJsonArrayagg:
      return ParseAggregate(A::kJsonArrayAgg);
    case K::kJsonObjectagg:
      return ParseAggregate(A::kJsonObjectAgg);
    case K::kAnyValue:
      return ParseAggregate(A::kAnyValue);
    case K::kGrouping:
      return ParseAggregate(A::kGrouping);
    case K::kStCollect:
      return ParseAggregate(A::kStCollect);
    case K::kGroupConcat:
      return ParseGroupConcat();
    case K::kRowNumber:
      return ParseWindowFunction(A::kRowNumber);
    case K::kRank:
      return ParseWindowFunction(A::kRank);
    case K::kDenseRank:
      return ParseWindowFunction(A::kDenseRank);
    case K::kCumeDist:
      return ParseWindowFunction(A::kCumeDist);
    case K::kPercentRank:
      return ParseWindowFunction(A::kPercentRank);
    case K::kNtile:
      return ParseWindowFunction(A::kNtile);
    case K::kLead:
      return ParseWindowFunction(A::kLead);
    case K::kLag:
      return ParseWindowFunction(A::kLag);
    case K::kFirstValue:
      return ParseWindowFunction(A::kFirstValue);
    case K::kLastValue:
      return ParseWindowFunction(A::kLastValue);
    case K::kNthValue:
      return ParseWindowFunction(A::kNthValue);
    case K::kCast:
      return ParseCast();
    case K::kExtract:
      return ParseExtract();
    case K::kTrim:
      return ParseTrim();
    case K::kSubstr:
    case K::kSubstring:
    case K::kMid:
      return ParseSubstring();
    case K::kPosition:
      return ParsePosition();
    case K::kChar:
      return ParseCharCall();
    case K::kDateAdd:
      return ParseDateAdd(false, false);
    case K::kDateSub:
      return ParseDateAdd(true, false);
    case K::kAdddate:
      return ParseDateAdd(false, true);
    case K::kSubdate:
      return ParseDateAdd(true, true);
    case K::kTimestampadd:
      return ParseTimestampAdd();
    case K::kTimestampdiff:
      return ParseTimestampDiff();
    case K::kGetFormat:
      return ParseGetFormat();
    case K::kWeightString:
      return ParseWeightString();
    case K::kJsonValue:
      return ParseJsonValue();
    case K::kNow:
      return ParseNowLike("now", true);
    case K::kSysdate:
      return ParseNowLike("sysdate", true);
    case K::kCurdate:
      return ParseNowLike("curdate", true);
    case K::kCurtime:
      return ParseNowLike("curtime", true);
    case K::kSessionUser:
    case K::kSystemUser:
    case K::kUser:
      return ParseSimpleCall("user");
    case K::kDatabase:
    case K::kSchema:
      return ParseSimpleCall("database");
    case K::kIf:
      return ParseSimpleCall("if");
    case K::kLeft:
      return ParseSimpleCall("left");
    case K::kRight:
      return ParseSimpleCall("right");
    case K::kReplace:
      return ParseSimpleCall("replace");
    case K::kInsert:
      return ParseSimpleCall("insert");
    case K::kRepeat:
      return ParseSimpleCall("repeat");
    case K::kMod: {
      FunctionCall* call = static_cast<FunctionCall*>(ParseSimpleCall("mod"));
      Expression* binary =
          MakeBinary(BinaryOperator::kModulo, call->arguments[0], call->arguments[1]);
      binary->span = call->span;
      return binary;
    }
    default:
      return nullptr;
  }
}

}  // namespace sixfold::sql
