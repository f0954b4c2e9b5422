#include "core/control/view/metrics_exporter.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/control/hosts/storage_daemons.h"
#include "core/control/monitor/metrics_text.h"
#include "core/control/monitor/os_metrics.h"
#include "core/control/supervisor/process_usage.h"
#include "core/control/supervisor/supervisor.h"
#include "core/control/view/cluster_view.h"

namespace sixfold::control {
namespace {

using nlohmann::json;

constexpr uint64_t kAnswerLimitMs = 2'000;

/// Metrics of instances that their counters give, under the names CloudWatch has for them.
struct CounterMetric {
  const char* counter;  // as the instance calls it
  const char* name;
  const char* help;
};
constexpr CounterMetric kInstanceMetrics[] = {
    {"queries", "sixfold_Queries_total", "Statements, those in stored programs not counted."},
    {"slow_queries", "sixfold_SlowQueries_total", "Statements longer than long_query_time."},
    {"connections", "sixfold_ConnectionAttempts_total", "Clients that came, let in or not."},
    {"aborted_connects", "sixfold_LoginFailures_total", "Clients that were not let in."},
    {"aborted_clients", "sixfold_AbortedClients_total", "Clients that left without a goodbye."},
    {"errors", "sixfold_Errors_total", "Statements that failed."},
    {"deadlocks", "sixfold_Deadlocks_total", "Transactions rolled back to end a deadlock."},
    {"lock_waits", "sixfold_RowLockWaits_total", "Waits for a lock that another transaction held."},
    {"row_lock_ms", "sixfold_RowLockTime_total", "Milliseconds that waits for rows have taken."},
    {"active_transactions", "sixfold_ActiveTransactions", "Transactions that are open."},
    {"blocked_transactions", "sixfold_BlockedTransactions", "Those that wait for a row."},
    {"bytes_received", "sixfold_NetworkReceived_bytes_total", "From clients."},
    {"bytes_sent", "sixfold_NetworkSent_bytes_total", "To clients."},
    {"uptime_s", "sixfold_EngineUptime", "Seconds since the instance started."},
};

struct EndpointMetric {
  const char* key;  // in the proxy's status
  const char* name;
  const char* help;
};
constexpr EndpointMetric kEndpointMetrics[] = {
    {"accepted", "sixfold_endpoint_accepted_total", "Connections accepted."},
    {"handed_over", "sixfold_endpoint_handed_over_total",
     "Connections given to an instance whole."},
    {"relayed", "sixfold_endpoint_relayed_total", "Connections relayed byte by byte."},
    {"failed", "sixfold_endpoint_failed_total", "Connections that found no target in time."},
    {"waiting", "sixfold_endpoint_waiting", "Connections that wait for a target now."},
};

}  // namespace

/// Accumulates the replies of the instances and the proxy to one collection.
struct MetricsExporter::Replies {
  std::map<std::string, json> instances;
  json proxy;
  size_t left = 0;
};

MetricsExporter::MetricsExporter(EventLoop& loop, const ClusterConfig& config,
                                 const Supervisor& supervisor, StorageDaemons& storage,
                                 const OsMetrics& os_metrics, const ClusterView& view)
    : loop_(loop),
      config_(config),
      supervisor_(supervisor),
      instances_(supervisor.instances()),
      storage_(storage),
      os_metrics_(os_metrics),
      view_(view) {}

void MetricsExporter::Collect(const std::function<void(const std::string& text)>& done) {
  auto replies = std::make_shared<Replies>();
  replies->left = instances_.size() + 2;
  const auto settle = [this, replies, done] {
    if (--replies->left == 0) done(Format(*replies));
  };
  const auto parsed = [](const StatusOr<std::string>& answer) {
    return json::parse(answer.ok() ? *answer : "", nullptr, /*allow_exceptions=*/false);
  };
  storage_.monitor().Refresh(settle);
  for (const auto& instance : instances_) {
    calls_.Keep(
        [&](Call::Done answered) {
          return instance->Ask(R"({"cmd":"counters"})", kAnswerLimitMs, std::move(answered));
        },
        [replies, settle, parsed, id = instance->id()](const StatusOr<std::string>& answer) {
          replies->instances[id] = parsed(answer);
          settle();
        });
  }
  calls_.Keep(
      [&](Call::Done answered) {
        return Call::OnSocket(loop_, config_.ProxyControlSocket(), R"({"cmd":"status"})",
                              kAnswerLimitMs, std::move(answered));
      },
      [replies, settle, parsed](const StatusOr<std::string>& answer) {
        replies->proxy = parsed(answer);
        settle();
      });
}

std::string MetricsExporter::Format(const Replies& replies) const {
  MetricsText text(config_.id);
  AddHealthMetrics(&text);
  AddInstanceMetrics(replies, &text);
  AddVolumeMetrics(&text);
  for (const EndpointMetric& metric : kEndpointMetrics) {
    if (!replies.proxy.is_object() || !replies.proxy.contains("endpoints")) break;
    text.Begin(metric.name, metric.help);
    for (const json& endpoint : replies.proxy["endpoints"])
      text.Add({{"endpoint", endpoint.value("name", "")}}, endpoint.value(metric.key, 0.0));
  }
  AddProcessMetrics(&text);
  AddOsMetrics(&text);
  return text.text();
}

void MetricsExporter::AddHealthMetrics(MetricsText* text) const {
  const Health health = view_.CheckHealth();
  text->Begin("sixfold_healthy", "1: the cluster is not degraded.");
  text->Add({}, health.degraded() ? 0 : 1);
  text->Begin("sixfold_writable", "1: a commit would succeed now.");
  text->Add({}, health.writable ? 1 : 0);
  text->Begin("sixfold_degraded", "1: the cluster is degraded for a reason of this kind.");
  for (size_t i = 0; i < std::size(kReasonKindNames); ++i) {
    const auto count =
        std::ranges::count(health.reasons, static_cast<ReasonKind>(i), &HealthReason::kind);
    text->Add({{"reason", kReasonKindNames[i]}}, count > 0 ? 1 : 0);
  }
  text->Begin("sixfold_apply_lag_seconds", "Age of the oldest durable batch not yet applied.");
  for (size_t i = 0; i < config_.azs.size(); ++i)
    if (storage_.monitor().answers(i))
      text->Add({{"az", config_.azs[i].name}},
                static_cast<double>(storage_.monitor().last(i)->apply_lag_ms) / 1000);
}

void MetricsExporter::AddReplicaLagRange(MetricsText* text) const {
  std::vector<uint64_t> lags_us;
  for (const auto& instance : instances_)
    if (instance->page() && !instance->writer())
      lags_us.push_back(instance->page()->replica_lag_us);
  if (lags_us.empty()) return;
  const auto [least, most] = std::minmax_element(lags_us.begin(), lags_us.end());
  text->Begin("sixfold_AuroraReplicaLagMinimum", "Milliseconds, of the reader that is nearest.");
  text->Add({}, static_cast<double>(*least) / 1000);
  text->Begin("sixfold_AuroraReplicaLagMaximum", "Milliseconds, of the one furthest behind.");
  text->Add({}, static_cast<double>(*most) / 1000);
}

void MetricsExporter::AddInstanceMetrics(const Replies& replies, MetricsText* text) const {
  text->Begin("sixfold_instance_ready", "1: it serves clients.");
  for (const auto& instance : instances_)
    text->Add({{"instance", instance->id()}, {"az", instance->config().az}},
              instance->ready() ? 1 : 0);
  text->Begin("sixfold_instance_writer", "1: it is the writer.");
  for (const auto& instance : instances_)
    text->Add({{"instance", instance->id()}}, instance->writer() ? 1 : 0);
  text->Begin("sixfold_DatabaseConnections", "Open client connections.");
  for (const auto& instance : instances_)
    if (instance->page())
      text->Add({{"instance", instance->id()}}, static_cast<double>(instance->page()->sessions));
  text->Begin("sixfold_AuroraReplicaLag", "Milliseconds a reader is behind the writer.");
  for (const auto& instance : instances_)
    if (instance->page() && !instance->writer())
      text->Add({{"instance", instance->id()}},
                static_cast<double>(instance->page()->replica_lag_us) / 1000);
  AddReplicaLagRange(text);
  for (const CounterMetric& metric : kInstanceMetrics) {
    text->Begin(metric.name, metric.help);
    for (const auto& [id, answer] : replies.instances)
      if (answer.is_object() && answer.contains(metric.counter))
        text->Add({{"instance", id}}, answer.value(metric.counter, 0.0));
  }
  const std::pair<const char*, const char*> sums[] = {
      {"sixfold_statements_total", "count"}, {"sixfold_statement_seconds_total", "seconds"}};
  for (const auto& [name, key] : sums) {
    text->Begin(name, "By kind: select, insert, update, delete, ddl, commit, other.");
    for (const auto& [id, answer] : replies.instances) {
      if (!answer.is_object() || !answer.contains("statements")) continue;
      for (const auto& [kind, figures] : answer["statements"].items())
        text->Add({{"instance", id}, {"kind", kind}}, figures.value(key, 0.0));
    }
  }
}

void MetricsExporter::AddVolumeMetrics(MetricsText* text) const {
  if (const StorageStatus* sized = storage_.monitor().Newest()) {
    text->Begin("sixfold_VolumeBytesUsed", "What one copy of the volume takes on its disk.");
    text->Add({}, static_cast<double>(sized->bytes));
    text->Begin("sixfold_volume_groups", "Protection groups.");
    text->Add({}, static_cast<double>(sized->groups));
  }
  text->Begin("sixfold_copy_healthy", "1: the copy can acknowledge commits.");
  for (size_t i = 0; i < config_.azs.size(); ++i) {
    const auto& last = storage_.monitor().last(i);
    for (size_t slot = 0; last && slot < last->copies.size(); ++slot)
      text->Add({{"az", config_.azs[i].name}, {"copy", fmt::format("{}", last->copies[slot].id)}},
                storage_.health().CanAcknowledge(i, slot) ? 1 : 0);
  }
  struct CopyMetric {
    const char* name;
    const char* help;
    double (*of)(const CopyStatus& copy);
  };
  constexpr CopyMetric kMetrics[] = {
      {"sixfold_copy_durable_lsn", "Its log is on disk up to here.",
       [](const CopyStatus& copy) { return static_cast<double>(copy.durable_lsn); }},
      {"sixfold_copy_corruptions_found_total", "Batches and rows its disk lost.",
       [](const CopyStatus& copy) { return static_cast<double>(copy.corruptions_found); }},
      {"sixfold_copy_corruptions_repaired_total", "… of them put right from other copies.",
       [](const CopyStatus& copy) { return static_cast<double>(copy.corruptions_repaired); }}};
  for (const CopyMetric& metric : kMetrics) {
    text->Begin(metric.name, metric.help);
    for (size_t i = 0; i < config_.azs.size(); ++i) {
      const auto& last = storage_.monitor().last(i);
      if (!last) continue;
      for (const CopyStatus& copy : last->copies) {
        text->Add({{"az", config_.azs[i].name}, {"copy", fmt::format("{}", copy.id)}},
                  metric.of(copy));
      }
    }
  }
}

void MetricsExporter::AddProcessMetrics(MetricsText* text) const {
  std::vector<std::pair<std::string, ProcessUsage>> processes;
  for (const auto& [name, pid] : supervisor_.LocalProcesses())
    if (const auto usage = UsageOf(pid)) processes.emplace_back(name, *usage);
  text->Begin("sixfold_process_cpu_seconds_total", "User and system time.");
  for (const auto& [name, usage] : processes)
    text->Add({{"process", name}}, static_cast<double>(usage.cpu_ms) / 1000);
  text->Begin("sixfold_process_resident_bytes",
              "Memory in use, what it shares with others included.");
  for (const auto& [name, usage] : processes)
    text->Add({{"process", name}}, static_cast<double>(usage.resident_bytes));
}

void MetricsExporter::AddOsMetrics(MetricsText* text) const {
  const OsSample* const sample = os_metrics_.sample();
  if (sample == nullptr) return;
  const auto memory_bytes = [sample](const char* name) {
    const auto found = sample->memory.find(name);
    return found == sample->memory.end() ? 0.0 : 1024 * static_cast<double>(found->second);
  };
  if (const auto percent = os_metrics_.used_cpu_percent()) {
    text->Begin("sixfold_CPUUtilization", "Of all processors of the host, in percent.");
    text->Add({}, *percent);
  }
  text->Begin("sixfold_FreeableMemory", "Bytes of the host's memory that programs could get.");
  text->Add({}, memory_bytes("MemAvailable"));
  text->Begin("sixfold_SwapUsage", "Bytes swapped out.");
  text->Add({}, memory_bytes("SwapTotal") - memory_bytes("SwapFree"));
  std::optional<uint64_t> least;
  for (const FileSystemRoom& room : sample->file_systems) {
    if (room.path != config_.data_dir) {
      least = std::min(least.value_or(room.free_bytes), room.free_bytes);
      continue;
    }
    text->Begin("sixfold_FreeLocalStorage", "Bytes left for logs and temporary files.");
    text->Add({}, static_cast<double>(room.free_bytes));
  }
  if (!least) return;
  text->Begin("sixfold_AuroraVolumeBytesLeftTotal", "Bytes left on the fullest disk of a copy.");
  text->Add({}, static_cast<double>(*least));
}

}  // namespace sixfold::control
