// MetricHistory stores the metrics of clusters and instances by minute and by hour. As in
// CloudWatch, each source contributes one value per metric and minute. The minimum and the maximum
// are those of the individual samples.
//
//   key                        value
//   "s" source                 the last minute with data (i64), a bit for each metric (u64)
//   "m" source "\0" minute     a row
//   "h" source "\0" hour       a row
//
// A source is "cluster/instance/role". A row is a list of entries: the metric (u8), the number of
// values (u8) and their sum, minimum and maximum (f64). A number of 0 stands for one value that
// equals its minimum and maximum, which are then omitted.
//
// Invariants
// 1. A minute is written once, together with its contribution to its hour.
// 2. Minutes are retained for 15 days and hours for 455 days, but at most a million rows of each.
//
// The minutes that have not been flushed are lost in a crash. The class is not thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/control/monitoring/metering/metric.h"
#include "core/control/monitoring/metering/period_rows.h"

namespace sixfold::control {

inline constexpr int64_t kMinuteRetentionSeconds = 15 * kDaySeconds;

/// Identifies an instance in one role, or a cluster's volume if `instance` and `role` are empty.
struct MetricSource {
  std::string cluster;
  std::string instance = {};
  std::string role = {};  // "writer" or "reader".

  auto operator<=>(const MetricSource&) const = default;
};

/// Describes the data that a source has.
struct SourceSummary {
  int64_t last_s = 0;    // The start of its last minute.
  uint64_t metrics = 0;  // Bit n is set if it has the metric with the value n.
};

struct MetricStatistics {
  uint64_t count = 0;
  double sum = 0;
  double minimum = 0;
  double maximum = 0;

  void Merge(const MetricStatistics& other);
};

struct HistoryQuery {
  std::string cluster;
  std::optional<std::string> instance = {};
  std::optional<std::string> role = {};
  bool by_instance = false;  // If false, the values of all matching sources form one series.
  std::vector<Metric> metrics = {};
  int64_t from_s = 0;  // Unix time, at a whole minute.
  int64_t to_s = 0;    // Unix time, exclusive.
  int64_t step_s = kMinuteSeconds;
};

/// Maps a metric and an instance, which is empty unless the query is by instance, to the statistics
/// of each step that has data. A step is identified by its start.
using HistorySeries = std::map<std::pair<Metric, std::string>, std::map<int64_t, MetricStatistics>>;

class MetricHistory {
 public:
  static constexpr int64_t kDefaultMaxRows = 1'000'000;

  /// `store` must outlive the object.
  explicit MetricHistory(KeyStore& store, int64_t max_rows = kDefaultMaxRows)
      : store_(store), max_rows_(max_rows) {}

  void Add(const MetricSource& source, int64_t at_s, const MetricSample& sample);
  /// Writes the minutes that start before `before_s`. They are discarded even if that fails.
  Status Flush(int64_t before_s);
  /// Deletes the rows and sources that are no longer retained.
  Status Expire(int64_t now_s);

  StatusOr<std::map<MetricSource, SourceSummary>> Sources() const;
  StatusOr<HistorySeries> Query(const HistoryQuery& query) const;

 private:
  using Row = std::array<MetricStatistics, kMetricCount>;
  struct Accumulator {
    MetricStatistics samples;
    double weighted_sum = 0;
    double weight = 0;
  };
  using OpenMinute = std::array<Accumulator, kMetricCount>;

  static Row RowOf(const OpenMinute& minute);
  PeriodRows Rows(const MetricSource& source, int64_t period_s) const;
  Status WriteMinute(int64_t start_s, const std::map<MetricSource, OpenMinute>& sources);
  Status AddChanges(const MetricSource& source, int64_t start_s, const Row& row,
                    KeyStore::Changes* changes) const;
  Status QuerySource(const MetricSource& source, const HistoryQuery& query,
                     HistorySeries* series) const;

  KeyStore& store_;
  const int64_t max_rows_;
  std::map<int64_t, std::map<MetricSource, OpenMinute>> open_;  // By the start of the minute.
};

}  // namespace sixfold::control
