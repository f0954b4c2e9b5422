#include "core/control/host/access/process_ownership.h"

#include <fcntl.h>
#include <fmt/ranges.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <functional>
#include <optional>
#include <vector>

#include "core/base/clock.h"
#include "core/base/disk/disk_guard.h"
#include "core/base/log.h"
#include "core/cluster/topology/instance_status.h"

namespace sixfold::control {
namespace {

constexpr std::string_view kStateFileKey = "state/file";
constexpr unsigned kExitPollUs = 5'000;

enum class Ownership { kOurs, kDirectoryReplaced, kDirectoryMoved, kForeign };

/// Returns a string that identifies the control state file by device and inode. It includes the
/// creation time, where the file system has one, because inode numbers are reused.
StatusOr<std::string> StateFileIdentity(const ClusterConfig& config) {
  const std::string path = config.ControlDir() + "/data.mdb";
  struct statx info {};
  if (::statx(AT_FDCWD, path.c_str(), 0, STATX_INO | STATX_BTIME, &info) != 0)
    return ErrnoStatus(errno, "examine " + path);
  const statx_timestamp born = (info.stx_mask & STATX_BTIME) ? info.stx_btime : statx_timestamp{};
  return fmt::format("{}:{} {} {}.{}", info.stx_dev_major, info.stx_dev_minor, info.stx_ino,
                     born.tv_sec, born.tv_nsec);
}

/// Returns the value of the process's --config argument, or an empty string if the process has no
/// such argument, is exiting, or has not executed its program yet.
std::string ConfigArgumentOf(const ProcessIdentity& process) {
  std::ifstream arguments(fmt::format("/proc/{}/cmdline", process.pid));
  if (std::string program; std::getline(arguments, program, '\0') && program.ends_with("sixfoldd"))
    return "";
  for (std::string argument; std::getline(arguments, argument, '\0');)
    if (argument == "--config" && std::getline(arguments, argument, '\0')) return argument;
  return "";
}

bool IsRunning(const ProcessIdentity& process) {
  return topology::ProcessAlive(process.pid, process.start_time);
}

/// Classifies a running process by the table in process_ownership.h. `same_state` is empty if the
/// state was written by a release that did not record its identity.
Ownership OwnershipOf(const ProcessIdentity& process, const ClusterConfig& config,
                      std::optional<bool> same_state) {
  const std::string theirs = ConfigArgumentOf(process);
  if (theirs.empty()) return same_state == true ? Ownership::kOurs : Ownership::kForeign;
  std::error_code error;
  if (theirs == config.AppliedConfigFile() ||
      std::filesystem::equivalent(theirs, config.AppliedConfigFile(), error))
    return same_state.value_or(true) ? Ownership::kOurs : Ownership::kDirectoryReplaced;
  return same_state.value_or(false) && !std::filesystem::exists(theirs, error)
             ? Ownership::kDirectoryMoved
             : Ownership::kForeign;
}

std::vector<uint64_t> PidsOf(const std::vector<ProcessIdentity>& processes) {
  std::vector<uint64_t> pids;
  for (const ProcessIdentity& process : processes) pids.push_back(process.pid);
  return pids;
}

Status StopMovedProcesses(std::vector<ProcessIdentity> processes, uint64_t timeout_ms) {
  if (processes.empty()) return OkStatus();
  log::Warning("the data directory was moved while its processes were running; stopping {}",
               fmt::join(PidsOf(processes), ", "));
  const SystemClock clock;
  for (const int signal : {SIGTERM, SIGKILL}) {
    for (const ProcessIdentity& process : processes)
      if (IsRunning(process)) ::kill(static_cast<pid_t>(process.pid), signal);
    const uint64_t deadline_ms = clock.MonotonicMillis() + timeout_ms;
    while (std::ranges::any_of(processes, IsRunning) && clock.MonotonicMillis() < deadline_ms)
      ::usleep(kExitPollUs);
  }
  std::erase_if(processes, std::not_fn(IsRunning));
  if (processes.empty()) return OkStatus();
  return FailedPrecondition(
      "processes {} still use the former location of the data directory and cannot be killed. "
      "Start sixfoldd again when they have exited",
      fmt::join(PidsOf(processes), ", "));
}

Status RemoveRoutingFiles(const ClusterConfig& config) {
  std::error_code error;
  for (std::filesystem::directory_iterator entry(config.RunDir(), error), end;
       !error && entry != end; entry.increment(error)) {
    const std::filesystem::path& path = entry->path();
    if (path != config.TopologyFile() && path.extension() != ".status") continue;
    RETURN_IF_ERROR(RemovePath(path).status());
  }
  return error ? ErrnoStatus(error.value(), "list " + config.RunDir()) : OkStatus();
}

}  // namespace

StatusOr<std::map<std::string, ProcessIdentity>> ClaimProcesses(const ClusterConfig& config,
                                                                ControlState& state) {
  ASSIGN_OR_RETURN(auto recorded, state.Processes());
  ASSIGN_OR_RETURN(const std::string identity, StateFileIdentity(config));
  ASSIGN_OR_RETURN(const auto identity_before, state.Get(kStateFileKey));
  std::optional<bool> same_state;
  if (identity_before) same_state = *identity_before == identity;

  std::map<Ownership, std::vector<ProcessIdentity>> running;
  std::vector<std::string> disowned;
  for (const auto& [name, process] : recorded) {
    if (!IsRunning(process)) continue;
    const Ownership ownership = OwnershipOf(process, config, same_state);
    running[ownership].push_back(process);
    if (ownership != Ownership::kOurs) disowned.push_back(name);
  }
  if (const auto& stale = running[Ownership::kDirectoryReplaced]; !stale.empty())
    return FailedPrecondition(
        "data_dir {} was replaced while its processes were running, and they still use the former "
        "files. Stop them (kill {}), then start sixfoldd again",
        config.data_dir, fmt::join(PidsOf(stale), " "));
  RETURN_IF_ERROR(
      StopMovedProcesses(running[Ownership::kDirectoryMoved], config.settings.stop_timeout_ms));
  if (const auto& foreign = running[Ownership::kForeign]; !foreign.empty())
    log::Info("data_dir {} is a copy: processes {} belong to the original and are not adopted",
              config.data_dir, fmt::join(PidsOf(foreign), ", "));

  // The records go last, so that a crash before this point leads to the same decisions again.
  if (running[Ownership::kOurs].empty() && (!disowned.empty() || same_state == false))
    RETURN_IF_ERROR(RemoveRoutingFiles(config));
  for (const std::string& name : disowned) {
    state.ForgetProcess(name);
    recorded.erase(name);
  }
  if (same_state != true) RETURN_IF_ERROR(state.Put(kStateFileKey, identity));
  return recorded;
}

}  // namespace sixfold::control
