#include "core/control/store/spec/host_edits.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>

#include <algorithm>

#include "core/control/store/spec/member_edits.h"
#include "core/control/store/spec/port_assignment.h"
#include "core/control/store/spec/scaled_readers.h"

namespace sixfold::control {
namespace {

constexpr size_t kMaxHostWordBytes = 253;

/// Returns true if `text` consists of letters, digits and the characters in `others`.
bool IsHostWord(const std::string& text, std::string_view others) {
  return !text.empty() && text.size() <= kMaxHostWordBytes &&
         std::ranges::all_of(text, [others](char c) {
           return absl::ascii_isalnum(c) || others.find(c) != others.npos;
         });
}

Status CheckNewHost(const ClusterConfig& cluster, const HostConfig& host) {
  if (!IsHostWord(host.name, "-_"))
    return InvalidArgument("a host name consists of letters, digits, hyphens and underscores");
  const bool is_numeric = host.address.contains(':') ||
                          host.address.find_first_not_of("0123456789.") == std::string::npos;
  if (!IsHostWord(host.address, ".:-") || (is_numeric && !NetworkRange::Parse(host.address)) ||
      host.address == "0.0.0.0" || host.address == "::")
    return InvalidArgument(
        "host {}: the address must be an IP address or a DNS name, without a port", host.name);
  if (!host.az.empty() && cluster.FindAz(host.az) == nullptr)
    return NotFound("cluster {} has no AZ {}", cluster.id, host.az);
  for (const HostConfig& other : cluster.hosts) {
    const bool same_place =
        other.address == host.address && (host.port == 0 || other.port == host.port);
    if (other.name == host.name && same_place && (host.az.empty() || other.az == host.az)) continue;
    // Certificates do not distinguish names that differ only in case.
    if (absl::EqualsIgnoreCase(other.name, host.name) || same_place)
      return AlreadyExists("the cluster already has host {} at {}{}", other.name,
                           HostAddress(other), other.az.empty() ? "" : " in " + other.az);
  }
  return OkStatus();
}

Status CheckHostHasNoStorage(const ClusterConfig& cluster, const std::string& name) {
  for (const StorageNodeConfig& node : cluster.StorageNodes()) {
    if (node.host != name) continue;
    if (node.name == node.az)
      return FailedPrecondition(
          "host {} cannot be removed: it stores AZ {}, so only four of the six copies would "
          "remain. "
          "To use another machine for it, see \"Replacing a host\" in the guide to three hosts",
          name, node.az);
    return FailedPrecondition(
        "host {0} cannot be removed: the data of storage node {1} would be lost. Run `sixfoldctl "
        "node remove {1}` first, which moves the data to other nodes",
        name, node.name);
  }
  return OkStatus();
}

}  // namespace

Status AddHostTo(ClusterSpec& spec, const ClusterConfig& cluster, const HostConfig& host) {
  RETURN_IF_ERROR(CheckNewHost(cluster, host));
  if (cluster.FindHost(host.name) != nullptr) return OkStatus();
  SpecValue entry{{"name", host.name}, {"address", host.address}};
  if (host.port != 0) entry["port"] = host.port;
  if (!host.az.empty()) entry["az"] = host.az;
  return spec.AddEntry("hosts", entry);
}

Status RemoveHostFrom(ClusterSpec& spec, const ClusterConfig& cluster, const std::string& name) {
  if (cluster.FindHost(name) == nullptr)
    return NotFound("host {} does not exist; `sixfoldctl host list` shows those that do", name);
  RETURN_IF_ERROR(CheckHostHasNoStorage(cluster, name));
  std::vector<std::string> leaving;
  bool any_remains = false;
  for (const InstanceConfig& instance : cluster.instances) {
    if (IsScaledReader(cluster, instance.id)) continue;
    if (cluster.HostOf(instance) == name) leaving.push_back(instance.id);
    any_remains |= cluster.HostOf(instance) != name;
  }
  if (!leaving.empty() && !any_remains)
    return FailedPrecondition(
        "host {} cannot be removed: it runs the last instance, {}. Add an instance on another host "
        "first",
        name, leaving.back());
  for (const std::string& id : leaving)
    RETURN_IF_ERROR(RemoveInstanceFrom(spec, cluster, id, /*cascade=*/true));
  spec.PatchEntry("hosts", name, nullptr);
  return OkStatus();
}

void InheritHosts(ClusterSpec& spec, const std::vector<HostConfig>& hosts) {
  for (const HostConfig& host : hosts) {
    if (MemberOf(spec["hosts"], host.name).is_null())
      spec.AddEntry("hosts", {{"name", host.name}, {"port", host.port}}).IgnoreError();
    spec.PatchEntry(
        "hosts", host.name,
        {{"address", host.address}, {"az", host.az.empty() ? SpecValue() : SpecValue(host.az)}});
  }
}

void SetMountListed(ClusterSpec& spec, const AzConfig& az, const std::string& path, bool listed) {
  // The spec may spell the path differently, but has it at the same position.
  SpecValue mounts = MemberOf(spec["azs"], az.name)["mounts"];
  const size_t position = std::ranges::find(az.mounts, path) - az.mounts.begin();
  if (listed && position == mounts.size()) mounts.push_back(path);
  if (!listed && position < mounts.size()) mounts.erase(position);
  spec.PatchEntry("azs", az.name, {{"mounts", mounts}});
}

void SetNodeListed(ClusterSpec& spec, const StorageNodeConfig& node, bool listed) {
  SpecValue nodes;
  for (const SpecValue& entry : MemberOf(MemberOf(spec["azs"], node.az), "nodes"))
    if (listed || NameOfEntry(entry) != node.name) nodes.push_back(entry);
  if (listed && MemberOf(nodes, node.name).is_null()) {
    SpecValue entry{{"name", node.name}, {"mounts", node.mounts}};
    if (!node.host.empty()) entry["host"] = node.host;
    if (node.port != 0) entry["port"] = node.port;
    if (node.read_port != 0) entry["read_port"] = node.read_port;
    nodes.push_back(std::move(entry));
  }
  spec.PatchEntry("azs", node.az, {{"nodes", nodes}});
}

}  // namespace sixfold::control
