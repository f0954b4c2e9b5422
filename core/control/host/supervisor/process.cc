#include "core/control/host/supervisor/process.h"

#include <fcntl.h>
#include <linux/close_range.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

extern "C" {
#include <sys/pidfd.h>  // glibc 2.36 forgot to say this
}

#include <cerrno>
#include <csignal>
#include <cstring>
#include <initializer_list>

#include "core/base/check.h"
#include "core/base/disk/disk_guard.h"
#include "core/base/log.h"
#include "core/cluster/topology/instance_status.h"

namespace sixfold::control {
namespace {

/// Ends a forked child with a message that describes errno.
[[noreturn]] void ExitWithError(const char* text, const char* subject = "") {
  for (const char* part : {text, subject, ": ", ::strerrordesc_np(errno), "\n"})
    if (part != nullptr) (void)!::write(2, part, std::strlen(part));
  ::_exit(127);
}

/// Sets up the forked child and executes the program. Only async-signal-safe calls are allowed
/// here.
[[noreturn]] void RunProgram(char* const* arguments, char* const* environment, int gate,
                             const char* log_file, int group, std::vector<int>& inherited) {
  ::setsid();
  ::dup2(gate, 0);
  if (group >= 0 && ::write(group, "0", 1) != 1) {
    const char text[] = "cannot enter the control group of its size class\n";
    (void)!::write(2, text, sizeof(text) - 1);
  }
  // The descriptors first move above their final numbers, so that none overwrites another.
  const int end = 3 + static_cast<int>(inherited.size());
  for (int& fd : inherited) fd = ::fcntl(fd, F_DUPFD, end);
  int next = 3;
  for (const int fd : inherited) ::dup2(fd, next++);
  ::close_range(static_cast<unsigned>(end), ~0u, 0);
  // The remaining steps wait for the disk, so the descriptors of sixfoldd must be closed by now.
  if (char go = 0; ::read(0, &go, 1) != 1) ::_exit(127);  // sixfoldd did not record this process.
  ::dup2(::open("/dev/null", O_RDONLY | O_CLOEXEC), 0);
  OpenLogInChild(log_file);
  ::dup2(2, 1);
  ::execve(arguments[0], arguments, environment);
  ExitWithError("cannot run the program");
}

std::vector<char*> Pointers(const std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  for (const std::string& text : texts) pointers.push_back(const_cast<char*>(text.c_str()));
  pointers.push_back(nullptr);
  return pointers;
}

}  // namespace

std::string ProcessEnd::ToString() const {
  if (signal != 0) return fmt::format("killed by signal {} ({})", signal, ::strsignal(signal));
  return exit_status >= 0 ? fmt::format("exit status {}", exit_status) : "exit status unknown";
}

Process::Process(EventLoop& loop, const ProcessIdentity& identity, UniqueFd pidfd, OnEnd on_end)
    : identity_(identity), pidfd_(std::move(pidfd)), on_end_(std::move(on_end)) {
  ended_ = loop.WatchFd(pidfd_.get(), EventLoop::kRead, [this](unsigned) {
    ended_.Cancel();
    ProcessEnd end;
    siginfo_t info{};
    if (::waitid(P_PIDFD, static_cast<id_t>(pidfd_.get()), &info, WEXITED | WNOHANG) == 0 &&
        info.si_pid != 0) {
      if (info.si_code == CLD_EXITED)
        end.exit_status = info.si_status;
      else
        end.signal = info.si_status;
    }
    const OnEnd on_end = on_end_;  // The callback may destroy this object.
    on_end(end);
  });
}

StatusOr<std::unique_ptr<Process>> Process::Spawn(EventLoop& loop, ControlState& state,
                                                  const ProcessSpec& spec, OnEnd on_end) {
  CHECK(!spec.arguments.empty());
  RETURN_IF_ERROR(WithContext(CheckDiskResponds(spec.log_file), "cannot start " + spec.name));
  UniqueFd group;
  if (!spec.control_group.empty()) {
    const std::string procs = spec.control_group + "/cgroup.procs";
    group.Reset(::open(procs.c_str(), O_WRONLY | O_CLOEXEC));
    if (!group.valid()) log::Warning("{}: open {}: {}", spec.name, procs, std::strerror(errno));
  }
  int gate[2];
  if (::pipe2(gate, O_CLOEXEC) != 0) return ErrnoStatus(errno, "create a pipe");
  const UniqueFd gate_read(gate[0]);
  // If the last reference is dropped without a write, the child reads end-of-file and exits.
  const auto gate_write = std::make_shared<UniqueFd>(gate[1]);

  std::vector<std::string> environment = spec.environment;
  for (char** entry = environ; *entry != nullptr; ++entry) environment.emplace_back(*entry);
  const std::vector<char*> arguments = Pointers(spec.arguments), variables = Pointers(environment);
  std::vector<int> inherited = spec.inherited;  // The child modifies it and must not allocate.
  const pid_t pid = ForkChild();
  if (pid < 0) return ErrnoStatus(errno, "fork for " + spec.name);
  if (pid == 0) {
    RunProgram(arguments.data(), variables.data(), gate_read.get(), spec.log_file.c_str(),
               group.get(), inherited);
  }
  const ProcessIdentity identity{static_cast<uint64_t>(pid),
                                 topology::ProcessStartTime(static_cast<uint64_t>(pid))};
  UniqueFd pidfd(::pidfd_open(pid, 0));
  const auto open_gate = [gate_write] { (void)!::write(gate_write->get(), "g", 1); };
  Status recorded = pidfd.valid() ? state.RecordProcess(spec.name, identity, open_gate)
                                  : ErrnoStatus(errno, "pidfd_open");
  if (!recorded.ok()) {
    ::kill(pid, SIGKILL);
    ::waitpid(pid, nullptr, 0);
    return WithContext(recorded, "cannot start " + spec.name);
  }
  return std::unique_ptr<Process>(new Process(loop, identity, std::move(pidfd), std::move(on_end)));
}

StatusOr<std::unique_ptr<Process>> Process::Adopt(EventLoop& loop, const ProcessIdentity& identity,
                                                  OnEnd on_end) {
  UniqueFd pidfd(::pidfd_open(static_cast<pid_t>(identity.pid), 0));
  // Open the pidfd before checking the start time. After that, reuse of the pid does no harm.
  if (!pidfd.valid() || !topology::ProcessAlive(identity.pid, identity.start_time))
    return NotFound("process {} is no longer running", identity.pid);
  return std::unique_ptr<Process>(new Process(loop, identity, std::move(pidfd), std::move(on_end)));
}

void Process::Signal(int signal_number) {
  (void)::pidfd_send_signal(pidfd_.get(), signal_number, nullptr, 0);
}

BlockingCall KillProcess(const ProcessIdentity& process) {
  constexpr int kTimeoutMs = 5'000;
  const auto pidfd = std::make_shared<UniqueFd>(::pidfd_open(static_cast<pid_t>(process.pid), 0));
  BlockingCall reaping;
  if (!pidfd->valid() || !topology::ProcessAlive(process.pid, process.start_time)) return reaping;
  ::pidfd_send_signal(pidfd->get(), SIGKILL, nullptr, 0);
  reaping.Start([pidfd] {
    pollfd exited{pidfd->get(), POLLIN, 0};
    ::poll(&exited, 1, kTimeoutMs);
    siginfo_t info{};
    ::waitid(P_PIDFD, static_cast<id_t>(pidfd->get()), &info, WEXITED | WNOHANG);
    return OkStatus();
  });
  return reaping;
}

pid_t ForkChild() {
  sigset_t all, restored;
  sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &restored);
  const pid_t pid = ::fork();
  if (pid == 0) {
    for (const int number : {SIGPIPE, SIGTERM, SIGINT, SIGHUP, SIGCHLD, SIGUSR2})
      ::signal(number, SIG_DFL);
    sigemptyset(&restored);
  }
  ::pthread_sigmask(SIG_SETMASK, &restored, nullptr);
  return pid;
}

void OpenLogInChild(const char* path) {
  if (::dup2(::open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600), 2) < 0)
    ExitWithError("cannot open the log ", path);
}

}  // namespace sixfold::control
