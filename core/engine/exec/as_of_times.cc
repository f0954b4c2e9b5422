#include "core/engine/exec/as_of_times.h"

#include <absl/cleanup/cleanup.h>

#include <algorithm>

#include "core/base/clock.h"
#include "core/base/utc_time.h"
#include "core/engine/exec/functions/registry.h"
#include "core/engine/exec/subquery_run.h"
#include "core/engine/plan/bind/ast_walk.h"
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/temporal/temporal.h"
#include "core/engine/types/temporal/time_zone.h"

namespace sixfold::exec {
namespace {

/// Returns true if the node has the same value throughout a statement whenever its operands do.
bool IsStatementConstantNode(const sql::Expression& node) {
  using enum sql::Expression::Kind;
  switch (node.kind) {
    case kColumnReference:
    case kUserVariableAssignment:
    case kAggregateCall:
    case kSubquery:
    case kExists:
    case kInSubquery:
    case kQuantified:
    case kMatchAgainst:
    case kValuesReference:
    case kDefault:
      return false;
    case kFunctionCall: {
      const auto& call = sql::As<sql::FunctionCall>(node);
      const plan::FunctionDef* built_in = BuiltinFunctions().Find(call.name);
      return call.schema.empty() && built_in != nullptr && built_in->deterministic;
    }
    default:
      return true;
  }
}

void RequireStatementConstant(const sql::Expression& expression) {
  if (!IsStatementConstantNode(expression)) {
    throw SqlError(ErrorCode::kWrongArguments, "HY000",
                   "The time in AS OF TIMESTAMP must be constant: it cannot use columns, "
                   "subqueries, stored functions or nondeterministic functions; assign the time to "
                   "a variable first");
  }
  plan::ForEachOperand(expression, RequireStatementConstant);
}

/// Formats a time as a DATETIME(6) in the session's time zone.
std::string AsOfTimeText(SessionContext& session, int64_t time_us) {
  const types::TimeZone* found = types::TimeZone::Find(session.time_zone());
  const types::TimeZone& zone = found != nullptr ? *found : types::TimeZone::Utc();
  std::string text;
  types::AppendDatetime(zone.TimestampToLocal(types::DatetimeFromUnixMicros(time_us)), 6, &text);
  return text;
}

SqlError FutureTimeError(SessionContext& session, std::string_view time) {
  return {
      ErrorCode::kDataOutOfRange, "22003",
      fmt::format(
          "AS OF TIMESTAMP '{}' is in the future; the current time is '{}' (session time zone {})",
          time, AsOfTimeText(session, session.clock().WallMicros()), session.time_zone())};
}

/// Returns the error for a past time that cannot be read.
SqlError BeforeWindowError(SessionContext& session, std::string_view time) {
  const std::optional<int64_t> earliest_us = session.transaction().EarliestTime();
  if (!earliest_us) {
    return {ErrorCode::kFeatureDisabled, "HY000",
            "AS OF TIMESTAMP requires a backtrack window, and this cluster has none; set "
            "backtrack_window_s, apply the configuration and reboot the instances. A secondary "
            "cluster of a global database cannot have one"};
  }
  return {ErrorCode::kDataOutOfRange, "22003",
          fmt::format("AS OF TIMESTAMP '{}' is outside the backtrack window; the earliest time "
                      "that can be read is '{}' (session time zone {})",
                      time, AsOfTimeText(session, *earliest_us), session.time_zone())};
}

/// Parses a string that ends in "Z" or in an offset, as sixfoldctl does. It bypasses the session's
/// time zone, in which the time could be ambiguous. Returns nullopt for any other value.
std::optional<int64_t> ParseTimeWithZone(const types::Value& value) {
  if (!value.is_string()) return std::nullopt;
  const std::string_view text = value.bytes();
  const size_t sign = text.find_last_of("+-");
  const bool has_offset = sign != text.npos && text.size() - sign == 6 && text[sign + 3] == ':';
  if (!has_offset && !text.ends_with('Z')) return std::nullopt;
  const StatusOr<int64_t> time_us = ParseUtcTime(text);
  return time_us.ok() ? std::optional(*time_us) : std::nullopt;
}

/// Converts the value of a clause to microseconds since 1970. `conversion.diagnostics` holds the
/// warnings that its evaluation has raised.
int64_t AsOfValueToMicros(SessionContext& session, const types::Value& value,
                          const types::DataType& type, const types::ConversionContext& conversion) {
  if (value.is_null()) throw MakeError(ErrorCode::kWrongValue, "AS OF TIMESTAMP", "NULL");
  // A TIMESTAMP is in UTC already. Its local time would be ambiguous when clocks are set back.
  if (type.id == types::TypeId::kTimestamp && value.kind() == types::ValueKind::kDatetime &&
      value.int_value() != 0) {
    return types::UnixMicrosOfDatetime(value.int_value());
  }
  const auto text = [&] {
    return std::string(types::ToText(value, type, conversion).substr(0, 128));
  };
  if (const std::optional<int64_t> time_us = ParseTimeWithZone(value)) {
    if (*time_us / 1'000'000 > types::TimeZone::kLastSecond) throw FutureTimeError(session, text());
    return *time_us;
  }
  const types::DateRules rules{.allow_zero_in_date = false, .allow_zero_date = false};
  types::DateTime local;
  if (!types::ToDatetime(value, type, rules, conversion, &local) ||
      conversion.diagnostics->HasValueCondition(types::Severity::kWarning)) {
    throw MakeError(ErrorCode::kWrongValue, "AS OF TIMESTAMP", text());
  }
  int64_t utc = 0;
  if (!conversion.time_zone->LocalToTimestamp(types::PackDatetime(local), &utc,
                                              types::TimeZone::kLastSecond)) {
    throw local.year > 1970 ? FutureTimeError(session, text()) : BeforeWindowError(session, text());
  }
  return types::UnixMicrosOfDatetime(utc);
}

}  // namespace

int64_t AsOfTimes::Evaluate(const sql::Expression& time) const {
  RequireStatementConstant(time);
  // A warning makes the time invalid in every SQL mode, so warnings are collected separately.
  types::Diagnostics conditions = std::exchange(session_.diagnostics(), {});
  const absl::Cleanup restore = [&] { session_.diagnostics() = std::move(conditions); };
  std::vector<types::DataType> types;
  for (const Parameter& parameter : parameters_) types.push_back(parameter.type);
  PlanMemory memory;
  Binder binder(session_, BuiltinFunctions(), memory, {types}, text_);
  auto* scope = binder.arena()->New<Scope>();
  scope->block = binder.arena()->New<QueryBlock>();
  const Expression* bound = binder.expressions().BindScalarIn(time, scope, plan::Clause::kFrom);
  if (memory.parameter_count > parameters_.size())
    throw MakeError(ErrorCode::kWrongArguments, "AS OF TIMESTAMP");
  Execution execution(session_, Subqueries(), parameters_, memory.constant_count,
                      memory.state_count);
  EvalContext context = execution.Context(execution.arena());
  const types::Value value = bound->Eval(context);
  return AsOfValueToMicros(session_, value, bound->type(), execution.Conversion(execution.arena()));
}

plan::AsOfPoint AsOfTimes::Resolve(const sql::Expression& time) {
  const int64_t time_us = Evaluate(time);
  std::string text = AsOfTimeText(session_, time_us);
  if (time_us > session_.clock().WallMicros()) throw FutureTimeError(session_, text);
  if (const std::optional<Lsn> lsn = session_.transaction().LsnAt(time_us)) {
    earliest_us_ = std::min(earliest_us_.value_or(time_us), time_us);
    return {*lsn, std::move(text)};
  }
  throw BeforeWindowError(session_, text);
}

void RequireNotBeforeWindow(SessionContext& session, int64_t time_us) {
  const std::optional<int64_t> earliest_us = session.transaction().EarliestTime();
  if (earliest_us && time_us < *earliest_us)
    throw BeforeWindowError(session, AsOfTimeText(session, time_us));
}

}  // namespace sixfold::exec
