// Calls: functions by name, forms with syntax of their own, aggregates and windows.
#include "core/plan/bind/binder.h"
#include "core/plan/bind/type_syntax.h"
#include "core/plan/expression/aggregate_types.h"
#include "core/plan/expression/function.h"
#include "core/plan/expression/nodes.h"
#include "core/plan/expression/stored_call.h"
#include "core/plan/session_context.h"
#include "core/sql/ast_expression.h"
#include "core/types/collation.h"
#include "core/types/names.h"
#include "core/types/raise.h"
#include "core/types/result_type.h"
#include "core/types/sql_mode.h"

namespace sixfold::plan {

AggregateKind AggregateKindOf(sql::AggregateFunction function, bool star) {
  using F = sql::AggregateFunction;
  switch (function) {
    case F::kCount:
      return star ? AggregateKind::kCountStar : AggregateKind::kCount;
    case F::kSum:
      return AggregateKind::kSum;
    case F::kAvg:
      return AggregateKind::kAvg;
    case F::kMin:
      return AggregateKind::kMin;
    case F::kMax:
      return AggregateKind::kMax;
    case F::kBitAnd:
      return AggregateKind::kBitAnd;
    case F::kBitOr:
      return AggregateKind::kBitOr;
    case F::kBitXor:
      return AggregateKind::kBitXor;
    case F::kStdPop:
      return AggregateKind::kStdPop;
    case F::kStdSamp:
      return AggregateKind::kStdSamp;
    case F::kVarPop:
      return AggregateKind::kVarPop;
    case F::kVarSamp:
      return AggregateKind::kVarSamp;
    case F::kGroupConcat:
      return AggregateKind::kGroupConcat;
    case F::kJsonArrayAgg:
      return AggregateKind::kJsonArrayAgg;
    case F::kJsonObjectAgg:
      return AggregateKind::kJsonObjectAgg;
    case F::kStCollect:
      return AggregateKind::kCollect;
    case F::kAnyValue:
      return AggregateKind::kFirst;
    case F::kGrouping:
      return AggregateKind::kGrouping;
    default:
      Raise(kErNotSupported, "this window function");
  }
}

namespace {

const types::Collation& CollationOrRaise(std::string_view name) {
  const types::Collation* collation = types::FindCollation(name);
  if (collation == nullptr) Raise(kErUnknownCollation, std::string(name));
  return *collation;
}

const types::Collation& CharsetDefaultOrRaise(std::string_view name) {
  const types::Charset* charset = types::FindCharset(name);
  if (charset == nullptr) Raise(kErUnknownCharset, std::string(name));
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

}  // namespace

Expression* Binder::BindFunction(const sql::FunctionCall& call) {
  const FunctionDef* def = call.schema.empty() ? functions_.Find(call.name) : nullptr;
  if (def == nullptr) {
    if (Expression* stored = BindStoredFunction(call)) return stored;
    if (!call.schema.empty()) {
      Raise(kErFunctionMissing, "FUNCTION",
            std::string(call.schema) + "." + std::string(call.written_name));
    }
    Raise(kErFunctionMissing, "FUNCTION",
          std::string(session_function_schema()) + "." + std::string(call.written_name));
  }
  if (call.names_arguments) Raise(kErNamedArguments, std::string(call.name));
  CheckArgumentCount(*def, call.arguments.size(), call.written_name);
  std::vector<Expression*> args;
  for (const sql::Expression* argument : call.arguments) args.push_back(BindScalar(*argument));
  if (!call.using_charset.empty()) {
    const types::DataType type = TypeWithCollation(&CharsetDefaultOrRaise(call.using_charset));
    return CallDef(def, std::move(args), &type);
  }
  return CallDef(def, std::move(args));
}

Expression* Binder::BindStoredFunction(const sql::FunctionCall& call) {
  StoredPrograms* programs = session_.stored_programs();
  if (programs == nullptr) return nullptr;
  // A view means the functions of its own database, whichever is its reader's.
  const std::string_view schema =
      call.schema.empty() && InView() ? std::string_view(inner_view_->schema) : call.schema;
  std::shared_ptr<StoredFunction> function;
  const bool has_definer = definer_view_ != nullptr && definer_view_->version != 0;
  RunAsDefinerOf(has_definer ? definer_view_.get() : nullptr, session_,
                 [&] { function = programs->FindFunction(schema, call.written_name); });
  if (function == nullptr) return nullptr;
  if (call.names_arguments) {
    Raise(kErNamedStoredArguments, function->schema + "." + function->name);
  }
  function->called_as = !InView() && call.span.end <= text_.size()
                            ? text_.substr(call.span.begin, call.span.end - call.span.begin)
                            : call.written_name;
  if (function->parameters.size() != call.arguments.size()) {
    Raise(kErProgramArguments, "FUNCTION", function->schema + "." + function->name,
          function->parameters.size(), call.arguments.size());
  }
  std::vector<Expression*> args;
  for (const sql::Expression* argument : call.arguments) {
    args.push_back(CacheConstant(BindScalar(*argument)));
  }
  memory_.used_functions.push_back({function->schema, function->name, function->version});
  memory_.session_only = true;  // another account may not be allowed to execute it
  for (OpenQuery& open : open_queries_) open.query->volatile_result = true;
  auto* bound = arena()->New<StoredCallExpr>(std::move(function), std::move(args));
  bound->set_coercibility(bound->type().collation != nullptr ? 4 : 5);
  return bound;
}

Expression* Binder::BindAggregate(const sql::AggregateCall& call) {
  if (call.over != nullptr) return BindWindow(call);
  if (call.function == sql::AggregateFunction::kAnyValue) return BindAnyValue(call);
  const bool allowed = clause_ == Clause::kSelect || clause_ == Clause::kHaving ||
                       clause_ == Clause::kOrderBy || clause_ == Clause::kWindow;
  const bool nested = inside_aggregate_ && call.function != sql::AggregateFunction::kGrouping;
  if (nested && binding_alias_ > 0) Raise(kErInvalidGroupFunc);
  const sql::QuerySpecification* select = scope_->specification;
  if (call.function == sql::AggregateFunction::kGrouping && select != nullptr &&
      !select->with_rollup)
    Raise(kErInvalidGroupFunc);

  Aggregate aggregate;
  aggregate.kind = AggregateKindOf(call.function, call.star);
  aggregate.distinct = call.distinct;
  aggregate.separator = std::string(call.separator);
  const bool was_inside = std::exchange(inside_aggregate_, true);
  const uint32_t outer_results = outer_results_;
  // References made while binding tell which block the aggregate belongs to.
  std::vector<ColumnExpr*> columns;
  for (const sql::Expression* argument : call.arguments)
    aggregate.args.push_back(BindScalar(*argument));
  for (const sql::OrderItem& item : call.order_by) {
    if (const auto* literal = sql::TryAs<sql::Literal>(item.expression);
        literal != nullptr && literal->type == sql::LiteralType::kInteger) {
      if (literal->integer == 0 || literal->integer > aggregate.args.size()) {
        Raise(kErBadField, std::to_string(literal->integer), "order clause");
      }
      aggregate.order_by.push_back(
          {BindScalar(*call.arguments[literal->integer - 1]), item.descending});
      continue;
    }
    aggregate.order_by.push_back({BindScalar(*item.expression), item.descending});
  }
  inside_aggregate_ = was_inside;

  PrepareArguments(&aggregate);
  uint32_t depth_min = UINT32_MAX;
  for (Expression* arg : aggregate.args) {
    WalkExpression(arg, [&](Expression* node) {
      if (auto* column = dynamic_cast<ColumnExpr*>(node)) {
        depth_min = std::min(depth_min, column->depth());
        columns.push_back(column);
      }
    });
  }
  // Aggregates over outer columns only belong to the outer query.
  const bool stays = outer_results_ != outer_results;
  uint32_t up = depth_min == UINT32_MAX || stays ? 0 : depth_min;
  Scope* owner = scope_;
  uint32_t owner_level = level_;
  for (uint32_t i = 0; i < up && owner != nullptr; i++) {
    do owner = owner->parent;
    while (owner != nullptr && owner->block->level >= owner_level);
    if (owner != nullptr) owner_level = owner->block->level;
  }
  if (up > 0 && (owner == nullptr || !owner->block->aggregates_allowed)) {
    if ((session_.sql_mode() & types::kSqlModeAnsi) != 0) Raise(kErInvalidGroupFunc);
    up = 0;
    owner = scope_;
  }
  if (depth_min == UINT32_MAX && !allowed && !stays) {
    // COUNT(*) in a WHERE: of the nearest query around that can have aggregates.
    while (owner != nullptr && (owner->block == scope_->block || !owner->block->aggregates_allowed))
      owner = owner->parent;
    if (owner != nullptr) up = level_ - owner->block->level;
  }
  if (owner == nullptr || owner->block == nullptr || (up == 0 && (!allowed || nested)))
    Raise(kErInvalidGroupFunc);
  if (nested) outer_results_++;
  if (up > 0) MoveReferences(columns, up, owner->block->level);
  aggregate.type = AggregateType(aggregate.kind, aggregate.args, session_);
  QueryBlock* block = owner->block;
  uint32_t index = 0;
  for (; index < block->aggregates.size(); index++) {
    if (SameAggregate(block->aggregates[index], aggregate)) break;
  }
  if (index == block->aggregates.size()) block->aggregates.push_back(std::move(aggregate));
  Aggregate& kept = block->aggregates[index];
  auto* slot = arena()->New<SlotExpr>(index, up, kept.type);
  slot->set_coercibility(kept.type.collation != nullptr ? 2 : 5);
  kept.references.push_back(slot);
  if (up > 0) {
    for (OpenQuery& open : open_queries_) {
      if (open.level > block->level)
        open.query->outer_references.push_back({nullptr, slot, block->level});
    }
  }
  return slot;
}

/// No aggregate: its argument, for which ONLY_FULL_GROUP_BY asks nothing.
Expression* Binder::BindAnyValue(const sql::AggregateCall& call) {
  if (call.arguments.size() != 1) Raise(kErWrongParamCount, "ANY_VALUE");
  const bool trusted = std::exchange(trusted_, true);
  Expression* value = BindScalar(*call.arguments[0]);
  trusted_ = trusted;
  if (scope_ != nullptr && scope_->block != nullptr) scope_->block->any_values.push_back(value);
  return value;
}

/// Brings the arguments into the form the accumulators take: text for GROUP_CONCAT, numbers for
/// sums.
void Binder::PrepareArguments(Aggregate* aggregate) {
  auto is_number = [](const types::DataType& type) {
    return type.IsNumeric() || type.id == types::TypeId::kNull;
  };
  types::DataType number;
  switch (aggregate->kind) {
    case AggregateKind::kGroupConcat:
      aggregate->args = {Call("concat", aggregate->args)};
      return;
    case AggregateKind::kBitAnd:
    case AggregateKind::kBitOr:
    case AggregateKind::kBitXor:
      if (aggregate->args[0]->type().IsInteger() || IsByteString(aggregate->args[0]->type()))
        return;
      // The bit operators read their operands as these do.
      aggregate->args[0] = Call("|", {aggregate->args[0], IntLiteral(0)});
      return;
    case AggregateKind::kSum:
    case AggregateKind::kAvg:
    case AggregateKind::kStdPop:
    case AggregateKind::kStdSamp:
    case AggregateKind::kVarPop:
    case AggregateKind::kVarSamp: {
      const types::DataType& type = aggregate->args[0]->type();
      if (is_number(type)) return;
      if (aggregate->distinct && type.IsString()) {
        aggregate->args[0] = Call("quiet number", aggregate->args);
        return;
      }
      number.id = types::TypeId::kDouble;
      number.scale = 31;
      if (type.id == types::TypeId::kBit) {
        number = {};
        number.id = types::TypeId::kBigInt;
        number.is_unsigned = true;
        number.length = type.length;
      } else if (type.IsTemporal()) {
        number = {};
        number.id = types::TypeId::kDecimal;
        number.precision = static_cast<uint8_t>(types::IntegerDigitsOf(type) + type.scale);
        number.scale = type.scale;
      }
      break;
    }
    default:
      return;
  }
  aggregate->args[0] = CastTo(aggregate->args[0], number);
}

/// The arguments of an aggregate that belongs `up` queries further out are read there.
void Binder::MoveReferences(const std::vector<ColumnExpr*>& columns, uint32_t up,
                            uint32_t owner_level) {
  for (ColumnExpr* column : columns) {
    column->set_depth(column->depth() - up);
    for (OpenQuery& open : open_queries_) {
      if (open.level <= owner_level) continue;
      std::erase_if(open.query->outer_references,
                    [&](const OuterReference& r) { return r.column == column; });
    }
  }
}

Expression* Binder::BindCast(const sql::Cast& cast) {
  const types::DataType type = CastType(cast.type, session_);
  const FunctionDef* def = functions_.Find("cast");
  if (def == nullptr) Raise(kErNotSupported, "CAST");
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
  if (def == nullptr) Raise(kErNotSupported, "CONVERT USING");
  return CallDef(def, {BindScalar(*convert.operand)}, &type);
}

Expression* Binder::BindCollate(const sql::Collate& collate) {
  const types::DataType type = TypeWithCollation(&CollationOrRaise(collate.collation));
  const FunctionDef* def = functions_.Find("collate");
  if (def == nullptr) Raise(kErNotSupported, "COLLATE");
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
  if (node.column == nullptr) Raise(kErSyntax, "DEFAULT");
  Expression* bound = Unpadded(BindColumn(*node.column));
  auto* column = dynamic_cast<ColumnExpr*>(bound);
  catalog::TablePtr table =
      column != nullptr && column->table() != nullptr ? column->table()->table : nullptr;
  if (table == nullptr) Raise(kErNoDefault, std::string(node.column->column));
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
  if (node.has_type) type = CastType(node.type, session_);
  const FunctionDef* def = functions_.Find("json_value");
  if (def == nullptr) Raise(kErNotSupported, "JSON_VALUE");
  return CallDef(def, std::move(args), &type);
}

}  // namespace sixfold::plan
