// Lists the processes of a cluster on this host in the order in which an upgrade replaces them:
// sixfoldd, the storage daemons, the read servers, the backup process, the replicator, the readers,
// the writer and the proxy.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

class InstalledPrograms;
class Supervisor;

struct UpgradedProcess {
  std::string name;     // For example "storage-az-a", "db-1" or "proxy".
  std::string program;  // One of the names in installed_programs.h.
  uint64_t pid = 0;
  std::string log_file;
  size_t az_index = 0;    // Set for a storage daemon.
  bool outdated = false;  // True if it does not run the installed program.
  std::string node = {};  // Set for the daemon of an additional storage node.
};

/// Returns the running processes. `writer` is the ID of the writer instance, or empty.
std::vector<UpgradedProcess> ListUpgradedProcesses(const ClusterConfig& config,
                                                   Supervisor& supervisor,
                                                   const std::string& writer,
                                                   const InstalledPrograms& programs);

}  // namespace sixfold::control
