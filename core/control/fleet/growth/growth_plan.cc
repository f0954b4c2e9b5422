#include "core/control/fleet/growth/growth_plan.h"

#include "core/base/disk/text_file.h"
#include "core/cluster/config/runtime_mounts.h"
#include "core/cluster/messages/json_struct.h"
#include "core/control/cluster/reconfigure/config_change.h"
#include "core/control/fleet/lifecycle/address_assignment.h"
#include "core/control/fleet/lifecycle/cluster_catalog.h"
#include "core/control/store/host_store.h"
#include "core/control/store/spec/port_assignment.h"
#include "core/control/store/spec/spec_change.h"

namespace sixfold::control {
namespace {

void WarnOfDependenceOnOneHost(const ClusterConfig& cluster, const ClusterConfig& first,
                               std::vector<std::string>* warnings) {
  const std::string& az = cluster.instances.front().az;
  if (std::ranges::count(cluster.instances, az, &InstanceConfig::az) ==
      std::ssize(cluster.instances))
    warnings->push_back(
        fmt::format("all instances of cluster {} are in {}; to survive the loss of that host, add "
                    "one in another AZ",
                    cluster.id, az));
  for (const auto member : {&EncryptionConfig::key_file, &EncryptionConfig::vault_token_file}) {
    const std::string& path = cluster.encryption.*member;
    if (!path.empty() && path != first.encryption.*member)
      warnings->push_back(fmt::format("copy {} to the other hosts, or cluster {} cannot move there",
                                      path, cluster.id));
  }
}

Status CheckCanGrow(const ClusterConfig& cluster, const ClusterConfig& first,
                    std::vector<std::string>* warnings) {
  if (cluster.HasAdditionalNodes())
    return FailedPrecondition(
        "additional storage nodes cannot move. Remove them with `sixfoldctl node remove`, and add "
        "them again afterwards");
  if (cluster.id == kDefaultsId) return OkStatus();
  if (cluster.instances.empty())
    return FailedPrecondition("only a writer can admit new copies; add an instance first");
  WarnOfDependenceOnOneHost(cluster, first, warnings);
  const bool uses_pool =
      cluster.storage_id() != first.storage_id() && IsRouted(first.runtime_clusters);
  for (const EndpointConfig& endpoint : cluster.endpoints) {
    const ListenAddress& address = endpoint.listen;
    if (address.IsLoopback()) {
      warnings->push_back(
          fmt::format("endpoint {} of cluster {} listens on {}, so only clients on the three hosts "
                      "can reach it",
                      endpoint.name, cluster.id, address.ToString()));
    } else if (address.unix_path.empty() && !uses_pool &&
               !std::set<std::string>{"*", "0.0.0.0", "::"}.contains(address.host)) {
      return FailedPrecondition(
          "the other hosts cannot listen on {}; change the address of endpoint {} to 0.0.0.0 first",
          address.ToString(), endpoint.name);
    }
  }
  return OkStatus();
}

/// The default location is in data_dir, which the other hosts cannot reach.
void MoveBackup(const ClusterConfig& cluster, const ClusterConfig& first, const std::string& url,
                ClusterSpec& spec, std::vector<std::string>* warnings) {
  const std::string& former = cluster.backup.url;
  const bool is_private = former.starts_with("file://" + first.data_dir + "/");
  if (!url.empty() && (is_private || former == first.backup.url)) {
    spec.Patch({{"backup", {{"url", url}, {"enabled", nullptr}, {"max_disk_percent", nullptr}}}});
  } else if (is_private) {
    spec.Set("backup", nullptr);
  } else {
    if (former.starts_with("file://"))
      warnings->push_back(fmt::format("all hosts must share {}, the backup location of cluster {}",
                                      former, cluster.id));
    return;
  }
  if (!former.empty())
    warnings->push_back(fmt::format("the earlier backups and snapshots of cluster {} remain in {}",
                                    cluster.id, former));
}

/// The first AZ stays where it is.
void SpreadAzs(const ClusterConfig& cluster, const GrowthRequest& request,
               const std::string& mount_suffix, StoredSpec& stored) {
  Growth growth{NameOfEntry(request.hosts[0])};
  std::vector<std::string> mounts = request.mounts;
  for (std::string& mount : mounts) mount += mount_suffix;
  for (size_t i = 0; i < cluster.azs.size(); ++i) {
    const AzConfig& az = cluster.azs[i];
    stored.spec.PatchEntry("azs", az.name, {{"host", NameOfEntry(request.hosts[i])}});
    if (i == 0) continue;
    stored.spec.PatchEntry("azs", az.name, {{"mounts", mounts}});
    growth.unmoved_azs[az.name] = az.mounts;
  }
  stored.spec.Set("hosts", request.hosts);
  stored.SetGrowth(std::move(growth));
}

/// Gives a run-time cluster its range of ports. Its hosts are reached at the port of `first`.
Status AssignGrowthPorts(const DefinedCluster& first, std::set<uint16_t>& used, ClusterSpec& spec) {
  const uint16_t host_port = FirstPortOf(first.stored.spec);
  used.insert({host_port, static_cast<uint16_t>(host_port + kPortsPerCluster - 1)});
  AddressClaims claims;
  ASSIGN_OR_RETURN(
      const AssignedAddresses range,
      AssignAddresses(first.config.runtime_clusters, {.multi_host = true}, used, claims));
  used.insert(range.first_port);
  SpecValue hosts = spec["hosts"];
  for (SpecValue& host : hosts) host.emplace("port", host_port);
  spec.Patch({{"hosts", hosts}, {"first_port", range.first_port}});
  return OkStatus();
}

Status StoreGrowth(const SpecCatalog& specs, const HostFile& file, const GrowthRequest& request,
                   StoreTransaction& transaction) {
  ASSIGN_OR_RETURN(const StoredSpec first, specs.Read(specs.first_id()));
  if (first.growth.active()) return OkStatus();
  std::vector<std::string> warnings;
  ASSIGN_OR_RETURN(auto planned, PlanGrowth(specs, request, &warnings));
  for (auto& [id, stored] : planned) {
    RETURN_IF_ERROR(file.Define(id, stored).status());
    stored.applied_file = id == specs.first_id() ? file.spec() : WithoutScaledReaders(stored.spec);
    PutSpec(transaction, id, stored);
  }
  ClusterCatalog::NameSingleHost(specs.store(), file.first().this_host, transaction);
  return OkStatus();
}

}  // namespace

StatusOr<std::map<std::string, StoredSpec>> PlanGrowth(const SpecCatalog& specs,
                                                       const GrowthRequest& request,
                                                       std::vector<std::string>* warnings) {
  if (!request.hosts.is_array() || request.hosts.size() != 3)
    return InvalidArgument("expected three hosts");
  if (request.mounts.empty() || request.mounts.size() > kMountsWithLogs)
    return InvalidArgument(
        "a cluster grows onto one or two mounts of each host; add others afterwards with "
        "`sixfoldctl disk add`");
  ASSIGN_OR_RETURN(const SpecCatalog::Cluster first, specs.Find(specs.first_id()));
  std::set<uint16_t> used_ports = UsedPorts(specs);
  std::map<std::string, StoredSpec> planned;
  for (const std::string& id : specs.Ids()) {
    ASSIGN_OR_RETURN(const SpecCatalog::Cluster cluster, specs.Find(id));
    const ClusterConfig& config = cluster->config;
    RETURN_IF_ERROR(WithContext(CheckCanGrow(config, first->config, warnings), "cluster " + id));
    StoredSpec& stored = planned[id] = cluster->stored;
    const bool is_first = id == specs.first_id();
    SpreadAzs(config, request, is_first ? "" : RuntimeClusterSuffix(config.storage_id()), stored);
    MoveBackup(config, first->config, request.backup, stored.spec, warnings);
    if (!is_first) RETURN_IF_ERROR(AssignGrowthPorts(*first, used_ports, stored.spec));
  }
  return planned;
}

Status BeginRequestedGrowth(EventLoop& loop, const Clock& clock, const HostFile& file,
                            ControlState& state) {
  const StatusOr<std::string> text = ReadTextFile(GrowthFile(file.first()));
  if (!text.ok() || !file.first().is_multi_host()) return OkStatus();
  const StatusOr<Config> previous = ReadLastAppliedFile(state);
  const auto single = previous.ok() ? previous->Cluster(file.first().id) : previous.status();
  if (!single.ok() || single->is_multi_host()) return OkStatus();
  ASSIGN_OR_RETURN(const auto request, ParseStruct<GrowthRequest>(*text, GrowthFile(*single)));
  ASSIGN_OR_RETURN(const auto store, HostStore::Open(loop, clock, *single, state));
  SpecCatalog specs(store->replica(), state, HostFile(*previous, *single));
  // The store of a single host answers at once.
  store->replica().Start(/*poll_ms=*/0,
                         std::bind_front(StoreGrowth, std::cref(specs), file, request),
                         [&] { specs.SetAppliedFile(file); });
  return WithContext(
      store->replica().problem(),
      fmt::format("the cluster cannot grow, so put back the previous version of {}", file.path()));
}

}  // namespace sixfold::control
