// Formats bound expressions as EXPLAIN shows them, for example `(t.a = 3) and (t.b > t.c)`.
#pragma once

#include <string>
#include <vector>

namespace sixfold::plan {

class Expression;

std::string ExpressionText(const Expression& expression);
/// Returns the text of the conjuncts joined by "and", or an empty string if there are none.
std::string ConditionText(const std::vector<Expression*>& conjuncts);

}  // namespace sixfold::plan
