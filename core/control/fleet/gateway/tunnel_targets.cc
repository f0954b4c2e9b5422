#include "core/control/fleet/gateway/tunnel_targets.h"

#include <netdb.h>
#include <sys/socket.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/net/socket_address.h"
#include "core/base/net/tcp_options.h"
#include "core/cluster/topology/unix_socket.h"
#include "core/protocol/proxy_header.h"

namespace sixfold::control {
namespace {

using ResolvedAddress = std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)>;

/// Splits "host:port" or "[host]:port". Both parts are empty for any other text.
std::pair<std::string, std::string> SplitTargetAddress(const std::string& address) {
  const size_t colon = address.rfind(':');
  if (colon == std::string::npos) return {};
  const size_t bracket = address.starts_with('[') && colon >= 2 ? 1 : 0;
  return {address.substr(bracket, colon - 2 * bracket), address.substr(colon + 1)};
}

ResolvedAddress ParseClientAddress(const std::string& address) {
  const auto [host, port] = SplitTargetAddress(address);
  const addrinfo hints{.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV, .ai_socktype = SOCK_STREAM};
  addrinfo* found = nullptr;
  if (::getaddrinfo(host.c_str(), port.c_str(), &hints, &found) != 0) found = nullptr;
  return {found, ::freeaddrinfo};
}

/// Starts to connect. A later failure appears as the end of the socket.
UniqueFd ConnectToTarget(const std::string& address) {
  if (address.starts_with("unix:"))
    return topology::ConnectUnix(address.substr(5), SOCK_STREAM).value_or(UniqueFd());
  StatusOr<SocketAddress> peer = ParseSocketAddress("tcp:" + address);
  return peer.ok() ? BeginConnect(*peer, address).value_or(UniqueFd()) : UniqueFd();
}

bool TargetAdmits(const TunnelTarget& target, const std::string& client) {
  if (!target.allow) return true;
  const ResolvedAddress address = ParseClientAddress(client);
  return address != nullptr && std::ranges::any_of(*target.allow, [&](const NetworkRange& range) {
           return range.Contains(*address->ai_addr);
         });
}

/// Returns the bytes that tell an instance the address of a MySQL client.
std::string ClientPreamble(const std::string& client) {
  if (client.empty()) return "";
  const auto [host, port] = SplitTargetAddress(client);
  return protocol::EncodeProxyHeader(host, static_cast<uint16_t>(std::atoi(port.c_str())));
}

}  // namespace

void TunnelTargets::Set(std::map<std::string, TunnelTarget> targets) {
  const auto old = std::exchange(targets_, std::move(targets));
  std::erase_if(incoming_, [&](const auto& entry) {
    const std::string& name = entry.second.target;
    if (name.empty()) return false;
    return !targets_.contains(name) || targets_.at(name).address != old.at(name).address;
  });
}

void TunnelTargets::Accept(std::unique_ptr<Connection> connection) {
  const uint64_t id = next_id_++;
  const auto on_message = [this, id](GatewayMessage type, std::string_view body) {
    if (type == GatewayMessage::kRequest) return on_request_(id, std::string(body));
    if (type == GatewayMessage::kOpen) return Open(incoming_.at(id), body);
    incoming_.erase(id);
  };
  incoming_[id].tunnel = std::make_unique<Tunnel>(loop_, std::move(connection), on_message,
                                                  [this, id] { incoming_.erase(id); });
}

void TunnelTargets::Reply(uint64_t connection, const std::string& reply) {
  if (const auto found = incoming_.find(connection); found != incoming_.end())
    found->second.tunnel->Send(GatewayMessage::kReply, reply);
}

void TunnelTargets::Open(Incoming& incoming, std::string_view request) {
  const auto [name, client] = ParseStruct<TunnelRequest>(request, "").value_or(TunnelRequest());
  const auto target = targets_.find(name);
  if (target == targets_.end()) return incoming.tunnel->Send(GatewayMessage::kNoTarget);
  if (!TargetAdmits(target->second, client)) return incoming.tunnel->Send(GatewayMessage::kDenied);
  UniqueFd socket = ConnectToTarget(target->second.address);
  if (!socket.valid()) return incoming.tunnel->Send(GatewayMessage::kNoTarget);
  incoming.target = target->first;
  incoming.slow_reader_check =
      loop_.Every(kSlowReaderCheckUs, std::bind_front(TolerateSlowReader, socket.get()));
  incoming.tunnel->Send(GatewayMessage::kOpened);
  incoming.tunnel->Attach(std::move(socket), ClientPreamble(client));
}

}  // namespace sixfold::control
