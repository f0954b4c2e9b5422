// Describes the section `region` of a cluster, which lets it and its run-time clusters form global
// clusters with those of other regions.
#pragma once

#include <string>
#include <vector>

#include "core/base/net/tls_identity.h"
#include "core/cluster/config/endpoints/listen_address.h"

namespace sixfold {

/// Describes another region.
struct PeerRegion {
  std::string name;
  std::vector<std::string> addresses;  // The "host:port" of each of its hosts, tried in turn.

  bool operator==(const PeerRegion&) const = default;
};

struct RegionConfig {
  std::string name = "local";
  ListenAddress listen;  // The address for the other regions. It has no host without the section.
  TlsFiles tls;          // The certificate must name the region.
  std::vector<PeerRegion> peers;

  bool has_listener() const { return !listen.host.empty(); }
  bool operator==(const RegionConfig&) const = default;
};

}  // namespace sixfold
