// Opens the Unix sockets of the run directory. Listening replaces the stale socket file of a dead
// process, and connecting does not block.
#pragma once

#include <string>

#include "core/base/status.h"
#include "core/base/unique_fd.h"

namespace sixfold::topology {

/// Returns a listening, non-blocking, close-on-exec socket. `type` is SOCK_STREAM or
/// SOCK_SEQPACKET. Its file has mode 0600. An existing socket file is replaced; any other file
/// yields AlreadyExists.
StatusOr<UniqueFd> ListenUnix(const std::string& path, int type);

/// Returns true unless it is certain that no process listens at the path.
bool IsSocketInUse(const std::string& path);

/// Returns a connected, non-blocking, close-on-exec socket. Returns Unavailable if the connection
/// fails, for example because no process listens at `path`.
StatusOr<UniqueFd> ConnectUnix(const std::string& path, int type);

}  // namespace sixfold::topology
