#include "core/control/host/upgrade/installed_programs.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "core/control/host/supervisor/process_table.h"

namespace sixfold::control {
namespace {

std::string ExecutableOf(uint64_t pid) { return fmt::format("/proc/{}/exe", pid); }

}  // namespace

std::string InstalledPrograms::PathOf(std::string_view program) const {
  return fmt::format("{}/{}", directory_, program);
}

StatusOr<Release> InstalledPrograms::CommonRelease() const {
  ASSIGN_OR_RETURN(Release common, ReadRelease(PathOf(kDaemonProgram)));
  using enum ProcessKind;
  for (const ProcessKind kind : {kStorage, kReadServer, kBackup, kReplicator, kInstance, kProxy}) {
    const std::string program(TraitsOf(kind).program);
    const std::string path = PathOf(program);
    ASSIGN_OR_RETURN(const Release release, ReadRelease(path));
    if (::access(path.c_str(), X_OK) != 0) return ErrnoStatus(errno, "execute " + path);
    if (release != common)
      return FailedPrecondition(
          "the programs in {} belong to different releases: sixfoldd is {}, but {} is {}. Install "
          "all of them from one release",
          directory_, common.ToString(), program, release.ToString());
  }
  return common;
}

bool InstalledPrograms::IsOutdated(uint64_t pid, std::string_view program) const {
  const std::string running = ExecutableOf(pid);
  std::error_code error;
  // A child that has just been forked is about to execute the installed program.
  if (program != kDaemonProgram && std::filesystem::equivalent(running, "/proc/self/exe", error))
    return false;
  return !std::filesystem::equivalent(running, PathOf(program), error) &&
         std::filesystem::exists(running, error);
}

Release ReleaseOfProcess(uint64_t pid) {
  return ReadRelease(ExecutableOf(pid)).value_or(Release{.version = "unknown"});
}

std::vector<UpgradedProcess> ListUpgradedProcesses(const ProcessTable& table,
                                                   const std::string& writer,
                                                   const InstalledPrograms& programs) {
  std::vector<UpgradedProcess> all = {
      {kDaemonProgram, kDaemonProgram, static_cast<uint64_t>(::getpid())}};
  for (const auto& row : table.rows()) {
    const ProcessTraits& traits = TraitsOf(row->kind());
    if (row->running() && traits.outlives_daemon)
      all.push_back({row->name(), std::string(table.ProgramOf(row->kind())), row->pid(),
                     row->kind(), row->subject()});
  }
  std::ranges::stable_sort(all, {}, [&](const UpgradedProcess& process) {
    return std::pair(process.kind, process.name == writer);
  });
  for (UpgradedProcess& process : all)
    process.outdated = programs.IsOutdated(process.pid, process.program);
  return all;
}

}  // namespace sixfold::control
