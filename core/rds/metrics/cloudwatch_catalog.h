// Maps the metrics of CloudWatch's namespace AWS/RDS to the history that sixfoldd records. As in
// Aurora, a metric is published under these sets of dimensions:
//
//   DBInstanceIdentifier         one instance
//   DBClusterIdentifier          the cluster's volume, or all its instances together
//   DBClusterIdentifier, Role    the instances that were WRITER or READER at the time
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/rds/backend/control_client.h"
#include "core/rds/protocol/parameters.h"

namespace sixfold::rds {

inline constexpr char kRdsNamespace[] = "AWS/RDS";

/// Maps the names of dimensions to their values.
using MetricDimensions = std::map<std::string, std::string>;

struct CloudWatchMetric {
  std::string name;
  MetricDimensions dimensions;

  auto operator<=>(const CloudWatchMetric&) const = default;
};

/// Holds the statistics of the period that starts at `start_s`.
struct MetricDatapoint {
  int64_t start_s = 0;
  std::map<std::string, double> statistics;  // By CloudWatch's name, such as "Average".
};

struct MetricDatapoints {
  std::string unit;
  std::vector<MetricDatapoint> points;  // The oldest is first.
};

/// Describes the periods of a request. Times are Unix times in seconds.
struct MetricPeriods {
  int64_t from_s = 0;
  int64_t to_s = 0;
  int64_t period_s = 0;
};

class CloudWatchCatalog {
 public:
  /// Reads which metrics the deployments have. `control` must outlive the object.
  CloudWatchCatalog(const ControlClient& control, const Config& config);

  /// Returns the metrics that have data at or after `since_s`.
  std::set<CloudWatchMetric> List(int64_t since_s) const;
  /// Returns no points for a metric that does not exist. Throws InvalidParameterValue if the
  /// dimensions name an instance that had data in several clusters during the periods.
  MetricDatapoints Read(const CloudWatchMetric& metric, const MetricPeriods& periods) const;

 private:
  struct Source {
    std::string owner;
    std::string cluster;
    std::string instance;
    std::string role;
    int64_t last_s = 0;
    std::set<std::string> metrics;

    std::vector<MetricDimensions> DimensionSets() const;
  };

  MetricDatapoints ReadCluster(const Source& source, const CloudWatchMetric& metric,
                               const MetricPeriods& periods) const;

  const ControlClient& control_;
  std::vector<Source> sources_;
};

}  // namespace sixfold::rds
