#include "core/rds/metrics/insights_actions.h"

#include <absl/strings/numbers.h>

#include <algorithm>

#include "core/control/monitoring/load/recent_load.h"
#include "core/rds/metrics/load_reader.h"

namespace sixfold::rds {
namespace {

/// Every active session is sampled, so the two metrics are equal.
constexpr std::string_view kLoadMetrics[] = {"db.load.avg", "db.sampledload.avg"};
constexpr size_t kMaxLoadQueries = 15;
constexpr int64_t kMaxInsightsResults = 25;

std::string LoadMetricOf(const Parameters& request) {
  std::string metric = request.RequiredText("Metric");
  if (!std::ranges::contains(kLoadMetrics, metric))
    throw AwsError(kInvalidParameterValue,
                   "The metric {} is not available. Use db.load.avg or db.sampledload.avg.",
                   metric);
  return metric;
}

/// Returns a result with the page of `items` that `MaxResults` and `NextToken` select.
Json PageByToken(const Parameters& parameters, const char* member, const Json& items) {
  size_t next = 0;
  if (!absl::SimpleAtoi(parameters.Text("NextToken").value_or("0"), &next))
    throw AwsError(kInvalidParameterValue, "The NextToken is not one that a response contained.");
  const auto limit =
      static_cast<size_t>(parameters.Integer("MaxResults", 0, kMaxInsightsResults).value_or(0));
  Json page = Json::array();
  for (; next < items.size() && (limit == 0 || page.size() < limit); ++next)
    page.push_back(items[next]);
  Json result{{member, std::move(page)}};
  if (next < items.size()) result["NextToken"] = std::to_string(next);
  return result;
}

Json WithAlignedTimes(Json result, const LoadWindow& window) {
  const int64_t end_s = window.from_s + static_cast<int64_t>(window.steps()) * window.step_s;
  result["AlignedStartTime"] = Timestamp(window.from_s * 1'000'000);
  result["AlignedEndTime"] = Timestamp(end_s * 1'000'000);
  return result;
}

/// Each point has the time at which its step ends, and no value if there are no samples for it.
Json DataPointsOf(const std::vector<double>& values, const LoadWindow& window,
                  const LoadResult& load) {
  Json points = Json::array();
  int64_t end_s = window.from_s;
  for (const double value : values) {
    end_s += window.step_s;
    const bool sampled = end_s > load.sampled_from_s && end_s - window.step_s < load.sampled_to_s;
    points.push_back({{"Timestamp", Timestamp(end_s * 1'000'000)}});
    if (sampled) points.back()["Value"] = value;
  }
  return points;
}

/// Appends the total load of one element of `MetricQueries` to `list`, and then its parts.
void AppendSeries(const LoadReader& reader, const LoadWindow& window, const Parameters& query,
                  Json& list) {
  query.CheckSupported({"Metric", "GroupBy", "Filter"});
  const std::string metric = LoadMetricOf(query);
  const LoadFilter filter = reader.FilterOf(window, query);
  // There are only a few wait events, so their sum is the whole load.
  const LoadResult waits =
      reader.Read(window, FindDimensionGroup("db.wait_event"), filter, LoadReader::kMaxParts);
  std::vector<double> total(window.steps());
  for (const LoadPart& part : waits.parts)
    std::ranges::transform(total, part.values, total.begin(), std::plus());
  list.push_back(
      {{"Key", {{"Metric", metric}}}, {"DataPoints", DataPointsOf(total, window, waits)}});
  const auto group_by = query.Structure("GroupBy");
  if (!group_by) return;
  const Grouping grouping(*group_by);
  const LoadResult load = reader.Read(window, grouping.group, filter, grouping.limit);
  for (const LoadPart& part : load.parts)
    list.push_back({{"Key", {{"Metric", metric}, {"Dimensions", grouping.DimensionsOf(part.name)}}},
                    {"DataPoints", DataPointsOf(part.values, window, load)}});
}

Json GetResourceMetrics(const Call& call) {
  const LoadReader reader(call);
  const std::vector<Parameters> queries = call.parameters.StructureList("MetricQueries");
  if (queries.empty() || queries.size() > kMaxLoadQueries)
    throw AwsError(kInvalidParameterValue, "MetricQueries must have 1 to {} elements.",
                   kMaxLoadQueries);
  const LoadWindow window = LoadWindow::OfRequest(call, std::ranges::any_of(queries, NeedsTexts));
  Json list = Json::array();
  for (const Parameters& query : queries) AppendSeries(reader, window, query, list);
  Json result = WithAlignedTimes(PageByToken(call.parameters, "MetricList", list), window);
  result["Identifier"] = call.parameters.RequiredText("Identifier");
  return result;
}

/// Adds `Partitions` to each element of `keys`, which describe `load`. Returns `PartitionKeys`.
Json AddPartitions(const LoadReader& reader, const LoadWindow& window, LoadFilter filter,
                   const Grouping& grouping, const Grouping& partitioning, const LoadResult& load,
                   Json& keys) {
  const LoadResult partitions = reader.Read(window, partitioning.group, filter, partitioning.limit);
  Json partition_keys = Json::array();
  for (const LoadPart& partition : partitions.parts)
    partition_keys.push_back({{"Dimensions", partitioning.DimensionsOf(partition.name)}});
  for (size_t i = 0; i < load.parts.size(); ++i) {
    filter[&grouping.group] = load.parts[i].name;
    const LoadResult of_key =
        reader.Read(window, partitioning.group, filter, LoadReader::kMaxParts);
    for (const LoadPart& partition : partitions.parts) {
      const auto found = std::ranges::find(of_key.parts, partition.name, &LoadPart::name);
      keys[i]["Partitions"].push_back(found == of_key.parts.end() ? 0.0 : found->average);
    }
  }
  return partition_keys;
}

Json DescribeDimensionKeys(const Call& call) {
  const LoadReader reader(call);
  LoadMetricOf(call.parameters);
  const auto group_by = call.parameters.Structure("GroupBy");
  if (!group_by) throw AwsError(kMissingParameter, "The parameter GroupBy is required.");
  const Grouping grouping(*group_by);
  const LoadWindow window = LoadWindow::OfRequest(call, NeedsTexts(call.parameters));
  const LoadFilter filter = reader.FilterOf(window, call.parameters);
  const LoadResult load = reader.Read(window, grouping.group, filter, grouping.limit);
  Json keys = Json::array(), partition_keys;
  for (const LoadPart& part : load.parts)
    keys.push_back({{"Dimensions", grouping.DimensionsOf(part.name)}, {"Total", part.average}});
  if (const auto by = call.parameters.Structure("PartitionBy"))
    partition_keys = AddPartitions(reader, window, filter, grouping, Grouping(*by), load, keys);
  Json result = WithAlignedTimes(PageByToken(call.parameters, "Keys", keys), window);
  result["PartitionKeys"] = partition_keys;
  return result;
}

Json GetDimensionKeyDetails(const Call& call) {
  const LoadReader reader(call);
  if (call.parameters.RequiredText("Group") != "db.sql")
    throw AwsError(kInvalidParameterValue, "Group must be db.sql.");
  for (const std::string& dimension : call.parameters.TextList("RequestedDimensions"))
    if (dimension != "statement" && dimension != "db.sql.statement")
      throw AwsError(kInvalidParameterValue, "RequestedDimensions may contain only statement.");
  const int64_t now_s = call.clock.WallMicros() / 1'000'000;
  constexpr int64_t kHour = control::RecentLoad::kRetentionSeconds;
  const auto text = reader.Resolve({now_s - kHour, now_s, kHour, /*by_second=*/true}, "db.sql.id",
                                   call.parameters.RequiredText("GroupIdentifier"));
  const Json detail{{"Value", text ? Json(*text) : Json()},
                    {"Dimension", "db.sql.statement"},
                    {"Status", text ? "AVAILABLE" : "UNAVAILABLE"}};
  return {{"Dimensions", Json::array({detail})}};
}

Json ListAvailableResourceMetrics(const Call& call) {
  const LoadReader reader(call);
  Json metrics = Json::array();
  if (std::ranges::contains(call.parameters.TextList("MetricTypes"), "db"))
    for (const std::string_view metric : kLoadMetrics)
      metrics.push_back({{"Metric", metric},
                         {"Description", "The average number of active sessions"},
                         {"Unit", "Average active sessions"}});
  return PageByToken(call.parameters, "Metrics", metrics);
}

Json ListAvailableResourceDimensions(const Call& call) {
  const LoadReader reader(call);
  Json groups = Json::array(), metrics = Json::array();
  for (const DimensionGroup& group : DimensionGroups()) {
    Json dimensions = Json::array();
    for (const std::string_view name : group.dimensions)
      dimensions.push_back({{"Identifier", name}});
    groups.push_back({{"Group", group.name}, {"Dimensions", std::move(dimensions)}});
  }
  for (const std::string& metric : call.parameters.TextList("Metrics")) {
    if (metric != "db.load" && metric != "db.sampledload")
      throw AwsError(kInvalidParameterValue, "Metrics may contain db.load and db.sampledload.");
    metrics.push_back({{"Metric", metric}, {"Groups", groups}});
  }
  return PageByToken(call.parameters, "MetricDimensions", metrics);
}

Json GetResourceMetadata(const Call& call) {
  const LoadReader reader(call);
  return {{"Identifier", call.parameters.RequiredText("Identifier")},
          {"Features", {{"SQL_DIGEST_STATISTICS", {{"Status", "UNSUPPORTED"}}}}}};
}

}  // namespace

void AddPerformanceInsightsActions(ActionTable& table) {
  table.Add(Service::kPerformanceInsights,
            {
                {"GetResourceMetrics",
                 ApiRole::kViewer,
                 {"ServiceType", "Identifier", "MetricQueries", "StartTime", "EndTime",
                  "PeriodInSeconds", "MaxResults", "NextToken"},
                 GetResourceMetrics},
                {"DescribeDimensionKeys",
                 ApiRole::kViewer,
                 {"ServiceType", "Identifier", "StartTime", "EndTime", "Metric", "PeriodInSeconds",
                  "GroupBy", "PartitionBy", "Filter", "MaxResults", "NextToken"},
                 DescribeDimensionKeys},
                {"GetDimensionKeyDetails",
                 ApiRole::kOperator,
                 {"ServiceType", "Identifier", "Group", "GroupIdentifier", "RequestedDimensions"},
                 GetDimensionKeyDetails},
                {"ListAvailableResourceMetrics",
                 ApiRole::kViewer,
                 {"ServiceType", "Identifier", "MetricTypes", "MaxResults", "NextToken"},
                 ListAvailableResourceMetrics},
                {"ListAvailableResourceDimensions",
                 ApiRole::kViewer,
                 {"ServiceType", "Identifier", "Metrics", "MaxResults", "NextToken"},
                 ListAvailableResourceDimensions},
                {"GetResourceMetadata",
                 ApiRole::kViewer,
                 {"ServiceType", "Identifier"},
                 GetResourceMetadata},
            });
}

}  // namespace sixfold::rds
