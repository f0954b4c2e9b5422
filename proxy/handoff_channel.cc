#include "proxy/handoff_channel.h"

#include <sys/socket.h>

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/cluster/topology/listeners.h"
#include "core/cluster/topology/unix_socket.h"
#include "proxy/endpoint.h"

namespace sixfold::proxy {
namespace {

constexpr uint64_t kDeadlineCheckUs = 20'000;
constexpr uint64_t kReconnectUs = 1'000'000;

}  // namespace

HandoffChannel::HandoffChannel(EventLoop& loop, const Clock& clock, std::string path,
                               uint64_t confirm_timeout_ms, FindEndpoint find_endpoint,
                               TakeBack take_back)
    : loop_(loop),
      clock_(clock),
      path_(std::move(path)),
      confirm_timeout_ms_(confirm_timeout_ms),
      find_endpoint_(std::move(find_endpoint)),
      take_back_(std::move(take_back)) {}
HandoffChannel::~HandoffChannel() = default;

Status HandoffChannel::Connect() {
  ASSIGN_OR_RETURN(socket_, topology::ConnectUnix(path_, SOCK_SEQPACKET));
  readable_ = loop_.WatchFd(socket_.get(), EventLoop::kRead, [this](unsigned) { OnReadable(); });
  return OkStatus();
}

void HandoffChannel::KeepConnected() {
  if (socket_.valid()) return;
  if (const Status connected = Connect(); !connected.ok()) log::Debug("{}", MessageOf(connected));
}

Status HandoffChannel::Offer(Client* client, bool expects_writer, Done done) {
  if (!socket_.valid()) RETURN_IF_ERROR(Connect());
  topology::Handoff handoff;
  handoff.id = next_id_++;
  handoff.endpoint = client->endpoint->config.name;
  handoff.client_address = client->address;
  handoff.expects_writer = expects_writer;
  if (Status sent =
          topology::SendClient(socket_.get(), handoff, client->fd.get(), client->session.get());
      !sent.ok()) {
    // If the instance has died, OnReadable() returns its pending clients and a later Offer()
    // reconnects.
    return sent;
  }
  pending_.emplace(handoff.id, Pending{std::move(*client), std::move(done),
                                       clock_.MonotonicMillis() + confirm_timeout_ms_});
  if (!deadlines_.active())
    deadlines_ = loop_.Every(kDeadlineCheckUs, [this] { CheckDeadlines(); });
  return OkStatus();
}

Status HandoffChannel::Receive(Received* received) {
  while (true) {
    ASSIGN_OR_RETURN(auto event, topology::ReceiveHandoff(socket_.get()));
    if (!event) return OkStatus();
    if (auto* returned = std::get_if<topology::Handoff>(&*event)) {
      received->returned.push_back(std::move(*returned));
      continue;
    }
    const auto& reply = std::get<topology::HandoffReply>(*event);
    const auto found = pending_.find(reply.id);
    if (found == pending_.end())
      return InvalidArgument("received a reply for unknown handoff {}", reply.id);
    received->settled.emplace_back(std::move(found->second), reply.verdict);
    pending_.erase(found);
  }
}

Status HandoffChannel::AcceptReturned(topology::Handoff handoff) {
  Client client;
  client.endpoint = find_endpoint_(handoff.endpoint);
  // Only an instance's own connection to the writer comes without a session.
  const bool known = client.endpoint != nullptr &&
                     (handoff.session.valid() || handoff.endpoint == topology::kInternalEndpoint);
  RETURN_IF_ERROR(topology::SendReply(socket_.get(),
                                      {handoff.id, known ? topology::HandoffVerdict::kAccepted
                                                         : topology::HandoffVerdict::kBadMessage}));
  if (!known) return OkStatus();
  client.fd = std::move(handoff.client);
  client.session = std::move(handoff.session);
  client.address = std::move(handoff.client_address);
  take_back_(std::move(client), handoff.same_instance);
  return OkStatus();
}

void HandoffChannel::OnReadable() {
  Received received;
  Status status = Receive(&received);
  for (auto& [pending, verdict] : received.settled)
    pending.done(std::move(pending.client), verdict);
  for (topology::Handoff& returned : received.returned) {
    const Status accepted = AcceptReturned(std::move(returned));
    if (accepted.ok()) continue;
    // This client and the remaining ones are unconfirmed, so the instance keeps them.
    status = accepted;
    break;
  }
  if (!status.ok()) Break(MessageOf(status));
  if (pending_.empty()) deadlines_.Cancel();
}

void HandoffChannel::CheckDeadlines() {
  if (pending_.empty()) return deadlines_.Cancel();
  if (pending_.begin()->second.deadline_ms <= clock_.MonotonicMillis())
    Break("the instance did not confirm within confirm_handoff_ms");
}

void HandoffChannel::Break(std::string_view reason) {
  Received received;
  // Shut down first so that no more replies can arrive, then read the queued ones. Any client still
  // pending was never accepted. Clients handed back meanwhile cannot be confirmed, so the instance
  // keeps them.
  ::shutdown(socket_.get(), SHUT_RDWR);
  (void)Receive(&received);
  auto& settled = received.settled;
  readable_.Cancel();
  socket_.Reset();
  deadlines_.Cancel();
  reconnect_ = loop_.After(kReconnectUs, [this] { KeepConnected(); });
  if (!pending_.empty())
    log::Warning("handoff to {} failed: {}; rerouting {} clients", path_, reason, pending_.size());
  for (auto& [id, pending] : pending_)
    settled.emplace_back(std::move(pending), topology::HandoffVerdict::kNotReady);
  pending_.clear();
  for (auto& [pending, verdict] : settled) pending.done(std::move(pending.client), verdict);
}

}  // namespace sixfold::proxy
