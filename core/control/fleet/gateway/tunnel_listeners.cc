#include "core/control/fleet/gateway/tunnel_listeners.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <cerrno>
#include <nlohmann/json.hpp>

#include "core/cluster/topology/client_refusal.h"

namespace sixfold::control {
namespace {

constexpr size_t kMaxListenerCallers = 10'000;
constexpr uint64_t kListenerRetryStepUs = 10'000;
constexpr uint64_t kMaxListenerRetryUs = 500'000;
constexpr uint64_t kListenerAnswerTimeoutUs = 5'000'000;
constexpr uint16_t kNoPrimaryError = 1040;   // ER_CON_COUNT_ERROR, which clients retry.
constexpr uint16_t kHostDeniedError = 1130;  // ER_HOST_NOT_PRIVILEGED

}  // namespace

void TunnelListeners::Set(std::map<std::string, TunnelListener> listeners) {
  const auto old = std::exchange(listeners_, std::move(listeners));
  accepting_.clear();
  for (const auto& [name, listener] : listeners_) Listen(name);
  std::vector<uint64_t> redirected;
  std::erase_if(callers_, [&](const auto& entry) {
    const auto now = listeners_.find(entry.second.listener);
    if (now == listeners_.end()) return true;
    const TunnelListener& before = old.at(now->first);
    if (before.region == now->second.region && before.target == now->second.target) return false;
    if (entry.second.socket.valid()) redirected.push_back(entry.first);
    return !entry.second.socket.valid();
  });
  for (const uint64_t id : redirected) {
    callers_.at(id).failures = 0;
    Connect(id);
  }
}

void TunnelListeners::Listen(const std::string& listener) {
  accepting_[listener] =
      loop_.WatchFd(listeners_.at(listener).socket->get(), EventLoop::kRead,
                    [this, listener](unsigned) { Accept(std::string(listener)); });
}

void TunnelListeners::Accept(const std::string& name) {
  const TunnelListener& listener = listeners_.at(name);
  sockaddr_storage peer{};
  socklen_t length = sizeof(peer);
  UniqueFd socket(::accept4(listener.socket->get(), reinterpret_cast<sockaddr*>(&peer), &length,
                            SOCK_NONBLOCK | SOCK_CLOEXEC));
  if (!socket.valid() && (errno == EMFILE || errno == ENFILE))
    accepting_[name] =
        loop_.After(kMaxListenerRetryUs, [this, name] { Listen(std::string(name)); });
  if (!socket.valid() || callers_.size() >= kMaxListenerCallers) return;
  const int on = 1;
  if (peer.ss_family != AF_UNIX) {
    ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
    ::setsockopt(socket.get(), SOL_SOCKET, SO_KEEPALIVE, &on, sizeof(on));
  }
  const uint64_t id = next_id_++;
  callers_[id] = {name, listener.for_clients ? topology::PeerName(peer) : "", std::move(socket),
                  clock_.MonotonicMillis() + listener.wait_ms};
  Connect(id);
}

void TunnelListeners::Connect(uint64_t id) {
  Caller& caller = callers_.at(id);
  const std::string& region = listeners_.at(caller.listener).region;
  caller.tunnel.reset();
  caller.attempt = next_id_++;
  const auto addresses = addresses_.find(region);
  if (addresses == addresses_.end()) return Retry(id);
  caller.retry = loop_.After(kListenerAnswerTimeoutUs, [this, id] { Retry(id); });
  const size_t turn = (preferred_[region] + caller.failures) % addresses->second.size();
  network_.Connect(addresses->second[turn], [this, id, attempt = caller.attempt](auto connection) {
    const auto found = callers_.find(id);
    if (found == callers_.end() || found->second.attempt != attempt) return;
    connection.ok() ? OnConnected(id, *std::move(connection)) : Retry(id);
  });
}

void TunnelListeners::OnConnected(uint64_t id, std::unique_ptr<Connection> connection) {
  Caller& caller = callers_.at(id);
  caller.tunnel = std::make_unique<Tunnel>(
      loop_, std::move(connection),
      [this, id](GatewayMessage type, std::string_view) { OnAnswer(id, type); },
      [this, id] {
        if (callers_.at(id).socket.valid()) return Retry(id);
        callers_.erase(id);
      });
  const TunnelRequest request{listeners_.at(caller.listener).target, caller.address};
  caller.tunnel->Send(GatewayMessage::kOpen, EncodeStruct(request));
}

void TunnelListeners::OnAnswer(uint64_t id, GatewayMessage answer) {
  if (answer == GatewayMessage::kDenied)
    return Refuse(id, kHostDeniedError,
                  "This host is not allowed to connect to the primary cluster");
  if (answer != GatewayMessage::kOpened) return Retry(id);
  Caller& caller = callers_.at(id);
  preferred_[listeners_.at(caller.listener).region] += caller.failures;
  caller.retry.Cancel();
  caller.tunnel->Attach(std::move(caller.socket));
}

void TunnelListeners::Retry(uint64_t id) {
  Caller& caller = callers_.at(id);
  caller.tunnel.reset();
  caller.attempt = 0;
  const auto addresses = addresses_.find(listeners_.at(caller.listener).region);
  const size_t choices = addresses == addresses_.end() ? 0 : addresses->second.size();
  const bool tried_all = ++caller.failures >= choices;
  if (tried_all && clock_.MonotonicMillis() >= caller.deadline_ms)
    return Refuse(id, kNoPrimaryError, "The primary cluster is not available; try again later");
  const uint64_t delay_us =
      tried_all ? std::min(caller.failures * kListenerRetryStepUs, kMaxListenerRetryUs) : 0;
  caller.retry = loop_.After(delay_us, [this, id] { Connect(id); });
}

void TunnelListeners::Refuse(uint64_t id, uint16_t error, std::string_view text) {
  const Caller& caller = callers_.at(id);
  if (!caller.address.empty()) topology::RefuseClient(caller.socket.get(), error, text);
  callers_.erase(id);
}

}  // namespace sixfold::control
