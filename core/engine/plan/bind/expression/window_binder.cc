#include "core/engine/plan/bind/expression/window_binder.h"

#include <unordered_map>

#include "core/base/work_monitor.h"
#include "core/engine/plan/bind/call/call_builder.h"
#include "core/engine/plan/bind/call/literal_builder.h"
#include "core/engine/plan/bind/expression/aggregate_binder.h"
#include "core/engine/plan/bind/expression/expression_binder.h"
#include "core/engine/plan/expression/aggregate_types.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/printer.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::plan {

namespace {

constexpr std::string_view kUnnamed = "<unnamed window>";
constexpr int kWindowDepthMax = 128;

const sql::WindowSpecification* NamedWindow(const Scope& scope, std::string_view name) {
  if (scope.specification != nullptr) {
    for (const sql::WindowSpecification* named : scope.specification->windows) {
      CountWork();
      if (EqualNames(named->name, name)) return named;
    }
  }
  throw MakeError(ErrorCode::kWindowNoSuchWindow, std::string(name));
}

/// Throws if `over` inherits from `base` in a way that SQL forbids: by adding PARTITION BY, by
/// redefining ORDER BY, or by inheriting a frame.
void CheckInheritance(const sql::WindowSpecification& over, const sql::WindowSpecification& base,
                      const std::string& name) {
  if (over.is_reference) return;
  if (!over.partition_by.empty()) throw MakeError(ErrorCode::kWindowNoChildPartitioning);
  if (base.has_frame) throw MakeError(ErrorCode::kWindowNoInheritFrame, std::string(base.name));
  if (!over.order_by.empty() && !base.order_by.empty())
    throw MakeError(ErrorCode::kWindowNoRedefineOrderBy, name, std::string(base.name));
}

/// Throws if the frame bounds are in an order that no row can satisfy.
void CheckFrame(const sql::WindowSpecification& over, const std::string& name) {
  using Kind = sql::FrameBoundKind;
  const Kind start = over.frame_start.kind, end = over.frame_end.kind;
  if (start == Kind::kUnboundedFollowing)
    throw MakeError(ErrorCode::kWindowFrameStartIllegal, name);
  if (end == Kind::kUnboundedPreceding) throw MakeError(ErrorCode::kWindowFrameEndIllegal, name);
  if ((start == Kind::kCurrentRow && end == Kind::kPreceding) ||
      (start == Kind::kFollowing && (end == Kind::kPreceding || end == Kind::kCurrentRow))) {
    throw MakeError(ErrorCode::kWindowFrameIllegal, name);
  }
}

/// Throws ER_WRONG_ARGUMENTS (1210) if the count argument of NTILE, LEAD, LAG or NTH_VALUE is a
/// column or is not an integer. The count must be the same for all rows.
void CheckCount(const WindowCall& call) {
  using F = sql::AggregateFunction;
  const size_t at = call.function == F::kNtile ? 0 : 1;
  const bool counts = call.function == F::kNtile || call.function == F::kLead ||
                      call.function == F::kLag || call.function == F::kNthValue;
  if (!counts || call.args.size() <= at) return;
  const Expression* count = call.args[at];
  if (dynamic_cast<const ParameterExpr*>(count) != nullptr) return;  // It is checked at execution.
  if (!count->type().IsInteger() || dynamic_cast<const ColumnExpr*>(count) != nullptr)
    throw MakeError(ErrorCode::kWrongArguments, sql::AggregateName(call.function));
}

bool IsAggregateWithoutWindow(const sql::AggregateCall& call) {
  return call.function == sql::AggregateFunction::kGroupConcat ||
         call.function == sql::AggregateFunction::kAnyValue;
}

}  // namespace

void CheckNamedWindows(const sql::QuerySpecification& select) {
  struct Named {
    const sql::WindowSpecification* window;
    const sql::WindowSpecification* reached_from = nullptr;  // The first window that inherits it.
  };
  std::unordered_map<std::string, Named> by_name;
  for (const sql::WindowSpecification* window : select.windows) {
    CountWork();
    if (!by_name.try_emplace(LowerName(window->name), Named{window}).second)
      throw MakeError(ErrorCode::kWindowDuplicateName, std::string(window->name));
  }
  for (const sql::WindowSpecification* window : select.windows) {
    for (const sql::WindowSpecification* at = window; !at->base_name.empty();) {
      const auto found = by_name.find(LowerName(at->base_name));
      if (found == by_name.end())
        throw MakeError(ErrorCode::kWindowNoSuchWindow, std::string(at->base_name));
      Named& base = found->second;
      if (base.reached_from == window) throw MakeError(ErrorCode::kWindowCircularityInWindowGraph);
      if (base.reached_from != nullptr) break;  // the rest of the chain has been checked
      base.reached_from = window;
      at = base.window;
    }
    if (window->has_frame) CheckFrame(*window, std::string(window->name));
  }
}

WindowBinder::WindowBinder(BindState& state, LiteralBuilder& literals, CallBuilder& calls,
                           ExpressionBinder& expressions, AggregateBinder& aggregates)
    : state_(state),
      literals_(literals),
      calls_(calls),
      expressions_(expressions),
      aggregates_(aggregates) {}

Expression* WindowBinder::BindWindow(const sql::AggregateCall& call) {
  QueryBlock* block = state_.position.scope == nullptr ? nullptr : state_.position.scope->block;
  const bool in_query =
      block != nullptr && block->windows_allowed && !state_.position.inside_aggregate;
  if (!in_query ||
      (state_.position.clause != Clause::kSelect && state_.position.clause != Clause::kOrderBy))
    throw MakeError(ErrorCode::kWindowInvalidWindowFuncUse,
                    std::string(sql::AggregateName(call.function)));
  using F = sql::AggregateFunction;
  if (IsAggregateWithoutWindow(call))
    throw MakeError(ErrorCode::kNotSupportedYet, "group_concat as window function");
  if (call.distinct) throw MakeError(ErrorCode::kNotSupportedYet, "<window function>(DISTINCT ..)");
  WindowCall window;
  window.function = call.function;
  window.is_aggregate = call.function < F::kRowNumber;
  if (window.is_aggregate) window.aggregate = AggregateKindOf(call.function, call.star);
  const auto index = static_cast<uint32_t>(block->windows.size());
  for (const sql::Expression* argument : call.arguments)
    window.args.push_back(expressions_.BindScalar(*argument));
  if (block->windows.size() > index)
    throw MakeError(ErrorCode::kWindowInvalidWindowFuncUse,
                    std::string(sql::AggregateName(block->windows[index].function)));
  CheckCount(window);
  window.name = call.over->is_reference ? call.over->base_name : kUnnamed;
  BindWindowSpecification(*call.over, &window, 0);
  if (window.is_aggregate) {
    Aggregate aggregate;
    aggregate.kind = window.aggregate;
    aggregate.args = std::move(window.args);
    aggregates_.PrepareArguments(&aggregate);
    window.args = std::move(aggregate.args);
  }
  window.type = window.is_aggregate ? AggregateType(window.aggregate, window.args, state_.session)
                                    : WindowType(call.function, window.args);
  auto* slot = state_.arena()->New<SlotExpr>(index, 0, window.type);
  slot->set_coercibility(window.type.collation != nullptr ? 2 : 5);
  slot->set_function_result();
  window.references.push_back(slot);
  block->windows.push_back(std::move(window));
  return slot;
}

void WindowBinder::BindWindowSpecification(const sql::WindowSpecification& over, WindowCall* window,
                                           int depth) {
  if (depth > kWindowDepthMax) throw MakeError(ErrorCode::kWindowCircularityInWindowGraph);
  if (!over.base_name.empty()) {
    const sql::WindowSpecification* base = NamedWindow(*state_.position.scope, over.base_name);
    CheckInheritance(over, *base, window->name);
    BindWindowSpecification(*base, window, depth + 1);
  }
  // Setting the clause rejects window functions inside a window specification.
  const Clause clause = std::exchange(state_.position.clause, Clause::kWindow);
  // An integer would be a position in the select list, which a window does not allow.
  const auto key = [&](const sql::Expression& written) {
    const auto* literal = sql::TryAs<sql::Literal>(&written);
    if (literal != nullptr && literal->type == sql::LiteralType::kInteger)
      throw MakeError(ErrorCode::kWindowIllegalOrderBy, window->name);
    // As in MySQL, an expression may refer to select list aliases, but a bare name may not.
    const bool is_name = written.kind == sql::Expression::Kind::kColumnReference;
    const bool aliases =
        std::exchange(state_.position.aliases_visible, state_.position.aliases_visible || !is_name);
    Expression* bound = expressions_.BindScalar(written);
    state_.position.aliases_visible = aliases;
    return bound;
  };
  for (const sql::Expression* e : over.partition_by) window->partition_by.push_back(key(*e));
  for (const sql::OrderItem& item : over.order_by)
    window->order_by.push_back({key(*item.expression), item.descending});
  if (over.has_frame) {
    CheckFrame(over, window->name);
    window->frame_source = &over;
    const bool by_rows = over.frame_unit == sql::FrameUnit::kRows;
    if (!by_rows) BindRangeFrame(over, window);
    if (by_rows && over.frame_start.offset != nullptr)
      window->frame_start_offset = expressions_.BindScalar(*over.frame_start.offset);
    if (by_rows && over.frame_end.offset != nullptr)
      window->frame_end_offset = expressions_.BindScalar(*over.frame_end.offset);
  }
  state_.position.clause = clause;
}

void WindowBinder::BindRangeFrame(const sql::WindowSpecification& over, WindowCall* window) {
  for (int side = 0; side < 2; side++) {
    const sql::FrameBound& bound = side == 0 ? over.frame_start : over.frame_end;
    if (bound.offset == nullptr) continue;
    if (window->order_by.size() != 1)
      throw MakeError(ErrorCode::kWindowRangeFrameOrderType, window->name);
    const SortKey& key = window->order_by[0];
    const types::DataType& type = key.expression->type();
    if (!type.IsNumeric() && !type.IsTemporal())
      throw MakeError(ErrorCode::kWindowRangeFrameOrderType, window->name);
    if (type.IsTemporal() && !bound.is_interval)
      throw MakeError(ErrorCode::kWindowRangeFrameTemporalType, window->name);
    if (type.IsNumeric() && bound.is_interval)
      throw MakeError(ErrorCode::kWindowRangeFrameNumericType, window->name);
    const bool back = (bound.kind == sql::FrameBoundKind::kPreceding) != key.descending;
    Expression* offset = expressions_.BindScalar(*bound.offset);
    (side == 0 ? window->frame_start_offset : window->frame_end_offset) = offset;
    auto* from = state_.arena()->New<SlotExpr>(0, 0, type);
    Expression* edge =
        bound.is_interval
            ? calls_.Call(back ? "date_sub" : "date_add",
                          {from, offset, literals_.IntLiteral(static_cast<int64_t>(bound.unit))})
            : calls_.Call(back ? "-" : "+", {from, offset});
    auto pair = [&](const char* op) {
      return calls_.Call(op, {state_.arena()->New<SlotExpr>(0, 0, type),
                              state_.arena()->New<SlotExpr>(1, 0, edge->type())});
    };
    (side == 0 ? window->range_start : window->range_end) = edge;
    (side == 0 ? window->range_start_less : window->range_end_less) = pair("<");
    (side == 0 ? window->range_start_greater : window->range_end_greater) = pair(">");
  }
}

}  // namespace sixfold::plan
