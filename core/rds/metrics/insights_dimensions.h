// Maps the dimension groups of Performance Insights, such as "db.wait_event", to the dimensions of
// the native load history. Each group has one native dimension, from whose value all of the group's
// dimensions are derived.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/rds/protocol/parameters.h"

namespace sixfold::rds {

struct DimensionGroup {
  std::string_view name;
  std::string_view native;                   // The value of `by` in GET /v1/load.
  std::vector<std::string_view> dimensions;  // Their full names, such as "db.user.name".

  /// Returns true if the values are the texts of statements. Those are kept for an hour only, and
  /// require the role operator.
  bool is_text() const { return native == "text"; }
};

std::span<const DimensionGroup> DimensionGroups();
/// These two throw InvalidParameterValue if there is no such group or dimension.
const DimensionGroup& FindDimensionGroup(std::string_view name);
const DimensionGroup& GroupOfDimension(std::string_view dimension);

/// Returns the value of a dimension, given that of its group's native dimension.
std::string DimensionValue(std::string_view dimension, const std::string& native_value);

/// Holds a structure `GroupBy` or `PartitionBy` of a request.
struct Grouping {
  explicit Grouping(const Parameters& structure);

  /// Returns the map `Dimensions` of a result.
  Json DimensionsOf(const std::string& native_value) const;

  const DimensionGroup& group;
  std::vector<std::string> dimensions;  // Default: all of the group.
  int64_t limit = 0;
};

}  // namespace sixfold::rds
