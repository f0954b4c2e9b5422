// Binds function calls, including functions that have a special syntax, such as CAST and TRIM.
#include "core/engine/plan/bind/binder.h"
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

Expression* Binder::BindFunction(const sql::FunctionCall& call) {
  const FunctionDef* def = call.schema.empty() ? functions_.Find(call.name) : nullptr;
  if (def == nullptr) {
    if (Expression* sentiment = BindSentimentFunction(call)) return sentiment;
    if (Expression* stored = BindStoredFunction(call)) return stored;
    if (!call.schema.empty()) {
      throw MakeError(ErrorCode::kSpDoesNotExist, "FUNCTION",
                      std::string(call.schema) + "." + std::string(call.written_name));
    }
    throw MakeError(ErrorCode::kSpDoesNotExist, "FUNCTION",
                    std::string(session_function_schema()) + "." + std::string(call.written_name));
  }
  if (call.has_named_arguments)
    throw MakeError(ErrorCode::kWrongParametersToNativeFct, std::string(call.name));
  CheckArgumentCount(*def, call.arguments.size(), call.written_name);
  std::vector<Expression*> args;
  for (const sql::Expression* argument : call.arguments) args.push_back(BindScalar(*argument));
  if (!call.using_charset.empty()) {
    const types::DataType type = TypeWithCollation(&CharsetDefaultOrRaise(call.using_charset));
    return CallDef(def, std::move(args), &type);
  }
  Expression* bound = CallDef(def, std::move(args));
  const catalog::ViewPtr view = WithDefiner(definer_view_);
  if (view != nullptr && def->has_external_effects)
    dynamic_cast<FunctionCall&>(*bound).set_state(std::make_unique<CallingView>(view));
  if (view == nullptr || def->name != "current_user") return bound;
  Expression* definer = CastTo(StringLiteral(arena()->Copy(view->definer)), bound->type());
  definer->set_coercibility(bound->coercibility());
  return definer;
}

Expression* Binder::BindStoredFunction(const sql::FunctionCall& call) {
  StoredPrograms* programs = session_.stored_programs();
  if (programs == nullptr) return nullptr;
  // In a view, an unqualified name refers to the view's database rather than the current one.
  const std::string_view schema =
      call.schema.empty() && InView() ? std::string_view(inner_view_->schema) : call.schema;
  std::shared_ptr<StoredFunction> function;
  const catalog::ViewPtr view = WithDefiner(definer_view_);
  // The definer is required again before the plan runs.
  RunAsDefinerOf(IsDumpedWithoutDefiner(view.get(), session_) ? nullptr : view.get(), session_,
                 [&] { function = programs->FindFunction(schema, call.written_name); });
  if (function == nullptr) return nullptr;
  function->called_by = view;
  if (call.has_named_arguments) {
    throw MakeError(ErrorCode::kWrongParametersToStoredFct,
                    function->schema + "." + function->name);
  }
  function->called_as = !InView() && call.span.end <= text_.size()
                            ? text_.substr(call.span.begin, call.span.end - call.span.begin)
                            : call.written_name;
  if (function->parameters.size() != call.arguments.size()) {
    throw MakeError(ErrorCode::kSpWrongNoOfArgs, "FUNCTION",
                    function->schema + "." + function->name, function->parameters.size(),
                    call.arguments.size());
  }
  Expression* bound = BindStoredCall(function, call);
  memory_.used_functions.push_back({function->schema, function->name, function->version, view});
  memory_.session_only = true;  // Another account may not be allowed to execute it.
  return bound;
}

Expression* Binder::BindSentimentFunction(const sql::FunctionCall& call) {
  if (!call.schema.empty()) return nullptr;
  std::shared_ptr<StoredFunction> function =
      FindSentimentFunction(call.name, call.arguments.size());
  if (function == nullptr) return nullptr;
  if (call.has_named_arguments)
    throw MakeError(ErrorCode::kWrongParametersToNativeFct, std::string(call.name));
  if (function->parameters.size() != call.arguments.size())
    throw MakeError(ErrorCode::kWrongParamcountToNativeFct, std::string(call.written_name));
  function->called_by = WithDefiner(definer_view_);
  return BindStoredCall(std::move(function), call);
}

Expression* Binder::BindStoredCall(std::shared_ptr<StoredFunction> function,
                                   const sql::FunctionCall& call) {
  std::vector<Expression*> args;
  for (const sql::Expression* argument : call.arguments) {
    args.push_back(CacheConstant(BindScalar(*argument)));
  }
  const bool is_model = function->model != nullptr;
  memory_.calls_model |= is_model;
  for (OpenQuery& open : open_queries_)
    (is_model ? open.query->calls_model : open.query->calls_stored_function) = true;
  auto* bound = arena()->New<StoredCallExpr>(std::move(function), std::move(args));
  // The collation of a model's result prevails over that of a literal, so that comparing the two
  // works with any connection collation.
  const uint8_t text_coercibility = is_model ? 3 : 4;
  bound->set_coercibility(bound->type().collation != nullptr ? text_coercibility : 5);
  return bound;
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

Expression* Binder::BindCast(const sql::Cast& cast) {
  const types::DataType type = ConversionTargetType(cast.type, session_, definition_depth_ > 0);
  const FunctionDef* def = functions_.Find("cast");
  if (def == nullptr) throw MakeError(ErrorCode::kNotSupportedYet, "CAST");
  Expression* operand = BindScalar(*cast.operand);
  if (cast.at_time_zone != nullptr) {
    const std::string_view zone = sql::As<sql::Literal>(*cast.at_time_zone).text;
    if (zone != "+00:00" && zone != "UTC") throw MakeError(ErrorCode::kUnknownTimeZone, zone);
    operand = Call("at utc", {operand});
  }
  Expression* bound = CallDef(def, {operand}, &type);
  auto* call = dynamic_cast<FunctionCall*>(bound);
  const bool is_written = !InView() && cast.span.end <= text_.size();
  if (call != nullptr && is_written && type.id == types::TypeId::kDecimal) {
    call->set_state(std::make_unique<WrittenCall>(
        text_.substr(cast.span.begin, cast.span.end - cast.span.begin)));
  }
  return bound;
}

Expression* Binder::CastTo(Expression* expression, const types::DataType& type) {
  const FunctionDef* def = functions_.Find("cast");
  if (def == nullptr) return expression;
  return CallDef(def, {expression}, &type);
}

Expression* Binder::BindConvertUsing(const sql::ConvertUsing& convert) {
  const types::DataType type = TypeWithCollation(&CharsetDefaultOrRaise(convert.charset));
  const FunctionDef* def = functions_.Find("convert using");
  if (def == nullptr) throw MakeError(ErrorCode::kNotSupportedYet, "CONVERT USING");
  return CallDef(def, {BindScalar(*convert.operand)}, &type);
}

Expression* Binder::BindCollate(const sql::Collate& collate) {
  const types::DataType type = TypeWithCollation(&CollationOrRaise(collate.collation));
  const FunctionDef* def = functions_.Find("collate");
  if (def == nullptr) throw MakeError(ErrorCode::kNotSupportedYet, "COLLATE");
  return CallDef(def, {BindScalar(*collate.operand)}, &type);
}

Expression* Binder::BindExtract(const sql::Extract& extract) {
  return Call("extract",
              {IntLiteral(static_cast<int64_t>(extract.unit)), BindScalar(*extract.operand)});
}

Expression* Binder::BindTrim(const sql::Trim& trim) {
  std::vector<Expression*> args{IntLiteral(static_cast<int64_t>(trim.side)),
                                BindScalar(*trim.operand)};
  if (trim.remove != nullptr) args.push_back(BindScalar(*trim.remove));
  return Call("trim", std::move(args));
}

Expression* Binder::BindDateArithmetic(const sql::DateArithmetic& arithmetic) {
  return Call(arithmetic.subtract ? "date_sub" : "date_add",
              {BindScalar(*arithmetic.date), BindScalar(*arithmetic.amount),
               IntLiteral(static_cast<int64_t>(arithmetic.unit))});
}

Expression* Binder::BindTimestampDiff(const sql::TimestampDiff& diff) {
  return Call("timestampdiff", {IntLiteral(static_cast<int64_t>(diff.unit)), BindScalar(*diff.from),
                                BindScalar(*diff.to)});
}

Expression* Binder::BindWeightString(const sql::WeightString& node) {
  return Call("weight_string",
              {BindScalar(*node.operand), IntLiteral(node.length),
               IntLiteral(node.as_binary ? 1 : 0), IntLiteral(node.result_length)});
}

Expression* Binder::BindMatch(const sql::MatchAgainst& match) {
  std::vector<Expression*> args{IntLiteral(static_cast<int64_t>(match.mode)),
                                IntLiteral(NewState()), BindScalar(*match.against)};
  for (const sql::Expression* column : match.columns) args.push_back(Unpadded(BindScalar(*column)));
  return Call("match", std::move(args));
}

Expression* Binder::BindDefault(const sql::Default& node) {
  if (node.column == nullptr) throw MakeError(ErrorCode::kParseError, "DEFAULT");
  Expression* bound = Unpadded(BindColumn(*node.column));
  auto* column = dynamic_cast<ColumnExpr*>(bound);
  catalog::TablePtr table =
      column != nullptr && column->table() != nullptr ? column->table()->table : nullptr;
  if (table == nullptr)
    throw MakeError(ErrorCode::kNoDefaultForField, std::string(node.column->column));
  const catalog::ColumnDef& definition = table->columns[column->ordinal()];
  Expression* value = DefaultOf(definition, *table);
  const auto* literal = dynamic_cast<const LiteralExpr*>(value);
  if (literal == nullptr) return value;
  types::DataType type = definition.type;
  type.nullable = type.nullable || literal->value().is_null();
  const types::Value converted =
      types::ConvertToType(literal->value(), literal->type(), type, {.arena = arena()});
  return arena()->New<LiteralExpr>(converted, std::move(type));
}

Expression* Binder::BindJsonValue(const sql::JsonValue& node) {
  std::vector<Expression*> args{BindScalar(*node.document), BindScalar(*node.path)};
  for (const sql::JsonFallback* fallback : {&node.on_empty, &node.on_error}) {
    args.push_back(IntLiteral(static_cast<int64_t>(fallback->kind)));
    args.push_back(fallback->value != nullptr ? BindScalar(*fallback->value) : NullLiteral());
  }
  types::DataType type;
  if (node.has_type) type = ConversionTargetType(node.type, session_, definition_depth_ > 0);
  const FunctionDef* def = functions_.Find("json_value");
  if (def == nullptr) throw MakeError(ErrorCode::kNotSupportedYet, "JSON_VALUE");
  return CallDef(def, std::move(args), &type);
}

}  // namespace sixfold::plan
