// Opens the Unix sockets of the run directory. Listening replaces the stale socket file of a dead
// process, and connecting does not block. Also passes descriptors over such sockets (unix(7)).
#pragma once

#include <span>
#include <string>
#include <vector>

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

/// Sends one message with 1 to 4 descriptors, without blocking. Returns false and sets errno if it
/// was not sent.
bool SendWithDescriptors(int socket, const void* message, size_t bytes,
                         std::span<const int> descriptors);
/// Receives one message without blocking, and returns its size as recv(2) does. The descriptors
/// that came with it are close-on-exec.
ssize_t ReceiveWithDescriptors(int socket, void* message, size_t bytes,
                               std::vector<UniqueFd>* descriptors);

}  // namespace sixfold::topology
