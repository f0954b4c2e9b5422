#include "core/control/fleet/blue_green/member_clusters.h"

#include "core/cluster/config/feature_conflicts.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/cluster/topology/recorded_engine_version.h"
#include "core/control/cluster/pause/pause_controller.h"
#include "core/control/cluster/view/cluster_view.h"
#include "core/control/fleet/blue_green/rds_identifiers.h"
#include "core/control/fleet/takeover/endpoint_swap.h"
#include "core/control/host/supervisor/supervisor.h"
#include "core/control/monitoring/events/event_history.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kMemberRequestTimeoutMs = 4'000;
constexpr uint64_t kDisconnectionTimeoutMs = 1'000;

}  // namespace

const ClusterRecord* MemberClusters::Find(const BlueGreenMember& member) const {
  for (const auto& [id, record] : clusters_.catalog().records()) {
    // The record of the first cluster has no volume, and no other cluster gets its storage ID.
    if (record.storage_id == member.storage_id &&
        (record.origin == kFileOrigin || record.volume == member.volume))
      return &record;
  }
  return nullptr;
}

std::string MemberClusters::IdOf(const BlueGreenMember& member) const {
  const ClusterRecord* const record = Find(member);
  return record != nullptr ? record->id : member.storage_id;
}

bool MemberClusters::Exists(const BlueGreenMember& member) const {
  const ClusterRecord* const record = Find(member);
  return record != nullptr && record->state != ClusterState::kDeleting;
}

Status MemberClusters::CheckCanTakePart(const ClusterRecord& cluster) const {
  if (cluster.state != ClusterState::kAvailable)
    return FailedPrecondition("cluster {} is {}; see `sixfoldctl cluster list`", cluster.id,
                              ToString(cluster.state));
  ASSIGN_OR_RETURN(const SpecCatalog::Cluster spec, clusters_.FindSpec(cluster.id));
  FeatureSet features = FeaturesOf(spec->config);
  if (!clusters_.DescribeMembership(clusters_.VolumeOf(cluster)).is_null())
    features.insert(Feature::kGlobalMember);
  return WithContext(CheckCompatible(features, Feature::kBlueGreen), "cluster " + cluster.id);
}

Status MemberClusters::PauseSideEffects(const BlueGreenMember& member,
                                        StoreTransaction& transaction) const {
  if (!Exists(member)) return OkStatus();
  const auto pause = [](ClusterSpec& spec, const ClusterConfig&) {
    spec.Patch({{"side_effects", false}});
    return OkStatus();
  };
  ASSIGN_OR_RETURN(const SpecProposal proposal,
                   ProposeChange(clusters_.specs(), IdOf(member), {pause}));
  return StoreProposal(clusters_.specs(), proposal, clusters_.clock(), transaction);
}

void MemberClusters::SendToWriter(const BlueGreenMember& member, const std::string& request,
                                  Call::Done done) {
  const std::string id = IdOf(member);
  ManagedCluster* const cluster = Exists(member) ? clusters_.FindRunning(id) : nullptr;
  if (cluster == nullptr)
    return done(Unavailable(
        "cluster {} is not running; see `sixfoldctl cluster list`, and start it if it is stopped",
        id));
  const auto answered = [id, done = std::move(done)](const StatusOr<std::string>& reply) {
    reply.ok() ? done(reply) : done(WithContext(reply.status(), "cluster " + id));
  };
  cluster->pause().WhenRunning("a blue/green deployment", [=](const Status& resumed) {
    if (!resumed.ok()) return answered(resumed);
    cluster->supervisor().instances().SendCommand(cluster->view().writer(), request,
                                                  kMemberRequestTimeoutMs, answered);
  });
}

void MemberClusters::Send(const BlueGreenMember& member, const messages::BlueGreenCommand& command,
                          ResultCallback<BlueGreenSideStatus> done) {
  SendToWriter(member, EncodeCommand(command), [done](const StatusOr<std::string>& reply) {
    done(ParseReply<BlueGreenSideStatus>(reply, "the writer's reply"));
  });
}

void MemberClusters::ReadTables(const BlueGreenMember& member, Tables tables,
                                const ResultCallback<Tables>& done) {
  const messages::TableLayoutsCommand command{tables.empty() ? "" : tables.back().name};
  SendToWriter(member, EncodeCommand(command),
               [=, this, tables = std::move(tables)](const StatusOr<std::string>& reply) mutable {
                 auto page = ParseReply<messages::TableLayoutsResult>(reply, "the list of tables");
                 if (!page.ok()) return done(page.status());
                 std::ranges::move(page->tables, std::back_inserter(tables));
                 page->more ? ReadTables(member, std::move(tables), done) : done(std::move(tables));
               });
}

void MemberClusters::CompareSchemas(const BlueGreenRecord& record,
                                    const ResultCallback<SchemaComparison>& done) {
  ReadTables(record.production(), {}, [=, this](const StatusOr<Tables>& production) {
    if (!production.ok()) return done(production.status());
    ReadTables(record.standby(), {}, [=, this](const StatusOr<Tables>& standby) {
      if (!standby.ok()) return done(standby.status());
      AddVersionErrors(record, control::CompareSchemas(*production, *standby), done);
    });
  });
}

/// Replication accepts the definitions of any version, so the check of an upgrade is repeated.
void MemberClusters::AddVersionErrors(const BlueGreenRecord& record, SchemaComparison comparison,
                                      const ResultCallback<SchemaComparison>& done) {
  const auto production = clusters_.FindSpec(IdOf(record.production()));
  const auto standby = clusters_.FindSpec(IdOf(record.standby()));
  if (!production.ok() || !standby.ok())
    return done((production.ok() ? standby : production).status());
  const EngineVersion version = topology::EngineVersionOf((*standby)->config);
  if (version == topology::EngineVersionOf((*production)->config))
    return done(std::move(comparison));
  const messages::UpgradeEngineCommand command{.version = std::string(ToString(version)),
                                               .check_only = true};
  SendToWriter(record.standby(), EncodeCommand(command),
               [=](const StatusOr<std::string>& reply) mutable {
                 const auto findings = ResultOfReply<messages::UpgradeFindings>(reply);
                 if (!findings.ok()) return done(findings.status());
                 std::ranges::copy(findings->errors, std::back_inserter(comparison.blocking));
                 done(std::move(comparison));
               });
}

/// The new production cluster also takes over the side effects, the deletion protection, and the
/// identifiers in the RDS API.
StatusOr<BlueGreenClusters::Warnings> MemberClusters::MoveEndpoints(const BlueGreenRecord& record,
                                                                    StoreTransaction& transaction) {
  const ClusterRecord *const from = Find(record.production()), *const to = Find(record.standby());
  if (from == nullptr || to == nullptr) return NotFound("one of the clusters has been deleted");
  ASSIGN_OR_RETURN(const SpecCatalog::Cluster old, clusters_.FindSpec(from->id));
  const std::string suffix = UnusedOldSuffix(clusters_.specs(), old->config);
  const auto retire = [&](ClusterSpec& spec, const ClusterConfig&) {
    TakeRdsIdentifiers(old->config, suffix, spec);
    return OkStatus();
  };
  const auto promote = [&](ClusterSpec& spec, const ClusterConfig&) {
    TakeRdsIdentifiers(old->config, "", spec);
    spec.Set("side_effects", old->stored.spec["side_effects"]);
    return OkStatus();
  };
  ASSIGN_OR_RETURN(const ChangeSummary summary,
                   AddEndpointSwap(clusters_, {from->id, retire}, {to->id, promote}, transaction));
  ClusterRecord promoted = *to;
  promoted.deletion_protection |= from->deletion_protection;
  if (promoted != *to) ClusterCatalog::PutRecord(transaction, promoted);
  Warnings warnings = summary.warnings;
  for (const EndpointConfig& endpoint : old->config.endpoints)
    if (!endpoint.listen.unix_path.empty())
      warnings.push_back(fmt::format("the Unix socket {} stays with cluster {}",
                                     endpoint.listen.unix_path, from->id));
  return warnings;
}

void MemberClusters::AwaitEndpoints(const BlueGreenRecord& record,
                                    std::function<void(const Warnings& warnings)> done) {
  AwaitEndpointSwap(clusters_, IdOf(record.blue), IdOf(record.green), done);
}

void MemberClusters::Disconnect(const BlueGreenMember& member,
                                const messages::DisconnectClientsCommand& command,
                                std::function<void()> done) {
  ManagedCluster* const cluster = Exists(member) ? clusters_.FindRunning(IdOf(member)) : nullptr;
  if (cluster == nullptr) return done();
  const InstanceList& instances = cluster->supervisor().instances();
  const auto arrive = Countdown(instances.size() + 1, std::move(done));
  for (const auto& instance : instances)
    instances.SendRequest(
        instance->id(), EncodeCommand(command), [arrive](const auto&) { arrive(); },
        kDisconnectionTimeoutMs);
  arrive();
}

void MemberClusters::ReportStoppedReplication(const BlueGreenRecord& record,
                                              const std::string& error) {
  clusters_.events().RecordCluster(
      IdOf(record.production()), EventCategory::kFailure,
      fmt::format(
          "Cluster {} has stopped replicating, so blue/green deployment {} cannot switch to "
          "it{}{}",
          IdOf(record.standby()), record.name, error.empty() ? "." : ": ", error));
}

}  // namespace sixfold::control
