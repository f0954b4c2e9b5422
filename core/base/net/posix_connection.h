// A connected socket as a Connection: frames (posix_network.h) over a Unix or TCP socket, or over
// TLS on a TCP socket. One loop's thread.
#pragma once

#include <memory>

#include "core/base/disk/unique_fd.h"
#include "core/base/net/network.h"
#include "core/base/net/tls_identity.h"
#include "core/base/runtime/event_loop.h"

namespace sixfold {

/// `tls`: established, or null for plain bytes.
std::unique_ptr<Connection> MakePosixConnection(EventLoop& loop, UniqueFd fd,
                                                std::unique_ptr<TlsStream> tls);

}  // namespace sixfold
