#include "core/control/fleet/lifecycle/cluster_members.h"

#include "core/base/json_text.h"
#include "core/control/store/spec/identifier_annotations.h"
#include "core/control/store/spec/member_edits.h"
#include "core/control/store/spec/spec_change.h"

namespace sixfold::control {
namespace {

constexpr size_t kMaxEndpointNameBytes = 63;
// The identifiers of the RDS API contain no underscores, so they cannot collide with these names.
constexpr char kDefaultEndpoints[] = R"([{"name": "cluster_writer", "type": "cluster"},
                                         {"name": "cluster_reader", "type": "reader"}])";

std::string InheritedEndpointName(const std::string& name, const ClusterConfig& source,
                                  const std::string& id) {
  if (name != source.id && !name.starts_with(source.id + "-")) return name;
  const std::string renamed = id + name.substr(source.id.size());
  return renamed.size() > kMaxEndpointNameBytes || source.FindEndpoint(renamed) ? name : renamed;
}

Status CheckListOfMappings(std::string_view key, const ClusterPatch& list) {
  const auto is_mapping = [](const ClusterPatch& entry) { return entry.is_object(); };
  if (list.is_array() && std::all_of(list.begin(), list.end(), is_mapping)) return OkStatus();
  return InvalidArgument("{}: expected a list of mappings", key);
}

/// Returns the first endpoint of type `cluster`, or null.
SpecValue WriterEntryOf(const SpecValue& endpoints) {
  for (const SpecValue& endpoint : endpoints)
    if (MemberOf(endpoint, "type") == "cluster") return endpoint;
  return nullptr;
}

/// Appends the host address of each endpoint to `hosts`.
SpecValue InheritedEndpoints(const std::string& id, const DefinedCluster& source,
                             bool same_instances, std::vector<std::string>& hosts) {
  SpecValue endpoints = SpecValue::array();
  for (SpecValue entry : source.stored.spec["endpoints"]) {
    const EndpointConfig& endpoint = *source.config.FindEndpoint(NameOfEntry(entry));
    if (!same_instances && (endpoint.type == EndpointType::kCustom || !endpoint.instance.empty()))
      continue;
    if (!same_instances) entry.erase("weights");
    // These belong to the address, which the new cluster does not inherit.
    for (const char* key : {"aliases", "readiness_port"}) entry.erase(key);
    entry["name"] = InheritedEndpointName(endpoint.name, source.config, id);
    endpoints.push_back(std::move(entry));
    hosts.push_back(endpoint.listen.host);
  }
  return endpoints;
}

SpecValue InheritedInstances(const DefinedCluster& source) {
  ClusterSpec spec = WithoutScaledReaders(source.stored.spec);
  for (const InstanceConfig& instance : source.config.instances)
    for (const auto& [name, value] : instance.annotations)
      if (!IsInheritedAnnotation(name))
        spec.PatchEntry("instances", instance.id, {{"annotations", {{name, nullptr}}}});
  return spec["instances"];
}

StatusOr<SpecValue> RequestedEndpoints(SpecValue endpoints, const DefinedCluster& source) {
  RETURN_IF_ERROR(CheckListOfMappings("endpoints", endpoints));
  const EndpointConfig* const writer = WriterEndpointOf(source.config);
  for (SpecValue& endpoint : endpoints) {
    if (endpoint.contains("listen"))
      return InvalidArgument("endpoints: omit listen; a new cluster's addresses are assigned");
    // A copy of the data must not be reachable from more machines than its source is.
    if (!endpoint.contains("allow") && writer != nullptr)
      endpoint["allow"] =
          MemberOf(MemberOf(source.stored.spec["endpoints"], writer->name), "allow");
  }
  if (WriterEntryOf(endpoints).is_null())
    return InvalidArgument("endpoints: expected one of type cluster");
  return endpoints;
}

Status CompleteInstances(SpecValue& instances, const ClusterConfig& source, SpecValue& endpoints) {
  RETURN_IF_ERROR(CheckListOfMappings("instances", instances));
  for (size_t i = 0; i < instances.size(); ++i) {
    SpecValue& instance = instances[i];
    const SpecValue id = instance["id"],
                    with_endpoint = std::exchange(instance["endpoint"], nullptr);
    if (!id.is_string() || id == kBootstrapInstance)
      return InvalidArgument("instances: each needs an id, and {} is reserved", kBootstrapInstance);
    if (!with_endpoint.is_null() && !with_endpoint.is_boolean())
      return InvalidArgument("instances: endpoint: expected true or false");
    if (instance["az"].is_null()) instance["az"] = source.azs[i % source.azs.size()].name;
    if (source.is_multi_host()) instance.erase("port");
    if (with_endpoint == true)
      endpoints.push_back({{"name", InstanceEndpointName(id)},
                           {"type", "instance"},
                           {"instance", id},
                           {"allow", WriterEntryOf(endpoints)["allow"]}});
  }
  return OkStatus();
}

}  // namespace

bool IsMemberKey(const std::string& key) {
  return key == "instances" || key == "endpoints" || key == "port" || key == "allow";
}

Status DefineMembers(ClusterSpec& spec, const std::string& id, const DefinedCluster& source,
                     const ClusterOverrides& overrides, const AssignEndpoints& assign) {
  const ClusterPatch& patch = overrides.patch;
  // A list replaces the inherited instances, and a mapping changes them.
  const SpecValue& requested = MemberOf(patch, "instances");
  const bool same_instances =
      overrides.inherit_all && (!patch.contains("instances") || requested.is_object());
  AddressRequest request{.multi_host = source.config.is_multi_host(),
                         .port = patch.value("port", uint16_t{0}),
                         .engine = source.config.engine};
  SpecValue endpoints;
  if (overrides.inherit_all && !patch.contains("endpoints")) {
    endpoints = InheritedEndpoints(id, source, same_instances, request.hosts);
  } else {
    ASSIGN_OR_RETURN(
        endpoints,
        RequestedEndpoints(patch.value("endpoints", ParseJsonText(kDefaultEndpoints)), source));
  }
  SpecValue instances =
      same_instances ? InheritedInstances(source) : patch.value("instances", SpecValue::array());
  RETURN_IF_ERROR(CompleteInstances(instances, source.config, endpoints));
  if (instances.empty() && !overrides.has_data)
    instances.push_back({{"id", kBootstrapInstance}, {"az", source.config.azs.front().name}});

  const EndpointConfig* const writer = WriterEndpointOf(source.config);
  request.hosts.resize(endpoints.size(), writer != nullptr ? writer->listen.host : "");
  ASSIGN_OR_RETURN(const AssignedAddresses addresses, assign(request));
  for (size_t i = 0; i < endpoints.size(); ++i) {
    endpoints[i]["listen"] = addresses.endpoints.at(i);
    if (patch.contains("allow")) endpoints[i]["allow"] = patch["allow"];
  }
  spec.Patch({{"instances", instances}, {"endpoints", endpoints}});
  if (same_instances && requested.is_object())
    RETURN_IF_ERROR(ApplyClusterPatch(spec, source.config, {{"instances", requested}}, nullptr));
  if (addresses.first_port != 0) spec.Set("first_port", addresses.first_port);
  return OkStatus();
}

}  // namespace sixfold::control
