// Determines which user variables a statement may assign while it runs. A subquery that reads any
// other variable can run once. The binder needs the answer before it reaches the assignments, so
// they are found in the statement's text. The result may include too many variables, never too few.
#pragma once

#include <set>
#include <string>
#include <string_view>

namespace sixfold::plan {

class AssignedVariables {
 public:
  /// Finds the targets of := in `text`. An empty text stands for an unknown statement.
  explicit AssignedVariables(std::string_view text);
  /// Returns the set of all variables.
  static AssignedVariables All() { return AssignedVariables({}); }

  /// Returns true if the statement may assign the variable with this lowercase name.
  bool Contains(const std::string& name) const { return all_ || names_.contains(name); }

 private:
  bool all_;
  std::set<std::string> names_;
};

}  // namespace sixfold::plan
