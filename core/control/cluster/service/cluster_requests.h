// The arguments and results of ClusterService's operations. A field that is not set takes the
// default that its comment states.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/control/monitoring/load/load_history.h"
#include "core/control/store/spec/cluster_spec.h"

namespace sixfold::control {

/// A JSON document whose format another process defines (docs/internals/formats/control-api.md).
/// The service passes it on without interpreting it.
using JsonDocument = std::string;

/// Creates, modifies or deletes one instance or endpoint.
struct ResourceChange {
  std::string name;                        // The id of an instance or the name of an endpoint.
  SpecValue values = SpecValue::object();  // The keys to replace. Null removes a key.
  bool force = false;                      // Allows the removal of the last cluster endpoint.
};

struct FailoverRequest {
  std::string target = {};  // Default: the best reader.
  /// The time that open transactions get to finish. Default: 5, maximum: 600.
  std::optional<uint64_t> drain_timeout_s = {};
};

struct RebootRequest {
  std::string instance;
  /// The time that open transactions get to finish. Default: 5, maximum: 600.
  std::optional<uint64_t> drain_timeout_s = {};
};

struct KillSessionRequest {
  std::string instance;  // Default: the writer.
  uint64_t session = 0;
  bool query_only = false;  // Ends the running statement and keeps the session.
};

struct DeclareLostRequest {
  std::string az;
  std::vector<uint64_t> copies;
  bool confirm = false;  // If false, the declaration is only checked.
};

/// Selects a part of the load history. Numbers are clamped to the range from 1 to their maximum.
struct LoadRequest {
  std::optional<std::string> instance;  // Default: the writer.
  LoadDimension by = LoadDimension::kWait;
  std::optional<int64_t> minutes;       // Default: 60, maximum: seven days.
  std::optional<int64_t> step_minutes;  // Default: minutes / 120, maximum: one day.
  /// Selects this many seconds, at most an hour, with a value for each, instead of minutes.
  std::optional<int64_t> seconds;
  std::optional<int64_t> to_s;        // Unix time. Default and maximum: now.
  std::optional<int64_t> max_series;  // Default: 10, maximum: 100.
  /// Restricts the load to one value in each dimension that is set.
  std::array<std::optional<std::string>, kLoadDimensions> filters;

  /// Returns true if the result depends on the texts of statements, which may contain user data.
  bool UsesText() const { return by == LoadDimension::kText || filters.back().has_value(); }
};

struct LoadReport {
  std::string instance;
  int64_t from_s = 0;  // Unix time.
  int64_t step_s = 0;
  std::vector<LoadSeries> series;                // The heaviest series comes first.
  std::optional<RecentLoad::Coverage> coverage;  // Set for a report by the second.
};

/// Selects the samples between two Unix times, inclusive, or the newest sample if neither is set.
struct OsMetricsRequest {
  std::optional<int64_t> from_s;
  std::optional<int64_t> to_s;
};

struct OsMetricsReport {
  uint64_t interval_s = 0;
  JsonDocument samples;  // An array in the format of Aurora's Enhanced Monitoring.
};

}  // namespace sixfold::control
