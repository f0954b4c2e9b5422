#include "core/control/cluster/service/cluster_service.h"

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>

#include "core/base/check.h"
#include "core/base/json_text.h"
#include "core/control/cluster/service/pending_password.h"
#include "core/control/host/peers/storage_daemons.h"
#include "core/control/host/supervisor/supervisor.h"
#include "core/control/monitoring/events/event_history.h"
#include "core/control/monitoring/load/monitoring.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kDefaultDrainTimeoutSeconds = 5;
constexpr uint64_t kMaxDrainTimeoutSeconds = 600;
constexpr uint64_t kMetricsRequestTimeoutMs = 2'000;
constexpr uint64_t kSessionRequestTimeoutMs = 15'000;
constexpr int64_t kMinutesPerDay = 1440;

StatusOr<uint64_t> DrainTimeoutMs(std::optional<uint64_t> requested_s) {
  const uint64_t seconds = requested_s.value_or(kDefaultDrainTimeoutSeconds);
  if (seconds > kMaxDrainTimeoutSeconds)
    return InvalidArgument("\"drain_timeout_s\" must be an integer from 0 to {}",
                           kMaxDrainTimeoutSeconds);
  return seconds * 1000;
}

/// Returns the requested value clamped to the range from 1 to `max`, or the default.
int64_t ClampedOrDefault(std::optional<int64_t> requested, int64_t default_value, int64_t max) {
  return requested ? std::clamp<int64_t>(*requested, 1, max) : default_value;
}

}  // namespace

void ClusterService::DescribeCluster(std::function<void(const ClusterDescription&)> done) {
  parts_.storage.monitor().Refresh(
      [this, done = std::move(done)] { done(parts_.view.Describe()); });
}

void ClusterService::CheckHealth(std::function<void(const Health&)> done) {
  parts_.storage.monitor().Refresh(
      [this, done = std::move(done)] { done(parts_.view.CheckHealth()); });
}

void ClusterService::CollectMetrics(const std::function<void(const std::string& text)>& done) {
  auto replies = std::make_shared<MetricReplies>();
  const auto outstanding = std::make_shared<size_t>(parts_.supervisor.instances().size() + 2);
  const auto settle = [this, replies, outstanding, done] {
    if (--*outstanding == 0)
      done(FormatMetrics(parts_.view, parts_.monitoring.os_metrics(), *replies));
  };
  const auto store_in = [settle](nlohmann::json* target) {
    return [settle, target](const StatusOr<std::string>& answer) {
      *target = TryParseJsonText(answer.value_or(""));
      settle();
    };
  };
  parts_.storage.monitor().Refresh(settle);
  for (const auto& instance : parts_.supervisor.instances())
    calls_.Keep(instance->SendRequest(R"({"cmd":"counters"})", kMetricsRequestTimeoutMs,
                                      store_in(&replies->instances[instance->id()])));
  calls_.Keep(Call::OnSocket(parts_.loop, parts_.config.ProxyControlSocket(), R"({"cmd":"status"})",
                             kMetricsRequestTimeoutMs, store_in(&replies->proxy)));
}

StatusOr<LoadReport> ClusterService::GetLoad(const LoadRequest& request) const {
  const int64_t now_s = parts_.clock.WallMicros() / 1'000'000;
  const int64_t minutes = ClampedOrDefault(request.minutes, 60, 7 * kMinutesPerDay);
  const int64_t default_step = std::max<int64_t>(1, minutes / 120);
  LoadQuery query;
  query.instance = request.instance.value_or(parts_.view.writer());
  query.by = request.by;
  query.step_s = 60 * ClampedOrDefault(request.step_minutes, default_step, kMinutesPerDay);
  query.to_s = (ClampedOrDefault(request.to_s, now_s, now_s) + 59) / 60 * 60;
  query.from_s = query.to_s - minutes * 60;
  query.max_series = static_cast<size_t>(ClampedOrDefault(request.max_series, 10, 100));
  query.filters = request.filters;
  const LoadHistory& history = parts_.monitoring.load_history();
  if (request.seconds) {
    query.to_s = ClampedOrDefault(request.to_s, now_s, now_s);
    query.from_s = query.to_s - ClampedOrDefault(request.seconds, 1, RecentLoad::kRetentionSeconds);
    return LoadReport{query.instance, query.from_s, /*step_s=*/1, history.recent().Query(query),
                      history.recent().CoverageOf(query.instance)};
  }
  if (request.UsesText())
    return InvalidArgument(
        "the texts of statements are kept only for the last hour; use \"seconds\"");
  auto series = history.Query(query);
  if (!series.ok()) return Unavailable("{}", MessageOf(series.status()));
  return LoadReport{query.instance, query.from_s, query.step_s, *std::move(series), std::nullopt};
}

OsMetricsReport ClusterService::GetOsMetrics(const OsMetricsRequest& request) const {
  const OsMetrics& metrics = parts_.monitoring.os_metrics();
  return {parts_.config.settings.os_metrics_interval_s,
          request.from_s || request.to_s
              ? metrics.Documents(request.from_s.value_or(0), request.to_s.value_or(INT64_MAX))
              : metrics.Newest()};
}

StatusOr<std::string> ClusterService::ReadCaCertificate() const {
  std::ifstream file(parts_.config.ControlDir() + "-tls/ca.pem");
  if (std::string text; std::getline(file, text, '\0')) return text;
  return NotFound("cluster {} has no CA certificate yet; its first instance creates one",
                  parts_.config.id);
}

void ClusterService::Failover(const FailoverRequest& request,
                              const ResultCallback<FailoverResult>& done) {
  const auto timeout_ms = DrainTimeoutMs(request.drain_timeout_s);
  if (!timeout_ms.ok()) return done(timeout_ms.status());
  parts_.failover.Failover(request.target, *timeout_ms, done);
}

void ClusterService::RebootInstance(const RebootRequest& request, const StatusCallback& done) {
  const auto timeout_ms = DrainTimeoutMs(request.drain_timeout_s);
  if (!timeout_ms.ok()) return done(timeout_ms.status());
  parts_.failover.Reboot(request.instance, *timeout_ms, done);
}

std::string ClusterService::InstanceOrWriter(const std::string& id) const {
  return id.empty() ? parts_.view.writer() : id;
}

void ClusterService::ListSessions(const std::string& instance, uint64_t after,
                                  const ResultCallback<JsonDocument>& done) {
  const std::string id = InstanceOrWriter(instance);
  if (parts_.supervisor.suspended() && parts_.config.FindInstance(id) != nullptr)
    return done(FormatJson(nlohmann::json{
        {"ok", true}, {"instance", id}, {"sessions", nlohmann::json::array()}, {"more", false}}));
  parts_.supervisor.instances().SendCommand(id, {{"cmd", "sessions"}, {"after", after}},
                                            kSessionRequestTimeoutMs, done);
}

void ClusterService::KillSession(const KillSessionRequest& request,
                                 const ResultCallback<JsonDocument>& done) {
  const std::string id = InstanceOrWriter(request.instance);
  nlohmann::json command = JSON_MEMBERS(request, session, query_only);
  command["cmd"] = "kill";
  parts_.supervisor.instances().SendCommand(id, command, kSessionRequestTimeoutMs, [=](auto reply) {
    if (reply.ok())
      log::Info("{}: killed {}session {} at an operator's request", id,
                request.query_only ? "the statement of " : "", request.session);
    done(reply);
  });
}

void ClusterService::ResetMasterPassword(const std::string& password,
                                         const ResultCallback<JsonDocument>& done) {
  SendMasterPassword(parts_.supervisor.instances(), parts_.view.writer(), password,
                     [this, done](const auto& reply) {
                       if (reply.ok())
                         parts_.events.RecordCluster(
                             parts_.config.id, EventCategory::kConfigurationChange,
                             "The master password was reset.", EventScope::kThisHost);
                       done(reply);
                     });
}

void ClusterService::Modify(const ClusterPatch& patch, const ChangeCallback& done) {
  CHECK(!patch.contains("port"));
  const auto edit = [patch](ClusterSpec& spec, const ClusterConfig& cluster) {
    return ApplyClusterPatch(spec, cluster, patch, /*check_address=*/nullptr);
  };
  parts_.editor.Edit(edit, {}, done);
}

void ClusterService::GetInstanceParameters(const std::string& instance,
                                           const ResultCallback<JsonDocument>& done) {
  parts_.supervisor.instances().SendRequest(instance, R"({"cmd":"parameters"})", done);
}

StatusOr<size_t> ClusterService::FindAz(const std::string& name) const {
  const AzConfig* const az = parts_.config.FindAz(name);
  if (az == nullptr) return NotFound("the cluster has no AZ with that name");
  return static_cast<size_t>(az - parts_.config.azs.data());
}

void ClusterService::DetachCopy(const std::string& az, uint64_t copy_id,
                                const ResultCallback<JsonDocument>& done) {
  const auto az_index = FindAz(az);
  if (!az_index.ok()) return done(az_index.status());
  parts_.storage.DetachIfSafe(*az_index, copy_id, done);
}

void ClusterService::DeclareCopiesLost(const DeclareLostRequest& request,
                                       const ResultCallback<JsonDocument>& done) {
  const auto az_index = FindAz(request.az);
  if (!az_index.ok()) return done(az_index.status());
  parts_.storage.DeclareLost(*az_index, request.copies, request.confirm, done);
}

void ClusterService::SendStorageCommand(const std::string& az, const JsonDocument& command,
                                        const ResultCallback<JsonDocument>& done) {
  const auto az_index = FindAz(az);
  if (!az_index.ok()) return done(az_index.status());
  parts_.storage.Send(*az_index, command, done);
}

}  // namespace sixfold::control
