// RecentLoad keeps the load samples of the last hour by the second. Unlike the minutes of
// LoadHistory, they include the texts of the statements, which may contain user data. They are
// therefore held only in memory. The class is not thread-safe.
#pragma once

#include <deque>
#include <map>
#include <memory>

#include "core/control/monitoring/load/load_query.h"

namespace sixfold::control {

class RecentLoad {
 public:
  static constexpr int64_t kRetentionSeconds = 3600;
  /// The limit for each instance. On a busy instance, it shortens the retention.
  static constexpr size_t kMaxRows = 20'000;

  /// Counts the sessions of one sample that agree in all dimensions.
  struct Row {
    int64_t at_s = 0;
    std::array<std::shared_ptr<const std::string>, kLoadDimensions> dimensions;
    uint32_t sessions = 0;
  };
  /// The period for which all samples are present, as Unix times. `to_s` is exclusive.
  struct Coverage {
    int64_t from_s = 0;
    int64_t to_s = 0;
  };

  /// Adds the rows that an instance has sampled since the last call and before `now_s`.
  void Add(const std::string& instance, const std::vector<Row>& rows, int64_t now_s);
  /// Returns the series that match `query`, heaviest first, with one value for each second.
  std::vector<LoadSeries> Query(const LoadQuery& query) const;
  Coverage CoverageOf(const std::string& instance) const;

 private:
  struct Samples {
    std::deque<Row> rows;  // Oldest first.
    Coverage coverage;
  };

  std::map<std::string, Samples> samples_;  // By instance.
};

}  // namespace sixfold::control
