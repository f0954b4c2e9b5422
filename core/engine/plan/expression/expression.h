// Defines Expression, the base class of bound expressions. The binder creates them from syntax
// trees, and cursors evaluate them. They are immutable after planning and can be shared between
// executions, because everything that varies is in the EvalContext.
#pragma once

#include <cstdint>
#include <functional>
#include <span>

#include "core/engine/plan/execution_environment.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/value.h"

namespace sixfold {
class Arena;
}
namespace sixfold::types {
class Diagnostics;
class RowBatch;
}  // namespace sixfold::types

namespace sixfold::plan {

class Execution;  // See core/engine/plan/expression/execution.h.

/// The inputs for evaluating an expression on one row.
struct EvalContext {
  ExecutionEnvironment* environment = nullptr;
  types::Diagnostics* diagnostics = nullptr;
  Arena* arena = nullptr;  // Holds results at least until the current batch is done.
  const types::RowBatch* batch = nullptr;  // The current row is row `row` of this batch.
  uint32_t row = 0;
  /// The current row of the enclosing query block, for correlated subqueries.
  const EvalContext* outer = nullptr;
  Execution* execution = nullptr;

  /// Return the wider interfaces of the environment. Throw SessionRequired if it lacks them.
  InstanceEnvironment& instance() const { return environment->AsInstance(); }
  SessionContext& session() const { return environment->AsSession(); }
};

/// A typed expression whose names have been resolved.
class Expression {
 public:
  explicit Expression(types::DataType type) : type_(std::move(type)) {}
  virtual ~Expression() = default;
  /// Returns the value for the current row of `context`. Throws SqlError if the evaluation fails.
  virtual types::Value Eval(EvalContext& context) const = 0;
  /// Returns true if the value is the same for every row of an execution, as it is for literals,
  /// parameters and deterministic functions of those.
  virtual bool IsConstant() const { return false; }
  using ChildVisitor = std::function<void(Expression*&)>;
  /// Calls `visit` for each operand. The visitor may replace an operand, but only during planning.
  virtual void ForEachChild(const ChildVisitor& visit) {}

  const types::DataType& type() const { return type_; }
  /// Returns MySQL's collation coercibility, from 0 (explicit COLLATE) to 6 (NULL).
  uint8_t coercibility() const { return coercibility_; }
  void set_type(types::DataType type) { type_ = std::move(type); }
  void set_coercibility(uint8_t value) { coercibility_ = value; }

 private:
  types::DataType type_;
  uint8_t coercibility_ = 4;
};

}  // namespace sixfold::plan
