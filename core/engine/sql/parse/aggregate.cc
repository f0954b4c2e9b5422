// Parses aggregate functions, window functions and window specifications.
#include "core/engine/sql/parse/grammar.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::sql {
namespace {

bool TakesDistinct(AggregateFunction function) {
  using A = AggregateFunction;
  return function == A::kCount || function == A::kSum || function == A::kAvg ||
         function == A::kMin || function == A::kMax || function == A::kStCollect;
}

}  // namespace

Expression* Parser::ParseAggregate(AggregateFunction function) {
  AggregateCall* call = New<AggregateCall>();
  call->function = function;
  Advance();
  Expect(T::kLeftParen);
  if (function == AggregateFunction::kCount && Accept(T::kStar)) {
    call->star = true;
  } else {
    if (TakesDistinct(function) && Accept(K::kDistinct)) {
      call->distinct = true;
    } else if (Accept(K::kAll) && function == AggregateFunction::kCount && Accept(T::kStar)) {
      call->star = true;
    }
    if (!call->star) ParseAggregateArguments(call);
  }
  Expect(T::kRightParen);
  ParseOver(call);
  return Finish(call);
}

// Parses the arguments of an aggregate. Most take one expression, JSON_OBJECTAGG takes two, and
// COUNT(DISTINCT ...), GROUPING and ANY_VALUE are parsed with a list.
void Parser::ParseAggregateArguments(AggregateCall* call) {
  using A = AggregateFunction;
  const bool takes_list =
      (call->function == A::kCount && call->distinct) || call->function == A::kGrouping;
  if (call->function == A::kAnyValue && Is(T::kRightParen)) return;
  if (takes_list || call->function == A::kAnyValue) {
    call->arguments = ParseExpressionList();
    return;
  }
  Add(&call->arguments, ParseExpr());
  if (call->function != A::kJsonObjectAgg) return;
  Expect(T::kComma);
  Add(&call->arguments, ParseExpr());
}

Expression* Parser::ParseGroupConcat() {
  AggregateCall* call = New<AggregateCall>();
  call->function = AggregateFunction::kGroupConcat;
  Advance();
  Expect(T::kLeftParen);
  call->distinct = Accept(K::kDistinct);
  call->arguments = ParseExpressionList();
  if (Is(K::kOrder)) {
    Expect(K::kOrder, K::kBy);
    call->order_by = ParseOrderList();
  }
  if (Accept(K::kSeparator)) {
    if (Is(T::kHex) || Is(T::kBit)) {
      call->separator = ParseHexOrBit()->text;
    } else {
      call->separator = String();
    }
  }
  Expect(T::kRightParen);
  ParseOver(call);
  return Finish(call);
}

Expression* Parser::ParseWindowFunction(AggregateFunction function) {
  AggregateCall* call = New<AggregateCall>();
  call->function = function;
  Advance();
  Expect(T::kLeftParen);
  ParseWindowArguments(call);
  Expect(T::kRightParen);
  if (Is(K::kFrom) && (PeekIs(1, K::kFirst) || PeekIs(1, K::kLast))) {
    if (PeekIs(1, K::kLast)) throw MakeError(ErrorCode::kNotSupportedYet, "FROM LAST");
    Advance();
    Advance();
  }
  if (Accept(K::kRespect)) {
    call->respect_nulls_written = true;
    Expect(K::kNulls);
  } else if (Accept(K::kIgnore)) {
    Expect(K::kNulls);
    throw MakeError(ErrorCode::kNotSupportedYet, "IGNORE NULLS");
  }
  if (!Is(K::kOver)) SyntaxError();
  ParseOver(call);
  return Finish(call);
}

void Parser::ParseWindowArguments(AggregateCall* call) {
  using F = AggregateFunction;
  switch (call->function) {
    case F::kNtile:
      Add(&call->arguments, ParseStableInteger());
      return;
    case F::kLead:
    case F::kLag:
      Add(&call->arguments, ParseExpr());
      if (!Accept(T::kComma)) return;
      Add(&call->arguments, ParseStableInteger());
      if (Accept(T::kComma)) Add(&call->arguments, ParseExpr());
      return;
    case F::kFirstValue:
    case F::kLastValue:
      Add(&call->arguments, ParseExpr());
      return;
    case F::kNthValue:
      Add(&call->arguments, ParseExpr());
      Expect(T::kComma);
      Add(&call->arguments, ParseUnary());
      return;
    default:  // The ranking functions take no arguments.
      return;
  }
}

// Parses an integer that is the same for all rows: a literal, a parameter, a user variable or a
// stored program variable.
Expression* Parser::ParseStableInteger() {
  if (Is(T::kInteger)) return ParseNumber();
  if (Is(T::kParameter) || Is(T::kUserVariable)) return ParsePrimary();
  const uint32_t begin = token_.begin;
  const std::string_view name = Identifier();
  Parameter* variable = program_ == nullptr ? nullptr : ResolveLocalVariable(name, begin);
  if (variable == nullptr) throw MakeError(ErrorCode::kSpUndeclaredVar, name);
  return variable;
}

void Parser::ParseOver(AggregateCall* call) {
  if (!Accept(K::kOver)) return;
  if (Accept(T::kLeftParen)) {
    call->over = ParseWindowSpecification();
    return;
  }
  call->over = arena_->New<WindowSpecification>();
  call->over->base_name = Identifier();
  call->over->is_reference = true;
}

// Parses a window specification, from after its '(' up to and including its ')'.
WindowSpecification* Parser::ParseWindowSpecification() {
  WindowSpecification* window = arena_->New<WindowSpecification>();
  const bool frame_word = Is(K::kRows) || Is(K::kRange) || Is(K::kGroups);
  if (IsIdentifier() && !frame_word) window->base_name = Identifier();
  if (Is(K::kPartition)) {
    Expect(K::kPartition, K::kBy);
    window->partition_by = ParseExpressionList();
  }
  if (Is(K::kOrder)) {
    Expect(K::kOrder, K::kBy);
    window->order_by = ParseOrderList();
  }
  if (Is(K::kGroups)) throw MakeError(ErrorCode::kNotSupportedYet, "GROUPS");
  if (Is(K::kRows) || Is(K::kRange)) ParseFrame(window);
  Expect(T::kRightParen);
  return window;
}

void Parser::ParseFrame(WindowSpecification* window) {
  window->has_frame = true;
  window->frame_unit = Is(K::kRows) ? FrameUnit::kRows : FrameUnit::kRange;
  Advance();
  if (Accept(K::kBetween)) {
    window->frame_start = ParseFrameBound();
    Expect(K::kAnd);
    window->frame_end = ParseFrameBound();
  } else {
    window->frame_start = ParseFrameBound();
    window->frame_end.kind = FrameBoundKind::kCurrentRow;
  }
}

FrameBound Parser::ParseFrameBound() {
  FrameBound bound;
  if (Accept(K::kCurrent)) {
    Expect(K::kRow);
    return bound;
  }
  const bool unbounded = Accept(K::kUnbounded);
  if (!unbounded) {
    if (Is(K::kInterval)) {
      Interval interval;
      Expression* call = nullptr;
      if (!ParseIntervalOrCall(&interval, &call)) SyntaxError();
      bound.offset = interval.amount;
      bound.is_interval = true;
      bound.unit = interval.unit;
    } else {
      bound.offset = ParseSimpleExpr();
    }
  }
  if (Accept(K::kPreceding)) {
    bound.kind = unbounded ? FrameBoundKind::kUnboundedPreceding : FrameBoundKind::kPreceding;
  } else {
    Expect(K::kFollowing);
    bound.kind = unbounded ? FrameBoundKind::kUnboundedFollowing : FrameBoundKind::kFollowing;
  }
  return bound;
}

}  // namespace sixfold::sql
