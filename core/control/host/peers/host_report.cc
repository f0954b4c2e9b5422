#include "core/control/host/peers/host_report.h"

#include <cstdlib>
#include <fstream>
#include <thread>

#include "core/cluster/messages/json_struct.h"
#include "core/cluster/topology/instance_status_json.h"

namespace sixfold::control {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ProcessReport, pid, start_time, restarts)

JSON_STRUCT(CpuTime) {
  JSON_REQUIRED(used_ms);
  json.Required("processors", value.cpus);
}

JSON_STRUCT(InstanceReport) {
  JSON_REQUIRED(process, hung);
  JSON_OPTIONAL(page, pending_reboot, super_read_only, backtracking, standby);
  json.Optional("processor_time", value.cpu_time);
}

JSON_STRUCT(PauseReport) { JSON_REQUIRED(is_running, idle_ms, obstacle); }

JSON_STRUCT(HostReport) {
  JSON_REQUIRED(host, instances, storage, proxy);
  JSON_OPTIONAL(reachable, backup, pause, has_ca_key);
  json.Required("leads", value.is_leader);
  json.Optional("claims_upgrade_turn", value.upgrade.claims_turn);
  json.Optional("upgrade_has_failed", value.upgrade.has_failed);
  json.Optional("feature_level", value.upgrade.feature_level);
  json.Optional("supported_level", value.upgrade.supported_level);
  json.Optional("memory_bytes", value.resources.memory_bytes);
  json.Optional("available_memory_bytes", value.resources.available_memory_bytes);
  json.Optional("cpus", value.resources.cpus);
  json.Optional("load", value.resources.load);
  json.Optional("revision", value.revision.applied);
  json.Optional("revision_problem", value.revision.problem);
}

std::string EncodeHostReport(const HostReport& report) { return EncodeStruct(report); }

StatusOr<HostReport> ParseHostReport(std::string_view text) {
  ASSIGN_OR_RETURN(HostReport report, ParseStruct<HostReport>(text, "the report of a host"));
  for (auto& [id, instance] : report.instances) {
    if (!instance.page) continue;
    instance.page->instance = id;
    instance.page->pid = instance.process.pid;
    instance.page->start_time = instance.process.start_time;
  }
  return report;
}

HostResources MeasureHostResources() {
  HostResources resources{.cpus = std::thread::hardware_concurrency()};
  if (::getloadavg(&resources.load, 1) != 1) resources.load = 0;
  std::ifstream memory("/proc/meminfo");
  std::string name, unit;
  for (uint64_t kib = 0; resources.available_memory_bytes == 0 && memory >> name >> kib >> unit;) {
    if (name == "MemTotal:") resources.memory_bytes = kib << 10;
    if (name == "MemAvailable:") resources.available_memory_bytes = kib << 10;
  }
  return resources;
}

}  // namespace sixfold::control
