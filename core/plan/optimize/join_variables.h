// JoinVariables: the user variables that a SELECT assigns while its tables are joined: in its
// conditions, or in a table like (SELECT @n := 0). No index can be searched by their values.
#pragma once

#include <string_view>
#include <vector>

namespace sixfold::plan {

class Expression;
struct QueryBlock;

class JoinVariables {
 public:
  explicit JoinVariables(const QueryBlock& block);

  /// Whether the expression reads or assigns one of them.
  bool UsedBy(Expression* expression) const;

 private:
  void AddAssigned(Expression* expression);

  std::vector<std::string_view> names_;  // the plan's
};

}  // namespace sixfold::plan
