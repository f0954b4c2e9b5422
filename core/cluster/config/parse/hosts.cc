// Parses `hosts`, `first_port`, `tls` and `etcd`.
#include <charconv>

#include "core/cluster/config/parse/sections.h"

namespace sixfold {
namespace {

// The start of the default ports in a multi-host cluster.
constexpr uint64_t kDefaultFirstPort = 7400;
constexpr uint64_t kMaxFirstPort = 65'435;

/// Converts the keys of a multi-host cluster.
class HostsParser : private YamlReader {
 public:
  explicit HostsParser(const YamlReader& yaml) : YamlReader(yaml) {}

  Status Hosts(const Location& location, ClusterConfig* cluster);
  uint64_t first_port() const { return first_port_; }

 private:
  StatusOr<HostConfig> Host(const Location& location, const ClusterConfig& cluster);
  Status Etcd(const Location& location, ClusterConfig* cluster);

  uint64_t first_port_ = kDefaultFirstPort;
};

Status HostsParser::Hosts(const Location& location, ClusterConfig* cluster) {
  if (!Key(location, "hosts").node.IsDefined()) {
    for (const char* key : {"tls", "etcd", "first_port"})
      if (const Location at = Key(location, key); at.node.IsDefined())
        return Error(at, "allowed only in a multi-host cluster; remove it, or add a hosts list");
    return OkStatus();
  }
  ASSIGN_OR_RETURN(const auto entries, List(location, "hosts", "a list of hosts"));
  if (entries.size() < 2)
    return Error(Key(location, "hosts"),
                 "expected at least two hosts, found {}; omit hosts for a single-host cluster",
                 entries.size());
  if (const Location first = Key(location, "first_port"); first.node.IsDefined()) {
    ASSIGN_OR_RETURN(first_port_, Number(first, 1, kMaxFirstPort));
  }
  for (const Location& entry : entries) {
    ASSIGN_OR_RETURN(HostConfig host, Host(entry, *cluster));
    cluster->hosts.push_back(std::move(host));
  }
  ASSIGN_OR_RETURN(cluster->tls, ParseTlsFiles(*this, location, "hosts"));
  return Etcd(location, cluster);
}

StatusOr<HostConfig> HostsParser::Host(const Location& location, const ClusterConfig& cluster) {
  RETURN_IF_ERROR(CheckMap(location, {"name", "address", "port", "az"}));
  HostConfig host{.port = static_cast<uint16_t>(first_port_)};
  ASSIGN_OR_RETURN(host.name, Id(location, "name", "the host name used in its certificate"));
  ASSIGN_OR_RETURN(host.address, Text(location, "address",
                                      "an IP address or DNS name that the other hosts can reach"));
  if (const Location port = Key(location, "port"); port.node.IsDefined()) {
    ASSIGN_OR_RETURN(const uint64_t value, Number(port, 1, 65'535));
    host.port = static_cast<uint16_t>(value);
  }
  ASSIGN_OR_RETURN(host.az, OptionalText(location, "az", "the name of an AZ of this cluster"));
  if (cluster.FindHost(host.name) != nullptr)
    return Expected(Key(location, "name"), "a unique host name");
  return host;
}

Status HostsParser::Etcd(const Location& location, ClusterConfig* cluster) {
  const Location etcd = Key(location, "etcd");
  if (!etcd.node.IsDefined()) return OkStatus();
  RETURN_IF_ERROR(CheckMap(etcd, {"endpoints", "lease_s"}));
  if (const Location lease = Key(etcd, "lease_s"); lease.node.IsDefined()) {
    ASSIGN_OR_RETURN(cluster->etcd.lease_s, Number(lease, 2, 60));
  }
  if (!Key(etcd, "endpoints").node.IsDefined()) return OkStatus();  // sixfoldd runs etcd.
  ASSIGN_OR_RETURN(const auto entries, List(etcd, "endpoints", "a list of http://host:port URLs"));
  if (entries.empty()) return Expected(Key(etcd, "endpoints"), "at least one http://host:port URL");
  for (const Location& entry : entries) {
    const std::string text = entry.node.IsScalar() ? entry.node.Scalar() : "";
    const size_t colon = text.rfind(':');
    uint16_t port = 0;
    const bool https = text.starts_with("https://");
    if ((https && colon > 8) || (text.starts_with("http://") && colon > 7))
      std::from_chars(text.data() + colon + 1, text.data() + text.size(), port);
    if (port == 0) return Expected(entry, "http://host:port or https://host:port");
    cluster->etcd.endpoints.push_back(https ? text : text.substr(7));
  }
  return OkStatus();
}

}  // namespace

StatusOr<uint64_t> ParseHosts(const YamlReader& yaml, const YamlReader::Location& location,
                              ClusterConfig* cluster) {
  HostsParser parser(yaml);
  RETURN_IF_ERROR(parser.Hosts(location, cluster));
  return parser.first_port();
}

}  // namespace sixfold
