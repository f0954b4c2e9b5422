#include "core/control/daemon_restart.h"

#include <fcntl.h>
#include <linux/close_range.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>

namespace sixfold::control {
namespace {

constexpr char kRestartVariable[] = "SIXFOLD_RESTART";

}  // namespace

Status RestartDaemon(const std::vector<std::string>& arguments,
                     const topology::Listeners& sockets) {
  ::close_range(3, ~0u, CLOSE_RANGE_CLOEXEC);
  std::string list;
  for (const auto& [name, socket] : sockets) {
    ::fcntl(socket.get(), F_SETFD, 0);
    list += fmt::format("{}{}={}", list.empty() ? "" : ",", name, socket.get());
  }
  ::setenv(kRestartVariable, list.c_str(), /*overwrite=*/1);
  std::vector<char*> pointers;
  for (const std::string& argument : arguments)
    pointers.push_back(const_cast<char*>(argument.c_str()));
  pointers.push_back(nullptr);
  std::fflush(nullptr);
  ::execv(pointers[0], pointers.data());
  return ErrnoStatus(errno, "execute " + arguments[0]);
}

std::optional<topology::Listeners> TakeRestartSockets() {
  const char* const list = std::getenv(kRestartVariable);
  if (list == nullptr) return std::nullopt;
  auto sockets = topology::ParseInheritedListeners(list);
  ::unsetenv(kRestartVariable);
  // Children that have exited meanwhile cannot be adopted, so nothing else would reap them.
  while (::waitpid(-1, nullptr, WNOHANG) > 0) {
  }
  return sockets.ok() ? *std::move(sockets) : topology::Listeners();
}

}  // namespace sixfold::control
