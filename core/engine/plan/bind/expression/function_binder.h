// Binds function calls, including functions that have a special syntax, such as CAST and TRIM.
#pragma once

#include <memory>

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class CallBuilder;
class ExpressionBinder;
class LiteralBuilder;
struct StoredFunction;

class FunctionBinder {
 public:
  FunctionBinder(BindState& state, LiteralBuilder& literals, CallBuilder& calls,
                 ExpressionBinder& expressions);

  /// Binds a call of a built-in or stored function. Throws ER_SP_DOES_NOT_EXIST (1305) if there is
  /// no such function.
  Expression* BindFunction(const sql::FunctionCall& call);
  /// Bind the functions that have a special syntax, at the current position.
  Expression* BindCast(const sql::Cast& cast);
  Expression* BindConvertUsing(const sql::ConvertUsing& convert);
  Expression* BindExtract(const sql::Extract& extract);
  Expression* BindCollate(const sql::Collate& collate);
  Expression* BindTrim(const sql::Trim& trim);
  Expression* BindDateArithmetic(const sql::DateArithmetic& arithmetic);
  Expression* BindTimestampDiff(const sql::TimestampDiff& diff);
  Expression* BindWeightString(const sql::WeightString& node);
  Expression* BindMatch(const sql::MatchAgainst& match);
  Expression* BindJsonValue(const sql::JsonValue& node);

 private:
  Expression* BindStoredFunction(const sql::FunctionCall& call);     // Null if it does not exist.
  Expression* BindSentimentFunction(const sql::FunctionCall& call);  // Null for other functions.
  Expression* BindStoredCall(std::shared_ptr<StoredFunction> function,
                             const sql::FunctionCall& call);

  BindState& state_;
  LiteralBuilder& literals_;
  CallBuilder& calls_;
  ExpressionBinder& expressions_;
};

}  // namespace sixfold::plan
