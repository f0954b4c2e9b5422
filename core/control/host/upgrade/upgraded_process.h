// Lists the processes of a cluster on this host in the order in which an upgrade replaces them:
// sixfoldd, the storage daemons, the read servers, the backup process, the replicator, the readers,
// the writer and the proxy.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/control/host/supervisor/process_kind.h"

namespace sixfold::control {

class InstalledPrograms;
class ProcessTable;

struct UpgradedProcess {
  std::string name;  // For example "storage-az-a", "db-1" or "proxy".
  std::string program;
  uint64_t pid = 0;
  std::optional<ProcessKind> kind;  // Absent for sixfoldd.
  std::string subject;
  bool outdated = false;  // True if it does not run the installed program.
};

/// Returns the running processes. `writer` is the ID of the writer instance, or empty.
std::vector<UpgradedProcess> ListUpgradedProcesses(const ProcessTable& table,
                                                   const std::string& writer,
                                                   const InstalledPrograms& programs);

}  // namespace sixfold::control
