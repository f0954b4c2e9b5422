#include "core/control/host/upgrade/upgraded_process.h"

#include <unistd.h>

#include <algorithm>

#include "core/control/host/supervisor/process_table.h"
#include "core/control/host/upgrade/installed_programs.h"

namespace sixfold::control {

std::vector<UpgradedProcess> ListUpgradedProcesses(const ProcessTable& table,
                                                   const std::string& writer,
                                                   const InstalledPrograms& programs) {
  std::vector<UpgradedProcess> all = {
      {kDaemonProgram, kDaemonProgram, static_cast<uint64_t>(::getpid())}};
  for (const auto& row : table.rows()) {
    const ProcessTraits& traits = TraitsOf(row->kind());
    if (row->running() && traits.outlives_daemon)
      all.push_back(
          {row->name(), std::string(traits.program), row->pid(), row->kind(), row->subject()});
  }
  std::ranges::stable_sort(all, {}, [&](const UpgradedProcess& process) {
    return std::pair(process.kind, process.name == writer);
  });
  for (UpgradedProcess& process : all)
    process.outdated = programs.IsOutdated(process.pid, process.program);
  return all;
}

}  // namespace sixfold::control
