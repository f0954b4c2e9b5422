// Keeps the engine version of the process equal to that of the volume, and upgrades the volume.
//
// The writer's commit is the only durable step of an upgrade. Each instance then switches without a
// restart, when sixfoldd tells it to look. An instance that misses this finds the version when it
// starts or is promoted. The status page shows the version that the instance has read.
//
// The functions block on the volume. They are thread-safe.
#pragma once

#include <string>

#include "core/base/status.h"
#include "core/cluster/messages/instance_commands.h"

namespace sixfold::server {

class Server;

/// Reads the version of the volume and switches to it. A switch closes the client sessions, because
/// their drivers have adapted to the former version. Does nothing if there is no catalog yet.
Status FollowEngineVersion(Server& server);

/// Serves UpgradeEngineCommand, and returns the reply with its findings.
StatusOr<std::string> UpgradeEngine(Server& server, const messages::UpgradeEngineCommand& command);

}  // namespace sixfold::server
