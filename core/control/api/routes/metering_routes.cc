// The routes that report usage and the history of metrics.
#include <absl/strings/numbers.h>
#include <absl/strings/str_split.h>

#include <cmath>

#include "core/control/api/api_exchange.h"
#include "core/control/api/routes/cluster_routes.h"
#include "core/control/monitoring/metering/metering.h"

namespace sixfold::control {
namespace {

StatusOr<std::optional<int64_t>> QuerySeconds(const Exchange& call, std::string_view key) {
  const auto text = QueryText(call, key);
  if (!text) return std::optional<int64_t>();
  int64_t seconds = 0;
  if (absl::SimpleAtoi(*text, &seconds)) return std::optional(seconds);
  return InvalidArgument("expected {}=<a whole number of seconds>, found {}", key, *text);
}

OrderedJson ClusterUsageJson(const ClusterUsage& usage, int64_t period_s) {
  // Rounding removes the errors of floating-point sums.
  const auto whole = [](double value) { return std::llround(value); };
  const auto seconds = static_cast<double>(std::max<int64_t>(1, period_s));
  OrderedJson by_class = OrderedJson::object();
  for (const auto& [name, total] : usage.instance_seconds) by_class[name] = whole(total);
  return {{"id", usage.id},
          {"state", usage.state},
          {"acu_seconds", std::round(usage.acu_seconds * 10) / 10},
          {"instance_seconds", std::move(by_class)},
          {"storage_byte_seconds", std::round(usage.storage_byte_seconds)},
          {"storage_bytes_average", whole(usage.storage_byte_seconds / seconds)},
          {"backup_byte_seconds", std::round(usage.backup_byte_seconds)},
          {"backup_bytes_average", whole(usage.backup_byte_seconds / seconds)},
          {"written_bytes", whole(usage.written_bytes)},
          {"read_bytes", whole(usage.read_bytes)}};
}

StatusOr<OrderedJson> UsageJson(const Exchange& call) {
  UsageRequest request{.cluster = QueryText(call, "cluster_id")};
  ASSIGN_OR_RETURN(request.from_s, QuerySeconds(call, "from"));
  ASSIGN_OR_RETURN(request.to_s, QuerySeconds(call, "to"));
  ASSIGN_OR_RETURN(const UsageReport report, call.features.metering->GetUsage(request));
  OrderedJson clusters = OrderedJson::array();
  for (const ClusterUsage& usage : report.clusters)
    clusters.push_back(ClusterUsageJson(usage, report.to_s - report.from_s));
  return OrderedJson{
      {"ok", true}, {"from", report.from_s}, {"to", report.to_s}, {"clusters", clusters}};
}

OrderedJson HistorySeriesJson(const HistorySeries::value_type& series) {
  const auto& [key, steps] = series;
  const MetricDefinition& metric = DefinitionOf(key.first);
  OrderedJson json{{"metric", metric.name}, {"unit", metric.unit}, {"instance", key.second}};
  for (const auto& [start_s, statistics] : steps) {
    json["times"].push_back(start_s);
    json["average"].push_back(statistics.sum / static_cast<double>(statistics.count));
    json["minimum"].push_back(statistics.minimum);
    json["maximum"].push_back(statistics.maximum);
    json["sum"].push_back(statistics.sum);
    json["count"].push_back(statistics.count);
  }
  return json;
}

StatusOr<OrderedJson> HistoryJson(const Exchange& call) {
  const auto by = QueryText(call, "by");
  if (by && *by != "instance") return InvalidArgument("expected by=instance, or no such parameter");
  HistoryRequest request{QueryText(call, "cluster_id"), QueryText(call, "instance"),
                         QueryText(call, "role"), by.has_value()};
  request.metrics = absl::StrSplit(QueryText(call, "metrics").value_or(""), ',', absl::SkipEmpty());
  ASSIGN_OR_RETURN(request.from_s, QuerySeconds(call, "from"));
  ASSIGN_OR_RETURN(request.to_s, QuerySeconds(call, "to"));
  ASSIGN_OR_RETURN(request.step_s, QuerySeconds(call, "step_s"));
  ASSIGN_OR_RETURN(const HistoryReport report, call.features.metering->GetHistory(request));
  OrderedJson series = OrderedJson::array();
  for (const auto& one : report.series) series.push_back(HistorySeriesJson(one));
  return OrderedJson{{"ok", true},
                     {"cluster", report.query.cluster},
                     {"from", report.query.from_s},
                     {"to", report.query.to_s},
                     {"step_s", report.query.step_s},
                     {"series", std::move(series)}};
}

StatusOr<OrderedJson> HistorySourcesJson(const Exchange& call) {
  ASSIGN_OR_RETURN(const auto sources, call.features.metering->ListSources());
  OrderedJson list = OrderedJson::array();
  for (const auto& [source, summary] : sources) {
    OrderedJson names = OrderedJson::array();
    for (size_t i = 0; i < kMetricCount; ++i)
      if ((summary.metrics >> i & 1) != 0)
        names.push_back(DefinitionOf(static_cast<Metric>(i)).name);
    list.push_back({{"cluster", source.cluster},
                    {"instance", source.instance},
                    {"role", source.role},
                    {"last", summary.last_s},
                    {"metrics", std::move(names)}});
  }
  return OrderedJson{{"ok", true}, {"sources", std::move(list)}};
}

/// Sends the result of `describe`. Only a file-defined cluster has the records.
template <StatusOr<OrderedJson> (*describe)(const Exchange&)>
void SendMetered(Exchange& call) {
  if (LifecycleOrError(call) == nullptr) return;
  const auto json = describe(call);
  if (!json.ok()) return SendError(call.reply, json.status());
  call.reply(200, Serialize(*json));
}

constexpr RouteHandler kMeteringRoutes[] = {
    {{"GET", "/v1/usage"}, SendMetered<UsageJson>},
    {{"GET", "/v1/history"}, SendMetered<HistoryJson>},
    {{"GET", "/v1/history/metrics"}, SendMetered<HistorySourcesJson>},
};

}  // namespace

std::span<const RouteHandler> MeteringRoutes() { return kMeteringRoutes; }

}  // namespace sixfold::control
