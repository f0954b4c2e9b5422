#include "cmd/sixfoldctl/setup/local_daemon.h"

#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "core/base/clock.h"
#include "core/base/disk/disk_guard.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/private_files.h"
#include "core/base/disk/replace_file.h"
#include "core/base/os/program_path.h"
#include "core/cluster/topology/instance_status.h"
#include "core/cluster/topology/unix_socket.h"
#include "core/control/host/supervisor/process.h"
#include "core/control/host/supervisor/supervised.h"
#include "core/control/store/state/preflight.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kSetupStepTimeoutMs = 150'000;
constexpr unsigned kSetupPollUs = 200'000;

Status RunSystemctl(std::string_view verb) {
  const std::string command = fmt::format("systemctl --quiet {} sixfold.service", verb);
  return std::system(command.c_str()) == 0 ? OkStatus()
                                           : FailedPrecondition("`{}` has failed", command);
}

bool ServiceHasExited() {
  return std::system(
             "systemctl show --property=SubState sixfold.service | grep -qE "
             "'=(auto-restart|failed)'") == 0;
}

}  // namespace

bool AwaitSetupStep(const std::function<bool()>& condition) {
  const SystemClock clock;
  const uint64_t deadline_ms = clock.MonotonicMillis() + kSetupStepTimeoutMs;
  for (; clock.MonotonicMillis() < deadline_ms; ::usleep(kSetupPollUs))
    if (condition()) return true;
  return false;
}

LocalDaemon::LocalDaemon(const std::string& config_path)
    : config_path_(std::filesystem::absolute(config_path).lexically_normal()) {
  const passwd* const user = ::getpwnam("sixfold");
  if (is_installed() && ::geteuid() == 0 && user != nullptr)
    user_.emplace(user->pw_uid, user->pw_gid);
}

bool LocalDaemon::is_service() const {
  return is_installed() && PathExists("/run/systemd/system").value_or(false);
}

Status LocalDaemon::Own(const std::string& path) const {
  if (!user_ || ::lchown(path.c_str(), user_->first, user_->second) == 0) return OkStatus();
  return ErrnoStatus(errno, "change the owner of " + path);
}

Status LocalDaemon::CreateDirectory(const std::string& path) const {
  ASSIGN_OR_RETURN(const bool exists, PathExists(path));
  if (exists || path.empty()) return OkStatus();
  RETURN_IF_ERROR(CreateDirectory(std::filesystem::path(path).parent_path()));
  RETURN_IF_ERROR(CreatePrivateDirectories(path));
  return Own(path);
}

Status LocalDaemon::PrepareMount(const std::string& path) const {
  RETURN_IF_ERROR(CreateDirectory(path));
  if (struct stat info{};
      !user_ || (::stat(path.c_str(), &info) == 0 && info.st_uid == user_->first))
    return OkStatus();
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(path, error))
    if (entry.path().filename() != "lost+found")
      return FailedPrecondition(
          "mount {0} is not empty and belongs to another user; run `chown sixfold: {0}`, or use "
          "another directory",
          path);
  return Own(path + "/.");
}

Status LocalDaemon::WriteFile(const std::string& path, const std::string& text) const {
  RETURN_IF_ERROR(CreateDirectory(std::filesystem::path(path).parent_path()));
  // The mode or the target of an existing file must not carry over.
  const std::string staged = path + ".staged";
  RETURN_IF_ERROR(RemovePath(staged).status());
  RETURN_IF_ERROR(ReplaceFile(staged, text));
  RETURN_IF_ERROR(Own(staged));
  if (::rename(staged.c_str(), path.c_str()) != 0) return ErrnoStatus(errno, "replace " + path);
  return SyncDirectory(std::filesystem::path(path).parent_path() / ".");
}

bool LocalDaemon::BecomeServiceUser() const {
  return !user_ || (::initgroups("sixfold", user_->second) == 0 && ::setgid(user_->second) == 0 &&
                    ::setuid(user_->first) == 0 && ::chdir("/") == 0);
}

bool LocalDaemon::CanWriteTo(const std::string& directory) const {
  const pid_t pid = ForkChild();
  if (pid == 0)
    ::_exit(BecomeServiceUser() && ::access(directory.c_str(), W_OK | X_OK) == 0 ? 0 : 1);
  int status = 0;
  return pid > 0 && ::waitpid(pid, &status, 0) == pid && status == 0;
}

StatusOr<pid_t> LocalDaemon::StartInBackground(const std::string& log_file) const {
  std::string program = FindSiblingProgram(OwnProgramDirectory(), "sixfoldd");
  const pid_t pid = ForkChild();
  if (pid < 0) return ErrnoStatus(errno, "start sixfoldd");
  if (pid > 0) return pid;
  ::setsid();
  if (!BecomeServiceUser()) ::_exit(127);
  OpenLogInChild(log_file.c_str());
  ::dup2(STDERR_FILENO, STDOUT_FILENO);
  ::dup2(::open("/dev/null", O_RDONLY), STDIN_FILENO);
  ::close_range(3, ~0u, 0);
  ::execl(program.c_str(), program.c_str(), "--config", config_path_.c_str(), nullptr);
  std::perror(program.c_str());
  ::_exit(127);
}

Status LocalDaemon::Enable() const { return is_service() ? RunSystemctl("enable") : OkStatus(); }

Status LocalDaemon::Start(const ClusterConfig& cluster) const {
  const std::string log_file = cluster.data_dir + "/sixfoldd.log";
  pid_t pid = 0;
  if (is_service()) {
    // The service is not ready before all hosts have joined.
    RETURN_IF_ERROR(Enable());
    RETURN_IF_ERROR(RunSystemctl("--no-block restart"));
  } else {
    ASSIGN_OR_RETURN(pid, StartInBackground(log_file));
  }
  bool responds = false;
  AwaitSetupStep([&] {
    responds = RequestJson(cluster, "GET", "/v1/hosts").ok();
    return responds ||
           (is_service() ? ServiceHasExited() : ::waitpid(pid, nullptr, WNOHANG) == pid);
  });
  if (responds) return OkStatus();
  return Unavailable(
      "{} was written, but sixfoldd has not started; see {}", config_path_,
      is_service() ? "`journalctl -u sixfold`" : log_file + ": " + LastLogLine(log_file));
}

Status LocalDaemon::Stop(const ClusterConfig& cluster) const {
  if (is_service()) RETURN_IF_ERROR(RunSystemctl("stop"));
  if (const auto status = RequestJson(cluster, "GET", "/v1/status"); status.ok()) {
    const uint64_t pid = status->at("pid"), start_time = topology::ProcessStartTime(pid);
    ::kill(static_cast<pid_t>(pid), SIGTERM);
    AwaitSetupStep([&] { return !topology::ProcessAlive(pid, start_time); });
  }
  if (!HasListeningProcess(cluster) && !topology::IsSocketInUse(cluster.ApiSocket()))
    return OkStatus();
  return FailedPrecondition("processes of cluster {} are still running; stop them first",
                            cluster.id);
}

}  // namespace sixfold::control
