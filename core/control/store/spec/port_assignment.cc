#include "core/control/store/spec/port_assignment.h"

#include <set>

#include "core/cluster/config/endpoints/endpoint_addresses.h"

namespace sixfold::control {
namespace {

constexpr uint16_t kUnsetFirstPort = 7400;
constexpr uint16_t kInstancePortOffset = 11;
constexpr uint16_t kAdditionalNodePortOffset = 50;

/// Returns 0 for anything that is not a number. The parser reports that later.
uint16_t PortInSpec(const SpecValue& value) {
  return value.is_string()
             ? static_cast<uint16_t>(std::strtoul(value.get<std::string>().c_str(), nullptr, 10))
             : 0;
}

/// Sets the port `key` of an entry unless its default will do. `current` is 0 for a new entry.
void AssignPort(SpecValue& entry, const char* key, uint16_t current, size_t by_default,
                size_t lowest, std::set<size_t>& taken) {
  if (!entry.is_object() || entry.contains(key)) return;
  size_t port = current != 0 ? current : by_default;
  if (current == 0 && !taken.insert(port).second) {
    port = lowest;
    while (!taken.insert(port).second) ++port;
  }
  if (port != by_default) entry[key] = port;
}

void AssignInstancePorts(ClusterSpec& spec, const ClusterConfig& before) {
  SpecValue instances = spec["instances"];
  std::set<size_t> taken;
  for (const InstanceConfig& instance : before.instances) taken.insert(instance.port);
  for (const SpecValue& entry : instances) taken.insert(PortInSpec(MemberOf(entry, "port")));
  const size_t lowest = FirstPortOf(spec) + kInstancePortOffset;
  for (size_t by_default = lowest; SpecValue & entry : instances) {
    const InstanceConfig* const running = before.FindInstance(NameOfEntry(entry));
    AssignPort(entry, "port", running != nullptr ? running->port : 0, by_default++, lowest, taken);
  }
  spec.Set("instances", instances);
}

void AssignNodePorts(ClusterSpec& spec, const ClusterConfig& before) {
  SpecValue azs = spec["azs"];
  std::map<std::string, std::set<size_t>> taken;  // By host, as is `position`.
  std::map<std::string, size_t> position;
  for (const StorageNodeConfig& node : before.StorageNodes())
    taken[node.host].insert({node.port, node.read_port});
  const size_t lowest = FirstPortOf(spec) + kAdditionalNodePortOffset;
  for (SpecValue& az : azs) {
    if (!az.contains("nodes")) continue;
    for (SpecValue& entry : az["nodes"]) {
      const std::string host = entry.value("host", "");
      for (const EndpointConfig& endpoint : EndpointListeners(before))
        taken[host].insert(endpoint.listen.port);
      const StorageNodeConfig running =
          before.FindStorageNode(NameOfEntry(entry)).value_or(StorageNodeConfig());
      AssignPort(entry, "port", running.port, lowest + position[host]++, lowest, taken[host]);
      AssignPort(entry, "read_port", running.read_port, lowest + position[host]++, lowest,
                 taken[host]);
    }
  }
  spec.Set("azs", azs);
}

}  // namespace

uint16_t FirstPortOf(const ClusterSpec& spec) {
  return spec["first_port"].is_null() ? kUnsetFirstPort : PortInSpec(spec["first_port"]);
}

void AssignPorts(ClusterSpec& spec, const ClusterConfig& before) {
  if (!before.is_multi_host() || spec["hosts"].is_null()) return;
  AssignInstancePorts(spec, before);
  AssignNodePorts(spec, before);
}

}  // namespace sixfold::control
