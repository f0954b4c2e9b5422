#include "core/control/store/spec/spec_change.h"

#include <algorithm>

#include "core/base/versions/version_differences.h"
#include "core/cluster/config/endpoints/endpoint_addresses.h"
#include "core/cluster/topology/recorded_engine_version.h"
#include "core/control/store/resources/blue_green_record.h"
#include "core/control/store/spec/host_edits.h"
#include "core/control/store/spec/host_record.h"
#include "core/control/store/spec/port_assignment.h"
#include "core/control/store/spec/scaled_readers.h"

namespace sixfold::control {
namespace {

/// Another host may have applied a newer file than this host's, which must not be undone by
/// accident.
Status CheckFileIsNotOutdated(const SpecCatalog& specs, const DefinedCluster& cluster,
                              const ClusterSpec& file) {
  const auto previous = specs.LastAppliedFile();
  if (!previous.ok()) return OkStatus();
  const ClusterSpec base = SpecInFile(*previous, specs.file().first().id);
  const StoredSpec& stored = cluster.stored;
  const auto undone = CompareSpecs(MergeSpecs(base, file, stored.spec).spec,
                                   MergeSpecs(stored.applied_file, file, stored.spec).spec);
  if (undone.empty() || file == stored.applied_file) return OkStatus();
  return FailedPrecondition(
      "another file has been applied since this one, and this file would undo its changes of: {}. "
      "Update this file (see `sixfoldctl config diff`), or use --force; nothing was changed",
      DescribePaths(undone));
}

StatusOr<ClusterSpec> MergeFile(const SpecCatalog& specs, const DefinedCluster& cluster,
                                const SpecChange& change) {
  if (change.permissions.overwrite) return *change.file;
  MergedSpec merged = MergeSpecs(cluster.stored.applied_file, *change.file,
                                 WithoutScaledReaders(cluster.stored.spec));
  if (change.permissions.force) return merged.spec;
  if (!merged.conflicts.empty())
    return FailedPrecondition(
        "these keys were changed both in the file and by a command: {}. `sixfoldctl config diff` "
        "shows the values. "
        "Correct the file, or use --force to apply its values; nothing was changed",
        DescribePaths(merged.conflicts));
  if (change.own_file) RETURN_IF_ERROR(CheckFileIsNotOutdated(specs, cluster, *change.file));
  return merged.spec;
}

Status EditSpec(const SpecEdit& edit, const ClusterConfig& cluster, ClusterSpec& spec) {
  const ClusterSpec unedited = spec;
  RETURN_IF_ERROR(edit(spec, cluster));
  if (cluster.settings.api_writes_config || spec == unedited) return OkStatus();
  return FailedPrecondition(
      "cluster {} is managed through its file (settings: api_writes_config: false). Edit the "
      "configuration file, then run `sixfoldctl apply`",
      cluster.id);
}

Status CheckHostsMayChange(const ClusterConfig& first, const DefinedCluster& before,
                           const ClusterSpec& spec) {
  if (spec["hosts"] == before.stored.spec["hosts"]) return OkStatus();
  if (before.config.storage_id() != first.storage_id())
    return FailedPrecondition(
        "hosts: all clusters have the same hosts; change them with `sixfoldctl host add` or `host "
        "remove`");
  if (first.is_multi_host() && MemberOf(spec["hosts"], first.this_host).is_null())
    return FailedPrecondition("host {} cannot remove itself; make this change on another host",
                              first.this_host);
  return OkStatus();
}

/// A line that is missing from a file by accident must not put data at risk.
Status CheckFileRemovesNoStorage(const ClusterConfig& before, const ClusterConfig& after) {
  if (before.backup.enabled() && !after.backup.enabled())
    return FailedPrecondition(
        "the file disables the backup of cluster {}. Use --force if that is intended; nothing was "
        "changed",
        before.id);
  for (const StorageNodeConfig& node : before.StorageNodes()) {
    const auto kept = after.FindStorageNode(node.name);
    for (const std::string& mount : node.mounts) {
      if (kept && std::ranges::contains(kept->mounts, mount)) continue;
      return FailedPrecondition(
          "the file removes mount {} from {}. Use --force if that is intended; nothing was changed",
          mount, node.name);
    }
  }
  return OkStatus();
}

/// A stopped cluster holds no socket, so only the specs show that two clusters would compete.
Status CheckAddressesAreFree(const SpecCatalog& specs, const ClusterConfig& before,
                             const ClusterConfig& after) {
  const auto listens_on = [](const ClusterConfig& cluster, const ListenAddress& address) {
    return cluster.id != kDefaultsId &&
           std::ranges::contains(EndpointListeners(cluster), address, &EndpointConfig::listen);
  };
  for (const EndpointConfig& endpoint : EndpointListeners(after)) {
    if (endpoint.listen.port == 0 || after.id == kDefaultsId || listens_on(before, endpoint.listen))
      continue;
    for (const std::string& id : specs.Ids())
      if (const auto other = specs.Find(id);
          other.ok() && listens_on((*other)->config, endpoint.listen))
        return AlreadyExists(
            "endpoint {}: address {} is in use by cluster {}. Choose another address, or use "
            "`sixfoldctl cluster swap-endpoints`; nothing was changed",
            endpoint.name, endpoint.listen.ToString(), id);
  }
  return OkStatus();
}

/// Refuses another engine or major version once the volume has data.
Status CheckEngineIsKept(const ClusterConfig& before, const ClusterConfig& after) {
  const std::string version = topology::ReadRecordedVersionName(before);
  const bool keeps_version = after.major_version == before.major_version ||
                             after.major_version == 0 ||
                             std::to_string(after.major_version) == version;
  if (version.empty() || after.id == kDefaultsId ||
      (after.engine == before.engine && keeps_version))
    return OkStatus();
  return FailedPrecondition(
      "cluster {} has data of {} {}, so its engine and major version cannot be changed. Create a "
      "new cluster, and load a dump into it; nothing was changed",
      after.id, before.engine->title, version);
}

/// Refuses a downgrade, and a new parameter that the version lacks.
Status CheckEngineVersion(const ClusterConfig& before, const ClusterConfig& after) {
  const std::optional<EngineVersion> current = topology::ReadRecordedEngineVersion(before);
  if (after.engine_version && after.engine_version != before.engine_version &&
      after.engine_version < current)
    return FailedPrecondition(
        "cluster {} has engine version {} and cannot be downgraded to {}. Create a new cluster, "
        "or restore data from before an upgrade; nothing was changed",
        after.id, ToString(*current), ToString(*after.engine_version));
  const std::optional<EngineVersion> version = std::max(current, after.engine_version);
  const auto check = [&](const TextMap& old, const TextMap& parameters) -> Status {
    for (const auto& [name, value] : parameters)
      if (version && !old.contains(name) && !ExistsIn(*version, DifferenceKind::kVariable, name))
        return InvalidArgument("parameter {}: {}", name, DescribeMissingVariable(*version, name));
    return OkStatus();
  };
  for (const InstanceConfig& instance : after.instances) {
    const InstanceConfig* const old = before.FindInstance(instance.id);
    RETURN_IF_ERROR(check(old != nullptr ? old->parameters : TextMap(), instance.parameters));
  }
  return check(before.parameters, after.parameters);
}

void WarnOfKeptChanges(const ClusterSpec& file, SpecProposal& proposal) {
  const auto kept = CompareWithFile(proposal.after.stored.spec, file);
  if (!kept.empty())
    proposal.warnings.push_back(
        fmt::format("these keys keep the values that commands have set: {}. `sixfoldctl "
                    "config diff` shows them",
                    DescribePaths(kept)));
}

StatusOr<StoredSpec> WithHostsOf(const SpecCatalog& specs, const std::string& id,
                                 const ClusterConfig& first) {
  ASSIGN_OR_RETURN(const SpecCatalog::Cluster cluster, specs.Find(id));
  StoredSpec stored = cluster->stored;
  for (const HostConfig& host : cluster->config.hosts)
    if (first.FindHost(host.name) == nullptr)
      RETURN_IF_ERROR(RemoveHostFrom(stored.spec, cluster->config, host.name));
  InheritHosts(stored.spec, first.hosts);
  SetScaledReaders(stored.spec, ScaledReaders(cluster->config));
  AssignPorts(stored.spec, cluster->config);
  RETURN_IF_ERROR(specs.file().Define(id, stored).status());
  return stored;
}

}  // namespace

Status CheckNotGrowing(const DefinedCluster& cluster, std::string_view action) {
  if (!cluster.stored.growth.active()) return OkStatus();
  return FailedPrecondition(
      "cannot {} while cluster {} grows to three hosts; `sixfoldctl operation list` on host {} "
      "shows the progress",
      action, cluster.config.id, cluster.stored.growth.host);
}

SpecValue ExportHostFile(const HostFile& file, const ClusterSpec& spec) {
  StoredSpec stored{.spec = WithoutScaledReaders(spec)};
  stored.SetIds(file.first().id, file.first().storage_id());
  return file.Export(file.first().id, stored);
}

ClusterSpec WithoutScaledReaders(ClusterSpec spec) {
  SetScaledReaders(spec, {});
  return spec;
}

std::string ExportCluster(const SpecCatalog& specs, const DefinedCluster& cluster) {
  StoredSpec stored = cluster.stored;
  stored.spec = WithoutScaledReaders(stored.spec);
  return FormatYaml(specs.file().Export(cluster.config.id, stored));
}

std::vector<SpecDifference> CompareWithFile(const ClusterSpec& spec, const ClusterSpec& file) {
  auto differences = CompareSpecs(WithoutScaledReaders(spec), file);
  std::erase_if(differences, [](const SpecDifference& difference) {
    const std::string& path = difference.path;
    const bool is_port = path.starts_with("instances.")
                             ? path.ends_with(".port") && std::ranges::count(path, '.') == 2
                             : path.starts_with("azs.") && path.ends_with("port");
    return is_port && difference.after.is_null();
  });
  return differences;
}

StatusOr<SpecProposal> ProposeChange(const SpecCatalog& specs, const std::string& id,
                                     const SpecChange& change) {
  SpecProposal proposal;
  ASSIGN_OR_RETURN(proposal.before, specs.Find(id));
  const ClusterConfig& before = proposal.before->config;
  StoredSpec next = proposal.before->stored;
  next.spec = WithoutScaledReaders(next.spec);
  if (change.file) {
    ASSIGN_OR_RETURN(next.spec, MergeFile(specs, *proposal.before, change));
    next.applied_file = *change.file;
  }
  if (change.edit) RETURN_IF_ERROR(EditSpec(change.edit, before, next.spec));
  RETURN_IF_ERROR(CheckReservedNames(next.spec));
  for (const char* key : {"hosts", "azs"})
    if (next.spec[key] != proposal.before->stored.spec[key])
      RETURN_IF_ERROR(CheckNotGrowing(*proposal.before, "change the hosts or the storage"));
  RETURN_IF_ERROR(CheckHostsMayChange(specs.file().first(), *proposal.before, next.spec));
  SetScaledReaders(next.spec, change.scaled_readers.value_or(ScaledReaders(before)));
  AssignPorts(next.spec, before);
  ASSIGN_OR_RETURN(proposal.after,
                   (change.own_file ? *change.own_file : specs.file()).Define(id, std::move(next)));
  RETURN_IF_ERROR(CheckEngineIsKept(before, proposal.after.config));
  RETURN_IF_ERROR(CheckEngineVersion(before, proposal.after.config));
  if (proposal.after.config.engine_mode != before.engine_mode &&
      proposal.after.config.engine_mode == EngineMode::kMultimaster)
    RETURN_IF_ERROR(CheckNotInBlueGreen(specs.store(), id, before.storage_id()));
  if (!change.swaps_addresses)
    RETURN_IF_ERROR(CheckAddressesAreFree(specs, before, proposal.after.config));
  if (change.file && !change.permissions.force)
    proposal.needs_force = CheckFileRemovesNoStorage(before, proposal.after.config);
  if (change.file) WarnOfKeptChanges(*change.file, proposal);
  return proposal;
}

Status StoreProposal(const SpecCatalog& specs, const SpecProposal& proposal, const Clock& clock,
                     StoreTransaction& transaction) {
  const ClusterConfig& after = proposal.after.config;
  RETURN_IF_ERROR(proposal.needs_force);
  ASSIGN_OR_RETURN(const SpecCatalog::Cluster current, specs.Find(after.id));
  if (current != proposal.before)
    return Aborted("cluster {} is being changed by other requests; try again", after.id);
  PutSpec(transaction, after.id, proposal.after.stored);
  return after.hosts == current->config.hosts ? OkStatus()
                                              : ShareHosts(specs, after, clock, transaction);
}

Status ShareHosts(const SpecCatalog& specs, const ClusterConfig& first, const Clock& clock,
                  StoreTransaction& transaction) {
  for (const std::string& id : specs.Ids()) {
    if (id == first.id) continue;
    const auto stored = WithHostsOf(specs, id, first);
    if (!stored.ok()) return WithContext(stored.status(), "cluster " + id);
    PutSpec(transaction, id, *stored);
  }
  auto records = ReadHostRecords(specs.store());
  ASSIGN_OR_RETURN(const StoredSpec before, specs.Read(first.id));
  for (const SpecValue& host : before.spec["hosts"]) {
    if (first.FindHost(NameOfEntry(host)) != nullptr) continue;
    HostRecord& record = records[NameOfEntry(host)];
    record = {.removals = record.removals + 1, .removed_s = clock.WallMicros() / 1'000'000};
  }
  for (auto& [name, record] : records) {
    const bool departed = first.FindHost(name) == nullptr;
    if (std::exchange(record.departed, departed) != departed)
      transaction.Put(kRemovalNoticePrefix + name, departed ? "1" : "0",
                      /*min_generation=*/2 * record.removals + !departed);
    PutHostRecord(transaction, name, record);
  }
  return OkStatus();
}

}  // namespace sixfold::control
