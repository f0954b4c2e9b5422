#include "core/control/fleet/gateway/gateway.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/net/posix_network.h"
#include "core/base/runtime/background_thread.h"
#include "core/control/fleet/gateway/region_link.h"
#include "core/control/fleet/gateway/tunnel_listeners.h"
#include "core/control/fleet/gateway/tunnel_targets.h"

namespace sixfold::control {
namespace {

std::string GatewaySocketAddress(const ClusterConfig& cluster) {
  return "unix:" + cluster.RunDir() + "/gateway.sock";
}

/// Returns the addresses of the other regions, and those of this region's other hosts.
RegionAddresses AddressesOfPeers(const ClusterConfig& cluster) {
  const RegionConfig& region = cluster.region;
  RegionAddresses addresses;
  for (const HostConfig& host : cluster.hosts)
    if (host.name != cluster.this_host && region.has_listener())
      addresses[region.name + "/" + host.name] = {fmt::format(
          "tls:{}@{}", region.name, HostAddress({"", host.address, region.listen.port}))};
  for (const PeerRegion& peer : region.peers)
    for (const std::string& address : peer.addresses)
      addresses[peer.name].push_back(fmt::format("tls:{}@{}", peer.name, address));
  return addresses;
}

RegionAddresses AddressesOfRegions(const ClusterConfig& cluster) {
  RegionAddresses addresses{{cluster.region.name, {GatewaySocketAddress(cluster)}}};
  for (const auto& [peer, of_peer] : AddressesOfPeers(cluster))
    std::ranges::copy(of_peer, std::back_inserter(addresses[peer.substr(0, peer.find('/'))]));
  return addresses;
}

StatusOr<std::unique_ptr<TlsIdentity>> LoadRegionIdentity(const RegionConfig& region) {
  if (!region.has_listener()) return nullptr;
  std::vector<std::string> names{region.name};
  for (const PeerRegion& peer : region.peers) names.push_back(peer.name);
  ASSIGN_OR_RETURN(auto identity, TlsIdentity::Load(region.tls, std::move(names)));
  RETURN_IF_ERROR(identity->CheckOwnCertificate(region.name));
  return identity;
}

}  // namespace

/// Once the thread runs, other threads may only post functions to its loop.
struct Gateway::TunnelThread {
  TunnelThread(const TlsIdentity* tls, RegionAddresses regions, TunnelTargets::OnRequest on_request)
      : addresses(std::move(regions)), network(loop, tls), targets(loop, std::move(on_request)) {}
  ~TunnelThread() {
    loop.Stop();
    thread.Join();
  }

  Status Listen(const std::string& address) {
    ASSIGN_OR_RETURN(gateway_listeners.emplace_back(),
                     network.Listen(address, std::bind_front(&TunnelTargets::Accept, &targets)));
    return OkStatus();
  }

  const RegionAddresses addresses;
  EventLoop loop;
  PosixNetwork network;
  TunnelTargets targets;
  TunnelListeners listeners{loop, network, addresses};
  std::vector<std::unique_ptr<Listener>> gateway_listeners;
  BackgroundThread thread;
};

Gateway::Gateway(EventLoop& loop, Handler handler) : loop_(loop), handler_(std::move(handler)) {}

Gateway::~Gateway() { tunnels_.reset(); }

StatusOr<std::unique_ptr<Gateway>> Gateway::Open(EventLoop& loop, const ClusterConfig& cluster,
                                                 Handler handler) {
  std::unique_ptr<Gateway> gateway(new Gateway(loop, std::move(handler)));
  RETURN_IF_ERROR(WithContext(gateway->Start(cluster), "region " + cluster.region.name));
  return gateway;
}

Status Gateway::Check(const RegionConfig& region) {
  return WithContext(LoadRegionIdentity(region).status(), "region " + region.name);
}

Status Gateway::Start(const ClusterConfig& cluster) {
  ASSIGN_OR_RETURN(tls_, LoadRegionIdentity(cluster.region));
  const auto handle = lifetime_.Guard(std::bind_front(&Gateway::Handle, this));
  const auto on_request = [&loop = loop_, handle](uint64_t connection, std::string message) {
    loop.Post([=, message = std::move(message)] { handle(connection, message); });
  };
  tunnels_ = std::make_unique<TunnelThread>(tls_.get(), AddressesOfRegions(cluster), on_request);
  RETURN_IF_ERROR(tunnels_->Listen(GatewaySocketAddress(cluster)));
  if (tls_ != nullptr) RETURN_IF_ERROR(tunnels_->Listen("tls:" + cluster.region.listen.ToString()));
  network_ = std::make_unique<PosixNetwork>(loop_, tls_.get());
  for (const auto& [peer, addresses] : AddressesOfPeers(cluster))
    links_[peer] = std::make_unique<RegionLink>(loop_, *network_, addresses);
  tunnels_->thread = BackgroundThread([&loop = tunnels_->loop] { loop.Run(); });
  return OkStatus();
}

void Gateway::Handle(uint64_t connection, const std::string& message) {
  const auto request = ParseStruct<RegionRequest>(message, "the request");
  if (!request.ok()) return;
  const auto answer = [this, connection, tag = request->tag](const StatusOr<std::string>& outcome) {
    tunnels_->loop.Post(std::bind_front(&TunnelTargets::Reply, &tunnels_->targets, connection,
                                        EncodeRegionReply(tag, outcome)));
  };
  handler_(request->request, lifetime_.Guard(answer));
}

void Gateway::SetRoutes(const GatewayRoutes& routes) {
  if (routes == routes_) return;
  routes_ = routes;
  tunnels_->loop.Post([tunnels = tunnels_.get(), routes] {
    tunnels->targets.Set(routes.targets);
    tunnels->listeners.Set(routes.listeners);
  });
}

std::vector<std::string> Gateway::peers() const {
  std::vector<std::string> names;
  for (const auto& [name, link] : links_) names.push_back(name);
  return names;
}

Call Gateway::Send(const std::string& region, std::string_view request, uint64_t timeout_ms,
                   Call::Done done) {
  CHECK(HasPeer(region), "no peer region {}", region);
  return links_.at(region)->Send(request, timeout_ms, std::move(done));
}

}  // namespace sixfold::control
