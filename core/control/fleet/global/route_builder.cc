#include "core/control/fleet/global/route_builder.h"

#include <absl/strings/numbers.h>
#include <sys/socket.h>

#include "core/base/log.h"
#include "core/cluster/topology/listeners.h"
#include "core/cluster/topology/unix_socket.h"
#include "core/control/fleet/global/local_member.h"
#include "core/control/fleet/global/member_step.h"
#include "core/control/host/supervisor/supervisor.h"
#include "core/control/store/spec/member_edits.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kLogListenerWaitMs = 500;

StatusOr<EndpointConfig> GlobalEndpointAt(const std::string& address) {
  const size_t colon = address.rfind(':');
  uint32_t port = 0;
  if (colon == std::string::npos || colon == 0 ||
      !absl::SimpleAtoi(address.substr(colon + 1), &port) || port > UINT16_MAX)
    return InvalidArgument("invalid address \"{}\": expected host:port", address);
  const size_t bracket = address.starts_with('[') && colon >= 2 ? 1 : 0;
  return EndpointConfig{
      .name = "global",
      .listen = {address.substr(bracket, colon - 2 * bracket), static_cast<uint16_t>(port)}};
}

StatusOr<UniqueFd> OpenTunnelSocket(const std::string& address) {
  if (address.starts_with('/')) return topology::ListenUnix(address, SOCK_STREAM);
  ASSIGN_OR_RETURN(const EndpointConfig endpoint, GlobalEndpointAt(address));
  return topology::OpenListener(endpoint);
}

TunnelListener ListenerToPrimary(const GlobalRecord& record, std::string_view service) {
  const GlobalMember* const primary = record.FindMember(record.primary.member);
  if (primary == nullptr) return {};
  return {.region = primary->region,
          .target = fmt::format("{}/{}", record.primary.member, service)};
}

}  // namespace

std::string PrimarySocket(const ClusterConfig& cluster) {
  return cluster.RunDir() + "/primary.sock";
}

void RouteBuilder::AddMember(const GlobalRecord& record, const std::string& key,
                             ManagedCluster& cluster) {
  const ClusterConfig& config = cluster.config();
  if (cluster.supervisor().replicator().wanted())
    routes_.targets[key + "/log"] = {"unix:" + ReplicationSocket(config)};
  for (const auto& [other, member] : record.members)
    if (other != key && member.live())
      AddListener(PeerSocket(config, other),
                  {nullptr, member.region, other + "/log", kLogListenerWaitMs});
  if (record.primary.member != key)
    AddListener(PrimarySocket(config), ListenerToPrimary(record, "forward"));
  if (WriterPolicyOf(record, key) == WriterPolicy::kElect) AddWriterTargets(key, cluster);
}

void RouteBuilder::AddWriterTargets(const std::string& key, ManagedCluster& cluster) {
  const ClusterConfig& config = cluster.config();
  const topology::Topology& topology = cluster.election().topology();
  const InstanceConfig* const writer = config.FindInstance(topology.writer);
  if (writer == nullptr) return;
  // The clients that may use the primary's own cluster endpoint may use the global one.
  const EndpointConfig* const endpoint = WriterEndpointOf(config);
  routes_.targets[key + "/client"] = {
      config.IsLocal(*writer) ? "unix:" + config.MysqlSocket(writer->id)
                              : config.RelayAddress(*writer),
      endpoint != nullptr ? endpoint->allow : std::vector<NetworkRange>()};
  if (config.IsLocal(*writer))
    routes_.targets[key + "/forward"] = {"unix:" + config.ForwardingSocket(writer->id)};
}

void RouteBuilder::AddEndpoint(const GlobalRecord& record, const std::string& address,
                               uint64_t wait_ms) {
  TunnelListener listener = ListenerToPrimary(record, "client");
  listener.wait_ms = wait_ms;
  listener.for_clients = true;
  AddListener(address, std::move(listener));
}

void RouteBuilder::AddListener(const std::string& address, TunnelListener listener) {
  if (!sockets_.contains(address)) {
    auto socket = OpenTunnelSocket(address);
    if (!socket.ok()) {
      const std::string problem(MessageOf(socket.status()));
      if (std::exchange(problems_[address], problem) != problem) log::Error("{}", problem);
      return;
    }
    problems_.erase(address);
    sockets_[address] = std::make_shared<const UniqueFd>(*std::move(socket));
  }
  listener.socket = sockets_.at(address);
  routes_.listeners[address] = std::move(listener);
}

GatewayRoutes RouteBuilder::Finish() {
  std::erase_if(sockets_,
                [this](const auto& entry) { return !routes_.listeners.contains(entry.first); });
  return std::exchange(routes_, {});
}

StatusOr<std::string> RouteBuilder::OpenEndpoint(const std::string& address) {
  ASSIGN_OR_RETURN(const EndpointConfig endpoint, GlobalEndpointAt(address));
  ASSIGN_OR_RETURN(UniqueFd listener, topology::OpenListener(endpoint));
  std::string bound = topology::ListenerAddress(endpoint, listener.get());
  sockets_[bound] = std::make_shared<const UniqueFd>(std::move(listener));
  return bound;
}

std::string RouteBuilder::ProblemOf(const std::string& address) const {
  const auto found = problems_.find(address);
  return found == problems_.end() ? "" : found->second;
}

}  // namespace sixfold::control
