// Implements the comparison operators and related functions, such as =, <=>, BETWEEN, IN, LIKE,
// GREATEST and IS NULL.
#include <algorithm>

#include "core/engine/exec/functions/comparison.h"
#include "core/engine/exec/functions/search/argument_search.h"
#include "core/engine/exec/functions/string/like_prefix.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/exec/functions/temporal/temporal_arguments.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/plan/query/plan_memory.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/format.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/result_type.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/text/collation.h"
#include "core/engine/types/text/sort_key_prefix.h"

namespace sixfold::exec {
namespace {

using types::Collation;
using types::Value;

const Comparison& ComparisonOf(const FunctionCall& call, size_t i = 0) {
  return static_cast<const ComparisonState*>(call.state())->comparisons[i];
}

// Prepares the comparisons of the first argument with each of the others.
std::unique_ptr<ComparisonState> CompareFirst(const FunctionCall& call, BindContext& context) {
  auto state = std::make_unique<ComparisonState>();
  const Collation* shared = nullptr;
  for (size_t i = 1; i < call.args().size(); ++i)
    state->comparisons.emplace_back(call, 0, i, context, &shared);
  return state;
}

void BindCompareFirst(FunctionCall& call, BindContext& context) {
  call.set_state(CompareFirst(call, context));
  BindBool(call);
  if (!ComparisonOf(call).requires_valid_date()) return;
  if (context.memory == nullptr || context.in_table_definition) return;
  const size_t text = call.arg(0).type().IsString() ? 0 : 1;
  context.memory->date_literals.push_back({&call.arg(text), &call.arg(1 - text)});
}

// Prepares the comparisons for IN and BETWEEN. For a string that is not a valid date these only
// warn, whereas the binary operators fail.
std::unique_ptr<ComparisonState> CompareWithList(const FunctionCall& call, BindContext& context) {
  auto state = CompareFirst(call, context);
  for (Comparison& comparison : state->comparisons) comparison.AllowInvalidDates();
  return state;
}

void BindList(FunctionCall& call, BindContext& context) {
  call.set_state(CompareWithList(call, context));
  BindBool(call);
}

void BindNullSafe(FunctionCall& call, BindContext& context) {
  BindCompareFirst(call, context);
  types::DataType type = call.type();
  type.nullable = false;
  call.set_type(type);
}

struct IsEqual {
  static bool Holds(int order) { return order == 0; }
};
struct IsNotEqual {
  static bool Holds(int order) { return order != 0; }
};
struct IsLess {
  static bool Holds(int order) { return order < 0; }
};
struct IsLessOrEqual {
  static bool Holds(int order) { return order <= 0; }
};
struct IsGreater {
  static bool Holds(int order) { return order > 0; }
};
struct IsGreaterOrEqual {
  static bool Holds(int order) { return order >= 0; }
};

template <typename Relation>
Value EvalRelation(const FunctionCall& call, EvalContext& context) {
  const Value x = call.EvalArg(0, context);
  if (x.is_null()) return Value::Null();
  const Value y = call.EvalArg(1, context);
  if (y.is_null()) return Value::Null();
  return Value::Bool(Relation::Holds(ComparisonOf(call).Compare(x, y, context)));
}

Value EvalEqual(const FunctionCall& call, EvalContext& context) {
  const Value x = call.EvalArg(0, context);
  if (x.is_null()) return Value::Null();
  const Value y = call.EvalArg(1, context);
  if (y.is_null()) return Value::Null();
  return Value::Bool(ComparisonOf(call).Equal(x, y, context));
}

Value EvalNullSafeEqual(const FunctionCall& call, EvalContext& context) {
  const Value x = call.EvalArg(0, context);
  const Value y = call.EvalArg(1, context);
  if (x.is_null() || y.is_null()) return Value::Bool(x.is_null() && y.is_null());
  return Value::Bool(ComparisonOf(call).Equal(x, y, context));
}

// Binds BETWEEN. A date makes all three operands compare as dates, provided that the others are
// dates or constant strings. If there is a number and no date, strings compare as numbers.
void BindBetween(FunctionCall& call, BindContext& context) {
  bool has_date = false;
  bool all_dates = true;
  bool has_number = false;
  for (const Expression* arg : call.args()) {
    const types::DataType& type = arg->type();
    const bool is_date = type.IsTemporal() && type.id != types::TypeId::kTime;
    has_date |= is_date;
    all_dates &= is_date || (type.IsString() && arg->IsConstant());
    has_number |= type.IsNumeric();
  }
  const bool as_dates = has_date && all_dates;
  const bool as_numbers = has_number && !has_date;
  auto state = CompareWithList(call, context);
  for (Comparison& comparison : state->comparisons) {
    if (as_dates) {
      comparison.ForceDatetimeComparison();
    } else if (as_numbers && comparison.kind() == types::CompareKind::kString) {
      comparison.ForceDoubleComparison();
    }
  }
  call.set_state(std::move(state));
  BindBool(call);
}

// Evaluates BETWEEN. The result is false if one bound excludes the value, even if the other bound
// is NULL.
Value EvalBetween(const FunctionCall& call, EvalContext& context) {
  const Value x = call.EvalArg(0, context);
  if (x.is_null()) return Value::Null();
  const Value low = call.EvalArg(1, context);
  const Value high = call.EvalArg(2, context);
  if (!low.is_null() && ComparisonOf(call, 0).Compare(x, low, context) < 0)
    return Value::Bool(false);
  if (!high.is_null() && ComparisonOf(call, 1).Compare(x, high, context) > 0)
    return Value::Bool(false);
  return low.is_null() || high.is_null() ? Value::Null() : Value::Bool(true);
}

Value EvalIn(const FunctionCall& call, EvalContext& context) {
  const Value x = call.EvalArg(0, context);
  if (x.is_null()) return Value::Null();
  bool saw_null = false;
  const Candidates items = SearchItems(call, x, context);
  for (size_t c = 0; c < items.size(); ++c) {
    const size_t i = items[c] + 1;
    const Value y = call.EvalArg(i, context);
    if (y.is_null()) {
      saw_null = true;
    } else if (ComparisonOf(call, i - 1).Equal(x, y, context)) {
      return Value::Bool(true);
    }
  }
  return saw_null ? Value::Null() : Value::Bool(false);
}

// Binds predicates such as IS NULL and IS TRUE, which never return NULL.

void BindNotNullBool(FunctionCall& call, BindContext&) {
  BindBool(call);
  types::DataType type = call.type();
  type.nullable = false;
  call.set_type(type);
}

template <bool wanted>
Value EvalIsNull(const FunctionCall& call, EvalContext& context) {
  return Value::Bool(call.EvalArg(0, context).is_null() == wanted);
}

template <bool truth, bool positive>
Value EvalIsTruth(const FunctionCall& call, EvalContext& context) {
  const Value x = call.EvalArg(0, context);
  const bool is =
      !x.is_null() && types::ToBool(x, call.arg(0).type(), ConversionOf(context)) == truth;
  return Value::Bool(is == positive);
}

// The state of GREATEST and LEAST, which compare their arguments in the result type. If that type
// is a string and one argument is a date, all arguments are compared as dates and the result is
// formatted as a date.

struct ExtremeState : CallState {
  bool by_date = false;
  bool has_time = false;  // True if one of the dates is a datetime.
  int fsp = 0;
};

void BindExtreme(FunctionCall& call, BindContext& context) {
  std::vector<const types::DataType*> all;
  auto state = std::make_unique<ExtremeState>();
  bool has_year = false;
  for (const Expression* arg : call.args()) {
    all.push_back(&arg->type());
    has_year |= arg->type().id == types::TypeId::kYear;
    state->fsp = std::max(state->fsp, FspOf(call, all.size() - 1));
    if (!arg->type().IsTemporal() || arg->type().id == types::TypeId::kTime) continue;
    state->by_date = true;
    state->has_time |= arg->type().id != types::TypeId::kDate;
  }
  state->by_date = state->by_date && !has_year;  // With a YEAR, dates compare as strings.
  types::DataType type = types::CommonType(all);
  type.nullable = AnyNullable(call) || state->by_date;
  if (type.IsString()) {
    const bool nullable = type.nullable;
    BindText(call, context, [](const FunctionCall& texts, ArgMeasure length_of) {
      uint64_t longest = 0;
      for (size_t i = 0; i < texts.args().size(); ++i)
        longest = std::max(longest, length_of(texts, i));
      return longest;
    });
    type = call.type();
    type.nullable = nullable;
    if (state->by_date) {
      const bool is_binary = type.collation->IsBinary();
      type.id = is_binary ? types::TypeId::kVarbinary : types::TypeId::kVarchar;
      const types::TypeId written =
          state->has_time ? types::TypeId::kDatetime : types::TypeId::kDate;
      type.length =
          types::DisplayLength({.id = written, .scale = static_cast<uint8_t>(state->fsp)});
    }
  } else {
    state->by_date = false;
  }
  call.set_type(type);
  call.set_state(std::move(state));
}

Value ExtremeOfType(const FunctionCall& call, int direction, EvalContext& context) {
  const types::ConversionContext conversion = ConversionOf(context);
  Value best;
  for (size_t i = 0; i < call.args().size(); ++i) {
    const Value x =
        types::ConvertToType(call.EvalArg(i, context), call.arg(i).type(), call.type(), conversion);
    if (x.is_null()) return Value::Null();
    const int order = i == 0 ? 1 : types::CompareSameType(x, best, call.type()) * direction;
    // As in MySQL, GREATEST returns the later of 0 and -0, and LEAST returns the earlier.
    if (order > 0 || (order == 0 && direction > 0 && x.kind() == types::ValueKind::kDouble))
      best = x;
  }
  return best;
}

// Compares the arguments as dates. An invalid date sorts before all valid ones. If the result would
// be an invalid date, the arguments are compared as strings instead.
Value ExtremeByDate(const FunctionCall& call, int direction, EvalContext& context) {
  const types::ConversionContext conversion = ConversionOf(context);
  const auto& state = *static_cast<const ExtremeState*>(call.state());
  int64_t best = 0;
  for (size_t i = 0; i < call.args().size(); ++i) {
    const Value x = call.EvalArg(i, context);
    if (x.is_null()) return x;
    types::DateTime t;
    const types::DateRules rules{.allow_invalid_dates = call.arg(i).type().IsTemporal()};
    const bool is_date = types::ToDatetime(x, call.arg(i).type(), rules, conversion, &t);
    const int64_t packed = is_date ? types::PackDatetime(t) : 0;
    if (i == 0 || (packed > best ? 1 : packed < best ? -1 : 0) * direction > 0) best = packed;
  }
  if (best == 0) return ExtremeOfType(call, direction, context);
  std::string text;
  if (state.has_time) {
    types::AppendDatetime(best, state.fsp, &text);
  } else {
    types::AppendDate(types::PackDate(types::UnpackDatetime(best)), &text);
  }
  return Value::String(EncodeAscii(CharsetOf(call), context.arena->Copy(text), context));
}

template <int direction>
Value EvalExtreme(const FunctionCall& call, EvalContext& context) {
  return static_cast<const ExtremeState*>(call.state())->by_date
             ? ExtremeByDate(call, direction, context)
             : ExtremeOfType(call, direction, context);
}

// Binds INTERVAL(n, n1, n2, ...), which returns how many of the ascending numbers n1, n2, ... are
// less than or equal to n.
void BindInterval(FunctionCall& call, BindContext&) {
  BindInt(call, 2);
  types::DataType type = call.type();
  type.nullable = false;
  call.set_type(type);
}

Value EvalInterval(const FunctionCall& call, EvalContext& context) {
  double x;
  if (!DoubleArg(call, 0, context, &x)) return Value::Int(-1);
  size_t i = 1;
  for (; i < call.args().size(); ++i) {
    double bound;
    if (DoubleArg(call, i, context, &bound) && bound > x) break;
  }
  return Value::Int(static_cast<int64_t>(i - 1));
}

// Binds FIELD(x, a, b, ...), which returns the 1-based position of the first value equal to x, or 0
// if there is none. The values compare as strings if all are strings, as numbers if all are
// numbers, and as doubles otherwise.

struct FieldState : ComparisonState {
  bool by_type = false;  // False if the values compare as doubles.
};

bool AllText(const FunctionCall& call) {
  return std::all_of(call.args().begin(), call.args().end(), [](const Expression* arg) {
    const types::DataType& type = arg->type();
    return !type.IsNumeric() && type.id != types::TypeId::kBit;
  });
}
bool AllNumbers(const FunctionCall& call) {
  return std::all_of(call.args().begin(), call.args().end(),
                     [](const Expression* arg) { return arg->type().IsNumeric(); });
}

void BindField(FunctionCall& call, BindContext& context) {
  auto state = std::make_unique<FieldState>();
  state->comparisons = std::move(CompareFirst(call, context)->comparisons);
  state->by_type = AllText(call) || AllNumbers(call);
  call.set_state(std::move(state));
  BindBool(call);
  BindNotNullInt(call, 3);
}

Value EvalField(const FunctionCall& call, EvalContext& context) {
  const Value x = call.EvalArg(0, context);
  if (x.is_null()) return Value::Int(0);
  const bool by_type = static_cast<const FieldState*>(call.state())->by_type;
  const types::ConversionContext conversion = ConversionOf(context);
  const Candidates items =
      by_type ? SearchItems(call, x, context) : Candidates(call.args().size() - 1);
  for (size_t c = 0; c < items.size(); ++c) {
    const size_t i = items[c] + 1;
    const Value y = call.EvalArg(i, context);
    if (y.is_null()) continue;
    const bool equal = by_type ? ComparisonOf(call, i - 1).Equal(x, y, context)
                               : types::ToDouble(x, call.arg(0).type(), conversion) ==
                                     types::ToDouble(y, call.arg(i).type(), conversion);
    if (equal) return Value::Int(static_cast<int64_t>(i));
  }
  return Value::Int(0);
}

// The state of LIKE. Both operands are converted to strings in their common collation.

struct LikeState : CallState {
  const Collation* collation;
  uint32_t escape;  // The escape character if there is no ESCAPE clause, or 0 for none.
};

void BindLike(FunctionCall& call, BindContext& context) {
  if (call.args().size() > 2 && !call.arg(2).IsConstant())
    throw MakeError(ErrorCode::kWrongArguments, "ESCAPE");
  auto state = std::make_unique<LikeState>();
  const bool backslash = context.environment == nullptr || context.in_table_definition ||
                         (context.environment->sql_mode() & types::kSqlModeNoBackslashEscapes) == 0;
  state->escape = backslash ? '\\' : 0;
  uint8_t coercibility;
  state->collation =
      AggregateCollations(call, 0, 2, context, &coercibility, CollationUse::kComparison);
  call.set_state(std::move(state));
  BindBool(call);
}

uint32_t EscapeOf(const FunctionCall& call, const LikeState& state, EvalContext& context) {
  if (call.args().size() < 3) return state.escape;
  const Value escape = call.EvalArg(2, context);
  if (escape.is_null()) return '\\';
  const Collation& collation = *state.collation;
  const std::string_view text =
      types::ToTextIn(escape, call.arg(2).type(), *collation.charset, ConversionOf(context));
  if (text.empty()) {
    if (state.escape == 0) throw MakeError(ErrorCode::kWrongArguments, "ESCAPE");
    return 0;
  }
  const char* at = text.data();
  const char* end = at + text.size();
  const uint32_t code_point = types::DecodeChar(*collation.charset, &at, end);
  if (at != end) throw MakeError(ErrorCode::kWrongArguments, "ESCAPE");
  return code_point;
}

Value EvalLike(const FunctionCall& call, EvalContext& context) {
  const Value text = call.EvalArg(0, context);
  if (text.is_null()) return Value::Null();
  const Value pattern = call.EvalArg(1, context);
  if (pattern.is_null()) return Value::Null();
  const auto& state = *static_cast<const LikeState*>(call.state());
  const Collation& collation = *state.collation;
  const types::ConversionContext conversion = ConversionOf(context);
  const std::string_view x =
      types::ToTextIn(text, call.arg(0).type(), *collation.charset, conversion);
  const std::string_view y =
      types::ToTextIn(pattern, call.arg(1).type(), *collation.charset, conversion);
  return Value::Bool(collation.Like(x, y, EscapeOf(call, state, context)));
}

void BindNumberText(FunctionCall& call, BindContext&) {
  call.set_type(call.arg(0).type());
  call.set_coercibility(call.arg(0).coercibility());
}

/// Evaluates the internal functions "number text" and "decimal text", which wrap a constant string
/// that is used as a number. If converting the string causes a warning, returns the converted
/// number as a string, so that the warning is not repeated for each row.
template <bool as_decimal>
Value EvalNumberText(const FunctionCall& call, EvalContext& context) {
  const Value value = call.EvalArg(0, context);
  if (value.is_null()) return value;
  const uint32_t warnings_before = context.diagnostics->total();
  std::string text;
  if (as_decimal) {
    text = types::ToDecimal(value, call.arg(0).type(), ConversionOf(context)).ToString();
  } else {
    const double number = types::ToDouble(value, call.arg(0).type(), ConversionOf(context));
    types::AppendDouble(number, types::kNotFixedScale, &text);
  }
  if (context.diagnostics->total() == warnings_before) return value;
  return Value::String(EncodeAscii(CharsetOf(call), context.arena->Copy(text), context));
}

constexpr FunctionDef kComparisonTable[] = {
    {"=", 2, 2, BindCompareFirst, EvalEqual},
    {"<=>", 2, 2, BindNullSafe, EvalNullSafeEqual},
    {"<>", 2, 2, BindCompareFirst, EvalRelation<IsNotEqual>},
    {"!=", 2, 2, BindCompareFirst, EvalRelation<IsNotEqual>},
    {"<", 2, 2, BindCompareFirst, EvalRelation<IsLess>},
    {"<=", 2, 2, BindCompareFirst, EvalRelation<IsLessOrEqual>},
    {">", 2, 2, BindCompareFirst, EvalRelation<IsGreater>},
    {">=", 2, 2, BindCompareFirst, EvalRelation<IsGreaterOrEqual>},
    {"between", 3, 3, BindBetween, EvalBetween},
    {"field", 2, -1, BindField, EvalField},
    {"in", 2, -1, BindList, EvalIn},
    {"is null", 1, 1, BindNotNullBool, EvalIsNull<true>},
    {"is not null", 1, 1, BindNotNullBool, EvalIsNull<false>},
    {"isnull", 1, 1, BindNotNullBool, EvalIsNull<true>},
    {"is true", 1, 1, BindNotNullBool, EvalIsTruth<true, true>},
    {"is not true", 1, 1, BindNotNullBool, EvalIsTruth<true, false>},
    {"is false", 1, 1, BindNotNullBool, EvalIsTruth<false, true>},
    {"is not false", 1, 1, BindNotNullBool, EvalIsTruth<false, false>},
    {"is unknown", 1, 1, BindNotNullBool, EvalIsNull<true>},
    {"is not unknown", 1, 1, BindNotNullBool, EvalIsNull<false>},
    {"greatest", 2, -1, BindExtreme, EvalExtreme<1>},
    {"least", 2, -1, BindExtreme, EvalExtreme<-1>},
    {"interval", 2, -1, BindInterval, EvalInterval},
    {"like", 2, 3, BindLike, EvalLike},
    {"number text", 1, 1, BindNumberText, EvalNumberText<false>},
    {"decimal text", 1, 1, BindNumberText, EvalNumberText<true>},
};

}  // namespace

std::optional<std::string> EvalLikePrefix(const FunctionCall& like, EvalContext& context) {
  const Value pattern = like.EvalArg(1, context);
  if (pattern.is_null()) return std::nullopt;
  const auto& state = *static_cast<const LikeState*>(like.state());
  const types::Charset& charset = *state.collation->charset;
  return types::LikeLiteralPrefix(
      charset, types::ToTextIn(pattern, like.arg(1).type(), charset, ConversionOf(context)),
      EscapeOf(like, state, context));
}

std::optional<types::LikePattern> PrepareLikePattern(const FunctionCall& like,
                                                     EvalContext& context) {
  const Value pattern = like.EvalArg(1, context);
  const auto& state = *static_cast<const LikeState*>(like.state());
  const Collation& collation = *state.collation;
  if (pattern.is_null() || !IsTextIn(like.arg(0).type(), collation)) return std::nullopt;
  const std::string_view text =
      types::ToTextIn(pattern, like.arg(1).type(), *collation.charset, ConversionOf(context));
  return types::LikePattern(collation, text, EscapeOf(like, state, context));
}

FunctionTable ComparisonFunctions() { return kComparisonTable; }

}  // namespace sixfold::exec
