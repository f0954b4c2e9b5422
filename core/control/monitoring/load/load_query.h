// Defines the queries on the database load of an instance, and their results.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/json_struct.h"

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

}  // namespace sixfold::control
