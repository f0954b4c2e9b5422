#include "core/control/host/supervisor/control_groups.h"

#include <fcntl.h>
#include <fmt/ranges.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <iterator>
#include <set>
#include <sstream>
#include <vector>

#include "core/base/disk/text_file.h"
#include "core/base/log.h"
#include "core/base/unique_fd.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kCpuPeriodUs = 100'000;
/// memory.high is 1/64 below memory.max. An instance in that band is throttled a little while the
/// kernel reclaims cached pages. With a wider band, an instance that is merely large would be
/// throttled until it counts as hung.
constexpr uint64_t kMemoryHighDivisor = 64;
/// The subgroup in which systemd runs the auxiliary commands of a service that has subgroups.
constexpr std::string_view kSystemdControlSubgroup = "/.control";

std::string FileText(const std::string& path) { return ReadTextFile(path).value_or(""); }

/// Writes to a cgroup file. The kernel treats each write() as one command. With O_NONBLOCK, Linux
/// 6.16 and later do not make the writer reclaim the memory above a lowered limit.
Status WriteRequest(const std::string& path, std::string_view text) {
  const UniqueFd file(
      ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NONBLOCK, 0644));
  if (file.valid() && ::write(file.get(), text.data(), text.size()) >= 0) return OkStatus();
  return ErrnoStatus(errno, fmt::format("write \"{}\" to {}", text, path));
}

Status MakeGroup(const std::string& directory) {
  if (::mkdir(directory.c_str(), 0755) == 0 || errno == EEXIST) return OkStatus();
  return ErrnoStatus(errno, "create the control group " + directory);
}

std::string OwnDirectory() {
  return GroupDirectory(FileText("/proc/self/cgroup"), FileText("/proc/self/mountinfo"));
}

/// Returns an error if the group contains other programs, which must not be moved. That is the case
/// in a terminal's group, for example.
Status CheckAlone(const std::string& directory) {
  std::istringstream pids(FileText(directory + "/cgroup.procs"));
  for (std::string pid, name; pids >> pid;) {
    std::ifstream comm("/proc/" + pid + "/comm");
    std::getline(comm, name);
    if (!name.starts_with("sixfold"))
      return FailedPrecondition("sixfoldd shares the control group {} with process {} ({})",
                                directory, pid, name);
  }
  return OkStatus();
}

StatusOr<std::string> FindOwnGroup(bool restarted) {
  std::string directory = OwnDirectory();
  if (restarted && directory.ends_with("/control")) directory.resize(directory.rfind('/'));
  if (directory.empty()) return NotFound("this system does not provide version 2 control groups");
  // Only the root group lacks the file cgroup.type.
  if (::access((directory + "/cgroup.type").c_str(), F_OK) != 0)
    return FailedPrecondition("sixfoldd was not started in a control group of its own");
  if (::access(directory.c_str(), W_OK) != 0 ||
      ::access((directory + "/cgroup.procs").c_str(), W_OK) != 0)
    return FailedPrecondition(
        "user {} cannot create control groups in {} (for a systemd service, set Delegate=cpu "
        "memory)",
        ::geteuid(), directory);
  RETURN_IF_ERROR(CheckAlone(directory));
  return directory;
}

}  // namespace

std::string GroupDirectory(std::string_view cgroup, std::string_view mountinfo) {
  std::string path;
  std::istringstream groups{std::string(cgroup)};
  for (std::string line; std::getline(groups, line);)
    if (line.starts_with("0::/")) path = line.substr(3);
  std::istringstream mounts{std::string(mountinfo)};
  for (std::string line; !path.empty() && std::getline(mounts, line);) {
    // id parent major:minor root mountpoint options [tags] - type source options
    if (!line.contains(" - cgroup2 ")) continue;
    std::istringstream fields(line);
    std::string skipped, root, mountpoint;
    if (!(fields >> skipped >> skipped >> skipped >> root >> mountpoint)) continue;
    if (root == "/") root.clear();
    if (path == "/" || path == root) return mountpoint;
    if (path.starts_with(root + "/")) return mountpoint + path.substr(root.size());
  }
  return "";
}

Status EnterGroup(const std::string& directory, uint64_t pid) {
  return WriteRequest(directory + "/cgroup.procs", std::to_string(pid));
}

Status LiftLimits() {
  const std::string own = OwnDirectory();
  if (!own.ends_with(kSystemdControlSubgroup)) return OkStatus();
  return LiftLimits(own.substr(0, own.size() - kSystemdControlSubgroup.size()));
}

Status LiftLimits(const std::string& directory) {
  const std::string path = directory + "/cgroup.subtree_control";
  std::istringstream enabled(FileText(path));
  std::string disable_command;
  for (std::string controller; enabled >> controller;)
    disable_command += fmt::format("{}-{}", disable_command.empty() ? "" : " ", controller);
  return disable_command.empty() ? OkStatus() : WriteRequest(path, disable_command);
}

ControlGroups ControlGroups::OfThisProcess(bool restarted) {
  const auto directory = FindOwnGroup(restarted);
  ControlGroups groups =
      directory.ok() ? ControlGroups(*directory) : ControlGroups(directory.status());
  if (groups.last_error_.empty())
    log::Info("size classes: memory and CPU limits are enforced with control groups");
  else
    log::Info("size classes: not all memory and CPU limits can be enforced with control groups: {}",
              groups.last_error_);
  return groups;
}

ControlGroups::ControlGroups(const std::string& directory)
    : directory_(directory), control_(directory + "/control") {
  if (const Status taken = MoveProcesses(); !taken.ok()) {
    control_.clear();
    last_error_ = MessageOf(taken);
    return;
  }
  EnableControllers();
}

Status ControlGroups::MoveProcesses() {
  RETURN_IF_ERROR(MakeGroup(control_));
  std::istringstream pids(FileText(directory_ + "/cgroup.procs"));
  for (uint64_t pid = 0; pids >> pid;) RETURN_IF_ERROR(EnterGroup(control_, pid));
  return OkStatus();
}

void ControlGroups::EnableControllers() {
  std::istringstream controllers(FileText(directory_ + "/cgroup.controllers"));
  const std::set<std::string> available{std::istream_iterator<std::string>(controllers), {}};
  std::vector<std::string> wanted, missing;
  for (const char* controller : {"memory", "cpu"})
    available.contains(controller) ? wanted.push_back(fmt::format("+{}", controller))
                                   : missing.push_back(controller);
  if (!missing.empty())
    last_error_ =
        fmt::format("{} has no controller for {}", directory_, fmt::join(missing, " and for "));
  if (wanted.empty()) return;
  const Status enabled_status = WriteRequest(directory_ + "/cgroup.subtree_control",
                                             fmt::format("{}", fmt::join(wanted, " ")));
  if (!enabled_status.ok()) {
    last_error_ = MessageOf(enabled_status);
    return;
  }
  limits_memory_ = available.contains("memory");
  limits_cpu_ = available.contains("cpu");
}

std::string ControlGroups::Make(const std::string& name, const GroupLimits& limits) const {
  if (control_.empty()) return "";
  std::string group = directory_ + "/" + name;
  (void)::rmdir(group.c_str());  // Recreating the group resets the previous process's counters.
  if (const Status made = MakeGroup(group); !made.ok()) {
    log::Warning("{} runs without memory and CPU limits: {}", name, MessageOf(made));
    return control_;
  }
  SetLimits(name, limits);
  return group;
}

void ControlGroups::SetLimits(const std::string& name, const GroupLimits& limits) const {
  const std::string group = directory_ + "/" + name;
  std::vector<std::pair<const char*, std::string>> values;
  if (limits_memory_) {
    const uint64_t high = std::min(limits.reclaim_above_bytes,
                                   limits.memory_bytes - limits.memory_bytes / kMemoryHighDivisor);
    values.emplace_back("/memory.high", std::to_string(high));
    values.emplace_back("/memory.max", std::to_string(limits.memory_bytes));
  }
  if (limits_cpu_)
    values.emplace_back("/cpu.max",
                        fmt::format("{} {}", limits.cores * kCpuPeriodUs, kCpuPeriodUs));
  for (const auto& [file, value] : values)
    if (const Status written = WriteRequest(group + file, value); !written.ok())
      log::Warning("cannot set a resource limit for {}, which runs without it: {}", name,
                   MessageOf(written));
}

bool ControlGroups::Remove(const std::string& name) const {
  if (control_.empty()) return false;
  const std::string group = directory_ + "/" + name;
  std::istringstream events(FileText(group + "/memory.events"));
  uint64_t killed = 0, count = 0;
  for (std::string event; events >> event >> count;)
    if (event == "oom_kill") killed = count;
  (void)::rmdir(group.c_str());
  return killed != 0;
}

}  // namespace sixfold::control
