// Parses and validates the configuration file (see cluster_config.h). Every error names the file,
// the line and the key.
#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/numbers.h>
#include <fmt/ranges.h>
#include <yaml-cpp/yaml.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "core/base/random.h"
#include "core/base/versions/engine_version.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/config/feature_conflicts.h"
#include "core/cluster/config/parse/layout_parser.h"
#include "core/cluster/config/parse/sections.h"
#include "core/cluster/config/parse/yaml_reader.h"
#include "core/cluster/config/password_file.h"

namespace sixfold {
namespace {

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

/// Converts a parsed document into a Config. sections.h declares the parsers of the larger
/// sections.
class ConfigParser : private YamlReader {
 public:
  ConfigParser(std::string file, std::string base_dir, MissingPassword missing)
      : YamlReader(std::move(file), std::move(base_dir)), missing_password_(missing) {}

  StatusOr<Config> Parse(const YAML::Node& root);

 private:
  StatusOr<ClusterConfig> Cluster(const Location& location);
  Status Engine(const Location& location, ClusterConfig* cluster);
  Status Features(const Location& location, ClusterConfig* cluster);
  StatusOr<UpgradePolicy> Upgrade(const Location& location, const ClusterConfig& cluster);
  Status MasterPassword(const Location& location, ClusterConfig* cluster);
  Status MasterAuthPlugin(const Location& location, ClusterConfig* cluster);
  Status Instances(const Location& location, ClusterConfig* cluster);
  StatusOr<InstanceConfig> Instance(const Location& location, const ClusterConfig& cluster);
  Status ScalingAndMaintenance(const Location& location, ClusterConfig* cluster);

  MissingPassword missing_password_;
  std::vector<std::string> warnings_;
};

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
    ASSIGN_OR_RETURN(config.rds_api, ParseRdsApi(*this, api));
  }
  config.warnings = std::move(warnings_);
  return config;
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
  ASSIGN_OR_RETURN(cluster.data_dir,
                   Path(location, "data_dir", "a directory for sockets, logs and control state"));
  if (Key(location, "log_dir").node.IsDefined()) {
    ASSIGN_OR_RETURN(cluster.log_dir, Path(location, "log_dir", "a directory for logs"));
  }
  if (Key(location, "metrics").node.IsDefined()) {
    ASSIGN_OR_RETURN(cluster.metrics, ParseListenAddress(*this, location, "metrics"));
  }
  if (Key(location, "console").node.IsDefined()) {
    ASSIGN_OR_RETURN(cluster.console, ParseListenAddress(*this, location, "console"));
  }
  RETURN_IF_ERROR(MasterPassword(location, &cluster));
  RETURN_IF_ERROR(MasterAuthPlugin(location, &cluster));
  RETURN_IF_ERROR(Engine(location, &cluster));
  ASSIGN_OR_RETURN(const uint64_t first_port, ParseHosts(*this, location, &cluster));
  LayoutParser layout(*this, first_port, &cluster);
  RETURN_IF_ERROR(layout.ParseStorage(location, &warnings_));
  RETURN_IF_ERROR(Instances(location, &cluster));
  RETURN_IF_ERROR(layout.ParseInstanceLayout(location));
  RETURN_IF_ERROR(layout.CheckPorts(location));
  RETURN_IF_ERROR(ParseEndpoints(*this, location, &cluster));
  ASSIGN_OR_RETURN(cluster.parameters, ParseParameters(*this, location));
  ASSIGN_OR_RETURN(cluster.tags, ParseTags(*this, location));
  RETURN_IF_ERROR(ScalingAndMaintenance(location, &cluster));
  RETURN_IF_ERROR(Features(location, &cluster));
  RETURN_IF_ERROR(ParseBackupSections(*this, location, &cluster));
  RETURN_IF_ERROR(ParseServiceSections(*this, location, &cluster));
  for (std::string* file : {&cluster.encryption.key_file, &cluster.encryption.vault_token_file})
    if (!file->empty()) *file = AbsolutePath(*file);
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
  ASSIGN_OR_RETURN(cluster->annotations, ParseAnnotations(*this, location));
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
  ASSIGN_OR_RETURN(cluster->region, ParseRegion(*this, Key(location, "region")));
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
  const std::string name = AbsolutePath(in_file.node.Scalar());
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
  ASSIGN_OR_RETURN(instance.parameters, ParseParameters(*this, location));
  ASSIGN_OR_RETURN(instance.tags, ParseTags(*this, location));
  ASSIGN_OR_RETURN(instance.parameter_group, OptionalText(location, "parameter_group", "a name"));
  ASSIGN_OR_RETURN(instance.annotations, ParseAnnotations(*this, location));
  return instance;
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
