// Collects the inconsistencies that CHECK TABLE finds. Rows with the same problem are counted
// together, so the report stays short however many rows are damaged.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "core/engine/types/value.h"

namespace sixfold::txn {

class TableProblems {
 public:
  /// Counts one occurrence of the problem `description`, a sentence without a final period.
  /// `location` says where it occurs, such as "key '17', partition 'p0'". Only the
  /// first location of each problem is kept.
  void Add(std::string description, std::string location);

  /// Returns one message for each problem, in the order in which they were first found.
  std::vector<std::string> Messages() const;

 private:
  struct Problem {
    std::string description;
    std::string first_location;
    uint64_t count = 0;
  };
  std::vector<Problem> problems_;
};

/// Returns the descriptions of the problems of one full row, for the checks that evaluate
/// expressions and that core/engine/txn therefore cannot perform.
using RowInspector = std::function<std::vector<std::string>(std::span<const types::Value> row)>;

}  // namespace sixfold::txn
