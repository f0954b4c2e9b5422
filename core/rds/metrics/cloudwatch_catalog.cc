#include "core/rds/metrics/cloudwatch_catalog.h"

#include <absl/strings/ascii.h>

#include <algorithm>

namespace sixfold::rds {
namespace {

constexpr char kClusterDimension[] = "DBClusterIdentifier";
constexpr char kInstanceDimension[] = "DBInstanceIdentifier";
constexpr char kRoleDimension[] = "Role";

MetricDatapoints DatapointsOfSeries(const Json& series) {
  constexpr std::pair<const char*, const char*> kColumns[] = {{"SampleCount", "count"},
                                                              {"Average", "average"},
                                                              {"Sum", "sum"},
                                                              {"Minimum", "minimum"},
                                                              {"Maximum", "maximum"}};
  MetricDatapoints result{series.at("unit"), {}};
  for (size_t i = 0; i < series.at("times").size(); ++i) {
    MetricDatapoint& point = result.points.emplace_back();
    point.start_s = series.at("times")[i];
    for (const auto& [statistic, column] : kColumns)
      point.statistics[statistic] = series.at(column).at(i);
  }
  return result;
}

}  // namespace

std::vector<MetricDimensions> CloudWatchCatalog::Source::DimensionSets() const {
  const MetricDimensions of_cluster{{kClusterDimension, cluster}};
  if (instance.empty()) return {of_cluster};
  MetricDimensions of_role = of_cluster;
  of_role[kRoleDimension] = absl::AsciiStrToUpper(role);
  const MetricDimensions of_instance{{kInstanceDimension, instance}};
  // AWS has no use for the last set, because its instances have unique names.
  MetricDimensions of_both = of_cluster;
  of_both[kInstanceDimension] = instance;
  return {of_cluster, of_role, of_instance, of_both};
}

CloudWatchCatalog::CloudWatchCatalog(const ControlClient& control, const Config& config)
    : control_(control) {
  for (const ClusterConfig& owner : config.clusters) {
    const Json response = control.Send(owner.data_dir, {.path = "/v1/history/metrics"});
    for (const Json& source : response.at("sources"))
      sources_.push_back({owner.data_dir, source.at("cluster"), source.at("instance"),
                          source.at("role"), source.at("last"),
                          source.at("metrics").get<std::set<std::string>>()});
  }
}

std::set<CloudWatchMetric> CloudWatchCatalog::List(int64_t since_s) const {
  std::map<std::string, std::set<std::string>> clusters_by_instance;
  for (const Source& source : sources_)
    clusters_by_instance[source.instance].insert(source.cluster);
  std::set<CloudWatchMetric> metrics;
  for (const Source& source : sources_) {
    if (source.last_s < since_s) continue;
    const bool ambiguous = clusters_by_instance[source.instance].size() > 1;
    for (const MetricDimensions& dimensions : source.DimensionSets()) {
      // An instance is listed together with its cluster only if its name alone is ambiguous.
      if (dimensions.contains(kInstanceDimension) &&
          dimensions.contains(kClusterDimension) != ambiguous)
        continue;
      for (const std::string& name : source.metrics) metrics.insert({name, dimensions});
    }
  }
  return metrics;
}

MetricDatapoints CloudWatchCatalog::Read(const CloudWatchMetric& metric,
                                         const MetricPeriods& periods) const {
  std::map<std::string, const Source*> by_cluster;
  for (const Source& source : sources_)
    if (source.metrics.contains(metric.name) &&
        std::ranges::contains(source.DimensionSets(), metric.dimensions))
      by_cluster[source.cluster] = &source;
  MetricDatapoints found;
  for (const auto& [cluster, source] : by_cluster) {
    MetricDatapoints data = ReadCluster(*source, metric, periods);
    if (data.points.empty()) continue;
    if (!found.points.empty())
      throw AwsError(kInvalidParameterValue,
                     "Several clusters have an instance named {}. Add the dimension {}.",
                     source->instance, kClusterDimension);
    found = std::move(data);
  }
  return found;
}

MetricDatapoints CloudWatchCatalog::ReadCluster(const Source& source,
                                                const CloudWatchMetric& metric,
                                                const MetricPeriods& periods) const {
  if (periods.from_s >= periods.to_s) return {};
  ControlRequest request{.path = "/v1/history",
                         .query = {{"cluster_id", source.cluster},
                                   {"metrics", metric.name},
                                   {"from", std::to_string(periods.from_s)},
                                   {"to", std::to_string(periods.to_s)},
                                   {"step_s", std::to_string(periods.period_s)}}};
  if (metric.dimensions.contains(kInstanceDimension)) request.query["instance"] = source.instance;
  if (metric.dimensions.contains(kRoleDimension)) request.query["role"] = source.role;
  const Json series = control_.Send(source.owner, request).at("series");
  return series.empty() ? MetricDatapoints() : DatapointsOfSeries(series.front());
}

}  // namespace sixfold::rds
