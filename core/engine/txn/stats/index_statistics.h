// IndexStatistics gives the planner two estimates, the number of rows that share a value of an
// index and the number of keys in a range, and a sample of the rows of a table (row_sample.h).
//
// Rows per value are estimated by sampling a few positions, spread evenly over the index's key
// range, and counting the equal neighbours at each. Values between these positions are not seen.
// Results and samples are cached for a minute, or until the table has halved or doubled in size.
//
// Threads: all members are thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/ids.h"
#include "core/base/mutex.h"

namespace sixfold {
class Clock;
}
namespace sixfold::catalog {
struct IndexDef;
struct TableDef;
}  // namespace sixfold::catalog
namespace sixfold::storage {
class VolumeReader;
}

namespace sixfold::txn {

class RowSample;

class IndexStatistics {
 public:
  /// `newest` returns an LSN that includes all acknowledged commits and that this instance can
  /// read.
  IndexStatistics(storage::VolumeReader& reader, Clock& clock, std::function<Lsn()> newest)
      : reader_(reader), clock_(clock), newest_(std::move(newest)) {}

  /// Returns the estimated number of rows, at least 1, that share a value of the first `parts`
  /// columns of the index. `table_rows` is used to estimate groups that are too large to count. The
  /// table must not be temporary.
  double RowsPerKey(const catalog::TableDef& table, const catalog::IndexDef& index, size_t parts,
                    double table_rows);
  /// Returns the estimated number of keys in [begin, end). It counts the first few keys, and
  /// assumes the same density up to the last key.
  double KeysBetween(std::string_view begin, std::string_view end);

  /// Returns a sample of the rows of `table`, which must not be temporary or partitioned.
  std::shared_ptr<const RowSample> SampleRows(const catalog::TableDef& table, double table_rows);

  /// Discards the samples of a table or partition, and changes version().
  void Discard(TableId store);
  uint64_t version() const { return version_.load(std::memory_order_relaxed); }

 private:
  /// The time of a sample, and the size of the table at that time.
  struct Origin {
    uint64_t at_ms = 0;
    double table_rows = 0;
    bool IsFresh(const Origin& now) const;
  };
  struct SampledRows {
    std::shared_ptr<const RowSample> sample;
    Origin origin;
    uint64_t table_version = 0;
  };
  struct Sampled {
    std::vector<double> rows;  // Rows per value, indexed by the number of key parts minus 1.
    Origin origin;
  };
  std::vector<double> Sample(const catalog::TableDef& table, const catalog::IndexDef& index,
                             double table_rows);

  storage::VolumeReader& reader_;
  Clock& clock_;
  std::function<Lsn()> newest_;
  std::atomic<uint64_t> version_ = 0;
  Mutex mutex_;
  std::map<std::pair<TableId, IndexId>, Sampled> sampled_ ABSL_GUARDED_BY(mutex_);
  std::map<TableId, SampledRows> row_samples_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::txn
