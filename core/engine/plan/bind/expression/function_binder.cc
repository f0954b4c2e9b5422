#include "core/engine/plan/bind/expression/function_binder.h"

#include <algorithm>

#include "core/engine/plan/bind/call/call_builder.h"
#include "core/engine/plan/bind/call/literal_builder.h"
#include "core/engine/plan/bind/expression/expression_binder.h"
#include "core/engine/plan/bind/expression/type_syntax.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/model_call.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/stored_call.h"
#include "core/engine/plan/query/missing_definer.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/ast/expression.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/result_type.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::plan {

namespace {

const types::Collation& CollationOrRaise(std::string_view name) {
  const types::Collation* collation = types::FindCollation(name);
  if (collation == nullptr) throw MakeError(ErrorCode::kUnknownCollation, std::string(name));
  return *collation;
}

const types::Collation& CharsetDefaultOrRaise(std::string_view name) {
  const types::Charset* charset = types::FindCharset(name);
  if (charset == nullptr) throw MakeError(ErrorCode::kUnknownCharacterSet, std::string(name));
  return types::DefaultCollation(*charset);
}

types::DataType TypeWithCollation(const types::Collation* collation) {
  types::DataType type;
  if (collation != nullptr) {
    type.id = types::TypeId::kVarchar;
    type.collation = collation;
  }
  return type;
}

/// Returns `view`, or null if it is a built-in view, whose definer is not a real account.
catalog::ViewPtr WithDefiner(const catalog::ViewPtr& view) {
  return view != nullptr && view->version != 0 ? view : nullptr;
}

}  // namespace

FunctionBinder::FunctionBinder(BindState& state, LiteralBuilder& literals, CallBuilder& calls,
                               ExpressionBinder& expressions)
    : state_(state), literals_(literals), calls_(calls), expressions_(expressions) {}

Expression* FunctionBinder::BindFunction(const sql::FunctionCall& call) {
  const FunctionDef* def = call.schema.empty() ? state_.functions.Find(call.name) : nullptr;
  if (def == nullptr) {
    if (Expression* sentiment = BindSentimentFunction(call)) return sentiment;
    if (Expression* stored = BindStoredFunction(call)) return stored;
    if (!call.schema.empty()) {
      throw MakeError(ErrorCode::kSpDoesNotExist, "FUNCTION",
                      std::string(call.schema) + "." + std::string(call.written_name));
    }
    throw MakeError(
        ErrorCode::kSpDoesNotExist, "FUNCTION",
        std::string(state_.session.current_schema()) + "." + std::string(call.written_name));
  }
  if (call.has_named_arguments)
    throw MakeError(ErrorCode::kWrongParametersToNativeFct, std::string(call.name));
  CheckArgumentCount(*def, call.arguments.size(), call.written_name);
  std::vector<Expression*> args;
  for (const sql::Expression* argument : call.arguments)
    args.push_back(expressions_.BindScalar(*argument));
  if (!call.using_charset.empty()) {
    const types::DataType type = TypeWithCollation(&CharsetDefaultOrRaise(call.using_charset));
    return calls_.CallDef(def, std::move(args), &type);
  }
  Expression* bound = calls_.CallDef(def, std::move(args));
  const catalog::ViewPtr view = WithDefiner(state_.views.definer);
  if (view != nullptr && def->has_external_effects)
    dynamic_cast<FunctionCall&>(*bound).set_state(std::make_unique<CallingView>(view));
  if (view == nullptr || def->name != "current_user") return bound;
  Expression* definer =
      calls_.CastTo(literals_.StringLiteral(state_.arena()->Copy(view->definer)), bound->type());
  definer->set_coercibility(bound->coercibility());
  return definer;
}

Expression* FunctionBinder::BindStoredFunction(const sql::FunctionCall& call) {
  StoredPrograms* programs = state_.session.stored_programs();
  if (programs == nullptr) return nullptr;
  // In a view, an unqualified name refers to the view's database rather than the current one.
  const std::string_view schema = call.schema.empty() && state_.InView()
                                      ? std::string_view(state_.views.innermost->schema)
                                      : call.schema;
  std::shared_ptr<StoredFunction> function;
  const catalog::ViewPtr view = WithDefiner(state_.views.definer);
  // The definer is required again before the plan runs.
  RunAsDefinerOf(IsDumpedWithoutDefiner(view.get(), state_.session) ? nullptr : view.get(),
                 state_.session,
                 [&] { function = programs->FindFunction(schema, call.written_name); });
  if (function == nullptr) return nullptr;
  function->called_by = view;
  if (call.has_named_arguments) {
    throw MakeError(ErrorCode::kWrongParametersToStoredFct,
                    function->schema + "." + function->name);
  }
  function->called_as = !state_.InView() && call.span.end <= state_.text.size()
                            ? state_.text.substr(call.span.begin, call.span.end - call.span.begin)
                            : call.written_name;
  if (function->parameters.size() != call.arguments.size()) {
    throw MakeError(ErrorCode::kSpWrongNoOfArgs, "FUNCTION",
                    function->schema + "." + function->name, function->parameters.size(),
                    call.arguments.size());
  }
  Expression* bound = BindStoredCall(function, call);
  state_.memory.used_functions.push_back(
      {function->schema, function->name, function->version, view});
  state_.memory.session_only = true;  // Another account may not be allowed to execute it.
  return bound;
}

Expression* FunctionBinder::BindSentimentFunction(const sql::FunctionCall& call) {
  if (!call.schema.empty()) return nullptr;
  std::shared_ptr<StoredFunction> function =
      FindSentimentFunction(call.name, call.arguments.size());
  if (function == nullptr) return nullptr;
  if (call.has_named_arguments)
    throw MakeError(ErrorCode::kWrongParametersToNativeFct, std::string(call.name));
  if (function->parameters.size() != call.arguments.size())
    throw MakeError(ErrorCode::kWrongParamcountToNativeFct, std::string(call.written_name));
  function->called_by = WithDefiner(state_.views.definer);
  return BindStoredCall(std::move(function), call);
}

Expression* FunctionBinder::BindStoredCall(std::shared_ptr<StoredFunction> function,
                                           const sql::FunctionCall& call) {
  std::vector<Expression*> args;
  for (const sql::Expression* argument : call.arguments) {
    args.push_back(calls_.CacheConstant(expressions_.BindScalar(*argument)));
  }
  const bool is_model = function->model != nullptr;
  state_.memory.calls_model |= is_model;
  for (OpenQuery& open : state_.nesting.open_queries)
    (is_model ? open.query->calls_model : open.query->calls_stored_function) = true;
  auto* bound = state_.arena()->New<StoredCallExpr>(std::move(function), std::move(args));
  // The collation of a model's result prevails over that of a literal, so that comparing the two
  // works with any connection collation.
  const uint8_t text_coercibility = is_model ? 3 : 4;
  bound->set_coercibility(bound->type().collation != nullptr ? text_coercibility : 5);
  // As in MySQL, a condition calls a deterministic function only once if its arguments are
  // constant.
  const bool is_condition =
      state_.position.clause == Clause::kWhere || state_.position.clause == Clause::kOn;
  if (!is_condition || is_model || !bound->function().deterministic ||
      !std::ranges::all_of(bound->args(), &Expression::IsConstant))
    return bound;
  return state_.arena()->New<ConstantExpr>(bound, state_.memory.constant_count++, false);
}

namespace {

/// Returns the target type of a conversion. In a table definition, CHAR without a character set
/// means utf8mb4 rather than the character set of the connection.
types::DataType ConversionTargetType(sql::TypeSyntax syntax, SessionContext& session,
                                     bool in_table_definition) {
  if (in_table_definition && syntax.charset.empty() && !syntax.national) syntax.charset = "utf8mb4";
  return CastType(syntax, session);
}

}  // namespace

Expression* FunctionBinder::BindCast(const sql::Cast& cast) {
  const types::DataType type =
      ConversionTargetType(cast.type, state_.session, state_.nesting.definition_depth > 0);
  const FunctionDef* def = state_.functions.Find("cast");
  if (def == nullptr) throw MakeError(ErrorCode::kNotSupportedYet, "CAST");
  Expression* operand = expressions_.BindScalar(*cast.operand);
  if (cast.at_time_zone != nullptr) {
    const std::string_view zone = sql::As<sql::Literal>(*cast.at_time_zone).text;
    if (zone != "+00:00" && zone != "UTC") throw MakeError(ErrorCode::kUnknownTimeZone, zone);
    operand = calls_.Call("at utc", {operand});
  }
  Expression* bound = calls_.CallDef(def, {operand}, &type);
  auto* call = dynamic_cast<FunctionCall*>(bound);
  const bool is_written = !state_.InView() && cast.span.end <= state_.text.size();
  if (call != nullptr && is_written && type.id == types::TypeId::kDecimal) {
    call->set_state(std::make_unique<WrittenCall>(
        state_.text.substr(cast.span.begin, cast.span.end - cast.span.begin)));
  }
  return bound;
}

Expression* FunctionBinder::BindConvertUsing(const sql::ConvertUsing& convert) {
  const types::DataType type = TypeWithCollation(&CharsetDefaultOrRaise(convert.charset));
  const FunctionDef* def = state_.functions.Find("convert using");
  if (def == nullptr) throw MakeError(ErrorCode::kNotSupportedYet, "CONVERT USING");
  return calls_.CallDef(def, {expressions_.BindScalar(*convert.operand)}, &type);
}

Expression* FunctionBinder::BindCollate(const sql::Collate& collate) {
  const types::DataType type = TypeWithCollation(&CollationOrRaise(collate.collation));
  const FunctionDef* def = state_.functions.Find("collate");
  if (def == nullptr) throw MakeError(ErrorCode::kNotSupportedYet, "COLLATE");
  return calls_.CallDef(def, {expressions_.BindScalar(*collate.operand)}, &type);
}

Expression* FunctionBinder::BindExtract(const sql::Extract& extract) {
  return calls_.Call("extract", {literals_.IntLiteral(static_cast<int64_t>(extract.unit)),
                                 expressions_.BindScalar(*extract.operand)});
}

Expression* FunctionBinder::BindTrim(const sql::Trim& trim) {
  std::vector<Expression*> args{literals_.IntLiteral(static_cast<int64_t>(trim.side)),
                                expressions_.BindScalar(*trim.operand)};
  if (trim.remove != nullptr) args.push_back(expressions_.BindScalar(*trim.remove));
  return calls_.Call("trim", std::move(args));
}

Expression* FunctionBinder::BindDateArithmetic(const sql::DateArithmetic& arithmetic) {
  return calls_.Call(
      arithmetic.subtract ? "date_sub" : "date_add",
      {expressions_.BindScalar(*arithmetic.date), expressions_.BindScalar(*arithmetic.amount),
       literals_.IntLiteral(static_cast<int64_t>(arithmetic.unit))});
}

Expression* FunctionBinder::BindTimestampDiff(const sql::TimestampDiff& diff) {
  return calls_.Call("timestampdiff",
                     {literals_.IntLiteral(static_cast<int64_t>(diff.unit)),
                      expressions_.BindScalar(*diff.from), expressions_.BindScalar(*diff.to)});
}

Expression* FunctionBinder::BindWeightString(const sql::WeightString& node) {
  return calls_.Call(
      "weight_string",
      {expressions_.BindScalar(*node.operand), literals_.IntLiteral(node.length),
       literals_.IntLiteral(node.as_binary ? 1 : 0), literals_.IntLiteral(node.result_length)});
}

Expression* FunctionBinder::BindMatch(const sql::MatchAgainst& match) {
  std::vector<Expression*> args{literals_.IntLiteral(static_cast<int64_t>(match.mode)),
                                literals_.IntLiteral(state_.NewState()),
                                expressions_.BindScalar(*match.against)};
  for (const sql::Expression* column : match.columns)
    args.push_back(Unpadded(expressions_.BindScalar(*column)));
  return calls_.Call("match", std::move(args));
}

Expression* FunctionBinder::BindJsonValue(const sql::JsonValue& node) {
  std::vector<Expression*> args{expressions_.BindScalar(*node.document),
                                expressions_.BindScalar(*node.path)};
  for (const sql::JsonFallback* fallback : {&node.on_empty, &node.on_error}) {
    args.push_back(literals_.IntLiteral(static_cast<int64_t>(fallback->kind)));
    args.push_back(fallback->value != nullptr ? expressions_.BindScalar(*fallback->value)
                                              : literals_.NullLiteral());
  }
  types::DataType type;
  if (node.has_type)
    type = ConversionTargetType(node.type, state_.session, state_.nesting.definition_depth > 0);
  const FunctionDef* def = state_.functions.Find("json_value");
  if (def == nullptr) throw MakeError(ErrorCode::kNotSupportedYet, "JSON_VALUE");
  return calls_.CallDef(def, std::move(args), &type);
}

}  // namespace sixfold::plan
