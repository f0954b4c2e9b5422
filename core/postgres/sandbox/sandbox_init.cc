#include "core/postgres/sandbox/sandbox_init.h"

#include <fcntl.h>
#include <grp.h>
#include <poll.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstring>

#include "core/cluster/topology/unix_socket.h"
#include "core/instance/startup.h"
#include "core/postgres/sandbox/sandbox_layout.h"
#include "core/postgres/sandbox/sandbox_root.h"
#include "core/postgres/sandbox/system_call_filter.h"

namespace sixfold::postgres {
namespace {

constexpr int kSignaledStatus = 128;  // As in a shell, the number of the signal is added.

[[noreturn]] void ExitWith(const Status& error) { ::_exit(instance::ReportCannotWork(error)); }

int ExitStatusOf(int wait_status) {
  return WIFEXITED(wait_status) ? WEXITSTATUS(wait_status)
                                : kSignaledStatus + WTERMSIG(wait_status);
}

bool WriteProcessFile(const char* path, const std::string& text) {
  const UniqueFd file(::open(path, O_WRONLY | O_CLOEXEC));
  return file.valid() && ::write(file.get(), text.data(), text.size()) == std::ssize(text);
}

Status CreateNamespaces(const Account& account) {
  constexpr int kNamespaces = CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWIPC;
  if (::geteuid() == 0) {
    if (::unshare(kNamespaces) == 0) return OkStatus();
    return FailedPrecondition(
        "cannot create the namespaces for PostgreSQL: {}. As root, this needs the capability "
        "CAP_SYS_ADMIN",
        std::strerror(errno));
  }
  if (::unshare(kNamespaces | CLONE_NEWUSER) == 0 &&
      WriteProcessFile("/proc/self/setgroups", "deny") &&
      WriteProcessFile("/proc/self/uid_map", fmt::format("{0} {0} 1", account.user)) &&
      WriteProcessFile("/proc/self/gid_map", fmt::format("{0} {0} 1", account.group)))
    return OkStatus();
  return FailedPrecondition(
      "cannot create a user namespace for PostgreSQL: {}. Permit that with the sysctl variables "
      "kernel.unprivileged_userns_clone and user.max_user_namespaces. The service also needs the "
      "drop-in of the package sixfold-postgresql",
      std::strerror(errno));
}

/// A process that is not root in its namespace loses its capabilities when it executes a program.
[[noreturn]] void ExecuteProgram(const Account& account, char* const* command) {
  if (::geteuid() == 0 &&
      (::setgroups(0, nullptr) != 0 || ::setgid(account.group) != 0 || ::setuid(account.user) != 0))
    ExitWith(ErrnoStatus(errno, "change to the account postgres"));
  const rlimit no_core_files{0, 0};  // They would be written to the volume.
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ||
      ::setrlimit(RLIMIT_CORE, &no_core_files) != 0)
    ExitWith(ErrnoStatus(errno, "restrict the process"));
  if (const Status filtered = InstallSystemCallFilter(); !filtered.ok()) ExitWith(filtered);
  ::umask(077);
  ::close(kControlDescriptor);
  sigset_t none;
  sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  const std::string preload = fmt::format("LD_PRELOAD={}", kHandoffLibraryPath);
  const bool has_channel = ::fcntl(kChannelDescriptor, F_GETFD) == 0;
  const char* const environment[] = {"PATH=/usr/bin:/bin", "HOME=/tmp", "TZ=UTC",
                                     has_channel ? preload.c_str() : nullptr, nullptr};
  ::execve(command[0], command, const_cast<char* const*>(environment));
  ExitWith(ErrnoStatus(errno, fmt::format("execute {}", command[0])));
}

/// Reaps processes and forwards signals. Returns the exit status once the sandbox must end.
int SuperviseProgram(pid_t program, int child_signals) {
  for (;;) {
    pollfd watched[] = {{kControlDescriptor, POLLIN, 0}, {child_signals, POLLIN, 0}};
    ::poll(watched, std::size(watched), /*timeout=*/-1);
    if (signalfd_siginfo ignored; watched[1].revents != 0)
      (void)!::read(child_signals, &ignored, sizeof(ignored));
    int wait_status = 0;
    for (pid_t ended; (ended = ::waitpid(-1, &wait_status, WNOHANG)) > 0;)
      if (ended == program) return ExitStatusOf(wait_status);
    if (watched[0].revents == 0) continue;
    char number = 0;
    if (::read(kControlDescriptor, &number, 1) != 1) return kSignaledStatus + SIGKILL;
    ::kill(number == SIGSTOP || number == SIGCONT ? -1 : program, number);
  }
}

[[noreturn]] void RunInit(const std::string& directory, const Account& account,
                          char* const* command, std::string_view handoff_library) {
  ::setsid();
  ::prctl(PR_SET_DUMPABLE, 0);  // The program may have the same account, but must not trace init.
  auto device = EnterSandboxRoot(directory, account, handoff_library);
  if (!device.ok()) ExitWith(device.status());
  const int descriptor = device->get();
  if (!topology::SendWithDescriptors(kControlDescriptor, "F", 1, {&descriptor, 1})) ::_exit(1);
  sigset_t children;
  sigemptyset(&children);
  sigaddset(&children, SIGCHLD);
  ::sigprocmask(SIG_BLOCK, &children, nullptr);
  const UniqueFd child_signals(::signalfd(-1, &children, SFD_CLOEXEC));
  const pid_t program = child_signals.valid() ? ::fork() : -1;
  if (program < 0) ExitWith(ErrnoStatus(errno, "start PostgreSQL"));
  if (program == 0) ExecuteProgram(account, command);
  const int status = SuperviseProgram(program, child_signals.get());
  ::kill(-1, SIGKILL);
  ::_exit(status);
}

}  // namespace

int RunSandbox(const std::string& directory, char* const* command,
               std::string_view handoff_library) {
  ::prctl(PR_SET_NAME, "sixfold-sandbox");
  const auto account = SandboxAccount();
  const Status created = account.ok() ? CreateNamespaces(*account) : account.status();
  if (!created.ok()) return instance::ReportCannotWork(created);
  const pid_t init = ::fork();
  if (init < 0) return instance::ReportCannotWork(ErrnoStatus(errno, "start the sandbox"));
  if (init == 0) RunInit(directory, *account, command, handoff_library);
  ::close(kControlDescriptor);
  ::close(kChannelDescriptor);
  int wait_status = 0;
  return ::waitpid(init, &wait_status, 0) == init ? ExitStatusOf(wait_status) : 1;
}

}  // namespace sixfold::postgres
