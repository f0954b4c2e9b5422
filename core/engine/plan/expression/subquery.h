// Defines the expressions for scalar, EXISTS, IN, ANY and ALL subqueries. A SubqueryRunner, which
// core/engine/exec implements, decides how to execute them.
#pragma once

#include <vector>

#include "core/engine/plan/expression/execution.h"
#include "core/engine/plan/expression/expression.h"

namespace sixfold::plan {

struct BoundQuery;
struct PlanNode;

enum class SubqueryKind : uint8_t { kScalar, kExists, kIn, kQuantified };

class SubqueryExpr;

/// Evaluates subqueries. It caches results in the context's Execution under the node's state ID.
class SubqueryRunner {
 public:
  virtual ~SubqueryRunner() = default;
  virtual types::Value Eval(const SubqueryExpr& node, EvalContext& context) = 0;
};

/// The decorrelated form of a subquery, which computes its result for all outer rows at once (see
/// bind/subquery/decorrelator.cc). It returns one row [result, keys...] for each distinct key.
struct SubqueryBatch {
  BoundQuery* query = nullptr;         // Null if the subquery cannot be decorrelated.
  std::vector<Expression*> keys;       // The key expressions over the outer row.
  std::vector<types::DataType> types;  // The types to which both sides are converted.
};

/// A plan that runs an IN subquery for one set of left operands (see
/// bind/subquery/probe_planner.cc). Its result includes every row that equals the operands, where
/// NULL equals NULL, and may include other rows.
struct SubqueryProbe {
  const PlanNode* root = nullptr;  // Null if there is no probe plan.
  double cost = 0;                 // The cost of one probe.
};

/// An expression that evaluates a subquery.
class SubqueryExpr final : public Expression {
 public:
  SubqueryExpr(SubqueryKind kind, BoundQuery* query, types::DataType type, uint32_t state_id)
      : Expression(std::move(type)), kind_(kind), query_(query), state_id_(state_id) {}

  types::Value Eval(EvalContext& context) const override;
  /// Returns true if the subquery is uncorrelated and deterministic, and its operands are constant.
  bool IsConstant() const override;
  void ForEachChild(const ChildVisitor& visit) override {
    for (Expression*& item : left_) visit(item);
    for (Expression*& key : batch_.keys) visit(key);
  }

  /// Returns true if the result must be computed again for each row of the enclosing query, even if
  /// the outer values are the same. As in MySQL, a stored function does not require that in an
  /// uncorrelated subquery, unless the subquery is a single expression.
  bool RunsForEachRow() const;

  SubqueryKind kind() const { return kind_; }
  BoundQuery& query() const { return *query_; }
  const std::vector<Expression*>& left() const { return left_; }

  /// Sets the left operands of IN, ANY or ALL, which are evaluated on the outer row.
  void set_left(std::vector<Expression*> left) { left_ = std::move(left); }
  /// Sets one comparison for each left operand. Each is evaluated on a row of two values: the
  /// operand in slot 0 and the subquery's value in slot 1.
  void set_compares(std::vector<Expression*> compares) { compares_ = std::move(compares); }
  /// Records whether the operands can be compared with the subquery's values through a hash table.
  void set_hashable(bool hashable) { hashable_ = hashable; }
  /// Selects ALL rather than ANY for a quantified comparison.
  void set_all(bool all) { all_ = all; }
  void set_batch(SubqueryBatch batch) { batch_ = std::move(batch); }
  const SubqueryBatch& batch() const { return batch_; }
  void set_probe(SubqueryProbe probe) { probe_ = probe; }
  const SubqueryProbe& probe() const { return probe_; }
  /// Records that the subquery is an entire conjunct of a condition such as WHERE, where a result
  /// of NULL has the same effect as false.
  void set_filters() { filters_ = true; }
  bool filters() const { return filters_; }
  /// Selects one column of a row subquery. A comparison such as (a, b) = (SELECT ...) is decomposed
  /// into one node for each column.
  void set_column(uint32_t column) {
    column_ = column;
    is_part_ = true;
  }
  const std::vector<Expression*>& compares() const { return compares_; }
  bool hashable() const { return hashable_; }
  bool all() const { return all_; }
  uint32_t column() const { return column_; }
  uint32_t state_id() const { return state_id_; }
  /// Returns true for a scalar subquery with several columns that has not been decomposed yet.
  bool is_row() const;
  /// Returns true if the subquery is a SELECT without tables, conditions, grouping, windows or
  /// LIMIT. MySQL treats such a subquery as the expression that it selects.
  bool IsSingleExpression() const;

 private:
  SubqueryKind kind_;
  BoundQuery* query_;
  uint32_t state_id_;
  uint32_t column_ = 0;
  bool is_part_ = false;  // True if this is one column of a row subquery.
  bool hashable_ = false;
  bool all_ = false;
  bool filters_ = false;
  std::vector<Expression*> left_;
  std::vector<Expression*> compares_;
  SubqueryBatch batch_;
  SubqueryProbe probe_;
};

}  // namespace sixfold::plan
