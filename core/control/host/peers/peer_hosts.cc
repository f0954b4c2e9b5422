#include "core/control/host/peers/peer_hosts.h"

#include <nlohmann/json.hpp>

#include "core/cluster/messages/peer_commands.h"
#include "core/control/host/peers/remote_instance.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kCallRetryUs = 200'000;
constexpr uint64_t kAnnounceTimeoutMs = 1'000;
constexpr uint64_t kRelayTimeoutMs = 660'000;  // The requesting host has a shorter timeout.

}  // namespace

PeerHosts::PeerHosts(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
                     HostLinks* links, const std::string& channel)
    : loop_(loop), clock_(clock), config_(config) {
  if (links == nullptr) return;
  links_ = std::make_unique<HostLinks::Channel>(*links, channel,
                                                std::bind_front(&PeerHosts::Handle, this));
  watch_ = std::make_unique<HostWatch>(clock, config, *links_);
}

void PeerHosts::Handle(const std::string& to, const std::string& request,
                       const Call::Done& answer) {
  if (commands_.empty()) return answer(Unavailable("the cluster is starting or stopping"));
  if (to == kSixfolddRecipient) return HandleCommand(request, answer);
  std::string socket;
  if (const InstanceConfig* const instance = config_.FindInstance(to);
      instance != nullptr && config_.IsLocal(*instance))
    socket = config_.ControlSocket(to);
  const auto node = to.starts_with(kStorageRecipientPrefix)
                        ? config_.FindStorageNode(to.substr(kStorageRecipientPrefix.size()))
                        : std::nullopt;
  if (node && config_.IsLocal(*node)) socket = config_.StorageControlSocket(node->name);
  if (socket.empty()) return answer(NotFound("there is no {} on {}", to, config_.this_host));
  calls_.Keep(Call::OnSocket(loop_, socket, request, kRelayTimeoutMs, answer));
}

void PeerHosts::HandleCommand(const std::string& request, const Call::Done& answer) try {
  const ReceivedCommand received(request);
  const std::string name = received.name().value_or("");
  const auto command = commands_.find(name);
  if (command == commands_.end()) return answer(InvalidArgument("unknown command \"{}\"", name));
  command->second(received, answer);
} catch (const nlohmann::json::exception& error) {
  answer(InvalidArgument("{}", error.what()));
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
  if (watch_ != nullptr) watch_->SyncHosts();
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

std::unique_ptr<Instance> PeerHosts::MakeRemoteInstance(const InstanceConfig& instance) {
  return std::make_unique<RemoteInstance>(clock_, config_, instance, *watch_, prober_, *links_);
}

}  // namespace sixfold::control
