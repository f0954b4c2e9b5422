// Defines JoinVariables, the user variables that a SELECT assigns while its tables are joined,
// in its conditions, in its select list or in a derived table such as (SELECT @n := 0). Their
// values change during the join, so they cannot be used for index lookups.
#pragma once

#include <string_view>
#include <vector>

namespace sixfold::plan {

class Expression;
struct QueryBlock;

class JoinVariables {
 public:
  explicit JoinVariables(const QueryBlock& block);

  /// Returns true if the set is not empty and the expression reads one of these variables or
  /// assigns any variable.
  bool UsedBy(Expression* expression) const;

 private:
  void AddAssigned(Expression* expression);

  std::vector<std::string_view> names_;  // The plan owns the strings.
};

}  // namespace sixfold::plan
