// The routes that report the status, metrics, logs, events and usage of a cluster.
#include <absl/strings/numbers.h>
#include <absl/strings/str_split.h>

#include <cmath>

#include "core/cluster/config/size_class.h"
#include "core/control/api/api_exchange.h"
#include "core/control/api/openapi_text.h"
#include "core/control/api/status_json.h"
#include "core/control/cluster/service/cluster_service.h"
#include "core/control/cluster/view/feature_metrics.h"
#include "core/control/fleet/global/global_description.h"
#include "core/control/fleet/global/global_service.h"
#include "core/control/fleet/lifecycle/cluster_summary.h"
#include "core/control/host/access/admin_audit_log.h"
#include "core/control/host/enrollment/host_service.h"
#include "core/control/host/upgrade/cluster_upgrade.h"
#include "core/control/monitoring/events/event_history.h"
#include "core/control/monitoring/metering/metering.h"
#include "core/control/monitoring/publishing/publisher_process.h"
#include "core/control/store/state/log_files.h"

namespace sixfold::control {
namespace {

/// Returns a query parameter as a number. Text that does not start with a number counts as 0.
std::optional<int64_t> QueryNumber(const Exchange& call, std::string_view key) {
  const auto text = QueryText(call, key);
  if (!text) return std::nullopt;
  return std::strtoll(text->c_str(), nullptr, 10);
}

StatusOr<std::optional<int64_t>> QuerySeconds(const Exchange& call, std::string_view key) {
  const auto text = QueryText(call, key);
  if (!text) return std::optional<int64_t>();
  int64_t seconds = 0;
  if (absl::SimpleAtoi(*text, &seconds)) return std::optional(seconds);
  return InvalidArgument("expected {}=<{}>, found {}", key,
                         key == "step_s" ? "a whole number of seconds" : "seconds since 1970, UTC",
                         *text);
}

// Status and monitoring.

void ShowStatus(Exchange& call) {
  call.cluster->service.DescribeCluster([reply = call.reply](const ClusterDescription& cluster) {
    reply(200, Serialize(StatusJson(cluster)));
  });
}

void ShowHealth(Exchange& call) {
  call.cluster->service.CheckHealth([reply = call.reply](const Health& health) {
    reply(health.degraded() ? 503 : 200, Serialize(health));
  });
}

/// The metrics of the deployment accompany those of its default cluster.
std::string DeploymentMetrics(const Exchange& call) {
  const DeploymentServices& services = call.deployment;
  if (call.cluster_id != services.clusters.specs().default_id()) return "";
  MetricsText credentials(call.cluster_id);
  if (services.access_keys != nullptr)
    AddMetrics(*services.access_keys, *services.secrets, &credentials);
  return credentials.text() + (services.hosts != nullptr ? services.hosts->Metrics() : "") +
         GlobalClusterMetrics(services.global.clusters()) +
         RuntimeClusterMetrics(services.clusters);
}

void ShowMetrics(Exchange& call) {
  const std::string shared = DeploymentMetrics(call);
  if (call.cluster == nullptr)
    return shared.empty()
               ? SendError(call.reply, NotFound("cluster {} is not running", call.cluster_id))
               : call.reply(200, shared);
  MetricsText own(call.cluster_id);
  AddMetrics(call.cluster->upgrade.Describe(), &own);
  AddMetrics(call.cluster->publisher.Describe(), &own);
  call.cluster->service.CollectMetrics(
      [reply = call.reply, rest = own.text() + shared](auto text) { reply(200, text + rest); });
}

void ShowLoad(Exchange& call) {
  constexpr std::string_view kBy[kLoadDimensions] = {"wait", "statement", "user",
                                                     "host", "database",  "text"};
  const std::string by = QueryText(call, "by").value_or(std::string(kBy[0]));
  const auto place = std::find(std::begin(kBy), std::end(kBy), by);
  if (place == std::end(kBy))
    return SendError(call.reply, 400, fmt::format("expected by={}", fmt::join(kBy, " or by=")));
  LoadRequest request;
  request.instance = QueryText(call, "instance");
  request.by = static_cast<LoadDimension>(place - std::begin(kBy));
  request.minutes = QueryNumber(call, "minutes");
  request.step_minutes = QueryNumber(call, "step_minutes");
  request.seconds = QueryNumber(call, "seconds");
  request.to_s = QueryNumber(call, "to");
  request.max_series = QueryNumber(call, "limit");
  for (size_t i = 0; i < kLoadDimensions; ++i) request.filters[i] = QueryText(call, kBy[i]);
  const auto load = call.cluster->service.GetLoad(request);
  if (!load.ok()) return SendError(call.reply, load.status());
  OrderedJson json = JSON_MEMBERS(*load, instance, step_s, series);
  json.update({{"by", by}, {"from", load->from_s}});
  if (load->coverage)
    json["coverage"] = {{"from", load->coverage->from_s}, {"to", load->coverage->to_s}};
  SendOk(call.reply, json);
}

void ShowOsMetrics(Exchange& call) {
  const auto from_s = QuerySeconds(call, "from");
  if (!from_s.ok()) return SendError(call.reply, from_s.status());
  const auto to_s = QuerySeconds(call, "to");
  if (!to_s.ok()) return SendError(call.reply, to_s.status());
  const OsMetricsReport report = call.cluster->service.GetOsMetrics({*from_s, *to_s});
  call.reply(200, fmt::format(R"({{"ok":true,"interval_s":{},"metrics":{}}})", report.interval_s,
                              report.samples));
}

void ShowEvents(Exchange& call) {
  constexpr std::string_view kLevels[] = {"debug", "info", "warning", "error"};
  OrderedJson events = OrderedJson::array();
  for (const log::Line& line : log::Recent())
    events.push_back(OrderedJson{{"at_ms", line.at_ms},
                                 {"level", kLevels[static_cast<size_t>(line.level)]},
                                 {"text", line.text}});
  SendOk(call.reply, {{"events", std::move(events)}});
}

/// The audit log covers all clusters, and is in the log directory of the deployment.
StatusOr<std::string> LogDirOf(const Exchange& call) {
  const RuntimeClusters& clusters = call.deployment.clusters;
  if (call.name.starts_with(kAdminAuditProgram)) return clusters.owner().LogDir();
  ASSIGN_OR_RETURN(const SpecCatalog::Cluster cluster, clusters.specs().Find(call.cluster_id));
  return cluster->config.LogDir();
}

void ShowLogs(Exchange& call) {
  const auto directory = LogDirOf(call);
  if (!directory.ok()) return SendError(call.reply, directory.status());
  OrderedJson logs = OrderedJson::array();
  for (const LogFileInfo& log : ListLogFiles(*directory))
    logs.push_back(
        OrderedJson{{"name", log.name}, {"bytes", log.bytes}, {"written", log.written_s}});
  SendOk(call.reply, {{"logs", std::move(logs)}});
}

void ShowLog(Exchange& call) {
  constexpr int64_t kMaxBytes = 1 << 20;
  const auto bytes =
      std::clamp<int64_t>(QueryNumber(call, "bytes").value_or(kMaxBytes), 1, kMaxBytes);
  const auto directory = LogDirOf(call);
  DocumentReply(call)(directory.ok()
                          ? ReadLogFile(*directory, call.name, QueryNumber(call, "from"), bytes)
                          : directory);
}

void ShowOpenApi(Exchange& call) { call.reply(200, std::string(OpenApiText())); }

void ShowEventHistory(Exchange& call) {
  int64_t from_us = 0;
  if (const auto text = QueryText(call, "from_us"); text && !absl::SimpleAtoi(*text, &from_us))
    return SendError(call.reply, 400, "expected from_us=<microseconds since 1970, UTC>");
  const EventHistory& history = call.deployment.events;
  const std::optional<std::string> cluster = QueryText(call, "cluster_id");
  SendOk(call.reply, {{"events", history.List(cluster, from_us)},
                      {"discarded", history.ListDiscarded(cluster, from_us)}});
}

void ShowPublishing(Exchange& call) {
  const PublishingReport report = call.cluster->publisher.Describe();
  SendOk(call.reply, JSON_MEMBERS(report, leader, has_leader, pid, channels));
}

void ListInstanceClasses(Exchange& call) {
  OrderedJson classes = OrderedJson::array();
  for (const SizeClass& size : SizeClasses())
    classes.push_back(JSON_MEMBERS(size, name, workers, memory_bytes, max_connections));
  SendOk(call.reply, {{"classes", std::move(classes)}});
}

void ShowCaCertificate(Exchange& call) {
  MemberReply(call, "certificate")(call.cluster->service.ReadCaCertificate());
}

// Usage and the history of metrics.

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
  ASSIGN_OR_RETURN(const UsageReport report, call.deployment.metering.GetUsage(request));
  OrderedJson clusters = OrderedJson::array();
  for (const ClusterUsage& usage : report.clusters)
    clusters.push_back(ClusterUsageJson(usage, report.to_s - report.from_s));
  return OrderedJson{{"from", report.from_s}, {"to", report.to_s}, {"clusters", clusters}};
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
  ASSIGN_OR_RETURN(const HistoryReport report, call.deployment.metering.GetHistory(request));
  OrderedJson series = OrderedJson::array();
  for (const auto& one : report.series) series.push_back(HistorySeriesJson(one));
  return OrderedJson{{"cluster", report.query.cluster},
                     {"from", report.query.from_s},
                     {"to", report.query.to_s},
                     {"step_s", report.query.step_s},
                     {"series", std::move(series)}};
}

StatusOr<OrderedJson> HistorySourcesJson(const Exchange& call) {
  ASSIGN_OR_RETURN(const auto sources, call.deployment.metering.ListSources());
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
  return OrderedJson{{"sources", std::move(list)}};
}

/// Sends the result of `describe`.
template <StatusOr<OrderedJson> (*describe)(const Exchange&)>
void SendMetered(Exchange& call) {
  RenderedReply(call, std::identity())(describe(call));
}

}  // namespace

std::vector<RouteHandler> MonitoringRoutes() {
  using enum ApiRole;
  using enum RouteNeed;
  return {
      {{"GET", "/v1/status", kViewer}, ShowStatus},
      {{"GET", "/v1/health", kViewer}, ShowHealth},
      {{"GET", kMetricsPath, kViewer}, ShowMetrics, kDeployment},
      {{"GET", "/v1/load", kViewer}, ShowLoad},
      {{"GET", "/v1/os-metrics", kViewer}, ShowOsMetrics},
      {{"GET", "/v1/events", kViewer}, ShowEvents, kDeployment},
      {{"GET", kOpenApiPath, kViewer}, ShowOpenApi, kDeployment},
      {{"GET", "/v1/logs", kOperator}, ShowLogs, kDeployment},
      {{"GET", "/v1/logs/*", kOperator}, ShowLog, kDeployment},
      {{"GET", "/v1/event_history", kViewer}, ShowEventHistory, kDeployment},
      {{"GET", "/v1/publishing", kViewer}, ShowPublishing},
      {{"GET", "/v1/instance_classes", kViewer}, ListInstanceClasses},
      {{"GET", "/v1/ca_certificate", kViewer}, ShowCaCertificate},
      {{"GET", "/v1/usage", kViewer}, SendMetered<UsageJson>, kDeployment},
      {{"GET", "/v1/history", kViewer}, SendMetered<HistoryJson>, kDeployment},
      {{"GET", "/v1/history/metrics", kViewer}, SendMetered<HistorySourcesJson>, kDeployment},
  };
}

}  // namespace sixfold::control
