#include "core/rds/metrics/cloudwatch_actions.h"

#include <absl/strings/ascii.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_split.h>

#include <algorithm>

#include "core/control/monitoring/metering/metric_history.h"
#include "core/rds/action/action.h"
#include "core/rds/metrics/cloudwatch_catalog.h"

namespace sixfold::rds {
namespace {

using control::kDaySeconds;
using control::kHourSeconds;
using control::kMinuteSeconds;

constexpr ErrorCode kInvalidMetricsToken{"InvalidNextToken"};
constexpr size_t kMetricsPerPage = 500;
constexpr size_t kMaxMetricQueries = 500;
constexpr int64_t kMaxStatisticsPoints = 1'440;
constexpr int64_t kMaxMetricDataPoints = 100'800;

int64_t UnixSecondsNow(const Call& call) { return call.clock.WallMicros() / 1'000'000; }

// Parameters.

/// Returns nothing if the metric is in another namespace, and so has no data here.
std::optional<CloudWatchMetric> ParseCloudWatchMetric(const Parameters& parameters) {
  CloudWatchMetric metric{parameters.RequiredText("MetricName"), {}};
  for (const Parameters& dimension : parameters.StructureList("Dimensions"))
    if (!metric.dimensions.emplace(dimension.RequiredText("Name"), dimension.RequiredText("Value"))
             .second)
      throw AwsError(kInvalidParameterValue, "No dimension may be specified twice.");
  if (parameters.RequiredText("Namespace") != kRdsNamespace) return std::nullopt;
  return metric;
}

void CheckStatisticName(const std::string& name) {
  for (const char* const known : {"SampleCount", "Average", "Sum", "Minimum", "Maximum"})
    if (name == known) return;
  throw AwsError(kInvalidParameterValue,
                 "The statistic {} is not supported. Use SampleCount, Average, Sum, Minimum or "
                 "Maximum.",
                 name);
}

/// Returns the periods between StartTime and EndTime. `owner` has the parameter Period.
MetricPeriods ParseMetricPeriods(const Call& call, const Parameters& owner) {
  const int64_t from_us = call.parameters.RequiredTime("StartTime");
  const int64_t to_us = call.parameters.RequiredTime("EndTime");
  if (from_us >= to_us)
    throw AwsError(kInvalidParameterValue,
                   "The parameter StartTime must be less than parameter EndTime.");
  const auto period_s = owner.Integer("Period", 1, INT32_MAX);
  if (!period_s) throw AwsError(kMissingParameter, "The parameter Period is required.");
  // CloudWatch answers a high-resolution period with the minutes of a standard metric.
  const int64_t kHighResolution[] = {1, 5, 10, 20, 30};
  if (*period_s % kMinuteSeconds != 0 && !std::ranges::contains(kHighResolution, *period_s))
    throw AwsError(kInvalidParameterValue, "The parameter Period must be a multiple of 60.");
  const int64_t from_s = std::max<int64_t>(0, from_us / 1'000'000);
  return {from_s - from_s % kMinuteSeconds, to_us / 1'000'000, std::max(*period_s, kMinuteSeconds)};
}

/// Leaves out the periods that cannot have data, because they have expired or not begun.
MetricPeriods RetainedPeriods(MetricPeriods periods, int64_t now_s) {
  const int64_t oldest_s =
      now_s - (periods.period_s % kHourSeconds == 0 ? control::kHourRetentionSeconds
                                                    : control::kMinuteRetentionSeconds);
  if (periods.from_s < oldest_s)
    periods.from_s += (oldest_s - periods.from_s) / periods.period_s * periods.period_s;
  periods.to_s = std::min(periods.to_s, now_s + 1);
  return periods;
}

/// Returns the two numbers of the parameter NextToken, or zeros if there is none.
std::pair<size_t, size_t> ParseMetricsToken(const Parameters& parameters) {
  const std::pair<std::string, std::string> parts =
      absl::StrSplit(parameters.Text("NextToken").value_or("0-0"), absl::MaxSplits('-', 1));
  std::pair<size_t, size_t> position;
  if (!absl::SimpleAtoi(parts.first, &position.first) ||
      !absl::SimpleAtoi(parts.second, &position.second))
    throw AwsError(kInvalidMetricsToken, "The next token is not one that this action returned.");
  return position;
}

// ListMetrics.

bool MatchesMetricFilter(const Parameters& parameters, const CloudWatchMetric& metric) {
  const auto has_dimension = [&metric](const Parameters& filter) {
    const auto found = metric.dimensions.find(filter.RequiredText("Name"));
    return found != metric.dimensions.end() &&
           filter.Text("Value").value_or(found->second) == found->second;
  };
  return parameters.Text("Namespace").value_or(kRdsNamespace) == kRdsNamespace &&
         parameters.Text("MetricName").value_or(metric.name) == metric.name &&
         std::ranges::all_of(parameters.StructureList("Dimensions"), has_dimension);
}

Json DescribeCloudWatchMetric(const CloudWatchMetric& metric) {
  Json dimensions = Json::array();
  for (const auto& [name, value] : metric.dimensions)
    dimensions.push_back({{"Name", name}, {"Value", value}});
  return {{"Namespace", kRdsNamespace}, {"MetricName", metric.name}, {"Dimensions", dimensions}};
}

Json ListMetrics(const Call& call) {
  const auto recently = call.parameters.Text("RecentlyActive");
  if (recently && *recently != "PT3H")
    throw AwsError(kInvalidParameterValue, "The parameter RecentlyActive must be PT3H.");
  if (call.parameters.Bool("IncludeLinkedAccounts").value_or(false))
    throw AwsError(kInvalidParameterValue, "Sixfold has no linked accounts.");
  const size_t first = ParseMetricsToken(call.parameters).second;
  const int64_t since_s = UnixSecondsNow(call) - (recently ? 3 * kHourSeconds : 14 * kDaySeconds);
  Json result{{"Metrics", Json::array()}};
  size_t matched = 0;
  for (const auto& metric : CloudWatchCatalog(call.control, call.config).List(since_s)) {
    if (!MatchesMetricFilter(call.parameters, metric) || matched++ < first) continue;
    if (result["Metrics"].size() == kMetricsPerPage) {
      result["NextToken"] = fmt::format("0-{}", first + kMetricsPerPage);
      break;
    }
    result["Metrics"].push_back(DescribeCloudWatchMetric(metric));
  }
  return result;
}

// GetMetricStatistics.

Json GetMetricStatistics(const Call& call) {
  const auto metric = ParseCloudWatchMetric(call.parameters);
  const std::vector<std::string> statistics = call.parameters.TextList("Statistics");
  if (statistics.empty())
    throw AwsError(kInvalidParameterCombination, "Specify at least one of Statistics.");
  std::ranges::for_each(statistics, CheckStatisticName);
  const MetricPeriods periods = ParseMetricPeriods(call, call.parameters);
  if (const int64_t count = (periods.to_s - periods.from_s) / periods.period_s;
      count > kMaxStatisticsPoints)
    throw AwsError(kInvalidParameterCombination,
                   "You have requested up to {} datapoints, which exceeds the limit of {}. "
                   "Increase Period or shorten the time range.",
                   count, kMaxStatisticsPoints);
  Json result{{"Label", call.parameters.RequiredText("MetricName")}, {"Datapoints", Json::array()}};
  if (!metric) return result;
  const MetricDatapoints data = CloudWatchCatalog(call.control, call.config)
                                    .Read(*metric, RetainedPeriods(periods, UnixSecondsNow(call)));
  if (call.parameters.Text("Unit").value_or(data.unit) != data.unit) return result;
  for (const MetricDatapoint& point : data.points) {
    Json entry{{"Timestamp", Timestamp(point.start_s * 1'000'000)}, {"Unit", data.unit}};
    for (const std::string& name : statistics) entry[name] = point.statistics.at(name);
    result["Datapoints"].push_back(std::move(entry));
  }
  return result;
}

// GetMetricData.

struct MetricDataQuery {
  std::string id;
  std::string label;
  std::optional<CloudWatchMetric> metric;
  MetricPeriods periods;
  std::string statistic;
  std::optional<std::string> unit;
  bool returns_data = true;
};

MetricDataQuery ParseMetricDataQuery(const Call& call, const Parameters& query) {
  query.CheckSupported({"Id", "MetricStat", "Label", "ReturnData"});
  const std::string id = query.RequiredText("Id");
  if (!absl::ascii_islower(id.front()) ||
      !std::ranges::all_of(id, [](char c) { return absl::ascii_isalnum(c) || c == '_'; }))
    throw AwsError(kInvalidParameterValue, "The Id {} must match ^[a-z][a-zA-Z0-9_]*$.", id);
  const auto stat = query.Structure("MetricStat");
  const auto metric = stat ? stat->Structure("Metric") : std::nullopt;
  if (!metric) throw AwsError(kMissingParameter, "The query {} needs MetricStat.Metric.", id);
  CheckStatisticName(stat->RequiredText("Stat"));
  return {id,
          query.Text("Label").value_or(metric->RequiredText("MetricName")),
          ParseCloudWatchMetric(*metric),
          RetainedPeriods(ParseMetricPeriods(call, *stat), UnixSecondsNow(call)),
          stat->RequiredText("Stat"),
          stat->Text("Unit"),
          query.Bool("ReturnData").value_or(true)};
}

/// Returns the queries whose data the caller wants.
std::vector<MetricDataQuery> ParseMetricDataQueries(const Call& call) {
  const std::vector<Parameters> list = call.parameters.StructureList("MetricDataQueries");
  if (list.empty() || list.size() > kMaxMetricQueries)
    throw AwsError(kInvalidParameterValue, "MetricDataQueries must have 1 to {} members.",
                   kMaxMetricQueries);
  std::set<std::string> ids;
  std::vector<MetricDataQuery> queries;
  for (const Parameters& each : list) {
    MetricDataQuery query = ParseMetricDataQuery(call, each);
    if (!ids.insert(query.id).second)
      throw AwsError(kInvalidParameterValue, "The Id {} is used more than once.", query.id);
    if (query.returns_data) queries.push_back(std::move(query));
  }
  return queries;
}

/// Returns the points of a query in the order of the result, starting at the one with the time
/// `resume_s` unless that is 0.
std::vector<MetricDatapoint> ReadMetricData(const CloudWatchCatalog& catalog,
                                            const MetricDataQuery& query, bool ascending,
                                            int64_t resume_s) {
  if (!query.metric) return {};
  MetricDatapoints data = catalog.Read(*query.metric, query.periods);
  if (query.unit.value_or(data.unit) != data.unit) return {};
  std::erase_if(data.points, [&](const MetricDatapoint& point) {
    return resume_s != 0 && (ascending ? point.start_s < resume_s : point.start_s > resume_s);
  });
  if (!ascending) std::ranges::reverse(data.points);
  return std::move(data.points);
}

Json DescribeMetricData(const MetricDataQuery& query, std::span<const MetricDatapoint> points,
                        bool complete) {
  Json times = Json::array(), values = Json::array();
  for (const MetricDatapoint& point : points) {
    times.push_back(Timestamp(point.start_s * 1'000'000));
    values.push_back(point.statistics.at(query.statistic));
  }
  return {{"Id", query.id},
          {"Label", query.label},
          {"Timestamps", std::move(times)},
          {"Values", std::move(values)},
          {"StatusCode", complete ? "Complete" : "PartialData"}};
}

Json GetMetricData(const Call& call) {
  const std::vector<MetricDataQuery> queries = ParseMetricDataQueries(call);
  const std::string order = call.parameters.Text("ScanBy").value_or("TimestampDescending");
  if (order != "TimestampDescending" && order != "TimestampAscending")
    throw AwsError(kInvalidParameterValue,
                   "The parameter ScanBy must be TimestampDescending or TimestampAscending.");
  auto room = static_cast<size_t>(call.parameters.Integer("MaxDatapoints", 1, kMaxMetricDataPoints)
                                      .value_or(kMaxMetricDataPoints));
  const auto [first, resume_s] = ParseMetricsToken(call.parameters);
  const CloudWatchCatalog catalog(call.control, call.config);
  Json result{{"MetricDataResults", Json::array()}, {"Messages", Json::array()}};
  for (size_t i = first; i < queries.size() && !result.contains("NextToken"); ++i) {
    const auto points = ReadMetricData(catalog, queries[i], order == "TimestampAscending",
                                       i == first ? static_cast<int64_t>(resume_s) : 0);
    const size_t count = std::min(room, points.size());
    room -= count;
    result["MetricDataResults"].push_back(
        DescribeMetricData(queries[i], std::span(points).first(count), count == points.size()));
    if (count < points.size()) result["NextToken"] = fmt::format("{}-{}", i, points[count].start_s);
  }
  return result;
}

}  // namespace

void AddCloudWatchActions(ActionTable& table) {
  table.Add(Service::kCloudWatch,
            {{"ListMetrics",
              ApiRole::kViewer,
              {"Namespace", "MetricName", "Dimensions", "NextToken", "RecentlyActive",
               "IncludeLinkedAccounts"},
              ListMetrics},
             {"GetMetricStatistics",
              ApiRole::kViewer,
              {"Namespace", "MetricName", "Dimensions", "StartTime", "EndTime", "Period",
               "Statistics", "Unit"},
              GetMetricStatistics},
             {"GetMetricData",
              ApiRole::kViewer,
              {"MetricDataQueries", "StartTime", "EndTime", "NextToken", "ScanBy", "MaxDatapoints"},
              GetMetricData}});
}

}  // namespace sixfold::rds
