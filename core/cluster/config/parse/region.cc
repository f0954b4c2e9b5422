// Parses the section `region`.
#include <absl/strings/numbers.h>

#include <algorithm>

#include "core/cluster/config/parse/sections.h"

namespace sixfold {
namespace {

constexpr size_t kMaxPeerRegions = 32;

bool IsPeerAddress(const std::string& text) {
  const size_t colon = text.rfind(':');
  uint32_t port = 0;
  return colon != std::string::npos && colon != 0 && !text.contains('@') &&
         absl::SimpleAtoi(text.substr(colon + 1), &port) && port >= 1 && port <= 65'535;
}

StatusOr<PeerRegion> ParsePeerRegion(const YamlReader& yaml, const YamlReader::Location& location) {
  RETURN_IF_ERROR(yaml.CheckMap(location, {"name", "addresses"}));
  PeerRegion peer;
  ASSIGN_OR_RETURN(peer.name, yaml.Id(location, "name", "the name in the region's certificate"));
  ASSIGN_OR_RETURN(const auto entries, yaml.List(location, "addresses", "a list of \"host:port\""));
  if (entries.empty()) return yaml.Error(yaml.Key(location, "addresses"), "expected an address");
  for (const auto& entry : entries) {
    if (!entry.node.IsScalar() || !IsPeerAddress(entry.node.Scalar()))
      return yaml.Expected(entry, "\"host:port\"");
    peer.addresses.push_back(entry.node.Scalar());
  }
  return peer;
}

Status ParsePeerRegions(const YamlReader& yaml, const YamlReader::Location& location,
                        RegionConfig* region) {
  ASSIGN_OR_RETURN(const auto entries, yaml.List(location, "peers", "a list of regions"));
  if (entries.size() > kMaxPeerRegions)
    return yaml.Error(yaml.Key(location, "peers"), "expected at most {} regions", kMaxPeerRegions);
  for (const auto& entry : entries) {
    ASSIGN_OR_RETURN(PeerRegion peer, ParsePeerRegion(yaml, entry));
    if (peer.name == region->name ||
        std::ranges::count(region->peers, peer.name, &PeerRegion::name))
      return yaml.Expected(yaml.Key(entry, "name"), "a name that no other region has");
    region->peers.push_back(std::move(peer));
  }
  return OkStatus();
}

}  // namespace

StatusOr<RegionConfig> ParseRegion(const YamlReader& yaml, const YamlReader::Location& location) {
  if (!location.node.IsDefined()) return RegionConfig();
  RETURN_IF_ERROR(yaml.CheckMap(location, {"name", "listen", "tls", "peers"}));
  ASSIGN_OR_RETURN(const ListenAddress listen, ParseListenAddress(yaml, location, "listen"));
  if (!listen.unix_path.empty() || listen.port == 0)
    return yaml.Expected(yaml.Key(location, "listen"), "\"host:port\" with a port other than 0");
  RegionConfig region{.listen = listen};
  ASSIGN_OR_RETURN(region.name, yaml.Id(location, "name", "a region such as us-east-1"));
  ASSIGN_OR_RETURN(region.tls, ParseTlsFiles(yaml, location, "regions"));
  RETURN_IF_ERROR(ParsePeerRegions(yaml, location, &region));
  return region;
}

}  // namespace sixfold
