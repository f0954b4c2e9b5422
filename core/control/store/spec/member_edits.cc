#include "core/control/store/spec/member_edits.h"

#include <absl/strings/match.h>

#include "core/control/store/spec/scaled_readers.h"

namespace sixfold::control {
namespace {

constexpr size_t kMaxEntryNameBytes = 63;

Status CheckIsNotScaled(const ClusterConfig& cluster, const std::string& id) {
  if (!IsScaledReader(cluster, id)) return OkStatus();
  return FailedPrecondition(
      "instance {}: readers with such names are managed by auto scaling. To control their number, "
      "change its min and max",
      id);
}

/// Setting `writer` for one instance must not end the default for the others.
void SpellOutWriters(ClusterSpec& spec, const ClusterConfig& cluster) {
  for (const InstanceConfig& instance : cluster.instances)
    if (cluster.AcceptsWrites(instance) &&
        !MemberOf(spec["instances"], instance.id).contains("writer"))
      spec.PatchEntry("instances", instance.id, {{"writer", true}});
}

/// Returns the patch that removes an endpoint's references to an instance.
SpecValue WithoutReferences(const SpecValue& endpoint, const std::string& id) {
  if (MemberOf(endpoint, "instance") == id) return nullptr;
  SpecValue patch = SpecValue::object();
  for (const char* key : {"members", "exclude"}) {
    auto ids = endpoint.value(key, std::vector<std::string>());
    if (std::erase(ids, id) != 0) patch[key] = ids;
  }
  if (MemberOf(patch, "members") == SpecValue::array())
    patch = {{"members", nullptr}, {"exclude", SpecValue::array()}};
  if (MemberOf(endpoint, "weights").contains(id)) patch["weights"][id] = nullptr;
  return patch;
}

}  // namespace

std::string InstanceEndpointName(const std::string& instance) {
  std::string name = instance + "_instance";
  if (name.size() <= kMaxEntryNameBytes) return name;
  const std::string suffix = fmt::format("_{:016x}", std::hash<std::string>()(instance));
  return instance.substr(0, kMaxEntryNameBytes - suffix.size()) + suffix;
}

const EndpointConfig* WriterEndpointOf(const ClusterConfig& cluster) {
  for (const EndpointConfig& endpoint : cluster.endpoints)
    if (endpoint.type == EndpointType::kCluster && endpoint.listen.unix_path.empty())
      return &endpoint;
  return nullptr;
}

std::string AzOfHost(const ClusterConfig& cluster, const std::string& host) {
  const HostConfig* const entry = cluster.FindHost(host);
  if (entry == nullptr) return "";
  for (const StorageNodeConfig& node : cluster.StorageNodes())
    if (node.host == host && entry->az.empty()) return node.az;
  return entry->az;
}

Status AddEndpointTo(ClusterSpec& spec, const ClusterConfig& cluster, const std::string& name,
                     SpecValue values, const NewAddress& new_address) {
  values["name"] = name;
  if (values["listen"].is_null()) {
    // A repeated request keeps the address that the first one was given.
    const EndpointConfig* const existing = cluster.FindEndpoint(name);
    ASSIGN_OR_RETURN(values["listen"],
                     existing != nullptr ? existing->listen.ToString() : new_address(cluster));
    const EndpointConfig* const writer = WriterEndpointOf(cluster);
    if (writer != nullptr && values["allow"].is_null())
      values["allow"] = MemberOf(MemberOf(spec["endpoints"], writer->name), "allow");
  }
  return spec.AddEntry("endpoints", values);
}

Status AddInstanceTo(ClusterSpec& spec, const ClusterConfig& cluster, const std::string& id,
                     SpecValue values, const NewAddress& new_address) {
  RETURN_IF_ERROR(CheckIsNotScaled(cluster, id));
  for (const InstanceConfig& other : cluster.instances)
    if (other.id != id && absl::EqualsIgnoreCase(other.id, id))
      return AlreadyExists("instance {}: the ID differs only in case from {}; choose another", id,
                           other.id);
  const SpecValue endpoint = std::exchange(values["endpoint"], nullptr);
  values["id"] = id;
  if (values["az"].is_null()) {
    const InstanceConfig* const existing = cluster.FindInstance(id);
    const std::string host = MemberOf(values, "host").is_string() ? values["host"] : "";
    const std::string az = existing != nullptr ? existing->az : AzOfHost(cluster, host);
    values["az"] = az.empty() ? NextReader(cluster, {}).az : az;
  }
  if (values.contains("writer")) SpellOutWriters(spec, cluster);
  RETURN_IF_ERROR(spec.AddEntry("instances", values));
  if (endpoint.is_null() || endpoint == false) return OkStatus();
  SpecValue entry{{"type", "instance"}, {"instance", id}};
  if (endpoint != true) entry["listen"] = endpoint;
  return AddEndpointTo(spec, cluster, InstanceEndpointName(id), entry, new_address);
}

Status PatchMember(ClusterSpec& spec, const ClusterConfig& cluster, const std::string& list,
                   const std::string& name, const SpecValue& values) {
  if (list == "instances") RETURN_IF_ERROR(CheckIsNotScaled(cluster, name));
  if (MemberOf(spec[list], name).is_null()) return NotFound("there is no {} in {}", name, list);
  if (values.contains("writer")) SpellOutWriters(spec, cluster);
  spec.PatchEntry(list, name, values);
  return OkStatus();
}

Status RemoveInstanceFrom(ClusterSpec& spec, const ClusterConfig& cluster, const std::string& id,
                          bool cascade) {
  RETURN_IF_ERROR(CheckIsNotScaled(cluster, id));
  spec.PatchEntry("instances", id, nullptr);
  std::vector<std::string> changed;
  for (const SpecValue& endpoint : SpecValue(spec["endpoints"])) {
    const SpecValue patch = WithoutReferences(endpoint, id);
    if (patch != SpecValue::object())
      spec.PatchEntry("endpoints", changed.emplace_back(NameOfEntry(endpoint)), patch);
  }
  if (cascade || changed.empty()) return OkStatus();
  return InvalidArgument(
      "cannot remove instance {}: these endpoints name it: {}. Change or remove them first, or use "
      "--cascade",
      id, fmt::join(changed, ", "));
}

}  // namespace sixfold::control
