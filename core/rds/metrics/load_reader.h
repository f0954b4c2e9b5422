// LoadReader reads the database load of one instance for a request to Performance Insights.
//
// The native history has the last hour by the second, and seven days by the minute. The texts of
// statements exist only by the second.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/rds/action/action.h"
#include "core/rds/metrics/insights_dimensions.h"

namespace sixfold::rds {

/// A range of Unix times in steps. `to_s` is exclusive, and may cut the last step short.
struct LoadWindow {
  int64_t from_s = 0;
  int64_t to_s = 0;
  int64_t step_s = 0;
  bool by_second = false;  // The values are computed from the samples of the last hour.

  /// Reads `StartTime`, `EndTime` and `PeriodInSeconds`, and aligns the range to the period. It
  /// shortens the range, or lengthens a period of one second, to fit what the history has.
  static LoadWindow OfRequest(const Call& call, bool needs_texts);
  size_t steps() const { return static_cast<size_t>((to_s - from_s + step_s - 1) / step_s); }
};

/// The average active sessions that have one value in a dimension.
struct LoadPart {
  std::string name;
  double average = 0;
  std::vector<double> values;  // One for each step.
};

struct LoadResult {
  std::vector<LoadPart> parts;  // The heaviest comes first.
  /// The range for which there are samples. The load is unknown outside it.
  int64_t sampled_from_s = 0;
  int64_t sampled_to_s = 0;
};

/// Maps dimension groups to the native value that the load must have in them.
using LoadFilter = std::map<const DimensionGroup*, std::string>;

class LoadReader {
 public:
  static constexpr int64_t kMaxParts = 100;

  /// Finds the instance that `ServiceType` and `Identifier` name. `call` must outlive the object.
  explicit LoadReader(const Call& call);

  /// Returns the `limit` heaviest parts of the load in one group.
  LoadResult Read(const LoadWindow& window, const DimensionGroup& group, const LoadFilter& filter,
                  int64_t limit) const;
  /// Returns the native value for which `dimension` has this value, among the kMaxParts heaviest.
  std::optional<std::string> Resolve(const LoadWindow& window, std::string_view dimension,
                                     const std::string& value) const;
  /// Translates the member `Filter` of `request`.
  LoadFilter FilterOf(const LoadWindow& window, const Parameters& request) const;

 private:
  const Call& call_;
  std::string cluster_;
  std::string instance_;
};

/// Returns true if `GroupBy`, `PartitionBy` or `Filter` of `request` refers to statement texts.
bool NeedsTexts(const Parameters& request);

}  // namespace sixfold::rds
