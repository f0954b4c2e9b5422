#include "core/control/fleet/lifecycle/cluster_definition.h"

#include "core/cluster/config/runtime_mounts.h"
#include "core/cluster/config/size_class.h"
#include "core/control/fleet/lifecycle/cluster_members.h"
#include "core/control/store/spec/host_edits.h"
#include "core/control/store/spec/identifier_annotations.h"
#include "core/control/store/spec/port_assignment.h"
#include "core/control/store/spec/scaled_readers.h"

namespace sixfold::control {
namespace {

/// Spells out the effective values, because the default location depends on data_dir.
SpecValue InheritedBackup(const BackupConfig& backup) {
  if (!backup.enabled()) return {{"enabled", false}};
  return {{"url", backup.url},
          {"retention_days", backup.retention_days},
          {"max_disk_percent", backup.max_disk_percent},
          {"verify_interval_s", backup.verify_interval_s}};
}

/// Returns the source as if it had the engine that the patch requests. If that is another engine,
/// the result lacks all that belongs to one engine. An empty cluster that inherits only the storage
/// has the default engine.
DefinedCluster WithRequestedEngine(DefinedCluster source, const ClusterOverrides& overrides) {
  if (!overrides.patch.contains("engine") && (overrides.inherit_all || overrides.has_data))
    return source;
  const SpecValue name = overrides.patch.value("engine", SpecValue());
  const EngineTraits* const engine =
      name.is_string() ? FindEngine(name.get<std::string>()) : &kDefaultEngine;
  if (engine == nullptr || engine == std::exchange(source.config.engine, engine)) return source;
  ClusterSpec& spec = source.stored.spec;
  for (const char* key :
       {"engine", "master_auth_plugin", "database_name", "parameters", "parameter_group",
        "annotations", "auto_scaling", "serverless", "iam_authentication", "data_api",
        "local_write_forwarding", "engine_mode", "cloudwatch"})
    spec.Set(key, nullptr);
  spec.Patch({{"settings", {{"backtrack_window_s", nullptr}, {"history_seconds", nullptr}}}});
  for (const InstanceConfig& instance : source.config.instances) {
    spec.PatchEntry("instances", instance.id,
                    {{"parameters", nullptr}, {"parameter_group", nullptr}, {"writer", nullptr}});
    if (instance.size_class == kServerlessClass)
      spec.PatchEntry("instances", instance.id, {{"class", nullptr}});
  }
  for (const EndpointConfig& endpoint : source.config.endpoints) {
    spec.PatchEntry("endpoints", endpoint.name, {{"handoff", nullptr}});
    if (endpoint.type == EndpointType::kCustom)
      spec.PatchEntry("endpoints", endpoint.name, nullptr);
  }
  return source;
}

/// Returns the keys that a new cluster takes from its source, except for its layout and members.
ClusterSpec InheritedKeys(const DefinedCluster& source, const ClusterOverrides& overrides) {
  ClusterSpec spec;
  const auto inherit = [&](std::initializer_list<const char*> keys) {
    for (const char* key : keys) spec.Set(key, source.stored.spec[key]);
  };
  inherit({"engine", "master_user", "master_auth_plugin", "aws", "encryption", "full_copies",
           "settings"});
  if (overrides.inherit_all || overrides.has_data) inherit({"database_name"});
  if (overrides.inherit_all)
    inherit({"parameters", "parameter_group", "tags", "annotations", "auto_scaling",
             "maintenance_window", "serverless", "iam_authentication", "data_api",
             "local_write_forwarding", "engine_mode", "upgrade", "cloudwatch",
             "event_subscriptions"});
  for (const auto& [name, value] : source.config.annotations)
    if (overrides.inherit_all && !IsInheritedAnnotation(name))
      spec.Patch({{"annotations", {{name, nullptr}}}});
  spec.Set("backup", InheritedBackup(source.config.backup));
  // The new cluster is not under the operator's configuration management.
  spec.Patch({{"settings", {{"api_writes_config", nullptr}}}});
  // The access to Vault is kept for a key in Vault, because a request cannot specify it.
  const SpecValue& key = MemberOf(overrides.patch, "encryption");
  if (!key.is_null() && (!key.contains("vault_key") || source.config.encryption.vault_key.empty()))
    spec.Set("encryption", nullptr);
  return spec;
}

/// Keeps the data of a restored or cloned cluster from acting, and from overruling the request.
void RestrainCopiedData(const ClusterPatch& patch, ClusterSpec& spec) {
  SpecValue names;
  for (const auto& [name, value] : MemberOf(patch, "parameters").items())
    if (!value.is_null()) names.push_back(name);
  spec.Patch({{"side_effects", false}, {"override_persisted", names}});
}

/// Returns the keys that the entries of AZs and of additional storage nodes have in common.
SpecValue InheritedNode(const SpecValue& node, const ClusterConfig& source,
                        const ClusterRecord& record) {
  SpecValue entry{{"name", node["name"]}, {"host", MemberOf(node, "host")}};
  for (const SpecValue& mount : node["mounts"])
    entry["mounts"].push_back(InheritedMount(mount, source.storage_id(), record.storage_id));
  return entry;
}

/// The additional nodes of a host take their ports from the end of the range downward, and the
/// endpoints from its middle upward.
Status InheritStorage(ClusterSpec& spec, const ClusterRecord& record,
                      const DefinedCluster& source) {
  for (const auto& [name, share] : record.node_shares)
    if (!source.config.FindStorageNode(name))
      return FailedPrecondition("cluster {} needs storage node {}, which cluster {} no longer has",
                                record.id, name, record.source);
  SpecValue azs;
  std::map<std::string, size_t> ports_on_host;
  for (const SpecValue& az : source.stored.spec["azs"]) {
    azs.push_back(InheritedNode(az, source.config, record));
    for (const SpecValue& node : MemberOf(az, "nodes")) {
      if (!record.node_shares.contains(NameOfEntry(node))) continue;
      SpecValue& entry =
          azs.back()["nodes"].emplace_back(InheritedNode(node, source.config, record));
      if (!source.config.is_multi_host()) continue;
      const size_t taken = ports_on_host[node["host"]] += 2;
      if (kEndpointPortOffset + spec["endpoints"].size() + taken > kPortsPerCluster)
        return ResourceExhausted(
            "the ports of cluster {} do not suffice for its endpoints and its storage nodes; "
            "request fewer endpoints, or restore with --first-nodes-only",
            record.id);
      const size_t port = FirstPortOf(spec) + kPortsPerCluster - taken;
      entry.update({{"port", port}, {"read_port", port + 1}});
    }
  }
  spec.Set("azs", azs);
  return OkStatus();
}

}  // namespace

StatusOr<StoredSpec> DefineCluster(const ClusterRecord& record, const DefinedCluster& original,
                                   const ClusterOverrides& overrides,
                                   const AssignEndpoints& assign) {
  const DefinedCluster source = WithRequestedEngine(original, overrides);
  ClusterSpec spec = InheritedKeys(source, overrides);
  if (overrides.has_data) RestrainCopiedData(overrides.patch, spec);
  for (const auto& [key, value] : overrides.patch.items())
    if (!IsMemberKey(key)) spec.Patch({{key, value}});
  // The previous release must be able to read the spec of a MySQL cluster, and lacks this key.
  if (spec["engine"] == std::string(kDefaultEngine.name)) spec.Set("engine", nullptr);
  RETURN_IF_ERROR(DefineMembers(spec, record.id, source, overrides, assign));
  RETURN_IF_ERROR(CheckReservedNames(spec));
  RETURN_IF_ERROR(InheritStorage(spec, record, source));
  InheritHosts(spec, source.config.hosts);
  return StoredSpec{.spec = spec,
                    .applied_file = spec,
                    .volume = record.volume,
                    .master_password = source.stored.master_password};
}

}  // namespace sixfold::control
