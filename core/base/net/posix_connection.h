// Implements Connection on a Unix socket, a TCP socket, or TLS over TCP. See posix_network.h for
// the frame format. A connection is used only on the thread of its event loop.
#pragma once

#include <memory>

#include "core/base/net/network.h"
#include "core/base/net/tls_identity.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/unique_fd.h"

namespace sixfold {

/// Wraps a connected socket. `tls` must have completed its handshake, or be null for an unencrypted
/// connection.
std::unique_ptr<Connection> MakePosixConnection(EventLoop& loop, UniqueFd fd,
                                                std::unique_ptr<TlsStream> tls);

}  // namespace sixfold
