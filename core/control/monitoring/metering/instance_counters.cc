#include "core/control/monitoring/metering/instance_counters.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

using CounterValues = std::map<std::string, double>;

struct CounterSource {
  Metric metric;
  const char* counter;
};
constexpr CounterSource kGaugeCounters[] = {
    {MetricNamed("EngineUptime"), "/uptime_s"},
    {MetricNamed("ActiveTransactions"), "/active_transactions"},
    {MetricNamed("BlockedTransactions"), "/blocked_transactions"},
    {MetricNamed("AuroraBinlogReplicaLag"), "/applier_lag_s"},
    {MetricNamed("ForwardingReplicaOpenSessions"), "/forwarding_replica_sessions"},
    {MetricNamed("ForwardingWriterOpenSessions"), "/forwarding_writer_sessions"}};
constexpr CounterSource kGrowingCounters[] = {
    {MetricNamed("Queries"), "/queries"},
    {MetricNamed("CommitThroughput"), "/commits"},
    {MetricNamed("Deadlocks"), "/deadlocks"},
    {MetricNamed("RowLockTime"), "/row_lock_ms"},
    {MetricNamed("ConnectionAttempts"), "/connections"},
    {MetricNamed("LoginFailures"), "/aborted_connects"},
    {MetricNamed("AbortedClients"), "/aborted_clients"},
    {MetricNamed("NetworkReceiveThroughput"), "/bytes_received"},
    {MetricNamed("NetworkTransmitThroughput"), "/bytes_sent"}};

/// The source of the two metrics whose names are `prefix` followed by "Throughput" and "Latency".
struct StatementSource {
  std::string prefix;
  std::vector<std::string> kinds;
};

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
        {MetricNamed("FreeableMemory"),
         std::max(0.0, values.at("/max_memory_bytes") - values.at("/memory_used_bytes"))});
}

/// `group` is the JSON pointer of the object whose members the sources name, with a final slash.
void AddStatementSamples(const std::string& group, const std::vector<StatementSource>& sources,
                         CounterValues& growth, double seconds,
                         std::vector<MetricSample>* samples) {
  if (!growth.contains(group + sources.front().kinds[0] + "/count")) return;
  for (const StatementSource& source : sources) {
    double count = 0, busy_s = 0;
    for (const std::string& kind : source.kinds) {
      count += growth[group + kind + "/count"];
      busy_s += growth[group + kind + "/seconds"];
    }
    samples->push_back(
        {FindMetric(source.prefix + "Throughput").value(), count / seconds, seconds});
    samples->push_back({FindMetric(source.prefix + "Latency").value(),
                        count == 0 ? 0 : 1000 * busy_s / count, count});
  }
}

void AddRateSamples(CounterValues& growth, double seconds, double cpus,
                    std::vector<MetricSample>* samples) {
  for (const auto& [metric, counter] : kGrowingCounters)
    if (growth.contains(counter))
      samples->push_back(
          {metric, growth[counter] / (DefinitionOf(metric).is_amount ? 1 : seconds), seconds});
  if (growth.contains("/cpu_us") && cpus > 0)
    samples->push_back({MetricNamed("CPUUtilization"),
                        100 * std::min(1.0, growth["/cpu_us"] / 1e6 / seconds / cpus), seconds});
  AddStatementSamples("/statements/",
                      {{"Select", {"select"}},
                       {"Insert", {"insert"}},
                       {"Update", {"update"}},
                       {"Delete", {"delete"}},
                       {"DML", {"insert", "update", "delete"}},
                       {"DDL", {"ddl"}},
                       {"Commit", {"commit"}}},
                      growth, seconds, samples);
  AddStatementSamples("/forwarding/",
                      {{"ForwardingReplicaDML", {"replica_dml"}},
                       {"ForwardingReplicaSelect", {"replica_select"}},
                       {"ForwardingReplicaReadWait", {"replica_read_wait"}},
                       {"ForwardingWriterDML", {"writer_dml"}}},
                      growth, seconds, samples);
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
