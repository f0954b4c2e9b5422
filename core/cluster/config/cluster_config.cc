#include "core/cluster/config/cluster_config.h"

#include <unistd.h>

#include <algorithm>

#include "core/base/check.h"
#include "core/base/versions/version_differences.h"
#include "core/cluster/config/host_list.h"
#include "core/cluster/config/size_class.h"

namespace sixfold {

namespace {

/// Returns "host:port", with an IPv6 address enclosed in brackets.
std::string HostAndPort(const std::string& host, uint16_t port) {
  return !host.contains(':') ? fmt::format("{}:{}", host, port)
                             : fmt::format("[{}]:{}", host, port);
}

/// Returns the address for a TLS connection that accepts only the certificate of `host`.
std::string TlsPeerAddress(const HostConfig& host, uint16_t port) {
  return fmt::format("tls:{}@{}", host.name, HostAndPort(host.address, port));
}

}  // namespace

std::string HostAddress(const HostConfig& host) { return HostAndPort(host.address, host.port); }

std::string_view ToString(EndpointType type) {
  switch (type) {
    case EndpointType::kCluster:
      return "cluster";
    case EndpointType::kReader:
      return "reader";
    case EndpointType::kCustom:
      return "custom";
    case EndpointType::kInstance:
      return "instance";
  }
  return "unknown";
}

std::string_view ToString(EndpointRole role) {
  return role == EndpointRole::kReader ? "reader" : "any";
}

std::string_view ToString(Balancing balancing) {
  switch (balancing) {
    case Balancing::kLeastConnections:
      return "least_connections";
    case Balancing::kRoundRobin:
      return "round_robin";
    case Balancing::kWeighted:
      return "weighted";
  }
  return "unknown";
}

std::string_view ToString(StorageAccess access) {
  return access == StorageAccess::kRemote ? "remote" : "auto";
}

std::string_view ToString(EngineMode mode) {
  return mode == EngineMode::kMultimaster ? "multimaster" : "provisioned";
}

std::string_view ToString(ScalingMetric metric) {
  return metric == ScalingMetric::kCpu ? "cpu" : "connections";
}

std::string_view ToString(UpgradePolicy policy) {
  switch (policy) {
    case UpgradePolicy::kImmediate:
      return "immediate";
    case UpgradePolicy::kMaintenanceWindow:
      return "maintenance_window";
    case UpgradePolicy::kManual:
      return "manual";
  }
  return "";
}

bool ListenAddress::IsLoopback() const {
  return host == "localhost" || host == "::1" ||
         (host.starts_with("127.") && NetworkRange::Parse(host));
}

std::string ListenAddress::ToString() const {
  if (!unix_path.empty()) return "unix:" + unix_path;
  return HostAndPort(host, port);
}

const AzConfig* ClusterConfig::FindAz(std::string_view name) const {
  for (const AzConfig& az : azs)
    if (az.name == name) return &az;
  return nullptr;
}

const InstanceConfig* ClusterConfig::FindInstance(std::string_view instance_id) const {
  for (const InstanceConfig& instance : instances)
    if (instance.id == instance_id) return &instance;
  return nullptr;
}

const HostConfig* ClusterConfig::FindHost(std::string_view name) const {
  for (const HostConfig& host : hosts)
    if (host.name == name) return &host;
  return nullptr;
}

const EndpointConfig* ClusterConfig::FindEndpoint(std::string_view name) const {
  for (const EndpointConfig& endpoint : endpoints)
    if (endpoint.name == name) return &endpoint;
  return nullptr;
}

std::vector<StorageNodeConfig> ClusterConfig::StorageNodes() const {
  std::vector<StorageNodeConfig> nodes;
  for (const AzConfig& az : azs) {
    nodes.push_back(az.FirstNode());
    nodes.insert(nodes.end(), az.nodes.begin(), az.nodes.end());
  }
  return nodes;
}

std::optional<StorageNodeConfig> ClusterConfig::FindStorageNode(std::string_view name) const {
  for (const StorageNodeConfig& node : StorageNodes())
    if (node.name == name) return node;
  return std::nullopt;
}

bool ClusterConfig::HasAdditionalNodes() const {
  return std::ranges::any_of(azs, [](const AzConfig& az) { return !az.nodes.empty(); });
}

bool ClusterConfig::ReadsRemotely(const InstanceConfig& instance) const {
  return instance.storage_access == StorageAccess::kRemote ||
         !std::ranges::contains(azs, HostOf(instance), &AzConfig::host);
}

std::string ClusterConfig::MasterAuthPluginIn(EngineVersion version) const {
  if (!master_auth_plugin.empty()) return master_auth_plugin;
  return std::string(ValueIn(version, "master_auth_plugin"));
}

bool ClusterConfig::AcceptsWrites(const InstanceConfig& instance) const {
  if (engine_mode != EngineMode::kMultimaster) return false;
  if (std::ranges::any_of(instances, &InstanceConfig::writer)) return instance.writer;
  if (auto_scaling && instance.id.starts_with("scaled-")) return false;
  const auto found = std::ranges::find(instances, instance.id, &InstanceConfig::id);
  return found != instances.end() && static_cast<size_t>(found - instances.begin()) < kMaxWriters;
}

std::vector<std::string> ClusterConfig::HostNames() const {
  std::vector<std::string> names;
  for (const HostConfig& host : hosts) names.push_back(host.name);
  return names;
}

Status ClusterConfig::SelectHost(const std::string& name) {
  if (hosts.empty()) {
    if (name.empty()) return OkStatus();
    return InvalidArgument("--host {}: cluster {} is a single-host cluster; omit --host", name, id);
  }
  std::string wanted = name;
  if (wanted.empty()) {
    char own[256] = {};
    ::gethostname(own, sizeof(own) - 1);
    wanted = own;
  }
  if (FindHost(wanted) == nullptr)
    return InvalidArgument(
        "{}: cluster {} has no such host; its hosts are {}. Use --host to select one",
        name.empty() ? "host name " + wanted : "--host " + name, id, fmt::join(HostNames(), ", "));
  this_host = wanted;
  return OkStatus();
}

std::string ClusterConfig::HostOf(const InstanceConfig& instance) const {
  if (!instance.host.empty()) return instance.host;
  const AzConfig* az = FindAz(instance.az);
  CHECK(az != nullptr);
  return az->host;
}

ClusterSettings ClusterConfig::SettingsOf(const InstanceConfig& instance) const {
  ClusterSettings own = settings;
  if (const SizeClass* const size = FindSizeClass(instance.size_class); size != nullptr) {
    own.workers = size->workers;
    own.memory_bytes = size->memory_bytes;
    own.max_connections = size->max_connections;
  }
  return own;
}

std::optional<ServerlessConfig> ClusterConfig::CapacityRangeOf(
    const InstanceConfig& instance) const {
  if (instance.size_class == kServerlessClass) return serverless.value_or(ServerlessConfig());
  return instance.size_class.empty() ? serverless : std::nullopt;
}

std::string ClusterConfig::StorageAddress(const AzConfig& az) const {
  return StorageAddress(az.FirstNode());
}

std::string ClusterConfig::StorageTlsAddress(const AzConfig& az) const {
  return StorageTlsAddress(az.FirstNode());
}

std::string ClusterConfig::StorageAddress(const StorageNodeConfig& node) const {
  if (IsLocal(node)) return "unix:" + StorageSocket(node.name);
  return TlsPeerAddress(*FindHost(node.host), node.port);
}

std::string ClusterConfig::StorageTlsAddress(const StorageNodeConfig& node) const {
  if (hosts.empty()) return "";
  return "tls:" + HostAndPort(FindHost(node.host)->address, node.port);
}

std::string ClusterConfig::ReadServerAddress(const StorageNodeConfig& node) const {
  if (IsLocal(node)) return "unix:" + ReadServerSocket(node.name);
  return TlsPeerAddress(*FindHost(node.host), node.read_port);
}

std::string ClusterConfig::ReadServerTlsAddress(const StorageNodeConfig& node) const {
  if (hosts.empty()) return "";
  return "tls:" + HostAndPort(FindHost(node.host)->address, node.read_port);
}

std::string ClusterConfig::RelayAddress(const InstanceConfig& instance) const {
  return HostAndPort(FindHost(HostOf(instance))->address, instance.port);
}

std::string ClusterConfig::StorageSocket(std::string_view az) const {
  return fmt::format("{}/storage-{}.sock", RunDir(), az);
}
std::string ClusterConfig::StorageControlSocket(std::string_view az) const {
  return fmt::format("{}/storage-{}.control.sock", RunDir(), az);
}
std::string ClusterConfig::ReadServerSocket(std::string_view node) const {
  return fmt::format("{}/read-{}.sock", RunDir(), node);
}
std::string ClusterConfig::HandoffSocket(std::string_view instance) const {
  return fmt::format("{}/{}.handoff.sock", RunDir(), instance);
}
std::string ClusterConfig::MysqlSocket(std::string_view instance) const {
  return fmt::format("{}/{}.mysql.sock", RunDir(), instance);
}
std::string ClusterConfig::ForwardingSocket(std::string_view instance) const {
  return fmt::format("{}/{}.forward.sock", RunDir(), instance);
}
std::string ClusterConfig::ControlSocket(std::string_view instance) const {
  return fmt::format("{}/{}.control.sock", RunDir(), instance);
}
std::string ClusterConfig::StatusPage(std::string_view instance) const {
  return fmt::format("{}/{}.status", RunDir(), instance);
}
std::string ClusterConfig::LogFile(std::string_view program, std::string_view name) const {
  return name.empty() ? fmt::format("{}/{}.log", LogDir(), program)
                      : fmt::format("{}/{}-{}.log", LogDir(), program, name);
}
std::string ClusterConfig::CopyDir(const AzConfig& az, uint32_t n) const {
  return fmt::format("{}/sixfold-{}/copy-{}", az.mounts[n % az.mounts.size()], storage_id(), n);
}

StatusOr<std::unique_ptr<TlsIdentity>> LoadTlsIdentity(const ClusterConfig& cluster) {
  if (!cluster.is_multi_host()) return std::unique_ptr<TlsIdentity>();
  ASSIGN_OR_RETURN(auto identity, TlsIdentity::Load(cluster.tls, cluster.HostNames()));
  RETURN_IF_ERROR(identity->CheckOwnCertificate(cluster.this_host));
  TrustedHosts::Attach(FollowTrustedHosts(cluster), identity->context().get());
  return identity;
}

StatusOr<ClusterConfig> Config::Cluster(std::string_view id) const {
  if (id.empty() && clusters.size() == 1) return clusters.front();
  std::string known;
  for (const ClusterConfig& cluster : clusters) {
    if (cluster.id == id) return cluster;
    known += (known.empty() ? "" : ", ") + cluster.id;
  }
  if (id.empty())
    return InvalidArgument("{} defines several clusters ({}); use --cluster to select one", path,
                           known);
  return NotFound("{}: no cluster \"{}\"; the file defines: {}", path, id, known);
}

}  // namespace sixfold
