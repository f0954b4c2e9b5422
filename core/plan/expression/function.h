// Scalar functions as binding and evaluation see them; core/exec/functions has them.
// A function has one scalar implementation; it evaluates its own arguments, so IF and COALESCE are
// lazy without special cases.
#pragma once

#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "core/plan/expression/expression.h"

namespace sixfold::plan {

struct FunctionDef;
struct PlanMemory;

/// Constant data a call keeps from binding on (a compiled pattern, a parsed JSON path).
struct CallState {
  virtual ~CallState() = default;
};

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
  bool is_constant_;  // cached, because binding asks at every level of a chain of operators
  std::unique_ptr<CallState> state_;
};

/// How the statement wrote the call, for messages.
struct WrittenCall final : CallState {
  explicit WrittenCall(std::string_view written) : text(written) {}
  std::string text;
};

/// What binding a call may ask for.
struct BindContext {
  SessionContext* session = nullptr;
  types::Diagnostics* diagnostics = nullptr;
  /// Set by a function that writes ASCII where its text belongs in a set that is not based on it:
  /// the binder puts a conversion around the call.
  const types::Collation* converted_to = nullptr;
  /// Where to note parameters whose values may not fit; may be null.
  PlanMemory* memory = nullptr;
  /// The call is part of a table's definition, which is kept as written without any SQL mode.
  bool kept = false;
};

struct FunctionDef {
  std::string_view name;  // lower case
  int min_args = 0;
  int max_args = 0;  // -1: any number
  /// Sets the call's result type (and coercibility, state); may throw SqlError.
  void (*bind)(FunctionCall& call, BindContext& context);
  types::Value (*eval)(const FunctionCall& call, EvalContext& context);
  /// False for RAND, UUID, SLEEP, LAST_INSERT_ID(x) …: evaluated for each row.
  bool deterministic = true;
};

/// By lower-case name; null: no such function. Operators are functions too, under their SQL
/// spelling: "+", "-", "*", "/", "div", "%", "unary minus", "=", "<=>", "<>", "<", "<=", ">", ">=",
/// "&", "|", "^", "<<", ">>", "~", "not", "and", "or", "xor", "is null", "is not null", "is true",
/// …, "like", "regexp", "between", "in", "case", "if", "ifnull", "nullif", "coalesce". CASE takes
/// [operand-less] when1, then1, …, [else]; "cast" keeps its target type in the call's type(), set
/// before bind. Syntax of its own arrives so (units are integer literals: the ordinal of
/// sql::IntervalUnit):
///   "date_add", "date_sub" (date, amount, unit); "extract" (unit, value); "timestampdiff" (unit,
///   from, to); "trim" (side: 0 both, 1 leading, 2 trailing; text [, remove]); "weight_string"
///   (value, length or -1, as_binary, bytes of the result or -1); "like" (text, pattern [,
///   escape]); "in" (operand, items …); "between" (operand, low, high): NOT is a call of "not"
///   around; "convert using" (text), "collate" (text), "char" (codes …): with the collation in
///   type(), set before bind (null: none written); "json_value" (document, path, then for ON EMPTY
///   and ON ERROR each the ordinal of sql::JsonFallbackKind and the DEFAULT); "match"
///   (sql::MatchMode, state id, text, columns …); "number text" (text):
///   the number a text begins with, with a warning where there is more; "date text" (text): the
///   number of the date it is.
class FunctionLibrary {
 public:
  virtual ~FunctionLibrary() = default;
  virtual const FunctionDef* Find(std::string_view name) const = 0;
};

}  // namespace sixfold::plan
