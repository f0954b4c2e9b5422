#include "core/control/lifecycle/cluster_definition.h"

#include <yaml-cpp/yaml.h>

#include <filesystem>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/cluster/config/runtime_mounts.h"
#include "core/control/lifecycle/cluster_directories.h"
#include "core/control/lifecycle/cluster_members.h"
#include "core/control/state/master_password_file.h"

namespace sixfold::control {
namespace {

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

/// Returns the keys that a new cluster takes from its source, except for its members.
YAML::Node InheritedKeys(const YAML::Node& node, const ClusterConfig& source,
                         const ClusterOverrides& overrides) {
  YAML::Node definition(YAML::NodeType::Map);
  CopyYamlKeys(node, {"master_user", "master_auth_plugin", "encryption", "full_copies"},
               definition);
  if (overrides.inherit_all || overrides.has_data)
    CopyYamlKeys(node, {"database_name"}, definition);
  definition["backup"] = InheritedBackup(source.backup);
  if (overrides.inherit_all)
    CopyYamlKeys(
        node,
        {"parameters", "parameter_group", "tags", "annotations", "auto_scaling",
         "maintenance_window", "serverless", "iam_authentication", "data_api",
         "local_write_forwarding", "engine_mode", "upgrade", "cloudwatch", "event_subscriptions"},
        definition);
  CopyYamlKeys(node, {"settings"}, definition);
  // The generated file is not under the operator's configuration management.
  if (node["settings"].IsDefined()) definition["settings"].remove("api_writes_config");
  return definition;
}

/// Keeps the data of a restored or cloned cluster from acting, and from overruling the request.
void RestrainCopiedData(const ClusterPatch& patch, YAML::Node definition) {
  definition["side_effects"] = false;
  const ClusterPatch parameters = patch.value("parameters", ClusterPatch());
  if (!parameters.is_object()) return;
  for (const auto& [name, value] : parameters.items())
    if (!value.is_null()) definition["override_persisted"].push_back(name);
}

/// Removes the inherited master key in favor of `wanted`. The access to Vault is kept for a key in
/// Vault, because a request cannot specify it.
void RemoveInheritedMasterKey(const ClusterPatch& wanted, const ClusterConfig& source,
                              YAML::Node definition) {
  if (!wanted.contains("vault_key") || source.encryption.vault_key.empty())
    definition.remove("encryption");
}

/// Removes the position from a validation error, because the user never sees the rejected file.
Status WithoutFilePosition(const Status& invalid) {
  constexpr std::string_view kCluster = "clusters[0].";
  const std::string text(MessageOf(invalid));
  const size_t at = text.find(kCluster);
  return at == text.npos ? invalid : InvalidArgument("{}", text.substr(at + kCluster.size()));
}

/// Returns the keys that the entries of AZs and of additional storage nodes have in common.
YAML::Node InheritedNode(const StorageNodeConfig& node, const ClusterConfig& source,
                         const std::string& id) {
  YAML::Node entry;
  entry["name"] = node.name;
  if (source.is_multi_host()) entry["host"] = node.host;
  for (const std::string& mount : node.mounts)
    entry["mounts"].push_back(InheritedMount(mount, source.id, id));
  return entry;
}

void AddAzs(const ClusterRecord& record, const ClusterConfig& source, YAML::Node cluster) {
  std::map<std::string, size_t> nodes_on_host;
  for (const AzConfig& az : source.azs) {
    YAML::Node az_entry = InheritedNode(az.FirstNode(), source, record.id);
    for (const StorageNodeConfig& node : az.nodes) {
      if (!record.node_shares.contains(node.name)) continue;
      YAML::Node entry = InheritedNode(node, source, record.id);
      if (source.is_multi_host()) {
        const uint16_t port = NodePortInRange(record.first_port, nodes_on_host[node.host]++);
        entry["port"] = port;
        entry["read_port"] = port + 1;
      }
      AppendYamlEntry(az_entry["nodes"], entry);
    }
    AppendYamlEntry(cluster["azs"], az_entry);
  }
}

Status CheckSourceHasNodes(const ClusterRecord& record, const ClusterConfig& source) {
  for (const auto& [name, share] : record.node_shares) {
    if (source.FindStorageNode(name)) continue;
    return FailedPrecondition("cluster {} needs storage node {}, which cluster {} no longer has",
                              record.id, name, source.id);
  }
  return OkStatus();
}

void AddHosts(const ClusterRecord& record, const ClusterConfig& source, YAML::Node cluster) {
  for (size_t i = 0; i < source.hosts.size(); ++i) {
    YAML::Node entry;
    entry["name"] = source.hosts[i].name;
    entry["address"] = source.hosts[i].address;
    if (!source.hosts[i].az.empty()) entry["az"] = source.hosts[i].az;
    entry["port"] = HostPortInRange(record.first_port, i);
    AppendYamlEntry(cluster["hosts"], entry);
  }
}

std::string GeneratedText(const ClusterRecord& record, const DefinedCluster& source,
                          const ClusterConfig& owner) {
  YAML::Node cluster;
  cluster["id"] = record.id;
  cluster["data_dir"] = RuntimeDataDir(owner, record.id);
  CopyYamlKeys(ClusterNodeOf(source),
               {"master_password", "master_password_file", "aws", "tls", "etcd"}, cluster);
  if (const auto password = MasterPasswordFile::OfNewVolume(owner, record.volume).Read()) {
    cluster.remove("master_password_file");
    cluster["master_password"] = *password;
  }
  if (record.first_port != 0) cluster["first_port"] = record.first_port;
  AddHosts(record, source.config, cluster);
  AddAzs(record, source.config, cluster);
  for (const auto& member : YAML::Load(record.definition))
    cluster[member.first.Scalar()] = member.second;
  YAML::Node document;
  document["clusters"].push_back(cluster);
  return fmt::format(kGeneratedFileHeader, record.id) + YAML::Dump(document) + "\n";
}

}  // namespace

StatusOr<ClusterDefinition> DefineCluster(const std::string& id, const DefinedCluster& source,
                                          const ClusterOverrides& overrides,
                                          const AssignEndpoints& assign) {
  try {
    const ClusterPatch patch = ParseJsonText<ClusterPatch>(overrides.config);
    const YAML::Node node = ClusterNodeOf(source);
    YAML::Node definition = InheritedKeys(node, source.config, overrides);
    if (overrides.has_data) RestrainCopiedData(patch, definition);
    if (patch.contains("encryption"))
      RemoveInheritedMasterKey(patch["encryption"], source.config, definition);
    for (const auto& [key, value] : patch.items())
      if (!ClusterMembers::IsMemberKey(key)) MergeYamlKey(definition, key, value);
    ASSIGN_OR_RETURN(ClusterMembers members,
                     ClusterMembers::Of(id, node, source.config, overrides));
    ASSIGN_OR_RETURN(AssignedAddresses addresses, assign(members.RequestAddresses()));
    members.WriteTo(definition, addresses);
    return ClusterDefinition{YAML::Dump(definition), std::move(addresses)};
  } catch (const YAML::Exception& error) {
    return InvalidArgument("cannot define cluster {}: {}", id, error.msg);
  }
}

StatusOr<DefinedCluster> GenerateClusterConfig(const ClusterRecord& record,
                                               const DefinedCluster& source,
                                               const ClusterConfig& owner) {
  RETURN_IF_ERROR(CheckSourceHasNodes(record, source.config));
  DefinedCluster generated;
  try {
    generated.text = GeneratedText(record, source, owner);
  } catch (const YAML::Exception& error) {
    return Internal("cannot generate the configuration of cluster {}: {}", record.id, error.msg);
  }
  std::error_code error;
  const auto config = ParseConfig(generated.text, "the configuration of cluster " + record.id,
                                  std::filesystem::current_path(error), MissingPassword::kIgnore);
  if (!config.ok()) return WithoutFilePosition(config.status());
  ASSIGN_OR_RETURN(generated.config, config->Cluster(record.id));
  RETURN_IF_ERROR(CheckNodePorts(generated.config));
  RETURN_IF_ERROR(generated.config.SelectHost(owner.this_host));
  return generated;
}

}  // namespace sixfold::control
