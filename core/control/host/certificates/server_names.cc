#include "core/control/host/certificates/server_names.h"

#include <ifaddrs.h>
#include <netdb.h>
#include <netinet/in.h>
#include <unistd.h>

#include "core/cluster/config/endpoints/endpoint_addresses.h"

namespace sixfold::control {
namespace {

void AddInterfaceAddresses(std::set<std::string>* names) {
  ifaddrs* interfaces = nullptr;
  if (::getifaddrs(&interfaces) != 0) return;
  for (const ifaddrs* entry = interfaces; entry != nullptr; entry = entry->ifa_next) {
    const sockaddr* const address = entry->ifa_addr;
    if (address == nullptr || (address->sa_family != AF_INET && address->sa_family != AF_INET6))
      continue;
    char text[NI_MAXHOST];
    const size_t size = address->sa_family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6);
    if (::getnameinfo(address, size, text, sizeof(text), nullptr, 0, NI_NUMERICHOST) == 0)
      names->insert(text);
  }
  ::freeifaddrs(interfaces);
}

std::set<std::string> NamesOfHosts(const ClusterConfig& config) {
  std::set<std::string> names{"localhost"};
  if (char own[NI_MAXHOST] = {}; ::gethostname(own, sizeof(own) - 1) == 0) names.insert(own);
  for (const HostConfig& host : config.hosts) names.insert({host.name, host.address});
  return names;
}

}  // namespace

std::set<std::string> NamesOfListenHost(const ClusterConfig& config, const std::string& host) {
  if (host == "localhost" || host == "127.0.0.1") return {"localhost", "127.0.0.1"};
  if (host != "0.0.0.0" && host != "::" && host != "*") return {host};
  std::set<std::string> names = NamesOfHosts(config);
  names.insert(host);
  AddInterfaceAddresses(&names);
  return names;
}

std::set<std::string> CertificateNames(const ClusterConfig& config) {
  std::set<std::string> names = NamesOfHosts(config);
  names.insert({"127.0.0.1", "::1", config.console.host});
  for (const EndpointConfig& endpoint : config.endpoints) {
    names.insert(endpoint.listen.host);
    names.insert(endpoint.aliases.begin(), endpoint.aliases.end());
    // On several hosts, an address that only this one knows would work until the next failover.
    if (!config.is_multi_host()) names.merge(NamesOfListenHost(config, endpoint.listen.host));
  }
  std::erase_if(names, [](const std::string& name) { return !IsServerName(name); });
  return names;
}

}  // namespace sixfold::control
