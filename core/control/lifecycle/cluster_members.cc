#include "core/control/lifecycle/cluster_members.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/control/reconfigure/member_edits.h"
#include "core/control/reconfigure/scaled_readers.h"

namespace sixfold::control {
namespace {

constexpr size_t kMaxEndpointNameBytes = 63;
// The identifiers of the RDS API contain no underscores, so they cannot collide with these names.
constexpr char kDefaultEndpoints[] =
    R"([{"name": "cluster_writer", "type": "cluster"},
        {"name": "cluster_reader", "type": "reader"}])";

YAML::Node PatchAsYaml(const ClusterPatch& value) {
  if (!value.is_structured())
    return YAML::Node(value.is_string() ? value.get<std::string>() : FormatJson(value));
  YAML::Node node(value.is_array() ? YAML::NodeType::Sequence : YAML::NodeType::Map);
  node.SetStyle(YAML::EmitterStyle::Flow);
  for (const auto& [key, member] : value.items()) {
    if (value.is_array())
      node.push_back(PatchAsYaml(member));
    else if (!member.is_null())
      node[key] = PatchAsYaml(member);
  }
  return node;
}

std::string InheritedEndpointName(const std::string& name, const ClusterConfig& source,
                                  const std::string& id) {
  if (name != source.id && !name.starts_with(source.id + "-")) return name;
  const std::string renamed = id + name.substr(source.id.size());
  return renamed.size() > kMaxEndpointNameBytes || source.FindEndpoint(renamed) ? name : renamed;
}

ClusterPatch AllowListPatch(const std::vector<NetworkRange>& ranges) {
  ClusterPatch list = ClusterPatch::array();
  for (const NetworkRange& range : ranges) list.push_back(range.ToString());
  return list;
}

Status CheckListOfMappings(std::string_view key, const ClusterPatch& list) {
  const auto is_mapping = [](const ClusterPatch& entry) { return entry.is_object(); };
  if (list.is_array() && std::all_of(list.begin(), list.end(), is_mapping)) return OkStatus();
  return InvalidArgument("{}: expected a list of mappings", key);
}

}  // namespace

void MergeYamlKey(YAML::Node mapping, const std::string& key, const ClusterPatch& value) {
  if (value.is_object() && std::as_const(mapping)[key] && mapping[key].IsMap()) {
    for (const auto& [name, member] : value.items()) MergeYamlKey(mapping[key], name, member);
    if (mapping[key].size() == 0) mapping[key].SetStyle(YAML::EmitterStyle::Flow);
    return;
  }
  // The key is removed first, because its value may be an alias that other keys share.
  mapping.remove(key);
  if (!value.is_null()) mapping[key] = PatchAsYaml(value);
}

void AppendYamlEntry(YAML::Node list, YAML::Node entry) {
  entry.SetStyle(YAML::EmitterStyle::Flow);
  list.push_back(entry);
}

bool ClusterMembers::IsMemberKey(const std::string& key) {
  return key == "instances" || key == "endpoints" || key == "port" || key == "allow";
}

StatusOr<ClusterMembers> ClusterMembers::Of(const std::string& id, const YAML::Node& node,
                                            const ClusterConfig& source,
                                            const ClusterOverrides& overrides) {
  const ClusterPatch patch = ParseJsonText<ClusterPatch>(overrides.config);
  const bool same_instances = overrides.inherit_all && !patch.contains("instances");
  ClusterMembers members(source);
  members.request_ = {.multi_host = source.is_multi_host(),
                      .port = patch.value("port", uint16_t{0})};
  if (overrides.inherit_all && !patch.contains("endpoints"))
    members.InheritEndpoints(id, node, same_instances);
  else
    RETURN_IF_ERROR(members.AddEndpoints(
        patch.value("endpoints", ParseJsonText<ClusterPatch>(kDefaultEndpoints))));
  if (same_instances) members.InheritInstances(node);
  RETURN_IF_ERROR(members.AddInstances(patch.value("instances", ClusterPatch::array())));
  if (members.instances_.empty() && !overrides.has_data)
    members.instances_.push_back(
        PatchAsYaml({{"id", kBootstrapInstance}, {"az", source.azs.front().name}}));
  if (patch.contains("allow"))
    for (const YAML::Node& entry : members.endpoints_) MergeYamlKey(entry, "allow", patch["allow"]);
  return members;
}

void ClusterMembers::InheritInstances(const YAML::Node& node) {
  for (const YAML::Node& instance : node["instances"])
    if (!IsScaledReader(source_, instance["id"].Scalar()))
      instances_.push_back(YAML::Clone(instance));
}

void ClusterMembers::InheritEndpoints(const std::string& id, const YAML::Node& node,
                                      bool same_instances) {
  for (const YAML::Node& inherited : node["endpoints"]) {
    const EndpointConfig& endpoint = *source_.FindEndpoint(inherited["name"].Scalar());
    const bool selects = endpoint.type == EndpointType::kCustom || !endpoint.instance.empty();
    if (selects && !same_instances) continue;
    YAML::Node entry;
    entry["name"] = InheritedEndpointName(endpoint.name, source_, id);
    for (const auto& member : inherited) {
      const std::string& key = member.first.Scalar();
      if (key != "name" && key != "listen" && (same_instances || key != "weights"))
        entry[key] = YAML::Clone(member.second);
    }
    AddEndpoint(entry, endpoint.listen.unix_path.empty() ? endpoint.listen.host : "127.0.0.1");
  }
}

Status ClusterMembers::AddInstances(const ClusterPatch& list) {
  RETURN_IF_ERROR(CheckListOfMappings("instances", list));
  for (ClusterPatch instance : list) {
    const ClusterPatch id = instance["id"], with_endpoint = instance["endpoint"];
    if (!id.is_string() || id == kBootstrapInstance)
      return InvalidArgument("instances: each needs an id, and {} is reserved", kBootstrapInstance);
    if (!with_endpoint.is_null() && !with_endpoint.is_boolean())
      return InvalidArgument("instances: endpoint: expected true or false");
    instance.erase("endpoint");
    if (instance["az"].is_null())
      instance["az"] = source_.azs[instances_.size() % source_.azs.size()].name;
    instances_.push_back(PatchAsYaml(instance));
    if (with_endpoint != true) continue;
    YAML::Node entry =
        PatchAsYaml({{"name", InstanceEndpointName(id)}, {"type", "instance"}, {"instance", id}});
    const auto writer = std::ranges::find_if(endpoints_, [](const YAML::Node& endpoint) {
      return endpoint["type"].as<std::string>("") == "cluster";
    });
    if (writer != endpoints_.end() && std::as_const(*writer)["allow"])
      entry["allow"] = YAML::Clone((*writer)["allow"]);
    AddEndpoint(entry);
  }
  return OkStatus();
}

Status ClusterMembers::AddEndpoints(const ClusterPatch& list) {
  RETURN_IF_ERROR(CheckListOfMappings("endpoints", list));
  bool has_writer = false;
  const EndpointConfig* const source_writer = WriterEndpointOf(source_);
  for (ClusterPatch endpoint : list) {
    // A copy of the data must not be reachable from more machines than its source is.
    if (!endpoint.contains("allow") && source_writer != nullptr && source_writer->allow)
      endpoint["allow"] = AllowListPatch(*source_writer->allow);
    if (endpoint.contains("listen"))
      return InvalidArgument("endpoints: omit listen; a new cluster's addresses are assigned");
    has_writer |= endpoint.contains("type") && endpoint["type"] == "cluster";
    AddEndpoint(PatchAsYaml(endpoint));
  }
  return has_writer ? OkStatus() : InvalidArgument("endpoints: expected one of type cluster");
}

void ClusterMembers::AddEndpoint(const YAML::Node& entry, const std::string& host) {
  const EndpointConfig* const writer = WriterEndpointOf(source_);
  endpoints_.push_back(entry);
  request_.hosts.push_back(host.empty() && writer != nullptr ? writer->listen.host : host);
}

void ClusterMembers::WriteTo(YAML::Node definition, const AssignedAddresses& addresses) {
  YAML::Node instances(YAML::NodeType::Sequence), endpoints(YAML::NodeType::Sequence);
  if (instances_.empty()) instances.SetStyle(YAML::EmitterStyle::Flow);
  for (const YAML::Node& entry : instances_) {
    if (addresses.first_port != 0)
      MergeYamlKey(entry, "port", addresses.first_port + kInstancePortOffset + instances.size());
    AppendYamlEntry(instances, entry);
  }
  for (const YAML::Node& entry : endpoints_) {
    MergeYamlKey(entry, "listen", addresses.endpoints.at(endpoints.size()));
    AppendYamlEntry(endpoints, entry);
  }
  definition["instances"] = instances;
  definition["endpoints"] = endpoints;
}

}  // namespace sixfold::control
