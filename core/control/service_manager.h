// Sends state notifications to a service manager such as systemd, following sd_notify(3): datagrams
// of "NAME=value" lines go to the socket that NOTIFY_SOCKET names. If that variable is not set, all
// notifications do nothing.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace sixfold::control {

class ServiceManager {
 public:
  /// Reads NOTIFY_SOCKET, WATCHDOG_USEC and WATCHDOG_PID, and removes them from the environment so
  /// that no child process sends notifications. Must be called before other threads start.
  static ServiceManager FromEnvironment();

  /// Puts the variables back into the environment, for the program that replaces this one.
  void RestoreEnvironment() const;

  /// Reports that startup is complete, without blocking. Returns false if the manager's queue is
  /// full. The caller must then retry, or the start eventually times out.
  [[nodiscard]] bool NotifyReady(std::string_view status) const;
  /// Extends the startup timeout to `us` microseconds from now.
  void ExtendStartTimeout(std::string_view status, uint64_t us) const;
  /// Reports that shutdown has begun.
  void NotifyStopping() const;
  /// Resets the watchdog timer, without blocking.
  void PingWatchdog() const;

  /// Returns the watchdog timeout in microseconds, or 0 if the watchdog is disabled. A ready
  /// service that does not call PingWatchdog() for this long is considered hung.
  uint64_t watchdog_us() const { return watchdog_us_; }

 private:
  /// Sends one datagram. Returns false if the manager's queue is still full after `timeout_ms`.
  /// Other errors are only logged.
  bool Notify(std::string_view lines, uint64_t timeout_ms = 1'000) const;

  std::string socket_;  // A path, or an abstract name if it starts with '@'.
  uint64_t watchdog_us_ = 0;
};

}  // namespace sixfold::control
