// Subqueries inside expressions: scalar, EXISTS, IN, ANY/ALL. How they are run is the
// SubqueryRunner's business, which core/exec implements.
#pragma once

#include <vector>

#include "core/plan/expression/execution.h"
#include "core/plan/expression/expression.h"

namespace sixfold::plan {

struct BoundQuery;
struct PlanNode;

enum class SubqueryKind : uint8_t { kScalar, kExists, kIn, kQuantified };

class SubqueryExpr;

/// Results are kept in the context's execution, by the node's state id.
class SubqueryRunner {
 public:
  virtual ~SubqueryRunner() = default;
  virtual types::Value Eval(const SubqueryExpr& node, EvalContext& context) = 0;
};

/// A correlated subquery for all outer rows at once (bind/batch_subquery.cc): its rows are [result,
/// keys…], one for each set of keys.
struct SubqueryBatch {
  BoundQuery* query = nullptr;         // null: there is no such way
  std::vector<Expression*> keys;       // of the outer row
  std::vector<types::DataType> types;  // both sides are converted to them
};

/// The subquery of IN for one set of operands (bind/subquery_probe.cc). Among its rows are all that
/// are equal to them, NULL to NULL as well.
struct SubqueryProbe {
  const PlanNode* root = nullptr;  // null: there is no such way
  double cost = 0;                 // of one run
};

class SubqueryExpr final : public Expression {
 public:
  SubqueryExpr(SubqueryKind kind, BoundQuery* query, types::DataType type, uint32_t state_id)
      : Expression(std::move(type)), kind_(kind), query_(query), state_id_(state_id) {}

  types::Value Eval(EvalContext& context) const override;
  /// The same for every row of an execution where nothing outside is referred to.
  bool IsConstant() const override;
  void ForEachChild(const ChildVisitor& visit) override {
    for (Expression*& item : left_) visit(item);
    for (Expression*& key : batch_.keys) visit(key);
  }

  SubqueryKind kind() const { return kind_; }
  BoundQuery& query() const { return *query_; }
  const std::vector<Expression*>& left() const { return left_; }

  /// IN and ANY/ALL: the operands left of it, and for each the expression comparing it (SlotExpr 0…
  /// of the subquery's row against `left` evaluated in the outer row).
  void set_left(std::vector<Expression*> left) { left_ = std::move(left); }
  /// compares[i](left value in slot 0, subquery's value in slot 1) with the operator wanted.
  void set_compares(std::vector<Expression*> compares) { compares_ = std::move(compares); }
  void set_hashable(bool hashable) { hashable_ = hashable; }
  void set_all(bool all) { all_ = all; }
  void set_batch(SubqueryBatch batch) { batch_ = std::move(batch); }
  const SubqueryBatch& batch() const { return batch_; }
  void set_probe(SubqueryProbe probe) { probe_ = probe; }
  const SubqueryProbe& probe() const { return probe_; }
  /// It is a condition by itself, to which NULL is as good as false.
  void set_filters() { filters_ = true; }
  bool filters() const { return filters_; }
  /// A row subquery's column beside the first one: (a, b) = (SELECT …) takes them apart.
  void set_column(uint32_t column) {
    column_ = column;
    is_part_ = true;
  }
  const std::vector<Expression*>& compares() const { return compares_; }
  bool hashable() const { return hashable_; }
  bool all() const { return all_; }
  uint32_t column() const { return column_; }
  uint32_t state_id() const { return state_id_; }
  /// A subquery of several columns that was not taken apart yet.
  bool is_row() const;
  /// SELECT of an expression and nothing else: MySQL takes it for that expression.
  bool GivesItem() const;

 private:
  SubqueryKind kind_;
  BoundQuery* query_;
  uint32_t state_id_;
  uint32_t column_ = 0;
  bool is_part_ = false;  // one column of a row subquery
  bool hashable_ = false;
  bool all_ = false;
  bool filters_ = false;
  std::vector<Expression*> left_;
  std::vector<Expression*> compares_;
  SubqueryBatch batch_;
  SubqueryProbe probe_;
};

}  // namespace sixfold::plan
