// Finds the sessions that wait for locks, and the sessions that block them.
#pragma once

#include <cstdint>
#include <map>

#include "core/cluster/messages/session_lock_wait.h"

namespace sixfold::server {

class Server;

using SessionLockWaits = std::map<uint64_t, messages::SessionLockWait>;

/// Returns the current waits by session ID. It asks no other process, so a peer in a multi-master
/// cluster reports its waits on the coordinator without their blockers. Does not block.
SessionLockWaits FindLockWaits(Server& server);

}  // namespace sixfold::server
