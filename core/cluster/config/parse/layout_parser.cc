#include "core/cluster/config/parse/layout_parser.h"

#include <algorithm>
#include <map>

#include "core/cluster/config/services/managed_etcd.h"

namespace sixfold {
namespace {

// The default ports, relative to the first port. Each further AZ or instance gets the next port.
constexpr size_t kStoragePortOffset = 1;
constexpr size_t kRelayPortOffset = 11;
constexpr size_t kReadPortOffset = 27;
/// Each additional node of a host takes two ports from here on.
constexpr size_t kNodePortOffset = 50;
constexpr size_t kMaxAdditionalNodesPerAz = 63;
constexpr char kNeedsHosts[] =
    "allowed only in a multi-host cluster; remove it, or add a hosts list";

/// Parses an optional key whose value is the name of one of two enumerators.
template <typename Enum>
StatusOr<Enum> ParseEitherOr(const YamlReader& yaml, const YamlReader::Location& location,
                             Enum default_value, Enum other) {
  if (!location.node.IsDefined()) return default_value;
  for (const Enum value : {default_value, other})
    if (location.node.IsScalar() && location.node.Scalar() == ToString(value)) return value;
  return yaml.Expected(location, fmt::format("{} or {}", ToString(default_value), ToString(other)));
}

YamlReader::Location ListEntry(const YamlReader::Location& parent, const char* list, size_t index) {
  return {parent.node[list][index], fmt::format("{}.{}[{}]", parent.path, list, index)};
}

/// Makes the first instances writers, except those for which `declines` is true and the readers of
/// auto scaling. Returns false if there is none.
bool ChooseDefaultWriters(const std::vector<bool>& declines, ClusterConfig* cluster) {
  size_t chosen = 0;
  for (size_t i = 0; i < declines.size() && chosen < kMaxWriters; ++i) {
    InstanceConfig& instance = cluster->instances[i];
    instance.writer = !declines[i] && !instance.id.starts_with("scaled-");
    chosen += instance.writer;
  }
  return chosen != 0;
}

}  // namespace

Status LayoutParser::ParseStorage(const Location& location, std::vector<std::string>* warnings) {
  if (const Location full = yaml_.Key(location, "full_copies"); full.node.IsDefined()) {
    const std::string text = full.node.IsScalar() ? full.node.Scalar() : "";
    if (text != "3" && text != "6") return yaml_.Expected(full, "6, or 3 for log-only copies");
    cluster_.full_copies = text == "3" ? 3 : 6;
  }
  ASSIGN_OR_RETURN(const auto entries, yaml_.List(location, "azs", "a list of three AZs"));
  if (entries.size() != 3)
    return yaml_.Error(yaml_.Key(location, "azs"),
                       "expected exactly 3 AZs (six copies, two in each), found {}",
                       entries.size());
  for (const Location& entry : entries) {
    RETURN_IF_ERROR(ParseAz(entry));
    const AzConfig& az = cluster_.azs.back();
    if (az.mounts.size() == 1)
      warnings->push_back(fmt::format(
          "{}:{}: {}: AZ {} has only one mount, so both of its copies are stored in {} and "
          "one disk failure loses both; add a second mount on another disk",
          yaml_.file(), entry.node.Mark().line + 1, entry.path, az.name, az.mounts[0]));
  }
  return CheckHostAzs(location);
}

Status LayoutParser::ParseAz(const Location& location) {
  RETURN_IF_ERROR(
      yaml_.CheckMap(location, {"name", "mounts", "host", "port", "read_port", "nodes"}));
  ASSIGN_OR_RETURN(const StorageNodeConfig first, ParseNode(location, "AZ"));
  AzConfig az{.name = first.name, .mounts = first.mounts, .host = first.host};
  const size_t index = cluster_.azs.size();
  ASSIGN_OR_RETURN(az.port, ParsePort(yaml_.Key(location, "port"), kStoragePortOffset + index));
  ASSIGN_OR_RETURN(az.read_port,
                   ParsePort(yaml_.Key(location, "read_port"), kReadPortOffset + index));
  return ParseAdditionalNodes(location, &cluster_.azs.emplace_back(std::move(az)));
}

Status LayoutParser::ParseAdditionalNodes(const Location& location, AzConfig* az) {
  if (!yaml_.Key(location, "nodes").node.IsDefined()) return OkStatus();
  ASSIGN_OR_RETURN(const auto entries, yaml_.List(location, "nodes", "a list of storage nodes"));
  if (entries.size() > kMaxAdditionalNodesPerAz)
    return yaml_.Error(yaml_.Key(location, "nodes"), "expected at most {} nodes, found {}",
                       kMaxAdditionalNodesPerAz, entries.size());
  for (const Location& entry : entries) {
    RETURN_IF_ERROR(yaml_.CheckMap(entry, {"name", "mounts", "host", "port", "read_port"}));
    ASSIGN_OR_RETURN(StorageNodeConfig node, ParseNode(entry, "storage node"));
    node.az = az->name;
    size_t offset = kNodePortOffset;
    for (const AzConfig& other : cluster_.azs)
      offset += 2 * std::ranges::count(other.nodes, node.host, &StorageNodeConfig::host);
    ASSIGN_OR_RETURN(node.port, ParsePort(yaml_.Key(entry, "port"), offset));
    ASSIGN_OR_RETURN(node.read_port, ParsePort(yaml_.Key(entry, "read_port"), offset + 1));
    az->nodes.push_back(std::move(node));
  }
  return OkStatus();
}

StatusOr<StorageNodeConfig> LayoutParser::ParseNode(const Location& location,
                                                    std::string_view kind) const {
  StorageNodeConfig node;
  ASSIGN_OR_RETURN(node.name, yaml_.Id(location, "name", fmt::format("the {}'s name", kind)));
  if (cluster_.FindStorageNode(node.name))
    return yaml_.Expected(yaml_.Key(location, "name"), fmt::format("a unique {} name", kind));
  ASSIGN_OR_RETURN(node.host, ParseHost(location, /*required=*/true));
  ASSIGN_OR_RETURN(node.mounts, ParseMounts(location, node.host));
  return node;
}

StatusOr<std::vector<std::string>> LayoutParser::ParseMounts(const Location& location,
                                                             const std::string& host) const {
  ASSIGN_OR_RETURN(const auto entries, yaml_.List(location, "mounts", "a list of directories"));
  if (entries.empty())
    return yaml_.Error(yaml_.Key(location, "mounts"), "expected at least one directory");
  const std::vector<StorageNodeConfig> others = cluster_.StorageNodes();
  std::vector<std::string> mounts;
  for (const Location& entry : entries) {
    if (!entry.node.IsScalar() || entry.node.Scalar().empty())
      return yaml_.Expected(entry, "a directory");
    const std::string mount = yaml_.AbsolutePath(entry.node.Scalar());
    bool taken = std::ranges::contains(mounts, mount);
    for (const StorageNodeConfig& other : others)
      taken |= other.host == host && std::ranges::contains(other.mounts, mount);
    if (taken) return yaml_.Expected(entry, "a directory that is not already used as a mount");
    mounts.push_back(mount);
  }
  return mounts;
}

StatusOr<std::string> LayoutParser::ParseHost(const Location& location, bool required) const {
  constexpr std::string_view kWhat = "the name of a host listed under hosts";
  const Location key = yaml_.Key(location, "host");
  if (!key.node.IsDefined() && !(required && cluster_.is_multi_host())) return std::string();
  if (!cluster_.is_multi_host()) return yaml_.Error(key, kNeedsHosts);
  ASSIGN_OR_RETURN(std::string host, yaml_.Text(location, "host", kWhat));
  if (cluster_.FindHost(host) == nullptr) return yaml_.Expected(key, kWhat);
  return host;
}

StatusOr<uint16_t> LayoutParser::ParsePort(const Location& port, size_t default_offset) const {
  if (!port.node.IsDefined())
    return static_cast<uint16_t>(cluster_.is_multi_host() ? first_port_ + default_offset : 0);
  if (!cluster_.is_multi_host()) return yaml_.Error(port, kNeedsHosts);
  ASSIGN_OR_RETURN(const uint64_t value, yaml_.Number(port, 1, 65'535));
  return static_cast<uint16_t>(value);
}

Status LayoutParser::CheckHostAzs(const Location& location) const {
  for (size_t i = 0; i < cluster_.hosts.size(); ++i) {
    const std::string& az = cluster_.hosts[i].az;
    if (!az.empty() && cluster_.FindAz(az) == nullptr)
      return yaml_.Expected(yaml_.Key(ListEntry(location, "hosts", i), "az"),
                            "the name of an AZ of this cluster");
  }
  return OkStatus();
}

Status LayoutParser::ParseInstanceLayout(const Location& location) {
  ASSIGN_OR_RETURN(cluster_.engine_mode,
                   ParseEitherOr(yaml_, yaml_.Key(location, "engine_mode"),
                                 EngineMode::kProvisioned, EngineMode::kMultimaster));
  for (size_t i = 0; i < cluster_.instances.size(); ++i)
    RETURN_IF_ERROR(ParseInstance(ListEntry(location, "instances", i), i));
  const size_t writers = std::ranges::count_if(cluster_.instances, &InstanceConfig::writer);
  if (writers > kMaxWriters)
    return yaml_.Error(yaml_.Key(location, "instances"), "expected at most {} writers, found {}",
                       kMaxWriters, writers);
  if (writers != 0 || cluster_.engine_mode != EngineMode::kMultimaster) return OkStatus();
  std::vector<bool> declines;
  for (size_t i = 0; i < cluster_.instances.size(); ++i)
    declines.push_back(yaml_.Key(ListEntry(location, "instances", i), "writer").node.IsDefined());
  if (!std::ranges::contains(declines, true) || ChooseDefaultWriters(declines, &cluster_))
    return OkStatus();
  return yaml_.Error(yaml_.Key(location, "instances"),
                     "expected at least one writer, but every instance has `writer: false`");
}

Status LayoutParser::ParseInstance(const Location& location, size_t index) {
  InstanceConfig& instance = cluster_.instances[index];
  ASSIGN_OR_RETURN(instance.host, ParseHost(location, /*required=*/false));
  ASSIGN_OR_RETURN(instance.port, ParsePort(yaml_.Key(location, "port"), kRelayPortOffset + index));
  ASSIGN_OR_RETURN(instance.storage_access,
                   ParseEitherOr(yaml_, yaml_.Key(location, "storage_access"), StorageAccess::kAuto,
                                 StorageAccess::kRemote));
  const Location writer = yaml_.Key(location, "writer");
  if (!writer.node.IsDefined()) return OkStatus();
  ASSIGN_OR_RETURN(instance.writer, yaml_.Bool(writer));
  if (instance.writer && cluster_.engine_mode != EngineMode::kMultimaster)
    return yaml_.Error(writer,
                       "allowed only with `engine_mode: multimaster`; otherwise use `tier` to "
                       "choose the writer");
  return OkStatus();
}

Status LayoutParser::CheckPorts(const Location& location) const {
  if (!cluster_.is_multi_host()) return OkStatus();
  std::map<std::pair<std::string, uint16_t>, std::string> taken;
  const auto take = [&](const Location& entry, const std::string& host, uint16_t port,
                        const std::string& owner) -> Status {
    const auto [known, is_new] = taken.try_emplace({host, port}, owner);
    if (is_new) return OkStatus();
    return yaml_.Error(entry, "port {} is already used by {} on host {}; choose another port", port,
                       known->second, host);
  };
  const auto take_node = [&](const Location& entry, const StorageNodeConfig& node) -> Status {
    RETURN_IF_ERROR(take(entry, node.host, node.port, node.name));
    return take(entry, node.host, node.read_port, "the read server of " + node.name);
  };
  for (size_t i = 0; const HostConfig& host : cluster_.hosts) {
    const Location entry = ListEntry(location, "hosts", i++);
    RETURN_IF_ERROR(take(entry, host.name, host.port, "sixfoldd"));
    if (!RunsEtcdMember(cluster_, host.name)) continue;
    for (const uint16_t offset : {kEtcdClientPortOffset, kEtcdPeerPortOffset})
      RETURN_IF_ERROR(take(entry, host.name, host.port + offset, "etcd"));
  }
  for (size_t i = 0; const AzConfig& az : cluster_.azs) {
    const Location entry = ListEntry(location, "azs", i++);
    RETURN_IF_ERROR(take_node(entry, az.FirstNode()));
    for (size_t n = 0; const StorageNodeConfig& node : az.nodes)
      RETURN_IF_ERROR(take_node(ListEntry(entry, "nodes", n++), node));
  }
  for (size_t i = 0; const InstanceConfig& instance : cluster_.instances)
    RETURN_IF_ERROR(take(ListEntry(location, "instances", i++), cluster_.HostOf(instance),
                         instance.port, instance.id));
  return OkStatus();
}

}  // namespace sixfold
