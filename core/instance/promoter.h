// Serves the commands of the control socket that concern an instance's role
// (docs/internals/formats/control-api.md#instance-commands).
#pragma once

#include <functional>

#include "core/base/runtime/background_thread.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/cluster/topology/control_socket.h"
#include "core/instance/server_state.h"
#include "core/instance/volume_role.h"

namespace sixfold::instance {

/// Returns the answer to the command `status`, without the members that only the engine knows.
messages::InstanceStatusResult DescribeRole(const VolumeRole& role);

/// Serves the command `promote` on a background thread, one request at a time.
class Promoter {
 public:
  /// Calls VolumeRole::Promote() and does whatever else the engine needs before it serves clients.
  using TakeRole = std::function<Status(const storage::FailoverCondition* condition)>;

  /// The references must outlive the object.
  Promoter(EventLoop& loop, VolumeRole& role, ServerState& state, TakeRole take_role)
      : loop_(loop), role_(role), state_(state), take_role_(std::move(take_role)) {}
  /// Cancels a running promotion, and waits until it has ended.
  ~Promoter() { role_.CancelPromotion(); }

  /// Starts the promotion or refuses it. Call it on the main loop, where `reply` is called too.
  void Promote(const messages::PromoteCommand& command, topology::ControlReply reply);

 private:
  /// Blocks until the promotion has ended, and returns the reply.
  std::string Run(const messages::PromoteCommand& command) const;

  EventLoop& loop_;
  VolumeRole& role_;
  ServerState& state_;
  const TakeRole take_role_;
  BackgroundThread thread_;
};

}  // namespace sixfold::instance
