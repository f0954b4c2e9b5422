#include "core/control/fleet/global/global_task.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/control/cluster/view/cluster_view.h"
#include "core/control/fleet/global/global_description.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kGlobalTaskIntervalUs = 20'000;
constexpr uint64_t kGlobalTaskGraceMs = 10'000;

}  // namespace

StatusOr<OperationRecord> StartGlobalTask(Operations& operations, const std::string& kind,
                                          const GlobalRecord& record, const std::string& key) {
  const GlobalTaskParameters parameters{record.settings.id, record.uuid, key,
                                        record.primary.generation};
  auto operation =
      operations.Start(kind, record.members.at(key).cluster, JsonObject::Of(parameters));
  if (operation.ok()) return operation;
  return WithContext(operation.status(),
                     "the change is under way, but only `sixfoldctl global show` can follow it");
}

void GlobalTask::Run() {
  timer_ = global_.clusters().loop().Every(kGlobalTaskIntervalUs, [this] { Poll(); });
}

Status GlobalTask::CheckCancellable() const {
  return FailedPrecondition(
      "a change of a global cluster cannot be cancelled. Use `sixfoldctl global remove` to remove "
      "a "
      "member, or `sixfoldctl global failover` to choose another primary");
}

void GlobalTask::Poll() {
  if (!global_.catalog().known()) return;
  const auto found = global_.catalog().records().find(task_.uuid);
  if (found == global_.catalog().records().end() || !found->second.members.contains(key_))
    return context_.Finish(NotFound("the record of the global cluster has been lost"));
  const std::string& kind = context_.record().kind;
  if (kind == kGlobalDetachKind) return FollowDetachment(found->second);
  if (found->second.members.at(key_).stage >= MemberStage::kDetaching)
    return context_.Finish(
        Aborted("cluster {} was detached, or could not be created; see `sixfoldctl operation list`",
                context_.record().cluster));
  kind == kGlobalAddKind ? FollowAddition(found->second) : FollowPrimaryChange(found->second);
}

void GlobalTask::FollowAddition(const GlobalRecord& record) {
  const MemberReport* const report = global_.reports().Fresh(key_);
  const std::string& id = context_.record().cluster;
  if (report == nullptr || !report->replication) return ShowPhase("starting the cluster");
  if (record.members.at(key_).stage == MemberStage::kJoining) {
    const auto seeding = report->replication->seeding.value_or(topology::SeedingProgress());
    return ShowPhase("copying the rows of the primary", seeding.copied_bytes,
                     std::max(seeding.total_bytes, seeding.copied_bytes));
  }
  const ClusterRecords& clusters = global_.clusters().catalog().records();
  const ManagedCluster* const cluster = global_.clusters().FindRunning(id);
  const bool created = !clusters.contains(id) || clusters.at(id).state != ClusterState::kStarting;
  if (cluster == nullptr || !created || !record.primary.confirmed)
    return ShowPhase("starting the instances");
  std::vector<std::string> missing = cluster->view().CheckHealth().missing;
  // A switchover relies on the report, which follows the health of the cluster with a delay.
  if (missing.empty() && !report->has_ready_instance && !cluster->config().instances.empty())
    missing.emplace_back("no instance has been reported as ready yet");
  if (!missing.empty() && MayWaitLonger()) return ShowPhase("starting the instances");
  Succeed(record, missing);
}

void GlobalTask::FollowDetachment(const GlobalRecord& record) {
  const GlobalMember& member = record.members.at(key_);
  if (member.stage < MemberStage::kDetaching)
    return context_.Finish(
        Aborted("cluster {} was not detached, because it has become the primary", member.cluster));
  const MemberReport* const report = global_.reports().Fresh(key_);
  if (member.live() && report != nullptr && report->replication &&
      report->replication->state == "seeding")
    return ShowPhase("waiting for the copy of the rows; --force abandons it");
  if (member.live())
    return ShowPhase(report != nullptr ? "detaching the cluster"
                                       : "waiting for its region; --force removes it without that");
  const ManagedCluster* const cluster =
      member.region == global_.region() ? global_.clusters().FindRunning(member.cluster) : nullptr;
  if (cluster == nullptr || cluster->config().instances.empty() ||
      cluster->view().CheckHealth().writable)
    return Succeed(record);
  if (MayWaitLonger()) return ShowPhase("electing a writer");
  Succeed(record, {"the cluster does not accept writes yet; see `sixfoldctl status`"});
}

void GlobalTask::FollowPrimaryChange(const GlobalRecord& record) {
  const PrimaryAssignment& primary = record.primary;
  if (primary.generation != task_.generation && primary.previous == key_ &&
      record.members.contains(primary.member))
    return context_.Finish(
        Aborted("the change was superseded, and {} is to be the primary instead; see `sixfoldctl "
                "global show`",
                DisplayName(record.members.at(primary.member))));
  if (primary.generation != task_.generation || primary.member != key_)
    return context_.Finish(Aborted("a later switchover or failover has superseded this one"));
  const MemberReports& reports = global_.reports();
  if (reports.Fresh(key_) == nullptr)
    return ShowPhase("waiting for the new primary, which is unreachable");
  const std::string previous = reports.StateOf(primary.previous);
  if (!primary.confirmed && primary.change == PrimaryChange::kSwitchover)
    return ShowPhase(previous == "unreachable"
                         ? "waiting for the old primary, which is unreachable"
                         : "stopping writes and waiting for the last commits");
  if (!primary.confirmed) return ShowPhase("promoting the cluster");
  if (reports.StateOf(key_) != "writable") return ShowPhase("electing a writer");
  // An old primary that is reachable tells exactly what was lost.
  const GlobalMember* const old = record.FindMember(primary.previous);
  const bool pending = old != nullptr && previous != "unreachable" && previous != "streaming" &&
                       old->divergent.generation != task_.generation;
  if (pending && MayWaitLonger()) return ShowPhase("making the old primary a secondary");
  Succeed(record);
}

void GlobalTask::ShowPhase(std::string phase, uint64_t done, uint64_t total) {
  const MemberReport* const report = global_.reports().Fresh(key_);
  if (report != nullptr && !report->problem.empty()) phase += " (" + report->problem + ")";
  context_.ReportProgress({std::move(phase), done, total});
}

bool GlobalTask::MayWaitLonger() {
  const uint64_t now_ms = global_.clusters().clock().MonotonicMillis();
  if (!deadline_ms_) deadline_ms_ = now_ms + kGlobalTaskGraceMs;
  return now_ms < *deadline_ms_;
}

void GlobalTask::Succeed(const GlobalRecord& record, const std::vector<std::string>& warnings) {
  context_.Finish(JsonObject::Of(
      {{"global_cluster", DescribeGlobalCluster(global_, record)}, {"warnings", warnings}}));
}

}  // namespace sixfold::control
