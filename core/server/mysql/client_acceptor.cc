#include "core/server/mysql/client_acceptor.h"

#include <fcntl.h>
#include <sys/socket.h>

#include <cerrno>
#include <memory>
#include <utility>

#include "core/cluster/topology/handoff.h"
#include "core/cluster/topology/instance_status.h"
#include "core/cluster/topology/unix_socket.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/instance/server_state.h"
#include "core/server/connection_registry.h"
#include "core/server/handoff/session_state.h"
#include "core/server/instance.h"
#include "core/server/monitoring.h"
#include "core/server/mysql/connection.h"
#include "core/server/server.h"
#include "core/server/worker_pool.h"
#include "storage/backtrack/backtrack_guard.h"

namespace sixfold::server {
namespace {

/// Sends an error in place of the greeting. The empty socket buffer has room for it.
void RefuseClient(UniqueFd socket, const SqlError& error) {
  Channel channel(std::move(socket), /*max_payload=*/0);
  channel.WriteError(error);
  channel.Flush();
}

/// Counts a failure of accept4(). An empty backlog is not an error.
void CountAcceptError(StatusCounters& counters) {
  if (errno != EAGAIN && errno != EINTR) StatusCounters::Add(counters.accept_errors);
}

}  // namespace

ClientAcceptor::ClientAcceptor(Server& server, EventLoop& loop)
    : server_(server),
      loop_(loop),
      connections_(server.connections()),
      counters_(server.monitoring().counters()) {}

Status ClientAcceptor::ListenLocal(const std::string& path) {
  ASSIGN_OR_RETURN(local_, topology::ListenUnix(path, SOCK_STREAM));
  local_watch_ = loop_.WatchFd(local_.get(), EventLoop::kRead, [this](unsigned) { AcceptLocal(); });
  return OkStatus();
}

void ClientAcceptor::AcceptLocal() {
  for (;;) {
    UniqueFd socket(::accept4(local_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
    if (!socket.valid()) return CountAcceptError(counters_);
    ClientOrigin origin;
    origin.address = "localhost";
    origin.local_socket = true;
    origin.accepts_proxy = true;
    Adopt(std::move(socket), std::move(origin));
  }
}

Status ClientAcceptor::ListenForForwarding(const std::string& path) {
  ASSIGN_OR_RETURN(forwarding_, topology::ListenUnix(path, SOCK_STREAM));
  forwarding_watch_ =
      loop_.WatchFd(forwarding_.get(), EventLoop::kRead, [this](unsigned) { AcceptForwarded(); });
  return OkStatus();
}

void ClientAcceptor::AcceptForwarded() {
  for (;;) {
    UniqueFd socket(::accept4(forwarding_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
    if (!socket.valid()) return CountAcceptError(counters_);
    Adopt(std::move(socket), {.address = "localhost", .forwarding_socket = true});
  }
}

Status ClientAcceptor::ListenForRelays(uint16_t port) {
  instance::RelayPort::Events events{
      .adopt = [this](UniqueFd socket) { Adopt(std::move(socket), {.accepts_proxy = true}); },
      .accept_failed = [this] { CountAcceptError(counters_); },
      .peer_refused = [this] { StatusCounters::Add(counters_.peer_address_errors); }};
  return relay_port_.emplace(loop_, server_.instance(), server_.state(), std::move(events))
      .Listen(port);
}

topology::HandoffVerdict ClientAcceptor::CheckAdmission(const topology::Handoff& handoff) const {
  if (!server_.state().accepts_clients() || server_.instance().backtracking() ||
      (handoff.expects_writer && !server_.instance().is_writer()))
    return topology::HandoffVerdict::kNotReady;
  if (!handoff.client.valid()) return topology::HandoffVerdict::kBadMessage;
  if (!connections_.limit().AcceptsClient(connections_.connection_count())) {
    StatusCounters::Add(counters_.max_connections_errors);
    return topology::HandoffVerdict::kTooMany;
  }
  return topology::HandoffVerdict::kAccepted;
}

void ClientAcceptor::Adopt(UniqueFd socket, ClientOrigin origin) {
  if (origin.endpoint.empty())
    origin.endpoint_index = server_.state().status_page().BeginSession("");
  if (server_.instance().backtracking()) {
    server_.state().status_page().EndSession(origin.endpoint_index);
    const bool seeding = server_.instance().backtrack_guard().observation().seeding;
    return RefuseClient(
        std::move(socket),
        SqlError(ErrorCode::kServerShutdown, "08S01",
                 seeding ? "The cluster is being seeded; connect again later"
                         : "The cluster is being backtracked; connect again later"));
  }
  if (!connections_.limit().AcceptsClient(connections_.connection_count())) {
    StatusCounters::Add(counters_.max_connections_errors);
    server_.state().status_page().EndSession(origin.endpoint_index);
    return RefuseClient(std::move(socket), MakeError(ErrorCode::kConCountError));
  }
  connections_.EvictOldestLogin();
  Connection& connection = AddConnection(std::move(socket), std::move(origin), 0);
  connection.slot().events().Post([&connection] { connection.Start(); });
}

void ClientAcceptor::AdoptSession(UniqueFd socket, ClientOrigin origin, SessionState state,
                                  std::function<void(Connection&, topology::HandoffVerdict)> done) {
  Connection& connection = AddConnection(std::move(socket), std::move(origin), state.connection_id);
  auto owned = std::make_unique<SessionState>(std::move(state));
  connection.slot().events().Post(
      [&connection, owned = std::move(owned), done = std::move(done)]() mutable {
        connection.Resume(std::move(owned), done);
      });
}

Connection& ClientAcceptor::AddConnection(UniqueFd socket, ClientOrigin origin,
                                          uint64_t wanted_id) {
  StatusCounters::Add(counters_.connections);
  ::fcntl(socket.get(), F_SETFL, ::fcntl(socket.get(), F_GETFL) | O_NONBLOCK);
  LoopSlot& slot = server_.pool().LeastLoaded();
  const auto [connection, count] = connections_.Add(wanted_id, [&](ConnectionId id) {
    return std::make_unique<Connection>(server_, slot, id, std::move(socket), std::move(origin));
  });
  if (count > counters_.max_used_connections.load()) counters_.max_used_connections.store(count);
  return connection;
}

}  // namespace sixfold::server
