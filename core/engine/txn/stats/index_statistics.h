// IndexStatistics gives the planner estimates from the newest rows (range_sampler.h) and samples of
// those rows (row_sample.h), and caches them.
//
// Distributions and samples are cached for a minute, or until the table has halved or doubled in
// size. The size of a range is cached until enough log has been written to change it noticeably.
//
// Threads: all members are thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include "core/base/ids.h"
#include "core/base/mutex.h"
#include "core/engine/txn/stats/key_distribution.h"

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

  /// Returns the distribution of the first `parts` columns of an index. The table, which has
  /// `table_rows` rows, must not be temporary.
  KeyDistribution Distribution(const catalog::TableDef& table, const catalog::IndexDef& index,
                               size_t parts, double table_rows);
  /// Returns the estimated number of keys in [begin, end).
  uint64_t KeysBetween(std::string_view begin, std::string_view end);
  /// Returns the estimated bytes that an index takes in one copy of the volume.
  uint64_t IndexBytes(TableId store, IndexId index);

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
    KeyDistribution distribution;
    Origin origin;
  };
  struct RangeSize {
    uint64_t size = 0;
    Lsn valid_until;
  };
  std::optional<uint64_t> FindSize(const std::string& name, Lsn now);
  void StoreSize(std::string name, RangeSize size);

  storage::VolumeReader& reader_;
  Clock& clock_;
  std::function<Lsn()> newest_;
  std::atomic<uint64_t> version_ = 0;
  Mutex mutex_;
  std::map<std::tuple<TableId, IndexId, size_t>, Sampled> sampled_ ABSL_GUARDED_BY(mutex_);
  std::unordered_map<std::string, RangeSize> sizes_ ABSL_GUARDED_BY(mutex_);
  std::map<TableId, SampledRows> row_samples_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::txn
