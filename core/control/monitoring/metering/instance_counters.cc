#include "core/control/monitoring/metering/instance_counters.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <span>

#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

using CounterValues = std::map<std::string, double>;

struct CounterSource {
  Metric metric;
  const char* counter;
};
constexpr CounterSource kGaugeCounters[] = {
    {Metric::kEngineUptime, "/uptime_s"},
    {Metric::kActiveTransactions, "/active_transactions"},
    {Metric::kBlockedTransactions, "/blocked_transactions"},
    {Metric::kBinlogReplicaLag, "/applier_lag_s"},
    {Metric::kForwardingReplicaOpenSessions, "/forwarding_replica_sessions"},
    {Metric::kForwardingWriterOpenSessions, "/forwarding_writer_sessions"}};
constexpr CounterSource kGrowingCounters[] = {
    {Metric::kQueries, "/queries"},
    {Metric::kDeadlocks, "/deadlocks"},
    {Metric::kRowLockTime, "/row_lock_ms"},
    {Metric::kConnectionAttempts, "/connections"},
    {Metric::kLoginFailures, "/aborted_connects"},
    {Metric::kAbortedClients, "/aborted_clients"},
    {Metric::kNetworkReceiveThroughput, "/bytes_received"},
    {Metric::kNetworkTransmitThroughput, "/bytes_sent"}};

struct StatementSource {
  Metric throughput;
  Metric latency;
  const char* kinds[3];  // The unused elements are null.
};
constexpr StatementSource kStatementCounters[] = {
    {Metric::kSelectThroughput, Metric::kSelectLatency, {"select"}},
    {Metric::kInsertThroughput, Metric::kInsertLatency, {"insert"}},
    {Metric::kUpdateThroughput, Metric::kUpdateLatency, {"update"}},
    {Metric::kDeleteThroughput, Metric::kDeleteLatency, {"delete"}},
    {Metric::kDmlThroughput, Metric::kDmlLatency, {"insert", "update", "delete"}},
    {Metric::kDdlThroughput, Metric::kDdlLatency, {"ddl"}},
    {Metric::kCommitThroughput, Metric::kCommitLatency, {"commit"}}};

constexpr StatementSource kForwardingCounters[] = {
    {Metric::kForwardingReplicaDmlThroughput,
     Metric::kForwardingReplicaDmlLatency,
     {"replica_dml"}},
    {Metric::kForwardingReplicaSelectThroughput,
     Metric::kForwardingReplicaSelectLatency,
     {"replica_select"}},
    {Metric::kForwardingReplicaReadWaitThroughput,
     Metric::kForwardingReplicaReadWaitLatency,
     {"replica_read_wait"}},
    {Metric::kForwardingWriterDmlThroughput, Metric::kForwardingWriterDmlLatency, {"writer_dml"}}};

CounterValues ParseCounters(std::string_view reply) {
  CounterValues values;
  const auto json = TryParseJsonText(reply);
  if (!json.is_object()) return values;
  const nlohmann::json flat = json.flatten();
  for (const auto& [pointer, value] : flat.items())
    if (value.is_number()) values[pointer] = value.get<double>();
  return values;
}

void AddGaugeSamples(const CounterValues& values, std::vector<MetricSample>* samples) {
  for (const auto& [metric, counter] : kGaugeCounters)
    if (values.contains(counter)) samples->push_back({metric, values.at(counter)});
  if (values.contains("/max_memory_bytes") && values.contains("/memory_used_bytes"))
    samples->push_back(
        {Metric::kFreeableMemory,
         std::max(0.0, values.at("/max_memory_bytes") - values.at("/memory_used_bytes"))});
}

/// `group` is the JSON pointer of the object whose members the sources name, with a final slash.
void AddStatementSamples(const std::string& group, std::span<const StatementSource> sources,
                         CounterValues& growth, double seconds,
                         std::vector<MetricSample>* samples) {
  if (!growth.contains(group + sources.front().kinds[0] + "/count")) return;
  for (const StatementSource& source : sources) {
    double count = 0, busy_s = 0;
    for (const char* const kind : source.kinds) {
      if (kind == nullptr) break;
      count += growth[group + kind + "/count"];
      busy_s += growth[group + kind + "/seconds"];
    }
    samples->push_back({source.throughput, count / seconds, seconds});
    samples->push_back({source.latency, count == 0 ? 0 : 1000 * busy_s / count, count});
  }
}

void AddRateSamples(CounterValues& growth, double seconds, double cpus,
                    std::vector<MetricSample>* samples) {
  for (const auto& [metric, counter] : kGrowingCounters)
    if (growth.contains(counter))
      samples->push_back(
          {metric, growth[counter] / (DefinitionOf(metric).is_amount ? 1 : seconds), seconds});
  if (growth.contains("/cpu_us") && cpus > 0)
    samples->push_back({Metric::kCpuUtilization,
                        100 * std::min(1.0, growth["/cpu_us"] / 1e6 / seconds / cpus), seconds});
  AddStatementSamples("/statements/", kStatementCounters, growth, seconds, samples);
  AddStatementSamples("/forwarding/", kForwardingCounters, growth, seconds, samples);
}

}  // namespace

InstanceCounters::Interval InstanceCounters::Add(std::string_view reply, uint64_t at_ms) {
  CounterValues values = ParseCounters(reply);
  if (values.empty() || at_ms <= previous_ms_) return {};
  CounterValues growth;
  for (const auto& [counter, before] : previous_) {
    // FLUSH STATUS resets some counters.
    if (const auto now = values.find(counter); now != values.end())
      growth[counter] = now->second < before ? now->second : now->second - before;
  }
  Interval interval;
  AddGaugeSamples(values, &interval.samples);
  AddRateSamples(growth, static_cast<double>(at_ms - previous_ms_) / 1000, values["/max_cpus"],
                 &interval.samples);
  interval.read_bytes = growth["/read_bytes"];
  previous_ = std::move(values);
  previous_ms_ = at_ms;
  return interval;
}

}  // namespace sixfold::control
