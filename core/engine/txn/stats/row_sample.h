// Defines RowSample, a few rows from all parts of a table, on which the planner tests conditions.
//
// The sample consists of short runs of consecutive rows. The runs start at positions that are
// spread evenly over the rows of the table. A small table is read completely.
//
// Threads: a sample is immutable.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace sixfold::catalog {
struct TableDef;
}
namespace sixfold::storage {
class ReadView;
}
namespace sixfold::types {
class RowBatch;
}

namespace sixfold::txn {

class RowSample {
 public:
  static constexpr uint32_t kMaxRows = 1024;

  /// Samples `table`, which has about `table_rows` rows. Throws SqlError if `view` cannot be read.
  RowSample(storage::ReadView& view, const catalog::TableDef& table, double table_rows);

  uint32_t size() const { return static_cast<uint32_t>(rows_.size()); }
  /// Fills the empty `batch` with `columns` of all rows. `table` must be the sampled version of the
  /// table. A value that is stored out of row reads as NULL. The values may point into the sample.
  ///
  /// Returns false, and leaves `batch` unusable, if a row does not match `table`. That need not be
  /// corruption: a reader instance samples the newest rows, and the writer may have added an ENUM
  /// member and used it since the statement has read the definition.
  [[nodiscard]] bool Decode(const catalog::TableDef& table, std::span<const uint32_t> columns,
                            types::RowBatch* batch) const;

 private:
  std::vector<std::string> rows_;  // In their stored form.
};

}  // namespace sixfold::txn
