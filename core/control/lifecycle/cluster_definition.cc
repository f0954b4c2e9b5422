#include "core/control/lifecycle/cluster_definition.h"

#include <yaml-cpp/yaml.h>

#include <filesystem>

#include "core/config/runtime_mounts.h"
#include "core/control/lifecycle/cluster_directories.h"
#include "core/control/reconfigure/scaled_readers.h"

namespace sixfold::control {
namespace {

constexpr size_t kMaxEndpointNameBytes = 63;
constexpr char kGeneratedFileHeader[] =
    "# sixfoldd generated this file for a run-time cluster. Change it with sixfoldctl, or edit it\n"
    "# and run `sixfoldctl --cluster {} apply`. Do not change the ID or data_dir.\n";

YAML::Node ClusterNodeOf(const DefinedCluster& cluster) {
  const YAML::Node document = YAML::Load(cluster.text);
  for (const YAML::Node& node : document["clusters"])
    if (node["id"].Scalar() == cluster.config.id) return node;
  throw YAML::Exception(YAML::Mark::null_mark(), "the file does not define the source cluster");
}

void CopyYamlKeys(const YAML::Node& from, std::initializer_list<const char*> keys, YAML::Node to) {
  for (const char* key : keys)
    if (from[key].IsDefined()) to[key] = YAML::Clone(from[key]);
}

/// Appends an entry on a line of its own, which is the layout that ConfigEdit can change.
void AppendYamlEntry(YAML::Node list, YAML::Node entry) {
  entry.SetStyle(YAML::EmitterStyle::Flow);
  list.push_back(entry);
}

YAML::Node InheritedInstances(const YAML::Node& node, const ClusterConfig& source,
                              uint16_t first_port) {
  YAML::Node list(YAML::NodeType::Sequence);
  for (const YAML::Node& instance : node["instances"]) {
    if (IsScaledReader(source, instance["id"].Scalar())) continue;
    YAML::Node entry = YAML::Clone(instance);
    if (first_port != 0) entry["port"] = first_port + kInstancePortOffset + list.size();
    AppendYamlEntry(list, entry);
  }
  return list;
}

std::string InheritedEndpointName(const std::string& name, const ClusterConfig& source,
                                  const std::string& id) {
  if (name != source.id && !name.starts_with(source.id + "-")) return name;
  const std::string renamed = id + name.substr(source.id.size());
  return renamed.size() > kMaxEndpointNameBytes || source.FindEndpoint(renamed) ? name : renamed;
}

YAML::Node InheritedEndpoints(const YAML::Node& node, const ClusterConfig& source,
                              const std::string& id, const std::vector<std::string>& addresses) {
  YAML::Node list(YAML::NodeType::Sequence);
  for (const YAML::Node& endpoint : node["endpoints"]) {
    YAML::Node entry = YAML::Clone(endpoint);
    // A key is removed first, because its value may be an alias that other keys share.
    entry.remove("name");
    entry.remove("listen");
    YAML::Node renamed;
    renamed["name"] = InheritedEndpointName(endpoint["name"].Scalar(), source, id);
    for (const auto& member : entry) renamed[member.first.Scalar()] = member.second;
    renamed["listen"] = addresses.at(list.size());
    AppendYamlEntry(list, renamed);
  }
  return list;
}

/// Spells out the effective values, because the default location depends on data_dir.
YAML::Node InheritedBackup(const BackupConfig& backup) {
  YAML::Node node;
  node["enabled"] = backup.enabled();
  if (!backup.enabled()) return node;
  node["url"] = backup.url;
  node["retention_days"] = backup.retention_days;
  node["max_disk_percent"] = backup.max_disk_percent;
  node["verify_interval_s"] = backup.verify_interval_s;
  return node;
}

void AddHostsAndAzs(const ClusterRecord& record, const ClusterConfig& source, YAML::Node cluster) {
  for (size_t i = 0; i < source.hosts.size(); ++i) {
    YAML::Node entry;
    entry["name"] = source.hosts[i].name;
    entry["address"] = source.hosts[i].address;
    entry["port"] = HostPortInRange(record.first_port, i);
    AppendYamlEntry(cluster["hosts"], entry);
  }
  for (const AzConfig& az : source.azs) {
    YAML::Node entry;
    entry["name"] = az.name;
    if (source.is_multi_host()) entry["host"] = az.host;
    for (const std::string& mount : az.mounts)
      entry["mounts"].push_back(InheritedMount(mount, source.id, record.id));
    AppendYamlEntry(cluster["azs"], entry);
  }
}

std::string GeneratedText(const ClusterRecord& record, const DefinedCluster& source,
                          const ClusterConfig& owner) {
  YAML::Node cluster;
  cluster["id"] = record.id;
  cluster["data_dir"] = RuntimeDataDir(owner, record.id);
  CopyYamlKeys(ClusterNodeOf(source),
               {"master_password", "master_password_file", "aws", "tls", "etcd"}, cluster);
  if (record.first_port != 0) cluster["first_port"] = record.first_port;
  AddHostsAndAzs(record, source.config, cluster);
  for (const auto& member : YAML::Load(record.definition))
    cluster[member.first.Scalar()] = member.second;
  YAML::Node document;
  document["clusters"].push_back(cluster);
  return fmt::format(kGeneratedFileHeader, record.id) + YAML::Dump(document) + "\n";
}

}  // namespace

StatusOr<std::string> DefineCluster(const std::string& id, const DefinedCluster& source,
                                    const AssignedAddresses& addresses) {
  try {
    const YAML::Node node = ClusterNodeOf(source);
    YAML::Node definition(YAML::NodeType::Map);
    CopyYamlKeys(node, {"master_user", "master_auth_plugin"}, definition);
    definition["instances"] = InheritedInstances(node, source.config, addresses.first_port);
    definition["endpoints"] = InheritedEndpoints(node, source.config, id, addresses.endpoints);
    definition["backup"] = InheritedBackup(source.config.backup);
    CopyYamlKeys(node, {"parameters", "tags", "auto_scaling", "maintenance_window", "settings"},
                 definition);
    // The generated file is not under the operator's configuration management.
    if (node["settings"].IsDefined()) definition["settings"].remove("api_writes_config");
    return YAML::Dump(definition);
  } catch (const YAML::Exception& error) {
    return Internal("cannot copy the configuration of cluster {}: {}", source.config.id, error.msg);
  }
}

StatusOr<DefinedCluster> GenerateClusterConfig(const ClusterRecord& record,
                                               const DefinedCluster& source,
                                               const ClusterConfig& owner) {
  DefinedCluster generated;
  try {
    generated.text = GeneratedText(record, source, owner);
  } catch (const YAML::Exception& error) {
    return Internal("cannot generate the configuration of cluster {}: {}", record.id, error.msg);
  }
  std::error_code error;
  ASSIGN_OR_RETURN(const Config config,
                   ParseConfig(generated.text, "the configuration of cluster " + record.id,
                               std::filesystem::current_path(error), MissingPassword::kIgnore));
  ASSIGN_OR_RETURN(generated.config, config.Cluster(record.id));
  RETURN_IF_ERROR(generated.config.SelectHost(owner.this_host));
  return generated;
}

}  // namespace sixfold::control
