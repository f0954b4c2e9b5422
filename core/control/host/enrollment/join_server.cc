#include "core/control/host/enrollment/join_server.h"

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/bufferevent_ssl.h>
#include <event2/event.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include <cstdlib>

#include "core/base/check.h"
#include "core/cluster/topology/listeners.h"

namespace sixfold::control {
namespace {

constexpr size_t kMaxJoinClients = 32;
constexpr size_t kMaxJoinRequestBytes = 4096;
constexpr uint64_t kJoinClientTimeoutUs = 30'000'000;

}  // namespace

struct JoinServer::Client : std::enable_shared_from_this<Client> {
  ~Client() { bufferevent_free(stream); }

  JoinServer* server = nullptr;
  uint64_t id = 0;
  bufferevent* stream = nullptr;
  EventLoop::Watch timeout;
  bool has_requested = false;
};

JoinServer::~JoinServer() = default;

StatusOr<std::unique_ptr<JoinServer>> JoinServer::Open(EventLoop& loop, const ClusterConfig& config,
                                                       Handler handler) {
  std::unique_ptr<JoinServer> server(new JoinServer(loop, std::move(handler)));
  ASSIGN_OR_RETURN(server->tls_, LoadTlsIdentity(config));
  const HostConfig& self = *config.FindHost(config.this_host);
  const ListenAddress address{self.address, static_cast<uint16_t>(self.port + kJoinPortOffset)};
  ASSIGN_OR_RETURN(server->listener_, topology::OpenListener({.name = "join", .listen = address}));
  server->accepting_ = loop.WatchFd(server->listener_.get(), EventLoop::kRead,
                                    [raw = server.get()](unsigned) { raw->Accept(); });
  return server;
}

bufferevent* JoinServer::StartTls(UniqueFd socket) const {
  SSL* const ssl = SSL_new(tls_->context().get());
  CHECK(ssl != nullptr);
  SSL_set_verify(ssl, SSL_VERIFY_NONE, nullptr);  // The client has no certificate yet.
  SSL_clear_mode(ssl, SSL_MODE_NO_AUTO_CHAIN);    // It does not have that of the CA either.
  bufferevent* const stream =
      bufferevent_openssl_socket_new(loop_.base(), socket.Release(), ssl, BUFFEREVENT_SSL_ACCEPTING,
                                     BEV_OPT_CLOSE_ON_FREE | BEV_OPT_DEFER_CALLBACKS);
  CHECK(stream != nullptr);
  return stream;
}

void JoinServer::Accept() {
  UniqueFd socket(::accept4(listener_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
  if (!socket.valid()) return;
  // The oldest client is dropped, so that idle peers cannot lock out a host.
  if (clients_.size() >= kMaxJoinClients) clients_.erase(clients_.begin());
  const uint64_t id = next_client_++;
  Client& client = *(clients_[id] = std::make_shared<Client>());
  client.server = this;
  client.id = id;
  client.stream = StartTls(std::move(socket));
  client.timeout = loop_.After(kJoinClientTimeoutUs, [this, id] { clients_.erase(id); });
  const auto on_readable = [](bufferevent*, void* self) {
    static_cast<Client*>(self)->server->OnReadable(*static_cast<Client*>(self));
  };
  const auto on_event = [](bufferevent*, short events, void* self) {
    const Client& ended = *static_cast<Client*>(self);
    if (events & (BEV_EVENT_EOF | BEV_EVENT_ERROR))
      ended.server->clients_.erase(uint64_t{ended.id});
  };
  bufferevent_setcb(client.stream, on_readable, nullptr, on_event, &client);
  bufferevent_enable(client.stream, EV_READ | EV_WRITE);
}

void JoinServer::OnReadable(Client& client) {
  evbuffer* const input = bufferevent_get_input(client.stream);
  if (client.has_requested || evbuffer_get_length(input) > kMaxJoinRequestBytes) {
    clients_.erase(uint64_t{client.id});
    return;
  }
  const std::unique_ptr<char, decltype(&std::free)> line(
      evbuffer_readln(input, nullptr, EVBUFFER_EOL_LF), std::free);
  if (line == nullptr) return;
  client.has_requested = true;
  const auto reply = [weak = client.weak_from_this()](const StatusOr<JoinReply>& result) {
    const std::string text = JoinReply::Encode(result);
    if (const auto waiting = weak.lock())
      bufferevent_write(waiting->stream, text.data(), text.size());
  };
  const StatusOr<JoinRequest> request = JoinRequest::Parse(line.get());
  request.ok() ? handler_(*request, reply) : reply(request.status());
}

}  // namespace sixfold::control
