#include "core/control/fleet/global/global_service.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/random.h"
#include "core/base/uuid.h"
#include "core/cluster/config/feature_conflicts.h"
#include "core/control/fleet/global/global_clusters.h"
#include "core/control/fleet/global/global_description.h"
#include "core/control/fleet/global/global_task.h"
#include "core/control/fleet/global/primary_change.h"
#include "core/control/store/resources/blue_green_record.h"

namespace sixfold::control {

GlobalService::GlobalService(GlobalClusters& global, ClusterLifecycle& lifecycle,
                             Operations& operations)
    : global_(global), lifecycle_(lifecycle), operations_(operations) {
  for (const char* kind :
       {kGlobalAddKind, kGlobalDetachKind, kGlobalSwitchoverKind, kGlobalFailoverKind})
    operations_.Register(kind, [this](OperationContext& context) {
      return std::make_unique<GlobalTask>(global_, context);
    });
  global_.peers().set_handler(std::bind_front(&GlobalService::RecordPrimaryChange, this));
  lifecycle_.AddDeletionCheck(std::bind_front(&GlobalService::CheckIsNoMember, this));
}

StatusOr<nlohmann::ordered_json> GlobalService::Describe(const std::string& id) const {
  ASSIGN_OR_RETURN(const GlobalRecord* const record, global_.catalog().Find(id));
  return DescribeGlobalCluster(global_, *record);
}

Status GlobalService::CheckIsNoMember(const std::string& cluster) const {
  return CheckVolumeIsNoMember(global_.catalog().records(), global_.VolumeOf(cluster).value_or(""));
}

StatusOr<GlobalMember> GlobalService::NewMember(const std::string& cluster) const {
  ASSIGN_OR_RETURN(const std::string volume, global_.VolumeOf(cluster));
  const ClusterConfig& owner = global_.clusters().owner();
  if (owner.is_multi_host() && !owner.region.has_listener())
    return FailedPrecondition(
        "on several hosts, a member of a global cluster needs the section `region` in the "
        "configuration file, because the hosts connect through its address");
  ASSIGN_OR_RETURN(const auto described, global_.clusters().specs().Find(cluster));
  RETURN_IF_ERROR(CheckEngineHas(*described->config.engine, Feature::kGlobalMember));
  return GlobalMember{.cluster = cluster,
                      .volume = volume,
                      .encrypted = described->config.encryption.enabled(),
                      .region = global_.region()};
}

Status GlobalService::CheckCanJoin(const std::string& cluster, bool loses_data) const {
  const ClusterRecords& records = global_.clusters().catalog().records();
  const auto found = records.find(cluster);
  if (found == records.end()) return OkStatus();
  RETURN_IF_ERROR(
      CheckNotInBlueGreen(global_.clusters().store(), cluster, found->second.storage_id));
  if (found->second.state != ClusterState::kAvailable)
    return FailedPrecondition(
        "cluster {} is {}; only an available cluster can join a global cluster", cluster,
        ToString(found->second.state));
  // The first cluster of a new region begins with the protection, and usually becomes a secondary.
  if (loses_data && found->second.deletion_protection && found->second.origin != kFileOrigin)
    return FailedPrecondition(
        "cluster {0} has deletion protection, so its data cannot be replaced; run "
        "`sixfoldctl cluster modify {0} --no-deletion-protection` first",
        cluster);
  return OkStatus();
}

Status GlobalService::CheckPrimaryCanSeed(const GlobalRecord& record) const {
  const GlobalMember* const primary = record.FindMember(record.primary.member);
  if (primary == nullptr) return OkStatus();
  const auto& peers = global_.peers().peers();
  const bool connected =
      primary->region == global_.region() ||
      (peers.contains(primary->region) && peers.at(primary->region).outcome == OkStatus());
  if (connected && global_.reports().StateOf(record.primary.member) != "stopped") return OkStatus();
  return FailedPrecondition(
      "the primary {} is {}, so its rows cannot be copied; see `sixfoldctl global list`",
      DisplayName(*primary), connected ? "stopped" : "unreachable");
}

void GlobalService::Create(const GlobalClusterChanges& settings, const std::string& source,
                           const Described& done) {
  if (!settings.id) return done(InvalidArgument("a global cluster needs an ID"));
  if (const Status allowed = CheckCanJoin(source, false); !allowed.ok()) return done(allowed);
  const auto member = source.empty() ? GlobalMember() : NewMember(source);
  if (!member.ok()) return done(member.status());
  RuntimeClusters& clusters = global_.clusters();
  // On several hosts without a routed pool, the endpoint exists only if it is specified.
  const auto address = settings.listen ? global_.routes().OpenEndpoint(*settings.listen)
                                       : clusters.NewPoolAddress().value_or("");
  if (!address.ok()) return done(address.status());
  SystemRandom random;
  const GlobalRecord record{Uuid::Generate(random).ToString(), clusters.clock().WallMicros()};
  const auto create = [=, key = NewMemberKey(source)](GlobalRecords& records) {
    records[record.uuid] = record;
    RETURN_IF_ERROR(ChangeGlobalSettings(records, record.uuid, settings));
    return source.empty() ? OkStatus() : AddGlobalMember(records, record.uuid, key, *member, false);
  };
  global_.catalog().Update(create, ThenSetEndpoint(record.uuid, *address, done));
}

void GlobalService::Modify(const std::string& id, const GlobalClusterChanges& changes,
                           const Described& done) {
  const auto record = global_.catalog().Find(id);
  if (!record.ok()) return done(record.status());
  const std::string uuid = (*record)->uuid;
  StatusOr<std::string> address = global_.catalog().EndpointOf(uuid);
  if (changes.listen && *changes.listen != *address)
    address = global_.routes().OpenEndpoint(*changes.listen);
  if (!address.ok()) return done(address.status());
  global_.catalog().Update(
      [=](GlobalRecords& records) { return ChangeGlobalSettings(records, uuid, changes); },
      ThenSetEndpoint(uuid, *address, done));
}

StatusCallback GlobalService::ThenSetEndpoint(const std::string& uuid, const std::string& address,
                                              const Described& done) {
  return [=, this](const Status& changed) {
    if (!changed.ok()) return done(changed);
    global_.catalog().SetEndpoint(uuid, address, [=, this](const Status& stored) {
      done(stored.ok() ? Describe(uuid) : stored);
    });
  };
}

void GlobalService::Delete(const std::string& id, const StatusCallback& done) {
  const auto record = global_.catalog().Find(id);
  if (!record.ok()) return done(record.status());
  const int64_t now_us = global_.clusters().clock().WallMicros();
  global_.catalog().UpdateRecord(
      (*record)->uuid,
      [now_us](GlobalRecord& newest) { return MarkGlobalClusterDeleted(newest, now_us); }, done);
}

void GlobalService::AddMember(const AddMemberRequest& request, const Started& done) {
  const auto record = global_.catalog().Find(request.global_cluster);
  if (!record.ok()) return done(record.status());
  if (const Status room = CheckRoomForMember(**record); !room.ok()) return done(room);
  if (const Status seeds = CheckPrimaryCanSeed(**record); !seeds.ok()) return done(seeds);
  const std::string uuid = (*record)->uuid;
  if (request.existing) {
    const Status allowed = CheckCanJoin(request.cluster.id, (*record)->CountMembers() != 0);
    return allowed.ok() ? RecordMember(uuid, request, done) : done(allowed);
  }
  lifecycle_.Create(request.cluster, [=, this](const auto& creation) {
    if (!creation.ok()) return done(creation.status());
    RecordMember(uuid, request, [=, this](const StatusOr<OperationRecord>& operation) {
      if (!operation.ok() && CheckIsNoMember(request.cluster.id).ok())
        operations_.Cancel(creation->id).IgnoreError();
      done(operation);
    });
  });
}

void GlobalService::RecordMember(const std::string& uuid, const AddMemberRequest& request,
                                 const Started& done) {
  auto member = NewMember(request.cluster.id);
  if (!member.ok()) return done(member.status());
  member->annotations = request.annotations;
  const std::string key = NewMemberKey(member->cluster);
  const bool may_replace_data = !request.existing || request.replace_data;
  global_.catalog().Update(
      [=](GlobalRecords& records) {
        return AddGlobalMember(records, uuid, key, *member, may_replace_data);
      },
      ThenFollow(kGlobalAddKind, uuid, key, done));
}

void GlobalService::Detach(const MemberRequest& request, bool force, const Started& done) {
  const auto record = global_.catalog().Find(request.global_cluster);
  if (!record.ok()) return done(record.status());
  const auto key = FindMemberKey(**record, request.cluster, request.region);
  if (!key.ok()) return done(key.status());
  global_.catalog().UpdateRecord(
      (*record)->uuid,
      [=](GlobalRecord& newest) { return DetachGlobalMember(newest, *key, force); },
      ThenFollow(kGlobalDetachKind, (*record)->uuid, *key, done));
}

void GlobalService::ChangePrimary(const MemberRequest& request, PrimaryChange change,
                                  const Started& done) {
  if (change == PrimaryChange::kSwitchover && request.cluster.empty())
    return done(InvalidArgument("a switchover needs a target cluster"));
  const auto found = global_.catalog().Find(request.global_cluster);
  if (!found.ok()) return done(found.status());
  const GlobalRecord& record = **found;
  const auto key = request.cluster.empty() ? ChooseGlobalFailoverTarget(record, global_.reports())
                                           : FindMemberKey(record, request.cluster, request.region);
  const Status allowed =
      key.ok() ? CheckPrimaryChange(record, global_.reports(), *key, change) : key.status();
  if (!allowed.ok()) return done(allowed);
  const bool failover = change == PrimaryChange::kFailover;
  const std::string message =
      FormatJson(nlohmann::json{{"uuid", record.uuid}, {"target", *key}, {"failover", failover}});
  const StatusCallback follow =
      ThenFollow(failover ? kGlobalFailoverKind : kGlobalSwitchoverKind, record.uuid, *key, done);
  const std::string& region = RegionOfPrimaryChange(record, *key, change);
  if (region == global_.region()) return RecordPrimaryChange(message, follow);
  global_.peers().Send(region, message, [follow](const Status& status) {
    if (!absl::IsUnavailable(status) && !absl::IsDeadlineExceeded(status)) return follow(status);
    follow(Unavailable("{}. The change may have begun; see `sixfoldctl global show`",
                       MessageOf(status)));
  });
}

void GlobalService::RecordPrimaryChange(const std::string& request, const StatusCallback& done) {
  auto json = TryParseJsonText(request);
  if (!json.is_object() || !json["uuid"].is_string() || !json["target"].is_string())
    return done(InvalidArgument("the request is malformed"));
  const auto change =
      json["failover"] == true ? PrimaryChange::kFailover : PrimaryChange::kSwitchover;
  const auto assign = [this, change,
                       target = json["target"].get<std::string>()](GlobalRecord& record) {
    RETURN_IF_ERROR(CheckPrimaryChange(record, global_.reports(), target, change));
    if (RegionOfPrimaryChange(record, target, change) != global_.region())
      return FailedPrecondition("the primary has just changed; try again");
    return AssignPrimary(record, global_.reports(), target, change,
                         global_.clusters().clock().WallMicros());
  };
  global_.catalog().UpdateRecord(json["uuid"], assign, done);
}

StatusCallback GlobalService::ThenFollow(const std::string& kind, const std::string& uuid,
                                         const std::string& key, const Started& done) {
  return [=, this](const Status& recorded) {
    if (!recorded.ok()) return done(recorded);
    done(StartGlobalTask(operations_, kind, global_.catalog().records().at(uuid), key));
  };
}

}  // namespace sixfold::control
