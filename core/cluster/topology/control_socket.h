// Provides the server and the clients of the control sockets in the run directory.
//
// The protocol is newline-delimited JSON over a Unix stream socket. Each request and each reply is
// one line, and replies are sent in the order of the connection's requests. This file only
// transports the lines; docs/internals/formats/control-api.md describes their contents.
//
// The server closes a connection that sends a line longer than kMaxControlLine bytes or has more
// than 64 unanswered requests.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold {
class EventLoop;
}

namespace sixfold::topology {

/// The exit status with which a child process asks sixfoldd to restart it without a delay.
inline constexpr int kRestartExitStatus = 75;

/// The exit status of a child process that cannot work with its configuration, data or host.
inline constexpr int kCannotWorkStatus = 2;

inline constexpr size_t kMaxControlLine = 1 << 20;

/// The error with which an instance answers `promote` while an earlier request is still running.
/// sixfoldd recognizes this text and keeps waiting for the same candidate.
inline constexpr char kPromotionInProgress[] = "a promotion is already in progress";
/// The error for a `promote` whose sender did not know the newest epoch. sixfoldd also recognizes
/// this text, and asks again unless it finds the writer of that epoch.
inline constexpr char kPromotionOutdated[] = "the volume has a newer epoch than the request";

/// Sends the reply to one request. Call it once, from any thread, with one line of JSON without the
/// newline. Until it is called, later replies on the same connection are held back.
using ControlReply = std::function<void(std::string reply)>;
/// Handles one request. It runs on the server's loop and must not block, but it may reply later.
using ControlHandler = std::function<void(std::string request, ControlReply reply)>;

/// Serves a control socket on an event loop.
class ControlServer {
 public:
  /// Starts listening at `path`, replacing an existing socket file.
  static StatusOr<std::unique_ptr<ControlServer>> Open(EventLoop& loop, const std::string& path,
                                                       ControlHandler handler);
  /// Closes all connections and drops any later replies. It must run on the loop's thread.
  ~ControlServer();

 private:
  struct State;
  explicit ControlServer(std::shared_ptr<State> state);

  std::shared_ptr<State> state_;
};

/// Sends one request on a new connection and blocks until the reply arrives. Returns Unavailable if
/// no process listens or the connection closes, DeadlineExceeded after `timeout_ms`, and
/// InvalidArgument if the request contains a line break.
StatusOr<std::string> ControlCall(const std::string& path, std::string_view request,
                                  uint64_t timeout_ms);

/// Represents a call started by ControlCallAsync(). Destroying it cancels the callback.
class PendingCall {
 public:
  struct State;
  PendingCall();
  explicit PendingCall(std::shared_ptr<State> state);
  PendingCall(PendingCall&&) noexcept;
  PendingCall& operator=(PendingCall&&) noexcept;
  ~PendingCall();
  /// Returns true until the callback has been called.
  bool active() const;

 private:
  std::shared_ptr<State> state_;
};
/// Sends one request as ControlCall() does, but without blocking. `done` runs exactly once on the
/// loop's thread, unless the returned handle is destroyed first. It never runs before this function
/// returns.
[[nodiscard]] PendingCall ControlCallAsync(EventLoop& loop, const std::string& path,
                                           std::string_view request, uint64_t timeout_ms,
                                           std::function<void(StatusOr<std::string> reply)> done);

}  // namespace sixfold::topology
