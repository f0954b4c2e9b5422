// Unix sockets of the run directory: listening ones are created under a temporary name's protection
// of an unlink, so a stale file of a dead process is replaced, and connecting never blocks for
// long.
#pragma once

#include <string>

#include "core/base/disk/unique_fd.h"
#include "core/base/status.h"

namespace sixfold::topology {

/// A listening, non-blocking, close-on-exec socket. `type` is SOCK_STREAM or SOCK_SEQPACKET. Its
/// file has mode 0600. An existing socket file is replaced; any other file yields AlreadyExists.
StatusOr<UniqueFd> ListenUnix(const std::string& path, int type);

/// Returns true unless it is certain that no process listens at the path.
bool IsSocketInUse(const std::string& path);

/// A connected, non-blocking, close-on-exec socket. Unavailable when nobody listens there.
StatusOr<UniqueFd> ConnectUnix(const std::string& path, int type);

}  // namespace sixfold::topology
