// The routes that report the status, metrics, logs, events and usage of a cluster.
#include <absl/strings/numbers.h>
#include <absl/strings/str_split.h>

#include <cmath>

#include "core/base/clock.h"
#include "core/base/disk/disk_guard.h"
#include "core/base/log.h"
#include "core/cluster/config/feature_conflicts.h"
#include "core/cluster/config/size_class.h"
#include "core/cluster/messages/table_sizes.h"
#include "core/control/api/api_exchange.h"
#include "core/control/api/openapi_text.h"
#include "core/control/api/status_json.h"
#include "core/control/cluster/view/feature_metrics.h"
#include "core/control/cluster/view/metrics_exporter.h"
#include "core/control/fleet/blue_green/blue_green_service.h"
#include "core/control/fleet/global/global_description.h"
#include "core/control/fleet/global/global_service.h"
#include "core/control/fleet/lifecycle/cluster_summary.h"
#include "core/control/host/access/admin_audit_log.h"
#include "core/control/host/enrollment/host_service.h"
#include "core/control/host/peers/storage_daemons.h"
#include "core/control/host/upgrade/cluster_upgrade.h"
#include "core/control/monitoring/events/event_history.h"
#include "core/control/monitoring/load/monitoring.h"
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

/// Returns a query parameter or its default, clamped to the range from 1 to `max`.
int64_t QueryClamped(const Exchange& call, std::string_view key, int64_t by_default, int64_t max) {
  return std::clamp<int64_t>(QueryNumber(call, key).value_or(by_default), 1, max);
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
  call.cluster->storage.monitor().Refresh([reply = call.reply, &view = call.cluster->view] {
    reply(200, Serialize(StatusJson(view.Describe())));
  });
}

void ShowHealth(Exchange& call) {
  call.cluster->storage.monitor().Refresh([reply = call.reply, &view = call.cluster->view] {
    const Health health = view.CheckHealth();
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
         RuntimeClusterMetrics(services.clusters) + services.blue_green.Metrics();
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
  CollectMetrics(call.deployment.clusters.loop(), call.cluster->calls,
                 call.cluster->storage.monitor(), call.cluster->view, call.cluster->monitoring,
                 [reply = call.reply, rest = own.text() + shared](const auto& text) {
                   reply(200, text + rest);
                 });
}

/// Returns a query for the requested period: by the second, or else by whole minutes.
LoadQuery LoadPeriodOf(const Exchange& call) {
  constexpr int64_t kMinutesPerDay = 1440;
  const int64_t now_s = call.clock.WallMicros() / 1'000'000;
  LoadQuery query{.to_s = QueryClamped(call, "to", now_s, now_s), .step_s = 1};
  if (QueryText(call, "seconds")) {
    query.from_s = query.to_s - QueryClamped(call, "seconds", 1, RecentLoad::kRetentionSeconds);
    return query;
  }
  const int64_t minutes = QueryClamped(call, "minutes", 60, 7 * kMinutesPerDay);
  query.step_s = 60 * QueryClamped(call, "step_minutes", minutes / 120, kMinutesPerDay);
  query.to_s = (query.to_s + 59) / 60 * 60;
  query.from_s = query.to_s - minutes * 60;
  return query;
}

StatusOr<std::vector<LoadSeries>> ReadLoadSeries(const LoadHistory& history,
                                                 const LoadQuery& query) {
  if (query.step_s == 1) return history.recent().Query(query);
  if (query.by == LoadDimension::kText || query.filters.back())
    return InvalidArgument(
        "the texts of statements are kept only for the last hour; use \"seconds\"");
  const auto series = history.Query(query);
  return series.ok() ? series : Unavailable("{}", MessageOf(series.status()));
}

void ShowLoad(Exchange& call) {
  const Status has = CheckEngineHas(*call.cluster->config.engine, Feature::kPerformanceInsights);
  if (!has.ok()) return SendError(call.reply, has);
  constexpr std::string_view kBy[kLoadDimensions] = {"wait", "statement", "user",
                                                     "host", "database",  "text"};
  const std::string by = QueryText(call, "by").value_or(std::string(kBy[0]));
  const auto place = std::find(std::begin(kBy), std::end(kBy), by);
  if (place == std::end(kBy))
    return SendError(call.reply, 400, fmt::format("expected by={}", fmt::join(kBy, " or by=")));
  LoadQuery query = LoadPeriodOf(call);
  query.instance = QueryText(call, "instance").value_or(call.cluster->view.writer());
  query.by = static_cast<LoadDimension>(place - std::begin(kBy));
  query.max_series = static_cast<size_t>(QueryClamped(call, "limit", 10, 100));
  for (size_t i = 0; i < kLoadDimensions; ++i) query.filters[i] = QueryText(call, kBy[i]);
  const LoadHistory& history = call.cluster->monitoring.load_history();
  const auto series = ReadLoadSeries(history, query);
  if (!series.ok()) return SendError(call.reply, series.status());
  OrderedJson json = JSON_MEMBERS(query, instance, step_s);
  json.update({{"series", *series}, {"by", by}, {"from", query.from_s}});
  if (query.step_s == 1) {
    const RecentLoad::Coverage coverage = history.recent().CoverageOf(query.instance);
    json["coverage"] = {{"from", coverage.from_s}, {"to", coverage.to_s}};
  }
  SendOk(call.reply, json);
}

void ShowOsMetrics(Exchange& call) {
  const auto from_s = QuerySeconds(call, "from");
  if (!from_s.ok()) return SendError(call.reply, from_s.status());
  const auto to_s = QuerySeconds(call, "to");
  if (!to_s.ok()) return SendError(call.reply, to_s.status());
  const OsMetrics& metrics = call.cluster->monitoring.os_metrics();
  const std::string samples =
      *from_s || *to_s ? metrics.Documents(from_s->value_or(0), to_s->value_or(INT64_MAX))
                       : metrics.Newest();
  call.reply(200, fmt::format(R"({{"ok":true,"clock_us":{},"interval_s":{},"metrics":{}}})",
                              call.clock.WallMicros(),
                              call.cluster->config.settings.os_metrics_interval_s, samples));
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
  const int64_t bytes = QueryClamped(call, "bytes", kMaxBytes, kMaxBytes);
  const auto directory = LogDirOf(call);
  if (!directory.ok()) return SendError(call.reply, directory.status());
  DocumentReply(call)(AccessDisk(*directory, std::bind_front(ReadLogFile, *directory, call.name,
                                                             QueryNumber(call, "from"), bytes)));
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
  return OrderedJson{{"cluster", report.query.cluster},
                     {"from", report.query.from_s},
                     {"to", report.query.to_s},
                     {"step_s", report.query.step_s},
                     {"series", JsonArray(report.series, HistorySeriesJson)}};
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

void ListTables(Exchange& call) {
  constexpr uint64_t kTimeoutMs = 45'000;
  messages::TablesCommand command;
  const auto limit = QueryText(call, "limit");
  if (limit && (!absl::SimpleAtoi(*limit, &command.limit) || command.limit == 0 ||
                command.limit > command.kMaxLimit))
    return SendError(call.reply, InvalidArgument("the parameter \"limit\" must be from 1 to {}",
                                                 command.kMaxLimit));
  const Supervisor& supervisor = call.cluster->supervisor;
  if (supervisor.suspended())
    return SendError(call.reply, Unavailable("the cluster is paused; connect to it to resume it"));
  // A secondary cluster has no writer, but its readers have the same tables.
  std::string instance = call.cluster->view.writer();
  if (instance.empty() && !call.cluster->config.instances.empty())
    instance = call.cluster->config.instances.front().id;
  supervisor.instances().SendCommand(instance, EncodeCommand(command), kTimeoutMs,
                                     DocumentReply(call));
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
      {{"GET", "/v1/tables", kViewer}, ListTables},
      {{"GET", "/v1/os-metrics", kViewer}, ShowOsMetrics},
      {{"GET", "/v1/events", kViewer}, ShowEvents, kDeployment},
      {{"GET", kOpenApiPath, kViewer}, ShowOpenApi, kDeployment},
      {{"GET", "/v1/logs", kOperator}, ShowLogs, kDeployment},
      {{"GET", "/v1/logs/*", kOperator}, ShowLog, kDeployment},
      {{"GET", "/v1/event_history", kViewer}, ShowEventHistory, kDeployment},
      {{"GET", "/v1/publishing", kViewer}, ShowPublishing},
      {{"GET", "/v1/instance_classes", kViewer}, ListInstanceClasses},
      {{"GET", "/v1/usage", kViewer}, SendMetered<UsageJson>, kDeployment},
      {{"GET", "/v1/history", kViewer}, SendMetered<HistoryJson>, kDeployment},
      {{"GET", "/v1/history/metrics", kViewer}, SendMetered<HistorySourcesJson>, kDeployment},
  };
}

}  // namespace sixfold::control
