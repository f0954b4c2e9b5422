// RecentLoad keeps the load samples of the last hour by the second. Unlike the minutes of
// LoadHistory, they include the texts of the statements, which may contain user data. They are
// therefore held only in memory. The class is not thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/cluster/messages/json_struct.h"

namespace sixfold::control {

/// A dimension by which load can be grouped. The values are also indexes into a stored row.
enum class LoadDimension : uint8_t { kWait, kStatement, kUser, kHost, kDatabase, kText };
inline constexpr size_t kLoadDimensions = 6;
/// Only RecentLoad has the last dimension, the text of a statement with its literals.
inline constexpr size_t kStoredLoadDimensions = 5;

struct LoadQuery {
  std::string instance;
  int64_t from_s = 0;  // Unix time, at a whole minute.
  int64_t to_s = 0;    // Unix time, exclusive.
  int64_t step_s = 60;
  LoadDimension by = LoadDimension::kWait;
  size_t max_series = 10;  // The number of series to return, heaviest first.
  /// Restricts the load to one value in each dimension that is set. The values are series names.
  std::array<std::optional<std::string>, kLoadDimensions> filters{};
};

/// The load that belongs to one value of a dimension.
struct LoadSeries {
  std::string name;
  double average = 0;          // Average active sessions over the whole period.
  std::vector<double> values;  // Average active sessions in each step.
};
JSON_STRUCT(LoadSeries) { JSON_REQUIRED(name, average, values); }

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
