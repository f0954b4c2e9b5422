// Parses and validates the configuration file (see cluster_config.h). Every error names the file,
// the line and the key.
#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/numbers.h>
#include <fmt/ranges.h>
#include <yaml-cpp/yaml.h>

#include <charconv>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "core/base/random.h"
#include "core/base/versions/engine_version.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/config/endpoints/endpoint_addresses.h"
#include "core/cluster/config/feature_conflicts.h"
#include "core/cluster/config/parse/layout_parser.h"
#include "core/cluster/config/parse/sections.h"
#include "core/cluster/config/parse/yaml_reader.h"
#include "core/cluster/config/password_file.h"

namespace sixfold {
namespace {

constexpr size_t kMaxUnixPath = 107;
// The start of the default ports in a multi-host cluster.
constexpr uint64_t kDefaultFirstPort = 7400;
constexpr uint64_t kMaxFirstPort = 65'435;
constexpr size_t kMaxParameterBytes = 4096;
constexpr size_t kMaxTagBytes = 256;
constexpr size_t kMaxDatabaseNameBytes = 64;
constexpr std::string_view kDatabaseName =
    "a letter followed by at most 63 letters, digits and underscores, and not the name of a system "
    "database";

bool IsDatabaseName(const std::string& name) {
  const auto belongs = [](char c) { return absl::ascii_isalnum(c) || c == '_'; };
  for (const char* reserved : {"mysql", "sys", "information_schema", "performance_schema"})
    if (absl::EqualsIgnoreCase(name, reserved)) return false;
  return name.size() <= kMaxDatabaseNameBytes && absl::ascii_isalpha(name.front()) &&
         std::ranges::all_of(name, belongs);
}

/// Converts a parsed document into a Config, with one method for each section.
class ConfigParser : private YamlReader {
 public:
  ConfigParser(std::string file, std::string base_dir, MissingPassword missing)
      : YamlReader(std::move(file)), base_dir_(std::move(base_dir)), missing_password_(missing) {}

  StatusOr<Config> Parse(const YAML::Node& root);

 private:
  StatusOr<std::vector<std::string>> InstanceIds(const Location& parent, const char* key,
                                                 const ClusterConfig& cluster);
  std::string Absolute(const std::string& path) {
    auto full = (std::filesystem::path(base_dir_) / path).lexically_normal().string();
    while (full.size() > 1 && full.back() == '/') full.pop_back();
    return full;
  }

  StatusOr<RdsApiConfig> RdsApi(const Location& location);
  StatusOr<RegionConfig> Region(const Location& location);
  StatusOr<ClusterConfig> Cluster(const Location& location);
  Status Engine(const Location& location, ClusterConfig* cluster);
  Status Features(const Location& location, ClusterConfig* cluster);
  StatusOr<std::string> OptionalText(const Location& parent, const char* key,
                                     std::string_view what);
  StatusOr<UpgradePolicy> Upgrade(const Location& location, const ClusterConfig& cluster);
  Status LoadBalancerKeys(const Location& location, EndpointConfig* endpoint);
  StatusOr<std::vector<NetworkRange>> AllowList(const Location& parent);
  Status MasterPassword(const Location& location, ClusterConfig* cluster);
  Status MasterAuthPlugin(const Location& location, ClusterConfig* cluster);
  Status Hosts(const Location& location, ClusterConfig* cluster);
  StatusOr<HostConfig> Host(const Location& location, const ClusterConfig& cluster);
  Status Tls(const Location& location, ClusterConfig* cluster);
  Status Etcd(const Location& location, ClusterConfig* cluster);
  StatusOr<TextMap> StringMap(const Location& parent, const char* key, size_t max_bytes);
  StatusOr<TextMap> Parameters(const Location& parent);
  Status Instances(const Location& location, ClusterConfig* cluster);
  StatusOr<InstanceConfig> Instance(const Location& location, const ClusterConfig& cluster);
  Status CheckLastEndpoint(const Location& entry, const ClusterConfig& cluster);
  Status Endpoints(const Location& location, ClusterConfig* cluster);
  StatusOr<EndpointConfig> Endpoint(const Location& location, const ClusterConfig& cluster);
  StatusOr<EndpointType> Type(const Location& parent);
  StatusOr<EndpointRole> Role(const Location& location);
  StatusOr<ListenAddress> Listen(const Location& parent, const char* key = "listen");
  Status InstanceSelection(const Location& location, const ClusterConfig& cluster,
                           EndpointConfig* endpoint);
  Status BalancingRule(const Location& location, const ClusterConfig& cluster,
                       EndpointConfig* endpoint);
  Status ScalingAndMaintenance(const Location& location, ClusterConfig* cluster);

  std::string base_dir_;
  MissingPassword missing_password_;
  uint64_t first_port_ = kDefaultFirstPort;  // The base of the current cluster's default ports.
  std::vector<std::string> warnings_;
};

StatusOr<std::vector<std::string>> ConfigParser::InstanceIds(const Location& parent,
                                                             const char* key,
                                                             const ClusterConfig& cluster) {
  ASSIGN_OR_RETURN(const auto entries, List(parent, key, "a list of instance ids"));
  std::vector<std::string> ids;
  for (const Location& entry : entries) {
    if (!entry.node.IsScalar() || cluster.FindInstance(entry.node.Scalar()) == nullptr)
      return Expected(entry, "the id of an instance of this cluster");
    ids.push_back(entry.node.Scalar());
  }
  return ids;
}

StatusOr<Config> ConfigParser::Parse(const YAML::Node& root) {
  const Location top{root, ""};
  if (!root.IsMap()) return Expected(Location{root, "document"}, "a mapping with the key clusters");
  RETURN_IF_ERROR(CheckMap(top, {"clusters", "rds_api"}));
  ASSIGN_OR_RETURN(const auto entries, List(top, "clusters", "a list of clusters"));
  if (entries.empty()) return Expected(Key(top, "clusters"), "at least one cluster");
  Config config;
  config.path = file();
  for (const Location& entry : entries) {
    ASSIGN_OR_RETURN(ClusterConfig cluster, Cluster(entry));
    for (const ClusterConfig& other : config.clusters) {
      if (other.id == cluster.id) return Expected(Key(entry, "id"), "a unique cluster id");
      if (other.data_dir == cluster.data_dir)
        return Expected(Key(entry, "data_dir"), "a directory that no other cluster uses");
    }
    config.clusters.push_back(std::move(cluster));
  }
  if (const Location api = Key(top, "rds_api"); api.node.IsDefined()) {
    ASSIGN_OR_RETURN(config.rds_api, RdsApi(api));
  }
  config.warnings = std::move(warnings_);
  return config;
}

StatusOr<RdsApiConfig> ConfigParser::RdsApi(const Location& location) {
  RETURN_IF_ERROR(CheckMap(location, {"listen", "credentials", "tls", "region", "account_id"}));
  ASSIGN_OR_RETURN(const ListenAddress listen, Listen(location));
  ASSIGN_OR_RETURN(RdsApiConfig api, ParseRdsApi(*this, location, listen));
  for (std::string* const file : {&api.tls_cert, &api.tls_key})
    if (!file->empty()) *file = Absolute(*file);
  return api;
}

StatusOr<RegionConfig> ConfigParser::Region(const Location& location) {
  if (!location.node.IsDefined()) return RegionConfig();
  RETURN_IF_ERROR(CheckMap(location, {"name", "listen", "tls", "peers"}));
  ASSIGN_OR_RETURN(const ListenAddress listen, Listen(location));
  ASSIGN_OR_RETURN(RegionConfig region, ParseRegion(*this, location, listen));
  for (std::string* const file : {&region.tls.ca, &region.tls.cert, &region.tls.key})
    *file = Absolute(*file);
  return region;
}

StatusOr<ClusterConfig> ConfigParser::Cluster(const Location& location) {
  RETURN_IF_ERROR(CheckMap(
      location, {"id", "master_user", "master_password", "master_password_file",
                 "master_auth_plugin", "data_dir", "log_dir", "metrics", "console", "hosts", "tls",
                 "etcd", "first_port", "azs", "instances", "endpoints", "parameters", "tags",
                 "settings", "backup", "runtime_clusters", "deletion_protection", "database_name",
                 "parameter_group", "annotations", "iam_authentication", "data_api",
                 "local_write_forwarding", "global_write_forwarding", "full_copies", "engine_mode",
                 "engine", "engine_version", "side_effects", "override_persisted", "storage_id",
                 // External services.
                 "aws", "encryption", "cloudwatch", "event_subscriptions", "region",
                 // Changes that sixfoldd makes automatically.
                 "auto_scaling", "maintenance_window", "serverless", "upgrade"}));
  ClusterConfig cluster;
  ASSIGN_OR_RETURN(cluster.id, Id(location, "id", "the cluster's id"));
  if (Key(location, "storage_id").node.IsDefined()) {
    ASSIGN_OR_RETURN(
        cluster.explicit_storage_id,
        Id(location, "storage_id", "the ID in the names of the cluster's directories"));
  }
  ASSIGN_OR_RETURN(cluster.master_user, Text(location, "master_user", "the master user's name"));
  if (cluster.master_user.size() > 32)
    return Expected(Key(location, "master_user"), "a user name of at most 32 characters");
  ASSIGN_OR_RETURN(const std::string data_dir,
                   Text(location, "data_dir", "a directory for sockets, logs and control state"));
  cluster.data_dir = Absolute(data_dir);
  if (Key(location, "log_dir").node.IsDefined()) {
    ASSIGN_OR_RETURN(const std::string log_dir, Text(location, "log_dir", "a directory for logs"));
    cluster.log_dir = Absolute(log_dir);
  }
  if (Key(location, "metrics").node.IsDefined()) {
    ASSIGN_OR_RETURN(cluster.metrics, Listen(location, "metrics"));
  }
  if (Key(location, "console").node.IsDefined()) {
    ASSIGN_OR_RETURN(cluster.console, Listen(location, "console"));
  }
  RETURN_IF_ERROR(MasterPassword(location, &cluster));
  RETURN_IF_ERROR(MasterAuthPlugin(location, &cluster));
  RETURN_IF_ERROR(Engine(location, &cluster));
  RETURN_IF_ERROR(Hosts(location, &cluster));
  const auto absolute = [this](const std::string& path) { return Absolute(path); };
  LayoutParser layout(*this, absolute, first_port_, &cluster);
  RETURN_IF_ERROR(layout.ParseStorage(location, &warnings_));
  RETURN_IF_ERROR(Instances(location, &cluster));
  RETURN_IF_ERROR(layout.ParseInstanceLayout(location));
  RETURN_IF_ERROR(layout.CheckPorts(location));
  RETURN_IF_ERROR(Endpoints(location, &cluster));
  ASSIGN_OR_RETURN(cluster.parameters, Parameters(location));
  ASSIGN_OR_RETURN(cluster.tags, StringMap(location, "tags", kMaxTagBytes));
  RETURN_IF_ERROR(ScalingAndMaintenance(location, &cluster));
  RETURN_IF_ERROR(Features(location, &cluster));
  RETURN_IF_ERROR(ParseBackupSections(*this, location, &cluster));
  RETURN_IF_ERROR(ParseServiceSections(*this, location, &cluster));
  for (std::string* file : {&cluster.encryption.key_file, &cluster.encryption.vault_token_file})
    if (!file->empty()) *file = Absolute(*file);
  if (const Location settings = Key(location, "settings"); settings.node.IsDefined()) {
    RETURN_IF_ERROR(ParseSettings(*this, settings, &cluster.settings));
    if (const Location old = Key(settings, "history_seconds"); old.node.IsDefined())
      warnings_.push_back(fmt::format("{}:{}: {} is deprecated; use backtrack_window_s instead",
                                      file(), old.node.Mark().line + 1, old.path));
  }
  if (const Status compatible = CheckConfiguredFeatures(cluster); !compatible.ok())
    return Error(location, "{}", MessageOf(compatible));
  RETURN_IF_ERROR(CheckCustomEndpoints(*this, location, cluster));
  return cluster;
}

StatusOr<std::string> ConfigParser::OptionalText(const Location& parent, const char* key,
                                                 std::string_view what) {
  if (!Key(parent, key).node.IsDefined()) return std::string();
  return Text(parent, key, what);
}

Status ConfigParser::Engine(const Location& location, ClusterConfig* cluster) {
  if (const Location name = Key(location, "engine"); name.node.IsDefined()) {
    cluster->engine = name.node.IsScalar() ? FindEngine(name.node.Scalar()) : nullptr;
    if (cluster->engine == nullptr)
      return Expected(name, fmt::format("{} or {}", kMysqlEngine.name, kPostgresqlEngine.name));
  }
  const EngineTraits& engine = *cluster->engine;
  cluster->iam_authentication = CheckEngineHas(engine, Feature::kIamAuthentication).ok();
  const Location version = Key(location, "engine_version");
  if (!version.node.IsDefined()) return OkStatus();
  const std::string text = version.node.IsScalar() ? version.node.Scalar() : "";
  if (engine.has_major_versions()) {
    if (absl::SimpleAtoi(text, &cluster->major_version) &&
        cluster->major_version >= engine.oldest_major_version)
      return OkStatus();
    return Expected(version, fmt::format("a major version of {}, {} or later", engine.title,
                                         engine.oldest_major_version));
  }
  cluster->engine_version = ParseEngineVersion(text);
  if (cluster->engine_version) return OkStatus();
  return Expected(version, fmt::format("{}", fmt::join(kEngineVersionNames, " or ")));
}

/// Parses the keys that enable optional features of a cluster.
Status ConfigParser::Features(const Location& location, ClusterConfig* cluster) {
  ASSIGN_OR_RETURN(cluster->database_name, OptionalText(location, "database_name", kDatabaseName));
  if (!cluster->database_name.empty() && !IsDatabaseName(cluster->database_name))
    return Expected(Key(location, "database_name"), kDatabaseName);
  ASSIGN_OR_RETURN(cluster->parameter_group, OptionalText(location, "parameter_group", "a name"));
  ASSIGN_OR_RETURN(cluster->annotations, StringMap(location, "annotations", kMaxParameterBytes));
  for (const auto& [key, enabled] :
       {std::pair("iam_authentication", &cluster->iam_authentication),
        std::pair("data_api", &cluster->data_api),
        std::pair("side_effects", &cluster->side_effects),
        std::pair("local_write_forwarding", &cluster->local_write_forwarding),
        std::pair("global_write_forwarding", &cluster->global_write_forwarding)}) {
    if (!Key(location, key).node.IsDefined()) continue;
    ASSIGN_OR_RETURN(*enabled, Bool(Key(location, key)));
  }
  if (Key(location, "override_persisted").node.IsDefined()) {
    ASSIGN_OR_RETURN(const auto names, List(location, "override_persisted", "a list of variables"));
    for (const Location& name : names) {
      if (!name.node.IsScalar()) return Expected(name, "the name of a system variable");
      cluster->override_persisted.push_back(name.node.Scalar());
    }
  }
  if (const Location range = Key(location, "serverless"); range.node.IsDefined()) {
    ASSIGN_OR_RETURN(cluster->serverless, ParseServerless(*this, range));
  }
  ASSIGN_OR_RETURN(cluster->region, Region(Key(location, "region")));
  ASSIGN_OR_RETURN(cluster->upgrade, Upgrade(Key(location, "upgrade"), *cluster));
  return OkStatus();
}

StatusOr<UpgradePolicy> ConfigParser::Upgrade(const Location& location,
                                              const ClusterConfig& cluster) {
  if (!location.node.IsDefined()) return UpgradePolicy::kImmediate;
  for (const auto policy :
       {UpgradePolicy::kImmediate, UpgradePolicy::kMaintenanceWindow, UpgradePolicy::kManual}) {
    if (!location.node.IsScalar() || location.node.Scalar() != ToString(policy)) continue;
    if (policy == UpgradePolicy::kMaintenanceWindow && !cluster.maintenance_window)
      return Error(location, "the cluster has no maintenance_window; add one");
    return policy;
  }
  return Expected(location, "immediate, maintenance_window or manual");
}

Status ConfigParser::MasterPassword(const Location& location, ClusterConfig* cluster) {
  const Location in_file = Key(location, "master_password_file");
  if (!in_file.node.IsDefined()) {
    ASSIGN_OR_RETURN(cluster->master_password,
                     Text(location, "master_password", "a password (or master_password_file)"));
    return OkStatus();
  }
  if (Key(location, "master_password").node.IsDefined())
    return Error(in_file, "expected either master_password or master_password_file, found both");
  if (!in_file.node.IsScalar()) return Expected(in_file, "a file name");
  const std::string name = Absolute(in_file.node.Scalar());
  auto password = ReadPasswordFile(name);
  if (password.status().code() == StatusCode::kNotFound &&
      missing_password_ == MissingPassword::kCreate) {
    SystemRandom random;
    password = CreatePasswordFile(name, random);
    if (password.ok())
      warnings_.push_back(fmt::format("cluster {}: generated a password for {} and wrote it to {}",
                                      cluster->id, cluster->master_user, name));
  }
  if (missing_password_ == MissingPassword::kIgnore && !password.ok()) return OkStatus();
  if (!password.ok())
    return Error(in_file, "expected a readable file with the password on its first line: {}",
                 MessageOf(password.status()));
  cluster->master_password = *std::move(password);
  return OkStatus();
}

Status ConfigParser::MasterAuthPlugin(const Location& location, ClusterConfig* cluster) {
  const Location plugin = Key(location, "master_auth_plugin");
  if (!plugin.node.IsDefined()) return OkStatus();
  if (plugin.node.IsScalar()) cluster->master_auth_plugin = plugin.node.Scalar();
  if (cluster->master_auth_plugin != "mysql_native_password" &&
      cluster->master_auth_plugin != "caching_sha2_password") {
    return Expected(plugin, "mysql_native_password or caching_sha2_password");
  }
  return OkStatus();
}

Status ConfigParser::Hosts(const Location& location, ClusterConfig* cluster) {
  if (!Key(location, "hosts").node.IsDefined()) {
    for (const char* key : {"tls", "etcd", "first_port"})
      if (const Location at = Key(location, key); at.node.IsDefined())
        return Error(at, "allowed only in a multi-host cluster; remove it, or add a hosts list");
    return OkStatus();
  }
  ASSIGN_OR_RETURN(const auto entries, List(location, "hosts", "a list of hosts"));
  if (entries.size() < 2)
    return Error(Key(location, "hosts"),
                 "expected at least two hosts, found {}; omit hosts for a single-host cluster",
                 entries.size());
  first_port_ = kDefaultFirstPort;
  if (const Location first = Key(location, "first_port"); first.node.IsDefined()) {
    ASSIGN_OR_RETURN(first_port_, Number(first, 1, kMaxFirstPort));
  }
  for (const Location& entry : entries) {
    ASSIGN_OR_RETURN(HostConfig host, Host(entry, *cluster));
    cluster->hosts.push_back(std::move(host));
  }
  RETURN_IF_ERROR(Tls(location, cluster));
  return Etcd(location, cluster);
}

StatusOr<HostConfig> ConfigParser::Host(const Location& location, const ClusterConfig& cluster) {
  RETURN_IF_ERROR(CheckMap(location, {"name", "address", "port", "az"}));
  HostConfig host{.port = static_cast<uint16_t>(first_port_)};
  ASSIGN_OR_RETURN(host.name, Id(location, "name", "the host name used in its certificate"));
  ASSIGN_OR_RETURN(host.address, Text(location, "address",
                                      "an IP address or DNS name that the other hosts can reach"));
  if (const Location port = Key(location, "port"); port.node.IsDefined()) {
    ASSIGN_OR_RETURN(const uint64_t value, Number(port, 1, 65'535));
    host.port = static_cast<uint16_t>(value);
  }
  ASSIGN_OR_RETURN(host.az, OptionalText(location, "az", "the name of an AZ of this cluster"));
  if (cluster.FindHost(host.name) != nullptr)
    return Expected(Key(location, "name"), "a unique host name");
  return host;
}

Status ConfigParser::Tls(const Location& location, ClusterConfig* cluster) {
  const Location tls = Key(location, "tls");
  if (!tls.node.IsDefined())
    return Missing(location, "tls",
                   "a mapping with ca, cert and key, because hosts communicate over TLS");
  RETURN_IF_ERROR(CheckMap(tls, {"ca", "cert", "key"}));
  const std::pair<const char*, std::string*> files[] = {
      {"ca", &cluster->tls.ca}, {"cert", &cluster->tls.cert}, {"key", &cluster->tls.key}};
  for (const auto& [key, path] : files) {
    ASSIGN_OR_RETURN(const std::string text, Text(tls, key, "a PEM file"));
    *path = Absolute(text);
  }
  return OkStatus();
}

Status ConfigParser::Etcd(const Location& location, ClusterConfig* cluster) {
  const Location etcd = Key(location, "etcd");
  if (!etcd.node.IsDefined()) return OkStatus();
  RETURN_IF_ERROR(CheckMap(etcd, {"endpoints", "lease_s"}));
  if (const Location lease = Key(etcd, "lease_s"); lease.node.IsDefined()) {
    ASSIGN_OR_RETURN(cluster->etcd.lease_s, Number(lease, 2, 60));
  }
  if (!Key(etcd, "endpoints").node.IsDefined()) return OkStatus();  // sixfoldd runs etcd.
  ASSIGN_OR_RETURN(const auto entries, List(etcd, "endpoints", "a list of http://host:port URLs"));
  if (entries.empty()) return Expected(Key(etcd, "endpoints"), "at least one http://host:port URL");
  for (const Location& entry : entries) {
    const std::string text = entry.node.IsScalar() ? entry.node.Scalar() : "";
    const size_t colon = text.rfind(':');
    uint16_t port = 0;
    const bool https = text.starts_with("https://");
    if ((https && colon > 8) || (text.starts_with("http://") && colon > 7))
      std::from_chars(text.data() + colon + 1, text.data() + text.size(), port);
    if (port == 0) return Expected(entry, "http://host:port or https://host:port");
    cluster->etcd.endpoints.push_back(https ? text : text.substr(7));
  }
  return OkStatus();
}

/// Parses an optional mapping of names to scalar values, each at most `max_bytes` long.
StatusOr<TextMap> ConfigParser::StringMap(const Location& parent, const char* key,
                                          size_t max_bytes) {
  TextMap values;
  const Location map = Key(parent, key);
  if (!map.node.IsDefined() || map.node.IsNull()) return values;
  if (!map.node.IsMap()) return Expected(map, "a mapping of names to values");
  for (const auto& entry : map.node) {
    const std::string name = entry.first.Scalar();
    const Location at{entry.second, map.path + "." + name};
    if (name.empty() || name.size() > max_bytes)
      return Error(map, "expected names of 1 to {} characters, found one of {}", max_bytes,
                   name.size());
    if (!entry.second.IsScalar() || entry.second.Scalar().size() > max_bytes)
      return Expected(at, fmt::format("a value of at most {} characters", max_bytes));
    if (!values.emplace(name, entry.second.Scalar()).second)
      return Error(at, "duplicate key; specify it only once");
  }
  return values;
}

/// Parses `parameters` and checks only the syntax of the names. The instances alone know which
/// system variables exist and which values they accept.
StatusOr<TextMap> ConfigParser::Parameters(const Location& parent) {
  ASSIGN_OR_RETURN(TextMap parameters, StringMap(parent, "parameters", kMaxParameterBytes));
  const auto belongs = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_' || c == '.';
  };
  for (const auto& [name, value] : parameters)
    if (!std::all_of(name.begin(), name.end(), belongs))
      return Error(
          Key(parent, "parameters"),
          "expected names of lowercase letters, digits, underscores and periods, found \"{}\"",
          name);
  return parameters;
}

Status ConfigParser::Instances(const Location& location, ClusterConfig* cluster) {
  ASSIGN_OR_RETURN(const auto entries, List(location, "instances", "a list of instances"));
  if (entries.size() > kMaxInstances)
    return Error(Key(location, "instances"),
                 "expected at most {} instances (a writer and up to 15 readers), found {}",
                 kMaxInstances, entries.size());
  for (const Location& entry : entries) {
    ASSIGN_OR_RETURN(InstanceConfig instance, Instance(entry, *cluster));
    cluster->instances.push_back(std::move(instance));
  }
  return OkStatus();
}

StatusOr<InstanceConfig> ConfigParser::Instance(const Location& location,
                                                const ClusterConfig& cluster) {
  RETURN_IF_ERROR(
      CheckMap(location, {"id", "az", "tier", "port", "class", "parameters", "parameter_group",
                          "tags", "annotations", "host", "storage_access", "writer"}));
  InstanceConfig instance;
  ASSIGN_OR_RETURN(instance.id, Id(location, "id", "the instance's id"));
  if (cluster.FindInstance(instance.id) != nullptr || instance.id == "proxy")
    return Expected(Key(location, "id"), "a unique instance id (\"proxy\" is reserved)");
  ASSIGN_OR_RETURN(instance.az, Text(location, "az", "the name of an AZ of this cluster"));
  if (cluster.FindAz(instance.az) == nullptr) {
    std::string names;
    for (const AzConfig& az : cluster.azs) names += (names.empty() ? "" : ", ") + az.name;
    return Expected(Key(location, "az"),
                    fmt::format("the name of an AZ of this cluster ({})", names));
  }
  if (const Location tier = Key(location, "tier"); tier.node.IsDefined()) {
    ASSIGN_OR_RETURN(const uint64_t value, Number(tier, 0, 15));
    instance.tier = static_cast<uint32_t>(value);
  }
  ASSIGN_OR_RETURN(instance.size_class, ParseSizeClass(*this, location));
  ASSIGN_OR_RETURN(instance.parameters, Parameters(location));
  ASSIGN_OR_RETURN(instance.tags, StringMap(location, "tags", kMaxTagBytes));
  ASSIGN_OR_RETURN(instance.parameter_group, OptionalText(location, "parameter_group", "a name"));
  ASSIGN_OR_RETURN(instance.annotations, StringMap(location, "annotations", kMaxParameterBytes));
  return instance;
}

Status ConfigParser::Endpoints(const Location& location, ClusterConfig* cluster) {
  ASSIGN_OR_RETURN(const auto entries, List(location, "endpoints", "a list of endpoints"));
  if (entries.size() > kMaxEndpoints)
    return Error(Key(location, "endpoints"), "expected at most {} endpoints, found {}",
                 kMaxEndpoints, entries.size());
  for (const Location& entry : entries) {
    ASSIGN_OR_RETURN(EndpointConfig endpoint, Endpoint(entry, *cluster));
    if (cluster->FindEndpoint(endpoint.name) != nullptr)
      return Expected(Key(entry, "name"), "a unique endpoint name");
    cluster->endpoints.push_back(std::move(endpoint));
    RETURN_IF_ERROR(CheckLastEndpoint(entry, *cluster));
  }
  return OkStatus();
}

/// Checks that the listeners of the endpoint that was parsed last fit in with the others.
Status ConfigParser::CheckLastEndpoint(const Location& entry, const ClusterConfig& cluster) {
  const std::vector<EndpointConfig> listeners = EndpointListeners(cluster);
  if (listeners.size() > kMaxEndpoints)
    return Error(entry, "expected at most {} endpoints and readiness checks together",
                 kMaxEndpoints);
  std::map<std::string, std::string> names;  // By address.
  for (const EndpointConfig& listener : listeners) {
    if (listener.listen.unix_path.empty() && listener.listen.port == 0) continue;
    if (const auto [other, is_new] = names.emplace(listener.listen.ToString(), listener.name);
        !is_new)
      return Error(
          Key(entry, CheckedEndpoint(cluster, listener.name) ? "readiness_port" : "listen"),
          "address {} is already used by endpoint {}; choose another address", other->first,
          other->second);
  }
  return OkStatus();
}

StatusOr<EndpointConfig> ConfigParser::Endpoint(const Location& location,
                                                const ClusterConfig& cluster) {
  RETURN_IF_ERROR(CheckMap(location, {"name", "type", "listen", "members", "exclude", "role",
                                      "instance", "balancing", "weights", "max_lag_ms", "handoff",
                                      "allow", "aliases", "readiness_port", "tags"}));
  EndpointConfig endpoint;
  ASSIGN_OR_RETURN(endpoint.name, Id(location, "name", "the endpoint's name"));
  ASSIGN_OR_RETURN(endpoint.type, Type(location));
  ASSIGN_OR_RETURN(endpoint.listen, Listen(location));
  RETURN_IF_ERROR(InstanceSelection(location, cluster, &endpoint));
  RETURN_IF_ERROR(BalancingRule(location, cluster, &endpoint));
  if (const Location lag = Key(location, "max_lag_ms"); lag.node.IsDefined()) {
    ASSIGN_OR_RETURN(endpoint.max_lag_ms, Number(lag, 1, 86'400'000));
  }
  if (const Location handoff = Key(location, "handoff"); handoff.node.IsDefined()) {
    ASSIGN_OR_RETURN(endpoint.handoff, Bool(handoff));
  }
  ASSIGN_OR_RETURN(endpoint.tags, StringMap(location, "tags", kMaxTagBytes));
  if (const Location allow = Key(location, "allow"); allow.node.IsDefined()) {
    if (!endpoint.listen.unix_path.empty())
      return Error(allow, "not allowed for a Unix socket, which file permissions protect");
    ASSIGN_OR_RETURN(endpoint.allow, AllowList(location));
  }
  RETURN_IF_ERROR(LoadBalancerKeys(location, &endpoint));
  return endpoint;
}

Status ConfigParser::LoadBalancerKeys(const Location& location, EndpointConfig* endpoint) {
  if (const Location port = Key(location, "readiness_port"); port.node.IsDefined()) {
    if (!endpoint->listen.unix_path.empty())
      return Error(port,
                   "not allowed for a Unix socket; set it for an endpoint with a TCP address");
    ASSIGN_OR_RETURN(const uint64_t number, Number(port, 1, UINT16_MAX));
    endpoint->readiness_port = static_cast<uint16_t>(number);
  }
  if (!Key(location, "aliases").node.IsDefined()) return OkStatus();
  ASSIGN_OR_RETURN(const auto entries,
                   List(location, "aliases", "a list of DNS names and IP addresses"));
  for (const Location& entry : entries) {
    if (!entry.node.IsScalar() || !IsServerName(entry.node.Scalar()))
      return Expected(entry, "a DNS name or an IP address, without a port");
    endpoint->aliases.push_back(entry.node.Scalar());
  }
  return OkStatus();
}

StatusOr<std::vector<NetworkRange>> ConfigParser::AllowList(const Location& parent) {
  ASSIGN_OR_RETURN(const auto entries, List(parent, "allow", "a list of CIDR ranges"));
  std::vector<NetworkRange> ranges;
  for (const Location& entry : entries) {
    auto range = NetworkRange::Parse(entry.node.IsScalar() ? entry.node.Scalar() : "");
    if (!range)
      return Expected(
          entry, "an IP address, or a CIDR range such as 10.1.0.0/16 whose host bits are zero");
    ranges.push_back(*std::move(range));
  }
  return ranges;
}

StatusOr<EndpointType> ConfigParser::Type(const Location& parent) {
  const std::string_view what = "cluster, reader, custom or instance";
  ASSIGN_OR_RETURN(const std::string text, Text(parent, "type", what));
  for (const auto type : {EndpointType::kCluster, EndpointType::kReader, EndpointType::kCustom,
                          EndpointType::kInstance})
    if (text == ToString(type)) return type;
  return Expected(Key(parent, "type"), what);
}

StatusOr<EndpointRole> ConfigParser::Role(const Location& location) {
  if (!location.node.IsDefined()) return EndpointRole::kAny;
  for (const auto role : {EndpointRole::kAny, EndpointRole::kReader})
    if (location.node.IsScalar() && location.node.Scalar() == ToString(role)) return role;
  return Expected(location, "reader or any");
}

StatusOr<ListenAddress> ConfigParser::Listen(const Location& parent, const char* key) {
  const std::string_view what = "\"host:port\" (port 0 picks a free port) or \"unix:/path\"";
  ASSIGN_OR_RETURN(const std::string text, Text(parent, key, what));
  ListenAddress address;
  if (text.starts_with("unix:")) {
    address.unix_path = Absolute(text.substr(5));
    if (text.size() == 5 || address.unix_path.size() > kMaxUnixPath)
      return Expected(Key(parent, key), what);
    return address;
  }
  const size_t colon = text.rfind(':');
  if (colon == std::string::npos || colon == 0) return Expected(Key(parent, key), what);
  address.host = text.substr(0, colon);
  if (address.host.starts_with('[') && address.host.ends_with(']'))
    address.host = address.host.substr(1, address.host.size() - 2);
  const auto [end, error] =
      std::from_chars(text.data() + colon + 1, text.data() + text.size(), address.port);
  if (error != std::errc() || end != text.data() + text.size() || colon + 1 == text.size())
    return Expected(Key(parent, key), what);
  return address;
}

/// Parses the keys that select an endpoint's instances: `members`, `exclude`, `role` and
/// `instance`.
Status ConfigParser::InstanceSelection(const Location& location, const ClusterConfig& cluster,
                                       EndpointConfig* endpoint) {
  const Location members = Key(location, "members"), exclude = Key(location, "exclude"),
                 role = Key(location, "role"), instance = Key(location, "instance");
  const bool custom = endpoint->type == EndpointType::kCustom;
  for (const Location& key : {members, exclude, role})
    if (key.node.IsDefined() && !custom)
      return Error(key, "allowed only for an endpoint of type custom");
  if (instance.node.IsDefined() && endpoint->type != EndpointType::kInstance)
    return Error(instance, "allowed only for an endpoint of type instance");
  if (endpoint->type == EndpointType::kInstance) {
    ASSIGN_OR_RETURN(endpoint->instance,
                     Text(location, "instance", "the id of an instance of this cluster"));
    if (cluster.FindInstance(endpoint->instance) == nullptr)
      return Expected(instance, "the id of an instance of this cluster");
  }
  if (!custom) return OkStatus();
  ASSIGN_OR_RETURN(endpoint->role, Role(role));
  if (members.node.IsDefined() == exclude.node.IsDefined())
    return Error(location, "expected either members or exclude, found {}",
                 members.node.IsDefined() ? "both" : "neither");
  if (exclude.node.IsDefined()) {
    ASSIGN_OR_RETURN(endpoint->exclude, InstanceIds(location, "exclude", cluster));
    return OkStatus();
  }
  ASSIGN_OR_RETURN(endpoint->members, InstanceIds(location, "members", cluster));
  return endpoint->members.empty() ? Expected(members, "at least one instance id") : OkStatus();
}

Status ConfigParser::BalancingRule(const Location& location, const ClusterConfig& cluster,
                                   EndpointConfig* endpoint) {
  if (const Location rule = Key(location, "balancing"); rule.node.IsDefined()) {
    bool known = false;
    for (const auto balancing :
         {Balancing::kLeastConnections, Balancing::kRoundRobin, Balancing::kWeighted}) {
      if (!rule.node.IsScalar() || rule.node.Scalar() != ToString(balancing)) continue;
      endpoint->balancing = balancing;
      known = true;
    }
    if (!known) return Expected(rule, "least_connections, round_robin or weighted");
  }
  const Location weights = Key(location, "weights");
  if (!weights.node.IsDefined()) return OkStatus();
  if (endpoint->balancing != Balancing::kWeighted)
    return Error(weights, "allowed only with balancing: weighted");
  if (!weights.node.IsMap()) return Expected(weights, "a mapping of instance id to weight");
  for (const auto& entry : weights.node) {
    const Location at{entry.second, weights.path + "." + entry.first.Scalar()};
    if (cluster.FindInstance(entry.first.Scalar()) == nullptr)
      return Error(at, "expected the id of an instance of this cluster as the key");
    ASSIGN_OR_RETURN(const uint64_t weight, Number(at, 0, 1000));
    endpoint->weights.emplace_back(entry.first.Scalar(), static_cast<uint32_t>(weight));
  }
  return OkStatus();
}

/// Parses `auto_scaling` and `maintenance_window`.
Status ConfigParser::ScalingAndMaintenance(const Location& location, ClusterConfig* cluster) {
  const Location scaling = Key(location, "auto_scaling"),
                 window = Key(location, "maintenance_window");
  if (scaling.node.IsDefined()) {
    ASSIGN_OR_RETURN(cluster->auto_scaling, ParseAutoScaling(*this, scaling));
  }
  if (!window.node.IsDefined()) return OkStatus();
  if (window.node.IsScalar())
    cluster->maintenance_window = ParseMaintenanceWindow(window.node.Scalar());
  if (cluster->maintenance_window) return OkStatus();
  return Expected(
      window, "a weekly UTC time range of at least 30 minutes, such as \"sun:03:00-sun:04:00\"");
}

}  // namespace

std::string EngineNameIn(const std::string& text) try {
  return YAML::Load(text)["clusters"][0]["engine"].as<std::string>("");
} catch (const YAML::Exception&) {
  return "";
}

StatusOr<Config> ParseConfig(std::string_view text, const std::string& path,
                             const std::string& base_dir, MissingPassword missing) {
  try {
    auto config = ConfigParser(path, base_dir, missing).Parse(YAML::Load(std::string(text)));
    if (config.ok()) config->text = text;
    return config;
  } catch (const YAML::Exception& error) {
    return InvalidArgument("{}:{}: invalid YAML: {}", path, error.mark.line + 1, error.msg);
  }
}

StatusOr<Config> LoadConfig(const std::string& path, MissingPassword missing) {
  std::error_code error;
  const std::string base_dir = std::filesystem::current_path(error).string();
  const std::string absolute = (std::filesystem::path(base_dir) / path).lexically_normal().string();
  std::ifstream stream(absolute);
  std::ostringstream text;
  if (stream) text << stream.rdbuf();
  if (!stream) return NotFound("cannot read configuration file {}: {}", path, std::strerror(errno));
  auto config = ParseConfig(text.view(), path, base_dir, missing);
  if (!config.ok()) return config;
  config->path = absolute;
  return config;
}

}  // namespace sixfold
