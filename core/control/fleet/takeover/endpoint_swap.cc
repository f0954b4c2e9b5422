#include "core/control/fleet/takeover/endpoint_swap.h"

#include "core/control/fleet/lifecycle/cluster_modification.h"
#include "core/control/fleet/lifecycle/switch_cluster_task.h"
#include "core/control/host/supervisor/endpoint_sockets.h"
#include "core/control/store/resources/blue_green_record.h"

namespace sixfold::control {
namespace {

struct SwappedEndpoint {
  std::string name;
  std::string address;
  SpecValue entry;  // Its entry in the spec.
};

/// Maps a label that an endpoint shares with its counterpart to the endpoint.
using SwappedEndpoints = std::map<std::string, SwappedEndpoint>;

/// A clone's endpoints have its own ID where those of its source have the source's.
std::string NameWithoutId(const std::string& name, const std::string& id) {
  return name == id || name.starts_with(id + "-") ? "/" + name.substr(id.size()) : name;
}

StatusOr<SwappedEndpoints> EndpointsToSwap(RuntimeClusters& clusters, const std::string& id) {
  ASSIGN_OR_RETURN(const SpecCatalog::Cluster cluster, clusters.specs().Find(id));
  if (const ClusterRecord* const record = clusters.catalog().Find(id, cluster->stored.volume))
    RETURN_IF_ERROR(CheckCanSwitch(*record));
  ManagedCluster* const running = clusters.FindRunning(id);
  SwappedEndpoints endpoints;
  std::map<EndpointType, int> positions;
  for (const EndpointConfig& endpoint : cluster->config.endpoints) {
    if (!endpoint.listen.unix_path.empty()) continue;
    // Only the socket knows which port the system has picked.
    const EndpointConfig* const open =
        running != nullptr ? running->config().FindEndpoint(endpoint.name) : nullptr;
    const bool is_picked =
        endpoint.listen.port == 0 && open != nullptr && open->listen == endpoint.listen;
    const bool by_position =
        endpoint.type == EndpointType::kCluster || endpoint.type == EndpointType::kReader;
    const std::string label = fmt::format("{} {}", ToString(endpoint.type),
                                          by_position ? std::to_string(positions[endpoint.type]++)
                                                      : NameWithoutId(endpoint.name, id));
    endpoints[label] = {
        endpoint.name,
        is_picked ? running->sockets().Address(endpoint) : endpoint.listen.ToString(),
        MemberOf(cluster->stored.spec["endpoints"], endpoint.name)};
  }
  if (positions[EndpointType::kCluster] == 0)
    return FailedPrecondition(
        "cluster {} has no cluster endpoint with a TCP address; add one first", id);
  return endpoints;
}

Status TakeAddresses(RuntimeClusters& clusters, const SwappedCluster& taker,
                     const std::string& from, StoreTransaction& transaction,
                     ChangeSummary& summary) {
  const std::string& id = taker.id;
  ASSIGN_OR_RETURN(const SwappedEndpoints own, EndpointsToSwap(clusters, id));
  ASSIGN_OR_RETURN(const SwappedEndpoints others, EndpointsToSwap(clusters, from));
  const auto edit = [&](ClusterSpec& spec, const ClusterConfig& cluster) {
    for (const auto& [label, endpoint] : own) {
      if (const auto other = others.find(label); other != others.end()) {
        SpecValue moved{{"listen", other->second.address}};
        for (const char* key : {"allow", "aliases", "readiness_port"})
          moved[key] = MemberOf(other->second.entry, key);
        spec.PatchEntry("endpoints", endpoint.name, moved);
        summary.applied.push_back(fmt::format("{} now leads to endpoint {} of cluster {}",
                                              other->second.address, endpoint.name, id));
      } else {
        summary.warnings.push_back(
            fmt::format("{} still leads to cluster {}, because cluster {} has no endpoint like {}",
                        endpoint.address, id, from, endpoint.name));
      }
    }
    return taker.edit ? taker.edit(spec, cluster) : OkStatus();
  };
  ASSIGN_OR_RETURN(const SpecProposal proposal,
                   ProposeChange(clusters.specs(), id, {.edit = edit, .swaps_addresses = true}));
  return StoreProposal(clusters.specs(), proposal, clusters.clock(), transaction);
}

/// An edit that changes nothing completes when the hosts have applied the stored spec.
void AwaitSwap(RuntimeClusters& clusters, const std::string& id, std::vector<std::string>& pending,
               const std::function<void()>& done) {
  const auto nothing = [](ClusterSpec&, const ClusterConfig&) { return OkStatus(); };
  ChangeCluster(
      clusters, id, {nothing}, [id, &pending, done](const StatusOr<ChangeSummary>& applied) {
        if (!applied.ok())
          pending.push_back(fmt::format("cluster {}: {}", id, MessageOf(applied.status())));
        for (const HostOutcome& host : applied.value_or(ChangeSummary()).hosts)
          if (host.state != HostOutcome::State::kApplied)
            pending.push_back(fmt::format("cluster {} on host {}: {}", id, host.host, host.detail));
        done();
      });
}

}  // namespace

StatusOr<ChangeSummary> AddEndpointSwap(RuntimeClusters& clusters, const SwappedCluster& one,
                                        const SwappedCluster& other,
                                        StoreTransaction& transaction) {
  ChangeSummary summary;
  RETURN_IF_ERROR(TakeAddresses(clusters, one, other.id, transaction, summary));
  RETURN_IF_ERROR(TakeAddresses(clusters, other, one.id, transaction, summary));
  return summary;
}

void AwaitEndpointSwap(RuntimeClusters& clusters, const std::string& one, const std::string& other,
                       const std::function<void(const std::vector<std::string>& pending)>& done) {
  const auto pending = std::make_shared<std::vector<std::string>>();
  const auto arrive = Countdown(2, [pending, done] { done(*pending); });
  for (const std::string& id : {one, other}) AwaitSwap(clusters, id, *pending, arrive);
}

void SwapEndpoints(RuntimeClusters& clusters, const std::string& one, const std::string& other,
                   const ChangeCallback& done) {
  if (other.empty() || one == other) return done(InvalidArgument("specify two different clusters"));
  const auto summary = std::make_shared<ChangeSummary>();
  const auto swap = [=, &clusters](StoreTransaction& transaction) {
    for (const std::string& id : {one, other}) {
      ASSIGN_OR_RETURN(const SpecCatalog::Cluster cluster, clusters.specs().Find(id));
      RETURN_IF_ERROR(CheckNotInBlueGreen(clusters.store(), id, cluster->config.storage_id()));
    }
    ASSIGN_OR_RETURN(*summary, AddEndpointSwap(clusters, {one}, {other}, transaction));
    return OkStatus();
  };
  clusters.store().Update(swap, [=, &clusters](const Status& stored) {
    if (absl::IsUnavailable(stored))
      return done(
          Unavailable("{}. Check the addresses with `sixfoldctl cluster list` before you try again",
                      MessageOf(stored)));
    if (!stored.ok()) return done(stored);
    AwaitEndpointSwap(clusters, one, other, [summary, done](const auto& pending) {
      summary->pending = pending;
      done(*summary);
    });
  });
}

}  // namespace sixfold::control
