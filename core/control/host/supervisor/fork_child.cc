#include "core/control/host/supervisor/fork_child.h"

#include <unistd.h>

#include <csignal>
#include <initializer_list>

namespace sixfold::control {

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

}  // namespace sixfold::control
