#include "cmd/sixfoldctl/os_metrics.h"

#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "cmd/sixfoldctl/apply_config.h"
#include "cmd/sixfoldctl/outcome.h"
#include "cmd/sixfoldctl/table.h"

namespace sixfold::control {
namespace {

using Json = nlohmann::ordered_json;

constexpr uint64_t kOsMetricsTimeoutMs = 10'000;

using Columns = std::vector<std::pair<std::string, const char*>>;  // Headings and JSON keys.

void PrintOsTable(const Json& list, const Columns& columns) {
  std::vector<std::vector<std::string>> rows(1);
  for (const auto& column : columns) rows[0].push_back(column.first);
  for (const Json& entry : list) {
    std::vector<std::string>& row = rows.emplace_back();
    for (const auto& column : columns) {
      const Json& value = entry.at(column.second);
      row.push_back(value.is_string() ? value.get<std::string>() : value.dump());
    }
  }
  PrintTable(rows);
}

void PrintOsSummary(const Json& document) {
  const Json& cpu = document.at("cpuUtilization");
  const Json& load = document.at("loadAverageMinute");
  const Json& memory = document.at("memory");
  fmt::print("{} at {}, up {}\n", document.at("instanceID").get<std::string>(),
             document.at("timestamp").get<std::string>(), document.at("uptime").get<std::string>());
  fmt::print("{} vCPUs {} % busy (user {}, system {}, I/O wait {}), load {} {} {}\n",
             document.at("numVCPUs").dump(), cpu.at("total").dump(), cpu.at("user").dump(),
             cpu.at("system").dump(), cpu.at("wait").dump(), load.at("one").dump(),
             load.at("five").dump(), load.at("fifteen").dump());
  fmt::print("memory: {} KiB, {} free, {} cached\n\n", memory.at("total").dump(),
             memory.at("free").dump(), memory.at("cached").dump());
  PrintOsTable(document.at("processList"), {{"PROCESS", "name"},
                                            {"PID", "id"},
                                            {"CPU %", "cpuUsedPc"},
                                            {"RESIDENT KIB", "rss"},
                                            {"VIRTUAL KIB", "vss"}});
  PrintOsTable(document.at("diskIO"), {{"DISK", "device"},
                                       {"BUSY %", "util"},
                                       {"READS/S", "readIOsPS"},
                                       {"KIB/S", "readKbPS"},
                                       {"WRITES/S", "writeIOsPS"},
                                       {"KIB/S", "writeKbPS"},
                                       {"AWAIT MS", "await"}});
  PrintOsTable(
      document.at("fileSys"),
      {{"USED BY", "name"}, {"USED %", "usedPercent"}, {"KIB", "total"}, {"PATH", "mountPoint"}});
  PrintOsTable(document.at("network"),
               {{"INTERFACE", "interface"}, {"RECEIVED B/S", "rx"}, {"SENT B/S", "tx"}});
}

}  // namespace

int ShowOsMetrics(const ClusterConfig& cluster, bool as_json) {
  const auto response = SendApiRequest(cluster, "GET", "/v1/os-metrics", "", kOsMetricsTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const Json json = Json::parse(*response);
  const uint64_t interval_s = json.at("interval_s").get<uint64_t>();
  if (interval_s == 0)
    return ReportFailure("OS metrics are disabled because settings.os_metrics_interval_s is 0");
  if (json.at("metrics").empty())
    return ReportFailure(fmt::format(
        "no OS metrics yet: the first are available {} s after sixfoldd starts", interval_s));
  const Json& newest = json.at("metrics").back();
  if (as_json) return ReportSuccess(as_json, newest, "");
  PrintOsSummary(newest);
  return 0;
}

}  // namespace sixfold::control
