// Creates function calls for every kind of syntax. Constant arguments are evaluated once per
// execution, and raise their warnings as often as they do in MySQL.
#pragma once

#include <string_view>
#include <vector>

#include "core/engine/plan/bind/call/literal_builder.h"
#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

struct FunctionDef;

/// Throws ER_WRONG_PARAMCOUNT_TO_NATIVE_FCT (1582) if `def` does not accept `count` arguments.
void CheckArgumentCount(const FunctionDef& def, size_t count, std::string_view written_name);
/// Returns the expression without the padding call that PAD_CHAR_TO_FULL_LENGTH adds, if any.
Expression* Unpadded(Expression* expression);
const Expression* Unpadded(const Expression* expression);

class CallBuilder {
 public:
  /// Specifies how often a constant in a select list raises its warnings.
  enum class Warns : uint8_t { kOnce, kEachRow };

  CallBuilder(BindState& state, LiteralBuilder& literals);

  /// Returns a call of the built-in function or operator with this lowercase name. Throws
  /// ER_NOT_SUPPORTED_YET (1235) if there is none, and otherwise the errors of CallDef().
  Expression* Call(std::string_view function, std::vector<Expression*> args);
  /// Returns a call of `def`. `type` presets the result type for functions such as CAST, and may be
  /// null. Throws SqlError if the function does not accept the arguments.
  Expression* CallDef(const FunctionDef* def, std::vector<Expression*> args,
                      const types::DataType* type = nullptr);
  /// Converts a hexadecimal or bit literal to a number, for use in a numeric context. This includes
  /// literals that IF or CASE returns. Returns other expressions unchanged.
  Expression* HexToNumber(Expression* expression);
  /// Adapts a date function that returns a string to a numeric context: date arithmetic yields the
  /// date as a number, and DAYNAME becomes WEEKDAY. Returns other expressions unchanged.
  Expression* DateTextToNumber(Expression* expression);
  /// Returns the AND of the conjuncts, or null if there are none.
  Expression* Conjunction(const std::vector<Expression*>& conjuncts);
  /// Returns an expression that converts `expression` to `type`, as CAST does.
  Expression* CastTo(Expression* expression, const types::DataType& type);
  /// Wraps a constant call or system variable so that it is evaluated once per execution. Returns
  /// other expressions unchanged.
  Expression* CacheConstant(Expression* expression, Warns warns = Warns::kEachRow);
  /// Pads a CHAR column or variable with spaces if the SQL mode PAD_CHAR_TO_FULL_LENGTH is on.
  /// Returns other expressions unchanged.
  Expression* PadCharIfEnabled(Expression* stored);

  LiteralBuilder& literals() { return literals_; }

 private:
  /// Converts constant strings that are used as numbers in advance, so that an invalid string
  /// raises one warning rather than one for each row.
  void ConvertNumericStringsOnce(const FunctionDef& def, std::vector<Expression*>* args);

  BindState& state_;
  LiteralBuilder& literals_;
};

}  // namespace sixfold::plan
