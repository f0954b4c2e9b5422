// ControlRequests serves the control socket of a compute process
// (docs/internals/formats/compute-sockets.md). A request is a JSON object whose key "cmd" names one
// of these commands:
//
//   status            Returns the instance's ID, role, state, epoch, LSNs and session count.
//   counters          Returns the statement, connection and lock counters.
//   load              Returns the load samples taken after the second given in "after".
//   check_parameters  Validates "parameters", a list of {"name", "value"}. Returns the names of
//                     the static ones in "static", and "warnings".
//   configure         Applies "class", "serverless", "az" and the "cluster" and "instance"
//                     parameters. Returns the names of those that need a restart in "pending".
//   follow_capacity   Keeps a serverless instance at or above the capacity "acu".
//   parameters        Returns the name, value and source of each parameter.
//   sessions, kill, reset_password
//                     See admin_commands.h.
//   backtrack, cancel_backtrack, backtracks
//                     See backtrack/backtrack_requests.h.
//   promote           Opens the volume for writing, then returns the new "epoch". It is refused if
//                     the volume's epoch is above "after_epoch".
//   demote, shutdown  Hands off the clients, replies, and ends the process. After "demote", the
//                     supervisor restarts it as a reader.
//   drain             Drains connections. Replies once the process can end without disturbing
//                     clients, or after "drain_timeout_ms". A reader refuses new clients.
//   undrain           Stops draining connections and accepts new clients again.
//
// A reply is {"ok":true, ...} on success and {"ok":false, "error":"message"} on failure.
//
// Requests arrive on the main loop. Promotion and the other commands that may block run on
// background threads.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "core/base/runtime/background_thread.h"

namespace sixfold {
class EventLoop;
}

namespace sixfold::server {

class Server;

class ControlRequests {
 public:
  using Reply = std::function<void(std::string)>;

  ControlRequests(Server& server, EventLoop& loop) : server_(server), loop_(loop) {}
  ~ControlRequests();

  /// Executes one request and calls `reply` with one line of JSON, possibly later and from another
  /// thread.
  void Serve(const std::string& request, Reply reply);

 private:
  std::string Status() const;
  std::string Counters() const;
  void RunInBackground(std::function<void()> job);
  std::string ShowParameters() const;
  std::string Configure(const std::string& request);
  void Promote(uint64_t after_epoch, Reply reply);
  void EndProcess(Reply reply);

  Server& server_;
  EventLoop& loop_;
  BackgroundThread promotion_;
  bool promoting_ = false;
  BackgroundThread background_;
};

}  // namespace sixfold::server
