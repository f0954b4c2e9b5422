// Defines what the optimizer needs besides the bound query block (one SELECT) that it plans: the
// session, the memory of the plan, and a way to create expressions when it rewrites conditions.
//
// The binder implements this interface, so the new expressions get their types by the same rules as
// those that the statement contains. A context lives while one statement is being planned, and one
// thread uses it. The expressions that it returns are owned by memory().
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/engine/plan/advice/plan_advisor.h"
#include "core/engine/plan/expression/expression.h"
#include "core/engine/plan/known_parameters.h"
#include "core/engine/plan/query/block.h"
#include "core/engine/plan/query/plan_memory.h"

namespace sixfold::plan {

class FunctionLibrary;
class SessionContext;
struct FunctionDef;

/// Gives the optimizer access to the statement that is being planned.
class OptimizerContext {
 public:
  virtual ~OptimizerContext() = default;

  virtual SessionContext& session() = 0;
  virtual const FunctionLibrary& functions() const = 0;
  virtual PlanMemory& memory() = 0;
  /// Returns the arena of memory().
  virtual Arena* arena() = 0;
  /// Returns the object that counts the rows of index ranges, or null if they must be estimated.
  virtual const RangeCounter* range_counter() const = 0;
  /// Returns the corrections that earlier executions of the statement call for, or null.
  virtual const Corrections* corrections() const = 0;
  /// Returns true if the plan is for EXPLAIN, which shows estimates that no decision needs.
  virtual bool is_explained() const = 0;

  /// Returns the nesting level of the query block for which expressions are being created.
  virtual uint32_t level() const = 0;
  /// Sets that level. A caller that changes it for another block restores it afterwards.
  virtual void set_level(uint32_t level) = 0;

  /// Returns a new reference to column `ordinal` of `table`, and adds it to the table's references.
  /// The table's block must not be nested more deeply than level().
  virtual Expression* NewColumn(TableRef* table, uint32_t ordinal) = 0;
  /// Returns the expression that computes the generated column `ordinal` of `table`, a base table
  /// of `block`. The expression is only for comparing with others and must never be evaluated,
  /// because its columns are not added to the table's references.
  virtual Expression* GeneratedColumnPattern(QueryBlock* block, TableRef* table,
                                             uint32_t ordinal) = 0;
  /// Returns an integer literal.
  virtual Expression* IntLiteral(int64_t value) = 0;
  /// Returns a utf8mb4 string literal, whatever the character set of the connection is.
  virtual Expression* Utf8StringLiteral(std::string_view text) = 0;
  /// Returns a call of the built-in function or operator with this lowercase name. Throws
  /// ER_NOT_SUPPORTED_YET (1235) if there is none, and otherwise the errors of CallDef().
  virtual Expression* Call(std::string_view function, std::vector<Expression*> args) = 0;
  /// Returns a call of `def`. `type` presets the result type for functions such as CAST, and may be
  /// null. Throws SqlError if the function does not accept the arguments.
  virtual Expression* CallDef(const FunctionDef* def, std::vector<Expression*> args,
                              const types::DataType* type = nullptr) = 0;
  /// Returns the AND of the conjuncts, or null if there are none.
  virtual Expression* Conjunction(const std::vector<Expression*>& conjuncts) = 0;
};

}  // namespace sixfold::plan
