// Opens the listening sockets of the endpoints and passes them between sixfoldd and the proxy.
//
// sixfoldd opens the sockets and keeps them open while it runs. The proxy inherits them, so
// connections that are not yet accepted survive a proxy crash.
//
// A restarted sixfoldd fetches the sockets from the running proxy through
// <data_dir>/run/proxy.listeners.sock (SOCK_SEQPACKET). Each connection to it receives one message
// with the endpoint names, each followed by a newline, and one descriptor for each name.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/base/unique_fd.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::topology {

/// Maps endpoint names to listening sockets.
using Listeners = std::map<std::string, UniqueFd>;

/// The name of the internal endpoint. No configured endpoint can have it.
inline constexpr std::string_view kInternalEndpoint = "(internal)";
/// Returns the cluster endpoint through which Sixfold's own programs reach the writer. It is the
/// Unix socket <data_dir>/run/writer.sock, which no allow-list restricts.
EndpointConfig InternalEndpoint(const ClusterConfig& config);
/// Returns EndpointListeners(), followed by the internal endpoint.
std::vector<EndpointConfig> ServedEndpoints(const ClusterConfig& config);

/// Returns a non-blocking, close-on-exec socket that listens on the endpoint's address. Returns
/// AlreadyExists if the address is in use. `replaced` lists sockets that will be closed once the
/// new one is in service; the new socket may share a port with them until then. A Unix socket gets
/// mode 0666, and replaces only a socket file on which no process listens.
StatusOr<UniqueFd> OpenListener(const EndpointConfig& endpoint,
                                const std::vector<int>& replaced = {});
/// Returns the address on which `fd` listens, such as "127.0.0.1:3306", with port 0 replaced by the
/// assigned port.
std::string ListenerAddress(const EndpointConfig& endpoint, int fd);
/// Returns the IP address and port of `fd` if they differ from those of the endpoint. A host name
/// matches every IP address, and port 0 matches every port.
std::optional<ListenAddress> DifferentAddress(const EndpointConfig& endpoint, int fd);

/// The environment variable that lists the proxy's inherited sockets as "name=fd,name=fd".
inline constexpr char kListenFdsVariable[] = "SIXFOLD_LISTEN_FDS";
/// The environment variable that lists, in the same form, the clients that sixfoldd has accepted
/// for the proxy. There is at most one for each endpoint.
inline constexpr char kClientFdsVariable[] = "SIXFOLD_CLIENT_FDS";
/// Parses the value of either variable and takes ownership of the descriptors. Returns
/// InvalidArgument if an entry is malformed or its descriptor is not open.
StatusOr<Listeners> ParseInheritedListeners(std::string_view text);

/// Returns the path of the socket on which the proxy offers its listeners to a restarted sixfoldd.
std::string ListenersSocket(const ClusterConfig& config);
/// Returns the path of the socket on which sixfoldd offers the listeners of changed endpoints to
/// the proxy.
std::string NewListenersSocket(const ClusterConfig& config);
/// Sends duplicates of the listening sockets to each process that connects.
class ListenerServer {
 public:
  /// Starts serving at `path` on `loop`. `listeners` must outlive the server.
  static StatusOr<std::unique_ptr<ListenerServer>> Open(EventLoop& loop, const std::string& path,
                                                        const Listeners& listeners);

 private:
  explicit ListenerServer(const Listeners& listeners) : listeners_(listeners) {}
  void Accept();

  const Listeners& listeners_;
  UniqueFd socket_;
  EventLoop::Watch accepting_;
};
/// Fetches the sockets from the ListenerServer at `path`, blocking for at most `timeout_ms`.
/// Returns Unavailable if there is no server or it does not reply.
StatusOr<Listeners> FetchListeners(const std::string& path, uint64_t timeout_ms);

}  // namespace sixfold::topology
