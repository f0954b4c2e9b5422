#include "cmd/sixfoldctl/monitoring/os_metrics.h"

#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kOsMetricsTimeoutMs = 10'000;

void PrintOsSummary(const Json& document) {
  const Json& cpu = document.at("cpuUtilization");
  const Json& load = document.at("loadAverageMinute");
  const Json& memory = document.at("memory");
  fmt::print("{} at {}, up {}\n", document.at("instanceID").get<std::string>(),
             document.at("timestamp").get<std::string>(), document.at("uptime").get<std::string>());
  fmt::print("{} vCPUs {} % busy (user {}, system {}, I/O wait {}), load {} {} {}\n",
             FormatJson(document.at("numVCPUs")), FormatJson(cpu.at("total")),
             FormatJson(cpu.at("user")), FormatJson(cpu.at("system")), FormatJson(cpu.at("wait")),
             FormatJson(load.at("one")), FormatJson(load.at("five")),
             FormatJson(load.at("fifteen")));
  fmt::print("memory: {} KiB, {} free, {} cached\n\n", FormatJson(memory.at("total")),
             FormatJson(memory.at("free")), FormatJson(memory.at("cached")));
  PrintList(document.at("processList"), {{"PROCESS", "name"},
                                         {"PID", "id"},
                                         {"CPU %", "cpuUsedPc"},
                                         {"RESIDENT KIB", "rss"},
                                         {"VIRTUAL KIB", "vss"}});
  PrintList(document.at("diskIO"), {{"DISK", "device"},
                                    {"BUSY %", "util"},
                                    {"READS/S", "readIOsPS"},
                                    {"KIB/S", "readKbPS"},
                                    {"WRITES/S", "writeIOsPS"},
                                    {"KIB/S", "writeKbPS"},
                                    {"AWAIT MS", "await"}});
  PrintList(
      document.at("fileSys"),
      {{"USED BY", "name"}, {"USED %", "usedPercent"}, {"KIB", "total"}, {"PATH", "mountPoint"}});
  PrintList(document.at("network"),
            {{"INTERFACE", "interface"}, {"RECEIVED B/S", "rx"}, {"SENT B/S", "tx"}});
}

}  // namespace

OsMetricsCommand::OsMetricsCommand(CLI::App& app)
    : command_(
          app.add_subcommand("os-metrics", "Show the metrics of the operating system")
              ->require_subcommand(1)
              ->add_subcommand("show", "Show a host's CPU, memory, disk and network metrics")) {
  command_->add_option("--host", host_, "Show this host (default: the local one)");
}

int OsMetricsCommand::Run(const Invocation& call) {
  const auto response = RequestJson(call.cluster, "GET", OnHost("/v1/os-metrics", host_), nullptr,
                                    kOsMetricsTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const Json& json = *response;
  const uint64_t interval_s = json.at("interval_s").get<uint64_t>();
  if (interval_s == 0)
    return ReportFailure("OS metrics are disabled because settings.os_metrics_interval_s is 0");
  if (json.at("metrics").empty())
    return ReportFailure(fmt::format(
        "no OS metrics yet: the first are available {} s after sixfoldd starts", interval_s));
  const Json& newest = json.at("metrics").back();
  if (call.as_json) return ReportSuccess(call.as_json, newest, "");
  PrintOsSummary(newest);
  return 0;
}

}  // namespace sixfold::control
