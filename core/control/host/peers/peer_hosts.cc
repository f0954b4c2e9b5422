#include "core/control/host/peers/peer_hosts.h"

#include "core/control/host/peers/remote_instance.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kAnnounceTimeoutMs = 1'000;

}  // namespace

StatusOr<std::unique_ptr<PeerHosts>> PeerHosts::Open(EventLoop& loop, const Clock& clock,
                                                     const ClusterConfig& config,
                                                     HostLinks::Handler handler) {
  std::unique_ptr<PeerHosts> peers(new PeerHosts(loop, clock, config));
  if (!config.is_multi_host()) return peers;
  ASSIGN_OR_RETURN(peers->links_, HostLinks::Open(loop, clock, config, std::move(handler)));
  peers->watch_ = std::make_unique<HostWatch>(clock, config, *peers->links_);
  return peers;
}

void PeerHosts::Poll(bool is_leader) {
  if (watch_ != nullptr) watch_->Poll(is_leader);
}

std::vector<std::string> PeerHosts::Names() const {
  std::vector<std::string> names = config_.HostNames();
  std::erase(names, config_.this_host);
  return names;
}

void PeerHosts::SyncHosts() {
  if (links_ == nullptr) return;
  watch_->SyncHosts();
  links_->SyncHosts();
}

std::optional<HostResources> PeerHosts::ResourcesOf(const std::string& host) const {
  if (host == config_.this_host) return MeasureHostResources();
  const HostReport* const last = report(host);
  return last == nullptr ? std::nullopt : std::optional(last->resources);
}

void PeerHosts::CallHost(const std::string& host, std::string_view request, uint64_t timeout_ms,
                         Call::Done done) {
  calls_.Keep(links_->SendRequest(host, kSixfolddRecipient, request, timeout_ms, std::move(done)));
}

Call PeerHosts::CallStorage(const StorageNodeConfig& node, const std::string& request,
                            uint64_t timeout_ms, Call::Done done) {
  if (config_.IsLocal(node))
    return Call::OnSocket(loop_, config_.StorageControlSocket(node.name), request, timeout_ms,
                          std::move(done));
  return links_->SendRequest(node.host, std::string(kStorageRecipientPrefix) + node.name, request,
                             timeout_ms, std::move(done));
}

void PeerHosts::Announce(std::string_view request, const std::function<void()>& done) {
  const auto awaited = std::make_shared<size_t>(1);  // The other hosts and this function.
  const auto arrive = [awaited, done] {
    if (--*awaited == 0) done();
  };
  for (const HostConfig& host : config_.hosts) {
    if (host.name == config_.this_host) continue;
    ++*awaited;
    CallHost(host.name, request, kAnnounceTimeoutMs, [arrive](const auto&) { arrive(); });
  }
  arrive();
}

void PeerHosts::AnnounceTopologyChange() {
  Announce(R"({"cmd":"look"})", [] {});
}

std::unique_ptr<Instance> PeerHosts::MakeRemoteInstance(const InstanceConfig& instance) {
  return std::make_unique<RemoteInstance>(clock_, config_, instance, *watch_, *links_);
}

}  // namespace sixfold::control
