// ControlRequests: answers the control socket of a compute (docs/formats/compute-sockets.md):
//   {"cmd":"status"}    -> {"ok":true, "id", "role", "state", "epoch", "sessions", …}
//   {"cmd":"load","after":S} -> {"ok":true, "seconds", …}: who was at work (LoadSamples::Json)
//   {"cmd":"check_parameters","parameters":[{"name","value"}]} -> {"ok":true, "static":[names]}
//   {"cmd":"configure","class","az","cluster":{},"instance":{}} -> {"ok":true, "pending":[names]}
//   {"cmd":"parameters"} -> {"ok":true, "parameters":[{"name","value","source", …}]}
//   {"cmd":"sessions"}, {"cmd":"kill"}, {"cmd":"reset_password"}: see admin/admin_commands.h
//   {"cmd":"promote"}   -> after the volume is open for writing: {"ok":true, "epoch":N}
//   {"cmd":"demote"}    -> once its clients have gone {"ok":true}, then the process ends: its
//                          supervisor starts it as a reader
//   {"cmd":"shutdown"}  -> the same
//   {"cmd":"drain","patience_ms":N} -> {"ok":true} once the process may end, or after N ms: new
//                          clients are sent elsewhere meanwhile, until {"cmd":"undrain"}
// Failures: {"ok":false, "error":text}. Promotion runs on a thread of its own.
#pragma once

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

  void Serve(const std::string& request, Reply reply);

 private:
  std::string Status() const;
  std::string Counters() const;
  void RunBeside(std::function<void()> job);
  std::string ShowParameters() const;
  std::string Configure(const std::string& request);
  void Promote(Reply reply);
  void EndProcess(Reply reply);

  Server& server_;
  EventLoop& loop_;
  BackgroundThread promotion_;
  bool promoting_ = false;
  BackgroundThread beside_;
};

}  // namespace sixfold::server
