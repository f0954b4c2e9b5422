#include "core/instance/relay_peers.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include "core/base/log.h"

namespace sixfold::instance {
namespace {

constexpr uint64_t kPeerLookupPauseUs = 1'000'000;

std::string NumericHost(const sockaddr* address) {
  char text[INET6_ADDRSTRLEN] = {};
  if (address->sa_family == AF_INET) {
    inet_ntop(AF_INET, &reinterpret_cast<const sockaddr_in*>(address)->sin_addr, text,
              sizeof(text));
  } else if (address->sa_family == AF_INET6) {
    inet_ntop(AF_INET6, &reinterpret_cast<const sockaddr_in6*>(address)->sin6_addr, text,
              sizeof(text));
  }
  return text;
}

StatusOr<std::set<std::string>> LookUpPeer(const std::string& name, int flags) {
  const addrinfo hints{.ai_flags = flags, .ai_socktype = SOCK_STREAM};
  addrinfo* found = nullptr;
  if (const int error = getaddrinfo(name.c_str(), nullptr, &hints, &found); error != 0)
    return Unavailable("cannot resolve {}: {}", name, gai_strerror(error));
  std::set<std::string> addresses;
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next)
    addresses.insert(NumericHost(each->ai_addr));
  freeaddrinfo(found);
  return addresses;
}

}  // namespace

RelayPeers::RelayPeers(TaskLoop& loop, const ClusterConfig& cluster)
    : loop_(loop), hosts_(FollowTrustedHosts(cluster)) {
  Resolve();
}

RelayPeers::Resolution& RelayPeers::ResolutionOf(const std::string& address) {
  const auto [entry, is_new] = resolutions_.try_emplace(address, loop_);
  if (is_new)
    entry->second.addresses = LookUpPeer(address, AI_NUMERICHOST).value_or(std::set<std::string>());
  return entry->second;
}

void RelayPeers::Resolve() {
  if (!std::exchange(may_resolve_, false)) return;
  pause_ = loop_.After(kPeerLookupPauseUs, [this] { may_resolve_ = true; });
  const TrustedHosts::List hosts = hosts_->Current();
  for (const TrustedHost& host : *hosts) {
    Resolution& resolution = ResolutionOf(host.address);
    if (!resolution.call.idle() || resolution.addresses.contains(host.address)) continue;
    const auto store = [&resolution](StatusOr<std::set<std::string>> found) {
      if (!std::exchange(resolution.has_failed, !found.ok()) && !found.ok())
        log::Warning("{}; that host may be unable to relay clients to this instance",
                     MessageOf(found.status()));
      if (found.ok()) resolution.addresses = *std::move(found);
    };
    resolution.call.Run("the resolution of " + host.address, BlockingCalls::kNoTimeout,
                        std::bind_front(LookUpPeer, host.address, 0), store);
  }
}

bool RelayPeers::Contains(const sockaddr_storage& peer) {
  const std::string address = NumericHost(reinterpret_cast<const sockaddr*>(&peer));
  const TrustedHosts::List hosts = hosts_->Current();
  for (const TrustedHost& host : *hosts)
    if (ResolutionOf(host.address).addresses.contains(address)) return true;
  Resolve();
  return false;
}

}  // namespace sixfold::instance
