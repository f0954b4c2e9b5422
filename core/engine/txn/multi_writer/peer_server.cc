#include "core/engine/txn/multi_writer/peer_server.h"

#include <pthread.h>

#include <new>
#include <thread>
#include <utility>

#include "core/base/log.h"
#include "core/engine/txn/multi_writer/peer_session.h"
#include "core/engine/txn/multi_writer/socket_stream.h"

namespace sixfold::txn {
namespace {

/// A cluster has at most three peers. Connections that are ending need some room too.
constexpr size_t kMaxPeerConnections = 32;

/// Passes what arrives on `stream` to `session`, and returns the reason why that ended.
Status PumpPeerSession(SocketStream& stream, PeerSession& session) {
  try {
    for (;;) {
      ASSIGN_OR_RETURN(const std::string_view bytes, stream.Receive(session.poll_interval_ms()));
      if (!bytes.empty()) RETURN_IF_ERROR(session.Receive(bytes));
      RETURN_IF_ERROR(session.Poll());
    }
  } catch (const std::bad_alloc&) {
    return ResourceExhausted("there is not enough memory for its commit");
  }
}

}  // namespace

struct PeerServer::Connection {
  std::shared_ptr<SocketStream> stream;
  std::atomic<bool> has_ended{false};
  std::jthread thread;
};

PeerServer::PeerServer(LockService& service, uint64_t silence_ms, MultiWriterCounters& counters)
    : service_(service), silence_ms_(silence_ms), counters_(counters) {}

PeerServer::~PeerServer() { Stop(); }

void PeerServer::Start() {
  MutexLock lock(mutex_);
  is_started_ = true;
}

void PeerServer::Serve(WriterSocket socket) {
  MutexLock lock(mutex_);
  connections_.remove_if([](const auto& connection) { return connection->has_ended.load(); });
  if (!is_started_ || connections_.size() >= kMaxPeerConnections) return;
  auto stream = SocketStream::Open(std::move(socket), SocketStream::Side::kCoordinator);
  if (!stream.ok())
    return log::Warning("cannot serve another writer: {}", ToString(stream.status()));
  Connection& connection = *connections_.emplace_back(std::make_unique<Connection>());
  connection.stream = *std::move(stream);
  connection.thread = std::jthread([this, &connection] {
    Run(connection);
    connection.has_ended.store(true);
  });
}

void PeerServer::Run(Connection& connection) {
  ::pthread_setname_np(::pthread_self(), "lock-service");
  PeerSession session(service_, connection.stream, silence_ms_, counters_);
  const Status reason = PumpPeerSession(*connection.stream, session);
  if (session.instance().empty()) {
    log::Info("a connection to the lock service has ended before its greeting: {}",
              MessageOf(reason));
  } else {
    log::Info("the writer {} is disconnected, and its locks are released: {}", session.instance(),
              MessageOf(reason));
  }
}

void PeerServer::Stop() {
  MutexLock lock(mutex_);
  is_started_ = false;
  for (const auto& connection : connections_) connection->stream->Close();
  connections_.clear();
}

}  // namespace sixfold::txn
