#include "core/control/fleet/blue_green/blue_green_service.h"

#include <fmt/ranges.h>

#include "core/base/random.h"
#include "core/base/uuid.h"
#include "core/cluster/config/runtime_mounts.h"
#include "core/control/fleet/blue_green/blue_green_description.h"
#include "core/control/fleet/blue_green/blue_green_tasks.h"
#include "core/control/fleet/blue_green/rds_identifiers.h"
#include "core/control/fleet/lifecycle/create_cluster_task.h"
#include "core/control/fleet/lifecycle/delete_cluster_task.h"
#include "core/control/store/spec/cluster_patch.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kMaxSwitchoverTimeoutS = 3'600;
constexpr size_t kMaxGreenIdPrefixBytes = 50;

std::string RandomLetters(size_t count) {
  SystemRandom random;
  std::string letters(count, ' ');
  for (char& letter : letters) letter = static_cast<char>('a' + random.Uniform(26));
  return letters;
}

/// Adds what every green cluster needs to the requested differences.
Status CompleteGreenConfig(const ClusterConfig& blue, const std::string& suffix,
                           ClusterPatch& config) {
  RETURN_IF_ERROR(CheckNewClusterPatch(config));
  for (const std::string_view key : {"instances", "endpoints", "engine_mode"})
    if (config.contains(key) && !(key == "instances" && config["instances"].is_object()))
      return InvalidArgument(
          "{}: the green cluster begins with that of the blue one; omit this key", key);
  ClusterPatch& parameters = config["parameters"];
  if (!parameters.is_null() && (!parameters.is_object() || parameters.contains("binlog_format")))
    return InvalidArgument("parameters: expected a mapping without binlog_format, which is ROW");
  parameters["binlog_format"] = "ROW";
  config.update({{"instances", SuffixedInstanceIdentifiers(blue, suffix)}}, /*merge_objects=*/true);
  return OkStatus();
}

Status CheckSchemasAllowSwitch(const SchemaComparison& schemas, const SwitchoverRequest& request) {
  if (!schemas.blocking.empty())
    return FailedPrecondition(
        "cannot switch over: {}. If the standby is still replicating that change, try again later. "
        "Otherwise alter the standby",
        fmt::join(schemas.blocking, "; "));
  if (schemas.irreversible.empty() || request.allow_irreversible) return OkStatus();
  return FailedPrecondition(
      "switching back might not be possible, because the present production cluster cannot "
      "replicate all changes from the standby: {}. To switch over anyway, add --allow-irreversible",
      fmt::join(schemas.irreversible, "; "));
}

}  // namespace

BlueGreenService::BlueGreenService(ClusterLifecycle& lifecycle, Operations& operations)
    : lifecycle_(lifecycle),
      operations_(operations),
      reconcilers_(clusters_.loop(), clusters_.clock(), clusters_.store(), members_) {
  RegisterBlueGreenTasks(*this);
  lifecycle_.AddDeletionCheck(std::bind_front(&BlueGreenService::CheckIsNoMember, this));
}

Status BlueGreenService::CheckIsNoMember(const std::string& cluster) const {
  return CheckNotInBlueGreen(clusters_.store(), cluster,
                             clusters_.catalog().records().at(cluster).storage_id);
}

void BlueGreenService::WithRecord(const std::string& name, ResultCallback<BlueGreenRecord> next) {
  clusters_.store().Refresh([this, name, next = std::move(next)](const Status& refreshed) {
    if (!refreshed.ok()) return next(refreshed);
    const BlueGreenRecord* const record = catalog_.Find(name);
    record != nullptr ? next(*record) : next(BlueGreenDeploymentNotFound(name));
  });
}

void BlueGreenService::Submit(StoreReplica::Change change, const std::string& kind,
                              const BlueGreenRecord& record, Json parameters, const Started& done) {
  parameters.update({{"deployment", record.id}, {"name", record.name}});
  clusters_.store().Update(std::move(change), [=, this](const Status& stored) {
    if (!stored.ok() && !absl::IsUnavailable(stored)) return done(stored);
    const auto operation = stored.ok() ? operations_.Start(kind, members_.IdOf(record.production()),
                                                           JsonObject::Of(parameters))
                                       : stored;
    if (operation.ok()) return done(operation);
    done(Unavailable(
        "{}. The request may take effect nevertheless; see `sixfoldctl blue-green list`",
        MessageOf(operation.status())));
  });
}

// ---- creation ----

StatusOr<BlueGreenRecord> BlueGreenService::Plan(CreateBlueGreenRequest& request) const {
  RETURN_IF_ERROR(CheckIdentifier("name", request.name));
  if (request.source.empty()) request.source = clusters_.specs().default_id();
  const ClusterRecords& records = clusters_.catalog().records();
  if (!records.contains(request.source))
    return NotFound("cluster {} does not exist; see `sixfoldctl cluster list`", request.source);
  const ClusterRecord& blue = records.at(request.source);
  RETURN_IF_ERROR(CheckIsNoMember(blue.id));
  RETURN_IF_ERROR(members_.CheckCanTakePart(blue));
  ASSIGN_OR_RETURN(const SpecCatalog::Cluster spec, clusters_.FindSpec(blue.id));
  if (spec->config.annotations.contains("MasterUserSecretArn"))
    return FailedPrecondition(
        "cluster {} cannot be in a blue/green deployment while Secrets Manager manages its master "
        "password. Turn off ManageMasterUserPassword first",
        blue.id);
  const std::string suffix = "-green-" + RandomLetters(6);
  if (request.green_id.empty())
    request.green_id = blue.id.substr(0, kMaxGreenIdPrefixBytes) + suffix;
  RETURN_IF_ERROR(CheckIdentifier("cluster ID", request.green_id));
  RETURN_IF_ERROR(CheckCanAdd(records, request.green_id));
  RETURN_IF_ERROR(lifecycle_.CheckIdIsFree(request.green_id));
  RETURN_IF_ERROR(CompleteGreenConfig(spec->config, suffix, request.config));
  SystemRandom random;
  const std::string green = clusters_.specs().NewStorageId(request.green_id);
  const bool is_first = spec->config.data_dir == clusters_.owner().data_dir;
  return BlueGreenRecord{
      .id = "bgd-" + RandomLetters(16),
      .name = request.name,
      .created_us = clusters_.clock().WallMicros(),
      .tags = request.tags,
      .blue = {blue.storage_id, clusters_.VolumeOf(blue),
               is_first ? "" : RuntimeClusterSuffix(blue.storage_id)},
      .green = {green, Uuid::Generate(random).ToString(), RuntimeClusterSuffix(green)},
      .password = RandomLetters(32)};
}

void BlueGreenService::Create(const CreateBlueGreenRequest& given, const Started& done) {
  clusters_.store().Refresh([this, request = given, done](const Status& refreshed) mutable {
    const auto planned = refreshed.ok() ? Plan(request) : refreshed;
    if (!planned.ok()) return done(planned.status());
    // Roles of term 0 change nothing. The reply has the last term that the volume has seen.
    members_.Send(planned->blue, {}, [=, this](const StatusOr<BlueGreenSideStatus>& blue) {
      if (!blue.ok()) return done(blue.status());
      if (!blue->conflict.empty())
        return done(FailedPrecondition("cannot create a blue/green deployment for cluster {}: {}",
                                       request.source, blue->conflict));
      if (blue->roles.standby.volume == planned->blue.volume)
        return done(FailedPrecondition(
            "cluster {} is still the standby of a blue/green deployment. If `sixfoldctl blue-green "
            "list` shows no deployment, its record has been lost; use a clone of the cluster "
            "instead",
            request.source));
      BlueGreenRecord record = *planned;
      record.term = blue->roles.term + 1;
      Submit(catalog_.Add(record), kCreateBlueGreenKind, record,
             {{"green", record.green}, {"green_id", request.green_id}, {"config", request.config}},
             done);
    });
  });
}

// ---- switchover ----

Status BlueGreenService::CheckCanSwitch(const BlueGreenRecord& record,
                                        const SwitchoverRequest& request) const {
  if (request.timeout_s == 0 || request.timeout_s > kMaxSwitchoverTimeoutS)
    return InvalidArgument("the timeout must be from 1 to {} seconds", kMaxSwitchoverTimeoutS);
  if (record.state != BlueGreenState::kAvailable)
    return FailedPrecondition(
        "blue/green deployment {0} is {1}; see `sixfoldctl blue-green show {0}`", record.name,
        ToString(record.state));
  if (record.green_is_production == request.to_green)
    return FailedPrecondition("the {} cluster {} is already production",
                              request.to_green ? "green" : "blue",
                              members_.IdOf(record.production()));
  for (const BlueGreenMember& member : {record.blue, record.green}) {
    const ClusterRecord* const cluster = members_.Find(member);
    if (cluster == nullptr) return NotFound("cluster {} has been deleted", member.storage_id);
    RETURN_IF_ERROR(members_.CheckCanTakePart(*cluster));
  }
  return OkStatus();
}

void BlueGreenService::SwitchOver(const SwitchoverRequest& request, const Started& done) {
  const auto begin = [timeout_s = request.timeout_s](BlueGreenRecord& record, StoreTransaction&) {
    record.state = BlueGreenState::kSwitching;
    record.switchover = {record.term, timeout_s};
    return OkStatus();
  };
  const auto compare = [=, this](const BlueGreenRecord& record) {
    members_.CompareSchemas(record, [=, this](const StatusOr<SchemaComparison>& schemas) {
      const Status allowed =
          schemas.ok() ? CheckSchemasAllowSwitch(*schemas, request) : schemas.status();
      if (!allowed.ok()) return done(allowed);
      Submit(catalog_.Advance(record, begin), kSwitchOverKind, record, {{"term", record.term}},
             done);
    });
  };
  WithRecord(request.name, [=, this](const StatusOr<BlueGreenRecord>& record) {
    const Status possible = record.ok() ? CheckCanSwitch(*record, request) : record.status();
    if (!possible.ok()) return done(possible);
    members_.Send(record->standby(), {record->Roles()}, [=, this](const auto& standby) {
      if (!standby.ok()) return done(standby.status());
      if (standby->is_replicating && standby->conflict.empty()) return compare(*record);
      done(FailedPrecondition(
          "cannot switch to cluster {}: {}", members_.IdOf(record->standby()),
          standby->is_replicating ? standby->conflict : DescribeStoppedReplication(*standby)));
    });
  });
}

// ---- deletion ----

Status BlueGreenService::CheckCanDelete(const BlueGreenRecord& record, bool delete_green) const {
  const bool is_switching =
      record.state == BlueGreenState::kSwitching || record.state == BlueGreenState::kMoving;
  // One that has timed out can be waiting for a cluster that never returns.
  if (is_switching && (delete_green || record.switchover.failure.empty()))
    return FailedPrecondition(
        "blue/green deployment {} is switching over; wait for that or cancel its operation",
        record.name);
  if (!delete_green) return OkStatus();
  if (record.green_is_production)
    return FailedPrecondition(
        "the green cluster {} is production; omit --delete-green, and delete the blue cluster {} "
        "afterwards if you no longer need it",
        members_.IdOf(record.green), members_.IdOf(record.blue));
  const ClusterRecord* const green = members_.Find(record.green);
  return green != nullptr ? control::CheckCanDelete(*green, /*with_snapshot=*/false) : OkStatus();
}

void BlueGreenService::Delete(const std::string& name, bool delete_green, const Started& done) {
  WithRecord(name, [=, this](const StatusOr<BlueGreenRecord>& record) {
    const Status possible = record.ok() ? CheckCanDelete(*record, delete_green) : record.status();
    if (!possible.ok()) return done(possible);
    const auto begin = [this, delete_green](BlueGreenRecord& changed,
                                            StoreTransaction& transaction) {
      // Without its role, the standby would run the scheduled events a second time.
      if (changed.switchover.term != 0)
        RETURN_IF_ERROR(members_.PauseSideEffects(changed.standby(), transaction));
      changed.state = BlueGreenState::kDeleting;
      changed.deletes_green = delete_green;
      return OkStatus();
    };
    Submit(catalog_.Advance(*record, begin), kDeleteBlueGreenKind, *record,
           {{"green", record->green}, {"delete_green", delete_green}}, done);
  });
}

// ---- reports ----

BlueGreenService::Json BlueGreenService::Summarize(const BlueGreenRecord& record) const {
  return DescribeBlueGreen(record, reconcilers_.Of(record), members_);
}

void BlueGreenService::List(const ResultCallback<Json>& done) {
  clusters_.store().Refresh([this, done](const Status& refreshed) {
    if (!refreshed.ok()) return done(refreshed);
    done(JsonArray(catalog_.records(),
                   [this](const auto& entry) { return Summarize(entry.second); }));
  });
}

void BlueGreenService::Describe(const std::string& name, const ResultCallback<Json>& done) {
  WithRecord(name, [this, done](const StatusOr<BlueGreenRecord>& record) {
    if (!record.ok()) return done(record.status());
    Json summary = Summarize(*record);
    if (record->state != BlueGreenState::kAvailable) return done(summary);
    members_.CompareSchemas(*record, [=](const StatusOr<SchemaComparison>& schemas) mutable {
      if (schemas.ok()) summary["schema_differences"] = *schemas;
      done(summary);
    });
  });
}

std::string BlueGreenService::Metrics() const {
  const auto summarize = [this](const auto& entry) { return Summarize(entry.second); };
  return BlueGreenMetrics(clusters_.specs().default_id(), JsonArray(catalog_.records(), summarize));
}

}  // namespace sixfold::control
