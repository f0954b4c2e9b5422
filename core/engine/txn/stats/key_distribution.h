// Describes how the rows of an index are distributed over the values of its first columns.
#pragma once

namespace sixfold::txn {

struct KeyDistribution {
  double distinct = 1;      // The number of different values.
  double rows_per_key = 1;  // The average rows of a value that does not begin with NULL.
  double most_rows = 1;     // The rows of the most frequent value that was seen.
};

}  // namespace sixfold::txn
