// ControlRequests serves the control socket of a PostgreSQL instance
// (docs/internals/formats/control-api.md#instance-commands). Requests arrive on the main loop.
// Those that may block run on a background thread, one at a time.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/base/runtime/worker_thread.h"
#include "core/instance/promoter.h"
#include "core/postgres/client_sessions.h"
#include "core/postgres/instance.h"

namespace sixfold::postgres {

class ControlRequests {
 public:
  /// The references must outlive the object.
  struct Dependencies {
    EventLoop& loop;
    const Clock& clock;
    Instance& instance;
    instance::ServerState& state;
    const ClientSessions& sessions;
    /// Shuts PostgreSQL down, calls its argument, and ends the process.
    std::function<void(std::function<void()>)> stop;
  };

  explicit ControlRequests(Dependencies dependencies);

  /// Executes one request and calls `reply` with one line of JSON, possibly later and from another
  /// thread.
  void Serve(const std::string& request, const topology::ControlReply& reply);

 private:
  using Reply = topology::ControlReply;
  using Statements = std::function<StatusOr<std::string>(AdminSession& session)>;

  /// These return false if the command belongs to another group. They throw
  /// nlohmann::json::exception, before they reply, if it is malformed.
  bool ServeRoleCommand(const ReceivedCommand& request, const Reply& reply);
  bool ServeParameterCommand(const ReceivedCommand& request, const Reply& reply);
  bool ServeAdminCommand(const ReceivedCommand& request, const Reply& reply);

  void Drain(uint64_t timeout_ms, const Reply& reply);
  StatusOr<std::string> CheckParameters(const messages::CheckParametersCommand& command) const;
  /// Serves the command `counters`. The requests that arrive during a count share its result.
  void Count(const Reply& reply);
  void RunInBackground(const Reply& reply, std::function<StatusOr<std::string>()> job);
  /// Runs statements in the background, or refuses the request if PostgreSQL is not running.
  void RunStatements(const Reply& reply, Statements statements);

  const Dependencies parts_;
  const uint64_t started_ms_ = parts_.clock.MonotonicMillis();
  instance::Promoter promoter_;
  WorkerThread worker_{parts_.loop};
  WorkerThread counting_worker_{parts_.loop};  // A slow count must not delay the other commands.
  std::vector<Reply> counter_replies_;
};

}  // namespace sixfold::postgres
