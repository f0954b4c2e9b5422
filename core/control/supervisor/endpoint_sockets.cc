#include "core/control/supervisor/endpoint_sockets.h"

#include <fcntl.h>

#include <cstdlib>

#include "core/base/checksum.h"
#include "core/control/state/control_state.h"
#include "core/control/supervisor/process.h"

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
  for (const EndpointConfig& endpoint : config.endpoints)
    if (auto socket = exported->extract(ExportedName(config, endpoint)))
      taken[endpoint.name] = std::move(socket.mapped());
  std::erase_if(*exported,
                [&](const auto& entry) { return entry.first.starts_with(config.id + "/"); });
  return taken;
}

}  // namespace

void EndpointSockets::Export(topology::Listeners* all) const {
  for (const EndpointConfig& endpoint : config_.endpoints) {
    UniqueFd copy(::fcntl(listeners_.at(endpoint.name).get(), F_DUPFD_CLOEXEC, 3));
    if (copy.valid()) (*all)[ExportedName(config_, endpoint)] = std::move(copy);
  }
}

Status EndpointSockets::Open(bool proxy_runs, topology::Listeners* inherited) {
  topology::Listeners held;
  if (inherited != nullptr) held = TakeExported(config_, inherited);
  if (proxy_runs) {
    auto fetched = topology::FetchListeners(topology::ListenersSocket(config_), kFetchTimeoutMs);
    if (fetched.ok()) held = std::move(*fetched);
  }
  for (const EndpointConfig& endpoint : config_.endpoints) {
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

StatusOr<topology::Listeners> EndpointSockets::OpenNew(const ClusterConfig& wanted) const {
  std::vector<int> leaving;
  for (const EndpointConfig& endpoint : config_.endpoints) {
    const EndpointConfig* const next = wanted.FindEndpoint(endpoint.name);
    if (next == nullptr || next->listen != endpoint.listen)
      leaving.push_back(listeners_.at(endpoint.name).get());
  }
  const auto socket_at = [this](const ListenAddress& address) {
    for (const EndpointConfig& endpoint : config_.endpoints)
      if (endpoint.listen == address && (address.port != 0 || !address.unix_path.empty()))
        return listeners_.at(endpoint.name).get();
    return -1;
  };
  topology::Listeners opened;
  for (const EndpointConfig& endpoint : wanted.endpoints) {
    const EndpointConfig* const now = config_.FindEndpoint(endpoint.name);
    if (now != nullptr && now->listen == endpoint.listen) continue;
    if (const int held = socket_at(endpoint.listen); held >= 0) {
      opened[endpoint.name].Reset(::fcntl(held, F_DUPFD_CLOEXEC, 3));
    } else {
      ASSIGN_OR_RETURN(opened[endpoint.name], OpenWithPreviousPort(endpoint, leaving));
    }
  }
  return opened;
}

void EndpointSockets::Commit(const ClusterConfig& wanted, topology::Listeners& opened) {
  for (auto& [name, socket] : opened) listeners_[name] = std::move(socket);
  std::erase_if(listeners_,
                [&](const auto& entry) { return wanted.FindEndpoint(entry.first) == nullptr; });
}

std::string EndpointSockets::Address(const EndpointConfig& endpoint) const {
  return topology::ListenerAddress(endpoint, listeners_.at(endpoint.name).get());
}

void EndpointSockets::PassTo(ProcessSpec* proxy) const {
  std::string inherited;
  for (const auto& [name, fd] : listeners_) {
    inherited +=
        fmt::format("{}{}={}", inherited.empty() ? "" : ",", name, 3 + proxy->inherited.size());
    proxy->inherited.push_back(fd.get());
  }
  proxy->environment.push_back(std::string(topology::kListenFdsVariable) + "=" + inherited);
}

}  // namespace sixfold::control
