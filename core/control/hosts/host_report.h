// What a sixfoldd tells the others of its host: instances, storage daemons, proxy
// (docs/formats/host-links.md).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"
#include "core/control/supervisor/instance.h"
#include "core/topology/instance_status.h"

namespace sixfold::control {

struct ProcessReport {
  uint64_t pid = 0;  // 0: none runs
  uint64_t start_time = 0;
  uint64_t restarts = 0;
};

struct InstanceReport {
  ProcessReport process;
  bool hung = false;
  std::optional<topology::InstanceStatus> page;
  std::vector<std::string> pending_reboot;
  std::optional<ProcessorTime> processor_time;  // where auto scaling goes by it
  uint64_t without_quorum_ms = 0;
  bool super_read_only = false;
};

struct HostReport {
  std::string host;
  bool leads = false;  // it decides, as it believes
  std::map<std::string, InstanceReport> instances;
  std::map<std::string, ProcessReport> storage;  // by AZ
  ProcessReport proxy;
};

std::string EncodeHostReport(const HostReport& report);
StatusOr<HostReport> ParseHostReport(std::string_view text);

}  // namespace sixfold::control
