// Parses the section `endpoints`.
#include <map>

#include "core/cluster/config/endpoints/endpoint_addresses.h"
#include "core/cluster/config/parse/sections.h"

namespace sixfold {
namespace {

/// Converts the endpoints of a cluster, and checks them against its instances and each other.
class EndpointsParser : private YamlReader {
 public:
  explicit EndpointsParser(const YamlReader& yaml) : YamlReader(yaml) {}

  Status Endpoints(const Location& location, ClusterConfig* cluster);

 private:
  Status CheckLastEndpoint(const Location& entry, const ClusterConfig& cluster);
  StatusOr<EndpointConfig> Endpoint(const Location& location, const ClusterConfig& cluster);
  Status LoadBalancerKeys(const Location& location, EndpointConfig* endpoint);
  StatusOr<std::vector<NetworkRange>> AllowList(const Location& parent);
  StatusOr<EndpointType> Type(const Location& parent);
  StatusOr<EndpointRole> Role(const Location& location);
  Status InstanceSelection(const Location& location, const ClusterConfig& cluster,
                           EndpointConfig* endpoint);
  StatusOr<std::vector<std::string>> InstanceIds(const Location& parent, const char* key,
                                                 const ClusterConfig& cluster);
  Status BalancingRule(const Location& location, const ClusterConfig& cluster,
                       EndpointConfig* endpoint);
};

Status EndpointsParser::Endpoints(const Location& location, ClusterConfig* cluster) {
  ASSIGN_OR_RETURN(const auto entries, List(location, "endpoints", "a list of endpoints"));
  if (entries.size() > kMaxEndpoints)
    return Error(Key(location, "endpoints"), "expected at most {} endpoints, found {}",
                 kMaxEndpoints, entries.size());
  for (const Location& entry : entries) {
    ASSIGN_OR_RETURN(EndpointConfig endpoint, Endpoint(entry, *cluster));
    if (cluster->FindEndpoint(endpoint.name) != nullptr)
      return Expected(Key(entry, "name"), "a unique endpoint name");
    cluster->endpoints.push_back(std::move(endpoint));
    RETURN_IF_ERROR(CheckLastEndpoint(entry, *cluster));
  }
  return OkStatus();
}

/// Checks that the listeners of the endpoint that was parsed last fit in with the others.
Status EndpointsParser::CheckLastEndpoint(const Location& entry, const ClusterConfig& cluster) {
  const std::vector<EndpointConfig> listeners = EndpointListeners(cluster);
  if (listeners.size() > kMaxEndpoints)
    return Error(entry, "expected at most {} endpoints and readiness checks together",
                 kMaxEndpoints);
  std::map<std::string, std::string> names;  // By address.
  for (const EndpointConfig& listener : listeners) {
    if (listener.listen.unix_path.empty() && listener.listen.port == 0) continue;
    if (const auto [other, is_new] = names.emplace(listener.listen.ToString(), listener.name);
        !is_new)
      return Error(
          Key(entry, CheckedEndpoint(cluster, listener.name) ? "readiness_port" : "listen"),
          "address {} is already used by endpoint {}; choose another address", other->first,
          other->second);
  }
  return OkStatus();
}

StatusOr<EndpointConfig> EndpointsParser::Endpoint(const Location& location,
                                                   const ClusterConfig& cluster) {
  RETURN_IF_ERROR(CheckMap(location, {"name", "type", "listen", "members", "exclude", "role",
                                      "instance", "balancing", "weights", "max_lag_ms", "handoff",
                                      "allow", "aliases", "readiness_port", "tags"}));
  EndpointConfig endpoint;
  ASSIGN_OR_RETURN(endpoint.name, Id(location, "name", "the endpoint's name"));
  ASSIGN_OR_RETURN(endpoint.type, Type(location));
  ASSIGN_OR_RETURN(endpoint.listen, ParseListenAddress(*this, location, "listen"));
  RETURN_IF_ERROR(InstanceSelection(location, cluster, &endpoint));
  RETURN_IF_ERROR(BalancingRule(location, cluster, &endpoint));
  if (const Location lag = Key(location, "max_lag_ms"); lag.node.IsDefined()) {
    ASSIGN_OR_RETURN(endpoint.max_lag_ms, Number(lag, 1, 86'400'000));
  }
  if (const Location handoff = Key(location, "handoff"); handoff.node.IsDefined()) {
    ASSIGN_OR_RETURN(endpoint.handoff, Bool(handoff));
  }
  ASSIGN_OR_RETURN(endpoint.tags, ParseTags(*this, location));
  if (const Location allow = Key(location, "allow"); allow.node.IsDefined()) {
    if (!endpoint.listen.unix_path.empty())
      return Error(allow, "not allowed for a Unix socket, which file permissions protect");
    ASSIGN_OR_RETURN(endpoint.allow, AllowList(location));
  }
  RETURN_IF_ERROR(LoadBalancerKeys(location, &endpoint));
  return endpoint;
}

Status EndpointsParser::LoadBalancerKeys(const Location& location, EndpointConfig* endpoint) {
  if (const Location port = Key(location, "readiness_port"); port.node.IsDefined()) {
    if (!endpoint->listen.unix_path.empty())
      return Error(port,
                   "not allowed for a Unix socket; set it for an endpoint with a TCP address");
    ASSIGN_OR_RETURN(const uint64_t number, Number(port, 1, UINT16_MAX));
    endpoint->readiness_port = static_cast<uint16_t>(number);
  }
  if (!Key(location, "aliases").node.IsDefined()) return OkStatus();
  ASSIGN_OR_RETURN(const auto entries,
                   List(location, "aliases", "a list of DNS names and IP addresses"));
  for (const Location& entry : entries) {
    if (!entry.node.IsScalar() || !IsServerName(entry.node.Scalar()))
      return Expected(entry, "a DNS name or an IP address, without a port");
    endpoint->aliases.push_back(entry.node.Scalar());
  }
  return OkStatus();
}

StatusOr<std::vector<NetworkRange>> EndpointsParser::AllowList(const Location& parent) {
  ASSIGN_OR_RETURN(const auto entries, List(parent, "allow", "a list of CIDR ranges"));
  std::vector<NetworkRange> ranges;
  for (const Location& entry : entries) {
    auto range = NetworkRange::Parse(entry.node.IsScalar() ? entry.node.Scalar() : "");
    if (!range)
      return Expected(
          entry, "an IP address, or a CIDR range such as 10.1.0.0/16 whose host bits are zero");
    ranges.push_back(*std::move(range));
  }
  return ranges;
}

StatusOr<EndpointType> EndpointsParser::Type(const Location& parent) {
  const std::string_view what = "cluster, reader, custom or instance";
  ASSIGN_OR_RETURN(const std::string text, Text(parent, "type", what));
  for (const auto type : {EndpointType::kCluster, EndpointType::kReader, EndpointType::kCustom,
                          EndpointType::kInstance})
    if (text == ToString(type)) return type;
  return Expected(Key(parent, "type"), what);
}

StatusOr<EndpointRole> EndpointsParser::Role(const Location& location) {
  if (!location.node.IsDefined()) return EndpointRole::kAny;
  for (const auto role : {EndpointRole::kAny, EndpointRole::kReader})
    if (location.node.IsScalar() && location.node.Scalar() == ToString(role)) return role;
  return Expected(location, "reader or any");
}

/// Parses the keys that select an endpoint's instances: `members`, `exclude`, `role` and
/// `instance`.
Status EndpointsParser::InstanceSelection(const Location& location, const ClusterConfig& cluster,
                                          EndpointConfig* endpoint) {
  const Location members = Key(location, "members"), exclude = Key(location, "exclude"),
                 role = Key(location, "role"), instance = Key(location, "instance");
  const bool custom = endpoint->type == EndpointType::kCustom;
  for (const Location& key : {members, exclude, role})
    if (key.node.IsDefined() && !custom)
      return Error(key, "allowed only for an endpoint of type custom");
  if (instance.node.IsDefined() && endpoint->type != EndpointType::kInstance)
    return Error(instance, "allowed only for an endpoint of type instance");
  if (endpoint->type == EndpointType::kInstance) {
    ASSIGN_OR_RETURN(endpoint->instance,
                     Text(location, "instance", "the id of an instance of this cluster"));
    if (cluster.FindInstance(endpoint->instance) == nullptr)
      return Expected(instance, "the id of an instance of this cluster");
  }
  if (!custom) return OkStatus();
  ASSIGN_OR_RETURN(endpoint->role, Role(role));
  if (members.node.IsDefined() == exclude.node.IsDefined())
    return Error(location, "expected either members or exclude, found {}",
                 members.node.IsDefined() ? "both" : "neither");
  if (exclude.node.IsDefined()) {
    ASSIGN_OR_RETURN(endpoint->exclude, InstanceIds(location, "exclude", cluster));
    return OkStatus();
  }
  ASSIGN_OR_RETURN(endpoint->members, InstanceIds(location, "members", cluster));
  return endpoint->members.empty() ? Expected(members, "at least one instance id") : OkStatus();
}

StatusOr<std::vector<std::string>> EndpointsParser::InstanceIds(const Location& parent,
                                                                const char* key,
                                                                const ClusterConfig& cluster) {
  ASSIGN_OR_RETURN(const auto entries, List(parent, key, "a list of instance ids"));
  std::vector<std::string> ids;
  for (const Location& entry : entries) {
    if (!entry.node.IsScalar() || cluster.FindInstance(entry.node.Scalar()) == nullptr)
      return Expected(entry, "the id of an instance of this cluster");
    ids.push_back(entry.node.Scalar());
  }
  return ids;
}

Status EndpointsParser::BalancingRule(const Location& location, const ClusterConfig& cluster,
                                      EndpointConfig* endpoint) {
  if (const Location rule = Key(location, "balancing"); rule.node.IsDefined()) {
    bool known = false;
    for (const auto balancing :
         {Balancing::kLeastConnections, Balancing::kRoundRobin, Balancing::kWeighted}) {
      if (!rule.node.IsScalar() || rule.node.Scalar() != ToString(balancing)) continue;
      endpoint->balancing = balancing;
      known = true;
    }
    if (!known) return Expected(rule, "least_connections, round_robin or weighted");
  }
  const Location weights = Key(location, "weights");
  if (!weights.node.IsDefined()) return OkStatus();
  if (endpoint->balancing != Balancing::kWeighted)
    return Error(weights, "allowed only with balancing: weighted");
  if (!weights.node.IsMap()) return Expected(weights, "a mapping of instance id to weight");
  for (const auto& entry : weights.node) {
    const Location at{entry.second, weights.path + "." + entry.first.Scalar()};
    if (cluster.FindInstance(entry.first.Scalar()) == nullptr)
      return Error(at, "expected the id of an instance of this cluster as the key");
    ASSIGN_OR_RETURN(const uint64_t weight, Number(at, 0, 1000));
    endpoint->weights.emplace_back(entry.first.Scalar(), static_cast<uint32_t>(weight));
  }
  return OkStatus();
}

}  // namespace

Status ParseEndpoints(const YamlReader& yaml, const YamlReader::Location& location,
                      ClusterConfig* cluster) {
  return EndpointsParser(yaml).Endpoints(location, cluster);
}

}  // namespace sixfold
