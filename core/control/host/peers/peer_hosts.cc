#include "core/control/host/peers/peer_hosts.h"

#include "core/control/host/peers/remote_instance.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kCallRetryUs = 200'000;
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

void PeerHosts::CallHosts(const std::vector<std::string>& hosts, const std::string& request,
                          uint64_t timeout_ms, int retries,
                          const std::function<void(HostReplies)>& done) {
  if (hosts.empty()) return done({});
  const auto replies = std::make_shared<HostReplies>();
  for (const std::string& host : hosts) {
    CallWithRetries(host, request, timeout_ms, retries, [=](StatusOr<std::string> reply) {
      replies->emplace(host, std::move(reply));
      if (replies->size() == hosts.size()) done(std::move(*replies));
    });
  }
}

void PeerHosts::CallWithRetries(const std::string& host, const std::string& request,
                                uint64_t timeout_ms, int retries, const Call::Done& done) {
  CallHost(host, request, timeout_ms, [=, this](StatusOr<std::string> reply) {
    if (!absl::IsUnavailable(reply.status()) || retries == 0 || report(host) == nullptr)
      return done(std::move(reply));
    const auto timer = retries_.emplace(retries_.end());
    *timer = loop_.After(kCallRetryUs, [=, this] {
      CallWithRetries(host, request, timeout_ms, retries - 1, done);
      retries_.erase(timer);
    });
  });
}

void PeerHosts::Announce(const std::string& request, const std::function<void()>& done) {
  CallHosts(Names(), request, kAnnounceTimeoutMs, /*retries=*/0, [done](const auto&) { done(); });
}

void PeerHosts::AnnounceTopologyChange() {
  Announce(R"({"cmd":"look"})", [] {});
}

std::unique_ptr<Instance> PeerHosts::MakeRemoteInstance(const InstanceConfig& instance) {
  return std::make_unique<RemoteInstance>(clock_, config_, instance, *watch_, *links_);
}

}  // namespace sixfold::control
