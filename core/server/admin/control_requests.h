// ControlRequests serves the control socket of a compute process
// (docs/internals/formats/compute-sockets.md). core/cluster/messages/instance_commands.h defines
// the commands.
//
// Requests arrive on the main loop. Promotion and the other commands that may block run on
// background threads.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "core/base/runtime/background_thread.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/instance/promoter.h"

namespace sixfold {
class EventLoop;
class ReceivedCommand;
}  // namespace sixfold

namespace sixfold::server {

class Server;

class ControlRequests {
 public:
  using Reply = std::function<void(std::string)>;

  ControlRequests(Server& server, EventLoop& loop);

  /// Executes one request and calls `reply` with one line of JSON, possibly later and from another
  /// thread.
  void Serve(const std::string& request, Reply reply);

 private:
  /// Throws nlohmann::json::exception, before it replies, if the command is malformed.
  void Execute(const ReceivedCommand& request, const Reply& reply);
  std::string Status() const;
  std::string Counters() const;
  void RunInBackground(std::function<void()> job);
  std::string ShowParameters() const;
  void EndProcess(Reply reply);

  Server& server_;
  instance::Promoter promoter_;
  BackgroundThread background_;
};

}  // namespace sixfold::server
