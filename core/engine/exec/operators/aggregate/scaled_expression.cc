#include "core/engine/exec/operators/aggregate/scaled_expression.h"

#include <algorithm>

#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/types/error/require_stack.h"
#include "core/engine/types/numeric/decimal.h"

namespace sixfold::exec {
namespace {

/// The largest power of ten that a 64-bit integer holds.
constexpr int kMaxScaleOfUnits = 18;
/// Limits the memory of a set and the time to search it.
constexpr size_t kMaxScaledNodes = 128;

/// Stores the units of a value that is not NULL. Returns false if it has no exact units at `scale`.
inline bool UnitsOfValue(const types::Value& value, int scale, int64_t* units) {
  if (value.kind() == types::ValueKind::kDecimal) {
    const std::optional<int64_t> scaled = value.decimal().ToScaled(scale);
    *units = scaled.value_or(0);
    return scaled && value.decimal().scale() == scale;
  }
  *units = value.int_value();
  return scale == 0 && (value.kind() == types::ValueKind::kInt ||
                        (value.kind() == types::ValueKind::kUint && *units >= 0));
}

bool LoadScaledColumn(const types::Value* values, ScaledColumn* out) {
  const size_t rows = out->units.size();
  const int scale = out->scale;
  int64_t* const units = out->units.data();
  uint8_t* const present = out->present.data();
  for (size_t row = 0; row < rows; ++row) {
    const bool is_null = values[row].is_null();
    int64_t value = 0;
    if (!is_null && !UnitsOfValue(values[row], scale, &value)) return false;
    units[row] = value;
    present[row] = !is_null;
  }
  return true;
}

bool LoadScaledConstant(const types::Value& value, ScaledColumn* out) {
  int64_t units = 0;
  if (value.is_null() || !UnitsOfValue(value, out->scale, &units)) return false;
  std::ranges::fill(out->units, units);
  std::ranges::fill(out->present, 1);
  return true;
}

/// Applies `overflows`, which stores its result and returns true on overflow, to each pair of rows.
template <typename Function>
bool CombineScaled(const ScaledColumn& a, const ScaledColumn& b, ScaledColumn* out,
                   Function overflows) {
  const size_t rows = out->units.size();
  const int64_t *a_units = a.units.data(), *b_units = b.units.data();
  const uint8_t *a_present = a.present.data(), *b_present = b.present.data();
  int64_t* const units = out->units.data();
  uint8_t* const present = out->present.data();
  for (size_t row = 0; row < rows; ++row) {
    int64_t result;
    if (overflows(a_units[row], b_units[row], &result)) return false;
    const uint8_t both = a_present[row] & b_present[row];
    units[row] = both != 0 ? result : 0;
    present[row] = both;
  }
  return true;
}

int64_t ScaleFactor(int places) {
  int64_t factor = 1;
  for (; places > 0; --places) factor *= 10;
  return factor;
}

/// Computes a + sign * b, after converting both to the scale of the result.
bool AddScaledColumns(const ScaledColumn& a, const ScaledColumn& b, int sign, ScaledColumn* out) {
  const int64_t a_factor = ScaleFactor(out->scale - a.scale);
  const int64_t b_factor = sign * ScaleFactor(out->scale - b.scale);
  return CombineScaled(a, b, out, [=](int64_t x, int64_t y, int64_t* sum) {
    return __builtin_mul_overflow(x, a_factor, &x) || __builtin_mul_overflow(y, b_factor, &y) ||
           __builtin_add_overflow(x, y, sum);
  });
}

bool MultiplyScaledColumns(const ScaledColumn& a, const ScaledColumn& b, ScaledColumn* out) {
  return CombineScaled(a, b, out, [](int64_t x, int64_t y, int64_t* product) {
    return __builtin_mul_overflow(x, y, product);
  });
}

}  // namespace

std::optional<size_t> ScaledExpressions::Add(const Expression& expression) {
  for (size_t i = 0; i < nodes_.size(); ++i) {
    // The literals 1.0 and 1.00 are the same expression, but give results of different scales.
    const Expression* known = nodes_[i].expression;
    if (known->type().scale == expression.type().scale && plan::SameExpression(known, &expression))
      return i;
  }
  const size_t size_before = nodes_.size();
  std::optional<Node> node = MakeNode(expression);
  if (!node || nodes_.size() >= kMaxScaledNodes) {
    nodes_.resize(size_before);
    return std::nullopt;
  }
  nodes_.push_back(*std::move(node));
  return nodes_.size() - 1;
}

std::optional<ScaledExpressions::Node> ScaledExpressions::MakeNode(const Expression& expression) {
  const types::DataType& type = expression.type();
  if (!type.IsInteger() && type.id != types::TypeId::kDecimal) return std::nullopt;
  Node node{.expression = &expression};
  const auto* call = dynamic_cast<const FunctionCall*>(&expression);
  if (call == nullptr) {
    node.result.scale = type.IsInteger() ? 0 : type.scale;
    if (node.result.scale > types::Decimal::kMaxScaledPlaces) return std::nullopt;
    if (const auto* column = dynamic_cast<const ColumnExpr*>(&expression))
      return column->depth() == 0 ? std::optional(node) : std::nullopt;
    node.operation = Operation::kConstant;
    const bool is_constant = dynamic_cast<const LiteralExpr*>(&expression) != nullptr ||
                             dynamic_cast<const plan::ParameterExpr*>(&expression) != nullptr;
    return is_constant ? std::optional(node) : std::nullopt;
  }
  const std::string_view name = call->def().name;
  // A negative result of an unsigned type is an error, which only Eval() detects.
  if (type.is_unsigned || (name != "+" && name != "-" && name != "*")) return std::nullopt;
  RequireStack();
  const std::optional<size_t> left = Add(call->arg(0));
  const std::optional<size_t> right = left ? Add(call->arg(1)) : std::nullopt;
  if (!right) return std::nullopt;
  node.left = *left;
  node.right = *right;
  node.operation =
      name == "*" ? Operation::kMultiply : (name == "+" ? Operation::kAdd : Operation::kSubtract);
  const int a = result(*left).scale, b = result(*right).scale;
  node.result.scale = name == "*" ? a + b : std::max(a, b);
  return node.result.scale <= kMaxScaleOfUnits ? std::optional(node) : std::nullopt;
}

void ScaledExpressions::Evaluate(EvalContext& context) {
  for (Node& node : nodes_) {
    node.result.units.resize(context.batch->rows());
    node.result.present.resize(context.batch->rows());
    node.result.is_valid = Compute(&node, context);
  }
}

bool ScaledExpressions::Compute(Node* node, EvalContext& context) const {
  ScaledColumn* const out = &node->result;
  if (node->operation == Operation::kConstant)
    return LoadScaledConstant(node->expression->Eval(context), out);
  if (node->operation == Operation::kColumn) {
    const uint32_t slot = static_cast<const ColumnExpr*>(node->expression)->slot();
    return LoadScaledColumn(context.batch->column(slot), out);
  }
  const ScaledColumn &a = result(node->left), &b = result(node->right);
  if (!a.is_valid || !b.is_valid) return false;
  if (node->operation == Operation::kMultiply) return MultiplyScaledColumns(a, b, out);
  return AddScaledColumns(a, b, node->operation == Operation::kAdd ? 1 : -1, out);
}

}  // namespace sixfold::exec
