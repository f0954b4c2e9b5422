#include "core/server/handoff/handoff_port.h"

#include <fcntl.h>
#include <sys/socket.h>

#include "core/base/log.h"
#include "core/cluster/topology/instance_status.h"
#include "core/cluster/topology/unix_socket.h"
#include "core/server/handoff/session_state.h"
#include "core/server/mysql/client_acceptor.h"
#include "core/server/worker_pool.h"

namespace sixfold::server {
namespace {

using topology::HandoffVerdict;

constexpr int kMaxMessagesPerRead = 64;  // The limit keeps the main loop responsive.
// This is less than the socket buffer holds, so the proxy always has room to reply.
constexpr size_t kMaxPendingOffers = 64;

/// Calls a method on the connection's event loop. The connection exists until then, because it is
/// in transit and only that loop destroys it.
void PostToConnection(Connection& connection, void (Connection::*what)()) {
  connection.slot().events().Post([&connection, what] { (connection.*what)(); });
}

}  // namespace

HandoffPort::HandoffPort(ClientAcceptor& acceptor, EventLoop& loop,
                         topology::InstanceStatusWriter& status)
    : acceptor_(acceptor), loop_(loop), status_(status) {}
HandoffPort::~HandoffPort() = default;

Status HandoffPort::Listen(const std::string& path) {
  ASSIGN_OR_RETURN(listener_, topology::ListenUnix(path, SOCK_SEQPACKET));
  accepting_ = loop_.WatchFd(listener_.get(), EventLoop::kRead, [this](unsigned) { Accept(); });
  return OkStatus();
}

void HandoffPort::Accept() {
  for (;;) {
    UniqueFd socket(::accept4(listener_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
    if (!socket.valid()) return;
    const uint64_t id = next_proxy_++;
    proxies_[id].socket = std::move(socket);
    Watch(id);
  }
}

void HandoffPort::Watch(uint64_t id) {
  Proxy& proxy = proxies_.at(id);
  proxy.writable.Cancel();
  proxy.readable =
      loop_.WatchFd(proxy.socket.get(), EventLoop::kRead, [this, id](unsigned) { Read(id); });
}

void HandoffPort::Read(uint64_t id) {
  for (int i = 0; i < kMaxMessagesPerRead; ++i) {
    const auto found = proxies_.find(id);
    if (found == proxies_.end() || !found->second.answers.empty()) return;
    auto event = topology::ReceiveHandoff(found->second.socket.get());
    if (!event.ok()) return Close(id);
    if (!event->has_value()) return;
    if (auto* handoff = std::get_if<topology::Handoff>(&**event)) {
      ReceiveClient(id, std::move(*handoff));
    } else {
      OnReply(found->second, std::get<topology::HandoffReply>(**event));
      OfferOutgoingClients();
    }
  }
}

// ---- Incoming clients ----

void HandoffPort::ReceiveClient(uint64_t id, topology::Handoff handoff) {
  PendingAnswer answer;
  answer.reply = {handoff.id, acceptor_.CheckAdmission(handoff)};
  answer.origin.endpoint = handoff.endpoint;
  answer.origin.address = handoff.client_address;
  answer.origin.local_socket = handoff.client_address == "localhost";
  if (answer.reply.verdict == HandoffVerdict::kAccepted) {
    if (handoff.session.valid()) {
      if (ReceiveSession(id, handoff, answer.origin)) return;
      answer.reply.verdict = HandoffVerdict::kNotRestored;
    } else {
      answer.origin.endpoint_index = status_.BeginSession(handoff.endpoint);
      answer.client = std::move(handoff.client);
    }
  }
  Send(id, std::move(answer));
}

bool HandoffPort::ReceiveSession(uint64_t id, topology::Handoff& handoff, ClientOrigin origin) {
  const auto bytes = topology::ReadSessionFile(handoff.session.get(), kMaxSessionStateBytes);
  auto state = bytes.ok() ? DecodeSessionState(*bytes) : bytes.status();
  if (!state.ok()) {
    log::Warning("client {}: cannot restore its session: {}", handoff.client_address,
                 MessageOf(state.status()));
    return false;
  }
  origin.has_session = true;
  origin.endpoint_index = status_.BeginSession(handoff.endpoint);
  acceptor_.AdoptSession(
      std::move(handoff.client), std::move(origin), *std::move(state),
      [this, id, handoff_id = handoff.id](Connection& connection, HandoffVerdict verdict) {
        loop_.Post([this, id, handoff_id, &connection, verdict] {
          PendingAnswer answer;
          answer.reply = {handoff_id, verdict};
          answer.restored = &connection;
          Send(id, std::move(answer));
        });
      });
  return true;
}

void HandoffPort::Send(uint64_t id, PendingAnswer answer) {
  const auto found = proxies_.find(id);
  if (found == proxies_.end()) return FinishIncomingHandoff(std::move(answer), /*sent=*/false);
  found->second.answers.push_back(std::move(answer));
  if (found->second.answers.size() == 1) SendAnswers(id);
}

void HandoffPort::SendAnswers(uint64_t id) {
  Proxy& proxy = proxies_.at(id);
  while (!proxy.answers.empty()) {
    const Status sent = topology::SendReply(proxy.socket.get(), proxy.answers.front().reply);
    if (sent.code() == StatusCode::kResourceExhausted) {
      if (proxy.writable.active()) return;
      proxy.readable.Cancel();
      proxy.writable = loop_.WatchFd(proxy.socket.get(), EventLoop::kWrite,
                                     [this, id](unsigned) { SendAnswers(id); });
      return;
    }
    if (!sent.ok()) return Close(id);
    PendingAnswer answer = std::move(proxy.answers.front());
    proxy.answers.pop_front();
    FinishIncomingHandoff(std::move(answer), /*sent=*/true);
  }
  if (proxy.writable.active()) Watch(id);
}

// Serves or releases a client according to the reply. Nothing may be sent to the client before the
// proxy has been told that this process took it.
void HandoffPort::FinishIncomingHandoff(PendingAnswer answer, bool sent) {
  const bool ours = sent && answer.reply.verdict == HandoffVerdict::kAccepted;
  if (ours) status_.page().confirmed_handoffs.fetch_add(1);
  if (answer.restored != nullptr)
    return PostToConnection(*answer.restored,
                            ours ? &Connection::TakeOwnership : &Connection::CompleteHandoff);
  if (!answer.client.valid()) return;
  if (!ours) return status_.EndSession(answer.origin.endpoint_index);
  acceptor_.Adopt(std::move(answer.client), std::move(answer.origin));
}

// ---- Outgoing clients ----

void HandoffPort::ReturnToProxy(Connection& connection, UniqueFd session) {
  loop_.Post([this, &connection, session = std::move(session)]() mutable {
    outgoing_.push_back({&connection, std::move(session)});
    OfferOutgoingClients();
  });
}

void HandoffPort::OfferOutgoingClients() {
  while (!outgoing_.empty()) {
    Connection& connection = *outgoing_.front().connection;
    if (proxies_.empty()) {
      PostToConnection(connection, &Connection::CancelHandoff);
      outgoing_.pop_front();
      continue;
    }
    auto& [id, proxy] = *proxies_.rbegin();
    if (proxy.offered.size() >= kMaxPendingOffers) return;  // The next reply resumes sending.
    topology::Handoff handoff;
    handoff.id = next_handoff_++;
    handoff.endpoint = connection.origin().endpoint;
    handoff.client_address = connection.origin().address;
    handoff.same_instance = same_instance_;
    const Status sent = topology::SendClient(proxy.socket.get(), handoff, connection.socket_fd(),
                                             outgoing_.front().session.get());
    const bool full = sent.code() == StatusCode::kResourceExhausted;
    if (full && !proxy.offered.empty()) return;
    if (!sent.ok() && !full) {
      Close(id);
      continue;
    }
    if (full) {
      PostToConnection(connection, &Connection::CancelHandoff);
    } else {
      proxy.offered.emplace(handoff.id, &connection);
    }
    outgoing_.pop_front();
  }
}

void HandoffPort::OnReply(Proxy& proxy, const topology::HandoffReply& reply) {
  const auto offered = proxy.offered.extract(reply.id);
  if (offered.empty())
    return log::Warning("ignoring the proxy's reply to an unknown handoff (ID {})", reply.id);
  if (reply.verdict == HandoffVerdict::kAccepted) ++returned_;
  PostToConnection(*offered.mapped(), reply.verdict == HandoffVerdict::kAccepted
                                          ? &Connection::CompleteHandoff
                                          : &Connection::CancelHandoff);
}

void HandoffPort::Close(uint64_t id) {
  auto node = proxies_.extract(id);
  if (node.empty()) return;
  Proxy& proxy = node.mapped();
  // Shut down the socket so that no further reply can arrive, then read the replies that did. The
  // proxy cannot have taken a client for which there is no reply.
  ::shutdown(proxy.socket.get(), SHUT_RDWR);
  for (bool more = true; more;) {
    auto event = topology::ReceiveHandoff(proxy.socket.get());
    more = event.ok() ? event->has_value() : event.status().code() == StatusCode::kInvalidArgument;
    if (!event.ok() || !more) continue;
    if (const auto* reply = std::get_if<topology::HandoffReply>(&**event)) OnReply(proxy, *reply);
  }
  for (PendingAnswer& answer : proxy.answers)
    FinishIncomingHandoff(std::move(answer), /*sent=*/false);
  for (const auto& [handoff, connection] : proxy.offered)
    PostToConnection(*connection, &Connection::CancelHandoff);
}

void HandoffPort::CancelPendingHandoffs() {
  while (!proxies_.empty()) Close(proxies_.begin()->first);
  OfferOutgoingClients();
}

}  // namespace sixfold::server
