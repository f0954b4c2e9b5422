// Defines the interface to built-in scalar functions, which are implemented in
// core/engine/exec/functions.
//
// Each function has one implementation, which works on one row. It evaluates its own arguments, so
// IF and COALESCE can skip arguments without special support.
#pragma once

#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "core/engine/plan/expression/expression.h"

namespace sixfold::catalog {
struct ViewDef;
}

namespace sixfold::plan {

struct FunctionDef;
struct PlanMemory;

/// The base class for constant data that a call prepares during binding, such as a compiled pattern
/// or a parsed JSON path.
struct CallState {
  virtual ~CallState() = default;
};

/// A call of a built-in function or operator.
class FunctionCall final : public Expression {
 public:
  FunctionCall(const FunctionDef* def, std::vector<Expression*> args);

  types::Value Eval(EvalContext& context) const override;
  bool IsConstant() const override { return is_constant_; }
  void ForEachChild(const ChildVisitor& visit) override;

  const FunctionDef& def() const { return *def_; }
  std::span<Expression* const> args() const { return args_; }
  Expression& arg(size_t i) const { return *args_[i]; }
  types::Value EvalArg(size_t i, EvalContext& context) const { return args_[i]->Eval(context); }
  const CallState* state() const { return state_.get(); }
  void set_state(std::unique_ptr<CallState> state) { state_ = std::move(state); }

 private:
  bool ComputeIsConstant() const;

  const FunctionDef* def_;
  std::vector<Expression*> args_;
  bool is_constant_;  // Cached, because binding queries it at every level of an operator chain.
  std::unique_ptr<CallState> state_;
};

/// The source text of a call, for use in messages.
struct WrittenCall final : CallState {
  explicit WrittenCall(std::string_view written) : text(written) {}
  std::string text;
};

/// Names the view whose definer must have the privileges for a call with external effects.
struct CallingView final : CallState {
  explicit CallingView(std::shared_ptr<const catalog::ViewDef> caller) : view(std::move(caller)) {}
  std::shared_ptr<const catalog::ViewDef> view;
};

/// The inputs and outputs of FunctionDef::bind.
struct BindContext {
  ExecutionEnvironment* environment = nullptr;
  types::Diagnostics* diagnostics = nullptr;
  /// Set by a function that produces ASCII although its result must be in a character set that is
  /// not based on ASCII. The binder then wraps the call in a conversion to this collation.
  const types::Collation* converted_to = nullptr;
  /// The plan in which to record parameters whose values may not be convertible. May be null.
  PlanMemory* memory = nullptr;
  /// True if the call is part of a table definition, which is stored independently of the SQL mode.
  bool in_table_definition = false;
};

/// The definition of a built-in function or operator.
struct FunctionDef {
  std::string_view name;  // In lowercase.
  int min_args = 0;
  int max_args = 0;  // -1 if there is no limit.
  /// Sets the result type of the call, and optionally its coercibility and state. May throw
  /// SqlError.
  void (*bind)(FunctionCall& call, BindContext& context);
  types::Value (*eval)(const FunctionCall& call, EvalContext& context);
  /// False for functions that must be evaluated for each row, such as RAND, UUID, SLEEP and
  /// LAST_INSERT_ID(x).
  bool deterministic = true;
  /// True for functions that act outside the database, such as lambda_sync. A plan must not
  /// evaluate such a call twice for one row, and always runs in a transaction.
  bool has_external_effects = false;
};

/// The registry of built-in functions.
///
/// Operators are functions too, and are named by their SQL spelling: "+", "-", "*", "/", "div",
/// "%", "unary minus", "=", "<=>", "<>", "<", "<=", ">", ">=", "&", "|", "^", "<<", ">>", "~",
/// "not", "and", "or", "xor", "is null", "is not null", "is true", "regexp" and so on. NOT LIKE,
/// NOT IN and NOT BETWEEN are wrapped in a call of "not".
///
/// Functions with a special syntax take the following arguments. A unit is an integer literal that
/// holds the ordinal of an sql::IntervalUnit.
///
///   "case"                  when1, then1, ... [, else]; an operand is folded into each WHEN
///   "like"                  text, pattern [, escape]
///   "in"                    operand, items...
///   "between"               operand, low, high
///   "date_add", "date_sub"  date, amount, unit
///   "extract"               unit, value
///   "timestampdiff"         unit, from, to
///   "trim"                  side (0 both, 1 leading, 2 trailing), text [, remove]
///   "weight_string"         value, length or -1, as_binary, result bytes or -1
///   "cast"                  value
///   "convert using"         text
///   "collate"               text
///   "char"                  codes...
///   "json_value"            document, path, and then for ON EMPTY and for ON ERROR the
///                           ordinal of an sql::JsonFallbackKind and the DEFAULT value
///   "match"                 sql::MatchMode, state ID, text, columns...
///
/// Before FunctionDef::bind runs, the call's type() holds the target type of "cast", and the
/// collation of "convert using", "collate" and "char" (null if none was specified).
///
/// The binder also inserts internal functions. "number text" (text) yields the number at the start
/// of a string, and warns if other characters follow. "date text" (text) yields a date as a number.
class FunctionLibrary {
 public:
  virtual ~FunctionLibrary() = default;
  /// Returns the function with this lowercase name, or null if there is none.
  virtual const FunctionDef* Find(std::string_view name) const = 0;
};

}  // namespace sixfold::plan
