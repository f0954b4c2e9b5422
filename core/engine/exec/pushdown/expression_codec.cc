#include "core/engine/exec/pushdown/expression_codec.h"

#include "core/base/work_monitor.h"
#include "core/engine/exec/functions/registry.h"
#include "core/engine/exec/pushdown/pushable_functions.h"
#include "core/engine/exec/pushdown/request_fields.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/physical/table_access.h"

namespace sixfold::exec::pushdown {
namespace {

enum class NodeTag : uint8_t { kColumn, kLiteral, kParameter, kCachedConstant, kCall };

constexpr int kMaxExpressionDepth = 64;
constexpr uint64_t kMaxCoercibility = 6;

/// Documents and geometries are only passed on, so that a request cannot have other bytes parsed as
/// one by declaring a false column type.
bool MayBeOperand(const types::DataType& type) {
  return type.id != types::TypeId::kJson && type.id != types::TypeId::kGeometry;
}

class ExpressionEncoder {
 public:
  ExpressionEncoder(std::string* out, const TableAccess& access,
                    std::span<const Parameter> parameters)
      : out_(out), access_(access), parameters_(parameters) {}

  void Put(const Expression& node, int depth) {
    Require(depth < kMaxExpressionDepth, "an expression is nested too deeply");
    if (const auto* column = dynamic_cast<const ColumnExpr*>(&node)) return PutColumn(*column);
    if (const auto* call = dynamic_cast<const FunctionCall*>(&node)) return PutCall(*call, depth);
    if (const auto* literal = dynamic_cast<const LiteralExpr*>(&node)) {
      PutFixed(out_, NodeTag::kLiteral);
      return PutConstant(node, literal->value(), literal->is_hex());
    }
    if (const auto* parameter = dynamic_cast<const ParameterExpr*>(&node))
      return PutParameter(*parameter);
    const auto* cached = dynamic_cast<const ConstantExpr*>(&node);
    Require(cached != nullptr, "an expression is not supported");
    PutFixed(out_, NodeTag::kCachedConstant);
    Put(*cached->inner(), depth + 1);
  }

 private:
  void PutColumn(const ColumnExpr& column) {
    const uint32_t position = column.slot() - access_.slot_begin;
    Require(column.depth() == 0 && position < access_.columns.size() &&
                access_.columns[position] < access_.table->columns.size(),
            "a column belongs to another table");
    types::DataType stored = access_.table->columns[access_.columns[position]].type;
    stored.nullable |= column.type().nullable;
    Require(MayBeOperand(stored) && AreIdenticalTypes(stored, column.type()),
            "the type of a column is not supported");
    PutFixed(out_, NodeTag::kColumn);
    PutVarint(out_, position);
    PutVarint(out_, stored.nullable);
    PutVarint(out_, column.coercibility());
  }

  void PutConstant(const Expression& node, const types::Value& value, bool is_hex) {
    Require(IsPushableConstant(value, node.type()), "a constant is not supported");
    types::PutType(out_, node.type());
    types::PutValue(out_, value);
    PutVarint(out_, node.coercibility());
    PutVarint(out_, is_hex);
  }

  void PutParameter(const ParameterExpr& parameter) {
    Require(parameter.ordinal() < parameters_.size(), "a parameter has no value");
    PutFixed(out_, NodeTag::kParameter);
    PutConstant(parameter, parameters_[parameter.ordinal()].value, false);
    PutVarint(out_, parameter.example() != nullptr);
  }

  void PutCall(const FunctionCall& call, int depth) {
    Require(IsPushableCall(call) && IsWellFormedType(call.type()), "a function is not supported");
    PutFixed(out_, NodeTag::kCall);
    PutLengthPrefixed(out_, call.def().name);
    types::PutType(out_, call.type());
    PutVarint(out_, call.coercibility());
    PutVarint(out_, call.args().size());
    for (const Expression* argument : call.args()) Put(*argument, depth + 1);
  }

  std::string* const out_;
  const TableAccess& access_;
  const std::span<const Parameter> parameters_;
};

uint8_t TakeCoercibility(ByteReader& in) {
  return static_cast<uint8_t>(TakeNumber(in, kMaxCoercibility));
}

}  // namespace

void PutExpression(std::string* out, const Expression& expression, const TableAccess& access,
                   std::span<const Parameter> parameters) {
  ExpressionEncoder(out, access, parameters).Put(expression, 0);
}

Expression* ExpressionDecoder::TakeNode(ByteReader& in, int depth) {
  CountWork();
  const auto tag = in.Fixed<NodeTag>();
  Require(in.ok() && depth < kMaxExpressionDepth, "an expression is malformed");
  switch (tag) {
    case NodeTag::kColumn:
      return TakeColumn(in);
    case NodeTag::kLiteral:
      return TakeLiteral(in);
    case NodeTag::kParameter:
      return TakeParameter(in);
    case NodeTag::kCachedConstant:
      return TakeCachedConstant(in, depth);
    case NodeTag::kCall:
      return TakeCall(in, depth);
  }
  throw Refusal("an expression is of an unknown kind");
}

Expression* ExpressionDecoder::TakeColumn(ByteReader& in) {
  const auto slot = static_cast<uint32_t>(TakeNumber(in, UINT32_MAX));
  Require(slot < columns_.size() && MayBeOperand(columns_[slot]), "a column is not available");
  types::DataType type = columns_[slot];
  type.nullable |= TakeFlag(in);
  auto* column = arena_.New<ColumnExpr>(nullptr, slot, 0, std::move(type));
  column->Redirect(slot);
  column->set_coercibility(TakeCoercibility(in));
  return column;
}

LiteralExpr* ExpressionDecoder::TakeLiteral(ByteReader& in) {
  types::DataType type = TakeType(in);
  const StatusOr<types::Value> value = types::ReadValue(in, &arena_);
  Require(value.ok() && IsPushableConstant(*value, type), "a constant is malformed");
  auto* literal = arena_.New<LiteralExpr>(*value, std::move(type));
  literal->set_coercibility(TakeCoercibility(in));
  literal->set_hex(TakeFlag(in));
  Require(!literal->is_hex() || value->is_string(), "a hexadecimal literal is not a string");
  return literal;
}

Expression* ExpressionDecoder::TakeParameter(ByteReader& in) {
  const LiteralExpr* const value = TakeLiteral(in);
  auto* parameter =
      arena_.New<ParameterExpr>(static_cast<uint32_t>(parameters_.size()), value->type());
  parameters_.push_back({value->value(), value->type()});
  parameter->set_coercibility(value->coercibility());
  if (TakeFlag(in)) parameter->set_example(value);
  return parameter;
}

Expression* ExpressionDecoder::TakeCachedConstant(ByteReader& in, int depth) {
  Expression* const inner = TakeNode(in, depth + 1);
  Require(inner->IsConstant(), "a cached constant reads a column");
  return arena_.New<ConstantExpr>(inner, constant_count_++, /*warns_each_row=*/false);
}

Expression* ExpressionDecoder::TakeCall(ByteReader& in, int depth) {
  const FunctionDef* const def = BuiltinFunctions().Find(in.LengthPrefixed());
  Require(def != nullptr, "a function is unknown");
  const types::DataType type = TakeType(in);
  const uint8_t coercibility = TakeCoercibility(in);
  std::vector<Expression*> arguments;
  for (uint64_t left = TakeNumber(in, in.remaining()); left > 0; --left)
    arguments.push_back(TakeNode(in, depth + 1));
  auto* call = arena_.New<FunctionCall>(def, std::move(arguments));
  if (def->name == "cast") call->set_type(type);
  Require(IsPushableCall(*call), "a function is not supported");
  BindContext context{&environment_, &environment_.diagnostics()};
  def->bind(*call, context);
  Require(context.converted_to == nullptr && AreIdenticalTypes(call->type(), type) &&
              call->coercibility() == coercibility,
          "a call has another result type than on the instance");
  return call;
}

}  // namespace sixfold::exec::pushdown
