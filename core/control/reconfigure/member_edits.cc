#include "core/control/reconfigure/member_edits.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "core/control/reconfigure/scaled_readers.h"

namespace sixfold::control {
namespace {

constexpr size_t kMaxEntryNameBytes = 63;

/// Returns the value of a key, or an empty string.
std::string EditValueOf(const ConfigEdit::Values& values, std::string_view key) {
  const auto found = std::ranges::find(values, key, &ConfigEdit::Values::value_type::first);
  return found == values.end() ? "" : found->second;
}

/// Returns a list in YAML syntax. The items must not need escaping.
std::string QuotedItems(const std::vector<std::string>& items) {
  return items.empty() ? "[]" : fmt::format("[\"{}\"]", fmt::join(items, "\", \""));
}

std::string AllowListText(const std::vector<NetworkRange>& ranges) {
  std::vector<std::string> texts;
  for (const NetworkRange& range : ranges) texts.push_back(range.ToString());
  return QuotedItems(texts);
}

/// Returns the keys of an endpoint that change if instances are removed.
ConfigEdit::Values WithoutReferences(EndpointConfig endpoint, const std::vector<std::string>& ids) {
  const auto leaves = [&ids](const std::string& id) { return std::ranges::count(ids, id) != 0; };
  ConfigEdit::Values values;
  if (std::erase_if(endpoint.members, leaves) != 0) {
    const bool any_left = !endpoint.members.empty();
    values.emplace_back("members", any_left ? QuotedItems(endpoint.members) : "");
    if (!any_left) values.emplace_back("exclude", "[]");
  }
  if (std::erase_if(endpoint.exclude, leaves) != 0)
    values.emplace_back("exclude", QuotedItems(endpoint.exclude));
  if (std::erase_if(endpoint.weights, [&](const auto& entry) { return leaves(entry.first); })) {
    std::vector<std::string> weights;
    for (const auto& [instance, weight] : endpoint.weights)
      weights.push_back(fmt::format("\"{}\": {}", instance, weight));
    values.emplace_back("weights", fmt::format("{{{}}}", fmt::join(weights, ", ")));
  }
  return values;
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

StatusOr<ConfigEdit> AddEndpointEdit(const ClusterConfig& cluster, const std::string& name,
                                     ConfigEdit::Values values, const NewAddress& new_address) {
  if (EditValueOf(values, "listen").empty()) {
    // A repeated request keeps the address that the first one was given.
    const EndpointConfig* const existing = cluster.FindEndpoint(name);
    ASSIGN_OR_RETURN(const std::string address,
                     existing != nullptr ? existing->listen.ToString() : new_address(cluster));
    values.emplace_back("listen", fmt::format("\"{}\"", address));
    const EndpointConfig* const writer = WriterEndpointOf(cluster);
    if (writer != nullptr && writer->allow && EditValueOf(values, "allow").empty())
      values.emplace_back("allow", AllowListText(*writer->allow));
  }
  return ConfigEdit{ConfigEdit::Action::kAdd, cluster.id, "endpoints", name, std::move(values)};
}

std::string AzOfHost(const ClusterConfig& cluster, const std::string& host) {
  const HostConfig* const entry = cluster.FindHost(host);
  if (entry == nullptr) return "";
  for (const StorageNodeConfig& node : cluster.StorageNodes())
    if (node.host == host && entry->az.empty()) return node.az;
  return entry->az;
}

StatusOr<ConfigEdits> AddInstanceEdits(const ClusterConfig& cluster, const std::string& id,
                                       ConfigEdit::Values values, const NewAddress& new_address) {
  const std::string with_endpoint = EditValueOf(values, "endpoint");
  if (!with_endpoint.empty() && with_endpoint != "true" && with_endpoint != "false")
    return InvalidArgument("instance {}: endpoint: expected true or false", id);
  std::erase_if(values, [](const auto& value) { return value.first == "endpoint"; });
  if (EditValueOf(values, "az").empty()) {
    const InstanceConfig* const existing = cluster.FindInstance(id);
    std::string host = EditValueOf(values, "host");
    std::erase(host, '"');
    const std::string az = existing != nullptr ? existing->az : AzOfHost(cluster, host);
    values.emplace_back("az", az.empty() ? NextReader(cluster, {}).az : az);
  }
  ConfigEdits edits{{ConfigEdit::Action::kAdd, cluster.id, "instances", id, std::move(values)}};
  if (with_endpoint != "true") return edits;
  ASSIGN_OR_RETURN(edits.emplace_back(),
                   AddEndpointEdit(cluster, InstanceEndpointName(id),
                                   {{"type", "instance"}, {"instance", id}}, new_address));
  return edits;
}

ConfigEdits RemoveInstanceEdits(const ClusterConfig& cluster, const std::string& id) {
  return RemoveInstancesEdits(cluster, {id});
}

ConfigEdits RemoveInstancesEdits(const ClusterConfig& cluster,
                                 const std::vector<std::string>& ids) {
  using Action = ConfigEdit::Action;
  ConfigEdits edits;
  for (const std::string& id : ids)
    edits.push_back({Action::kRemove, cluster.id, "instances", id, {}});
  for (const EndpointConfig& endpoint : cluster.endpoints) {
    if (endpoint.type == EndpointType::kInstance &&
        std::ranges::count(ids, endpoint.instance) != 0) {
      edits.push_back({Action::kRemove, cluster.id, "endpoints", endpoint.name, {}});
    } else if (auto values = WithoutReferences(endpoint, ids); !values.empty()) {
      edits.push_back({Action::kChange, cluster.id, "endpoints", endpoint.name, std::move(values)});
    }
  }
  return edits;
}

}  // namespace sixfold::control
