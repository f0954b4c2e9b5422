#include "proxy/endpoint.h"

#include <sys/socket.h>

#include <cerrno>
#include <cstring>

#include "core/base/log.h"

namespace sixfold::proxy {
namespace {

constexpr int kAcceptsPerTurn = 64;  // Keeps one busy endpoint from starving the loop.
constexpr uint64_t kPauseUs = 100'000;

}  // namespace

std::optional<Client> MakeClient(const Clock& clock, const ClusterSettings& settings,
                                 topology::ClientRefuser& refuser, Endpoint* endpoint,
                                 UniqueFd socket, const sockaddr_storage& peer) {
  const uint64_t now_ms = clock.MonotonicMillis();
  if (!endpoint->filter.Admit(endpoint->config, socket, peer, now_ms, refuser)) return std::nullopt;
  ++endpoint->accepted;
  Client client;
  client.fd = std::move(socket);
  client.endpoint = endpoint;
  client.address = topology::PeerName(peer);
  client.deadline_ms = now_ms + settings.wait_for_writer_ms;
  return client;
}

void StartAccepting(EventLoop& loop, const Clock& clock, const ClusterSettings& settings,
                    topology::ClientRefuser& refuser, Endpoint* endpoint,
                    std::function<void(Client)> admit) {
  const auto accept = [&loop, &clock, &settings, &refuser, endpoint, admit](unsigned) {
    for (int i = 0; i < kAcceptsPerTurn; ++i) {
      sockaddr_storage address{};
      socklen_t length = sizeof(address);
      UniqueFd fd(::accept4(endpoint->listener, reinterpret_cast<sockaddr*>(&address), &length,
                            SOCK_NONBLOCK | SOCK_CLOEXEC));
      if (!fd.valid()) {
        if (errno != EMFILE && errno != ENFILE && errno != ENOMEM && errno != ENOBUFS) return;
        log::Error("endpoint {}: cannot accept a connection: {}", endpoint->config.name,
                   std::strerror(errno));
        endpoint->accepting.Cancel();
        endpoint->pause =
            loop.After(kPauseUs, [&loop, &clock, &settings, &refuser, endpoint, admit] {
              StartAccepting(loop, clock, settings, refuser, endpoint, admit);
            });
        return;
      }
      if (auto client = MakeClient(clock, settings, refuser, endpoint, std::move(fd), address))
        admit(*std::move(client));
    }
  };
  endpoint->accepting = loop.WatchFd(endpoint->listener, EventLoop::kRead, accept);
}

}  // namespace sixfold::proxy
