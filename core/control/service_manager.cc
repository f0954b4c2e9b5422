#include "core/control/service_manager.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <cstring>

#include "core/base/log.h"
#include "core/base/unique_fd.h"

namespace sixfold::control {
namespace {

std::string TakeVariable(const char* name) {
  const char* value = std::getenv(name);
  std::string text = value == nullptr ? "" : value;
  ::unsetenv(name);
  return text;
}

}  // namespace

ServiceManager ServiceManager::FromEnvironment() {
  ServiceManager manager;
  manager.socket_ = TakeVariable("NOTIFY_SOCKET");
  const std::string period = TakeVariable("WATCHDOG_USEC"), pid = TakeVariable("WATCHDOG_PID");
  if (pid.empty() || pid == std::to_string(::getpid()))
    manager.watchdog_us_ = std::strtoull(period.c_str(), nullptr, 10);
  return manager;
}

void ServiceManager::RestoreEnvironment() const {
  if (!socket_.empty()) ::setenv("NOTIFY_SOCKET", socket_.c_str(), /*overwrite=*/1);
  if (watchdog_us_ != 0)
    ::setenv("WATCHDOG_USEC", std::to_string(watchdog_us_).c_str(), /*overwrite=*/1);
}

bool ServiceManager::NotifyReady(std::string_view status) const {
  return Notify(fmt::format("READY=1\nSTATUS={}", status), 0);
}

void ServiceManager::ExtendStartTimeout(std::string_view status, uint64_t us) const {
  Notify(fmt::format("EXTEND_TIMEOUT_USEC={}\nSTATUS={}", us, status));
}

void ServiceManager::NotifyStopping() const { Notify("STOPPING=1\nSTATUS=shutting down"); }

void ServiceManager::PingWatchdog() const { Notify("WATCHDOG=1", 0); }

bool ServiceManager::Notify(std::string_view lines, uint64_t timeout_ms) const {
  sockaddr_un address{};
  if (socket_.empty()) return true;
  if (socket_.size() >= sizeof(address.sun_path)) {
    log::Warning("NOTIFY_SOCKET is too long: {}", socket_);
    return true;
  }
  address.sun_family = AF_UNIX;
  std::memcpy(address.sun_path, socket_.data(), socket_.size());
  if (socket_[0] == '@') address.sun_path[0] = '\0';
  const auto length = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + socket_.size() +
                                             (socket_[0] != '@'));
  const UniqueFd fd(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  const timeval timeout{static_cast<time_t>(timeout_ms / 1'000),
                        static_cast<suseconds_t>(timeout_ms % 1'000 * 1'000)};
  if (fd.valid()) ::setsockopt(fd.get(), SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof(timeout));
  const int flags = MSG_NOSIGNAL | (timeout_ms == 0 ? MSG_DONTWAIT : 0);
  if (fd.valid() && ::sendto(fd.get(), lines.data(), lines.size(), flags,
                             reinterpret_cast<const sockaddr*>(&address), length) >= 0)
    return true;
  const bool full = errno == EAGAIN;
  if (!full || timeout_ms != 0)
    log::Warning("cannot notify the service manager at {}: {}", socket_, std::strerror(errno));
  return !full;
}

}  // namespace sixfold::control
