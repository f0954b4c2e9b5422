#include "core/control/host/supervisor/endpoint_sockets.h"

#include <fcntl.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>

#include "core/base/checksum.h"
#include "core/base/clock.h"
#include "core/cluster/config/endpoints/endpoint_addresses.h"
#include "core/control/host/supervisor/process.h"
#include "core/control/store/state/control_state.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kFetchTimeoutMs = 1'000;

/// Returns the name of an exported socket. It covers the address, which may have been edited since.
std::string ExportedName(const ClusterConfig& config, const EndpointConfig& endpoint) {
  return fmt::format("{}/{}/{}", config.id, endpoint.name, Checksum64(endpoint.listen.ToString()));
}

/// Removes the cluster's sockets from `exported`, and returns those that it still needs.
topology::Listeners TakeExported(const ClusterConfig& config, topology::Listeners* exported) {
  topology::Listeners taken;
  for (const EndpointConfig& endpoint : topology::ServedEndpoints(config))
    if (auto socket = exported->extract(ExportedName(config, endpoint)))
      taken[endpoint.name] = std::move(socket.mapped());
  std::erase_if(*exported,
                [&](const auto& entry) { return entry.first.starts_with(config.id + "/"); });
  return taken;
}

/// Returns true if one of `listeners` has the name and the address of `wanted`.
bool HasListener(const std::vector<EndpointConfig>& listeners, const EndpointConfig& wanted) {
  const auto found = std::ranges::find(listeners, wanted.name, &EndpointConfig::name);
  return found != listeners.end() && found->listen == wanted.listen;
}

/// Returns true if `sockets` has a socket at the address of each endpoint, and no others.
bool AreSocketsOf(const ClusterConfig& config, const topology::Listeners& sockets) {
  const std::vector<EndpointConfig> served = topology::ServedEndpoints(config);
  return served.size() == sockets.size() && std::ranges::all_of(served, [&](const auto& endpoint) {
           const auto found = sockets.find(endpoint.name);
           return found != sockets.end() &&
                  !topology::DifferentAddress(endpoint, found->second.get());
         });
}

/// Makes a process inherit the sockets, and lists them in its environment variable `variable`.
void PassSockets(const char* variable, const std::map<std::string, UniqueFd>& sockets,
                 ProcessSpec* process) {
  std::string list;
  for (const auto& [name, fd] : sockets) {
    list += fmt::format("{}{}={}", list.empty() ? "" : ",", name, 3 + process->inherited.size());
    process->inherited.push_back(fd.get());
  }
  process->environment.push_back(fmt::format("{}={}", variable, list));
}

}  // namespace

void EndpointSockets::Export(topology::Listeners* all) const {
  for (const EndpointConfig& endpoint : topology::ServedEndpoints(config_)) {
    UniqueFd copy(::fcntl(listeners_.at(endpoint.name).get(), F_DUPFD_CLOEXEC, 3));
    if (copy.valid()) (*all)[ExportedName(config_, endpoint)] = std::move(copy);
  }
}

Status EndpointSockets::Open(bool proxy_runs, topology::Listeners* inherited) {
  topology::Listeners held;
  if (inherited != nullptr) held = TakeExported(config_, inherited);
  if (proxy_runs) {
    auto fetched = topology::FetchListeners(topology::ListenersSocket(config_), kFetchTimeoutMs);
    if (fetched.ok()) {
      held = std::move(*fetched);
      has_unfinished_change_ = !AreSocketsOf(config_, held);
    }
  }
  for (const EndpointConfig& endpoint : topology::ServedEndpoints(config_)) {
    if (const auto found = held.find(endpoint.name); found != held.end()) {
      listeners_[endpoint.name] = std::move(found->second);
    } else {
      ASSIGN_OR_RETURN(listeners_[endpoint.name], OpenWithPreviousPort(endpoint));
    }
  }
  ASSIGN_OR_RETURN(server_, topology::ListenerServer::Open(
                                loop_, topology::NewListenersSocket(config_), listeners_));
  return OkStatus();
}

/// Opens an endpoint's socket. For port 0, it tries the port that was assigned last time, so that
/// clients find the cluster at the same address after a restart or crash.
StatusOr<UniqueFd> EndpointSockets::OpenWithPreviousPort(const EndpointConfig& endpoint,
                                                         const std::vector<int>& leaving) const {
  if (!endpoint.listen.unix_path.empty() || endpoint.listen.port != 0)
    return topology::OpenListener(endpoint, leaving);
  const std::string key = "port/" + endpoint.name;
  ASSIGN_OR_RETURN(const auto known, state_.Get(key));
  EndpointConfig as_before = endpoint;
  if (known)
    as_before.listen.port = static_cast<uint16_t>(std::strtoul(known->c_str(), nullptr, 10));
  auto listener = topology::OpenListener(as_before);
  if (known && !listener.ok()) listener = topology::OpenListener(endpoint);
  if (!listener.ok()) return listener.status();
  const std::string address = topology::ListenerAddress(endpoint, listener->get());
  const std::string port = address.substr(address.rfind(':') + 1);
  if (!known || *known != port) RETURN_IF_ERROR(state_.Put(key, port));
  return listener;
}

std::vector<EndpointConfig> EndpointSockets::Listening() const {
  std::vector<EndpointConfig> endpoints = EndpointListeners(config_);
  for (EndpointConfig& endpoint : endpoints)
    endpoint.listen = topology::DifferentAddress(endpoint, listeners_.at(endpoint.name).get())
                          .value_or(endpoint.listen);
  return endpoints;
}

StatusOr<topology::Listeners> EndpointSockets::OpenNew(const ClusterConfig& wanted) const {
  const std::vector<EndpointConfig> now = Listening(), next = EndpointListeners(wanted);
  std::vector<int> leaving;
  for (const EndpointConfig& endpoint : now)
    if (!HasListener(next, endpoint)) leaving.push_back(listeners_.at(endpoint.name).get());
  const auto socket_at = [&](const ListenAddress& address) {
    for (const EndpointConfig& endpoint : now)
      if (endpoint.listen == address && (address.port != 0 || !address.unix_path.empty()))
        return listeners_.at(endpoint.name).get();
    const auto borrowed = borrowed_.find(address.ToString());
    return borrowed != borrowed_.end() ? borrowed->second.get() : -1;
  };
  topology::Listeners opened;
  for (const EndpointConfig& endpoint : next) {
    if (HasListener(now, endpoint)) continue;
    if (const int held = socket_at(endpoint.listen); held >= 0) {
      opened[endpoint.name].Reset(::fcntl(held, F_DUPFD_CLOEXEC, 3));
    } else {
      ASSIGN_OR_RETURN(opened[endpoint.name], OpenWithPreviousPort(endpoint, leaving));
    }
  }
  return opened;
}

void EndpointSockets::Borrow(const EndpointSockets& other, const ClusterConfig& wanted) {
  for (const EndpointConfig& held : other.Listening()) {
    const std::string address = other.Address(held);
    for (const EndpointConfig& endpoint : EndpointListeners(wanted))
      if (endpoint.listen.ToString() == address)
        borrowed_[address].Reset(::fcntl(other.listeners_.at(held.name).get(), F_DUPFD_CLOEXEC, 3));
  }
}

void EndpointSockets::Commit(const ClusterConfig& wanted, topology::Listeners& opened) {
  borrowed_.clear();
  has_unfinished_change_ = false;
  watches_.clear();
  for (auto& [name, socket] : opened) listeners_[name] = std::move(socket);
  const std::vector<EndpointConfig> served = topology::ServedEndpoints(wanted);
  std::erase_if(listeners_, [&](const auto& entry) {
    return !std::ranges::contains(served, entry.first, &EndpointConfig::name);
  });
  WatchListeners();
}

void EndpointSockets::AwaitClient(std::function<void(const std::string& endpoint)> arrived) {
  arrived_ = std::move(arrived);
  WatchListeners();
}

void EndpointSockets::WatchListeners() {
  watches_.clear();
  if (!arrived_) return;
  for (const auto& [name, socket] : listeners_)
    watches_.push_back(loop_.WatchFd(socket.get(), EventLoop::kRead,
                                     [this, name = name](unsigned) { OnConnection(name); }));
}

void EndpointSockets::OnConnection(const std::string& name) {
  const EndpointConfig* const endpoint = config_.FindEndpoint(name);
  if (endpoint != nullptr && endpoint->allow && !AcceptIfAllowed(name, *endpoint)) return;
  const EndpointConfig* const checked = CheckedEndpoint(config_, name);
  if (checked != nullptr && !AcceptIfAllowed(name, *checked)) return;
  watches_.clear();
  std::exchange(arrived_, nullptr)(name);
}

/// Accepts one connection, because only that reveals its address. Returns true if the proxy is
/// needed.
bool EndpointSockets::AcceptIfAllowed(const std::string& listener, const EndpointConfig& endpoint) {
  if (clients_.contains(listener)) return true;
  sockaddr_storage peer{};
  socklen_t length = sizeof(peer);
  UniqueFd client(::accept4(listeners_.at(listener).get(), reinterpret_cast<sockaddr*>(&peer),
                            &length, SOCK_NONBLOCK | SOCK_CLOEXEC));
  // If sixfoldd has no descriptor left, the connection stays in the queue for the proxy.
  if (!client.valid()) return errno != EAGAIN && errno != ECONNABORTED && errno != EINTR;
  if (!filters_[endpoint.name].Admit(endpoint, client, peer, SystemClock().MonotonicMillis(),
                                     refuser_))
    return false;
  if (CheckedEndpoint(config_, listener) != nullptr) {
    readiness_.Answer(std::move(client), [this] { return is_ready_; });
    return false;
  }
  clients_[listener] = std::move(client);
  return true;
}

uint64_t EndpointSockets::denied() const {
  uint64_t total = 0;
  for (const auto& [name, filter] : filters_) total += filter.denied();
  return total;
}

std::string EndpointSockets::Address(const EndpointConfig& endpoint) const {
  return topology::ListenerAddress(endpoint, listeners_.at(endpoint.name).get());
}

void EndpointSockets::PassTo(ProcessSpec* proxy) const {
  PassSockets(topology::kListenFdsVariable, listeners_, proxy);
  PassSockets(topology::kClientFdsVariable, clients_, proxy);
}

}  // namespace sixfold::control
