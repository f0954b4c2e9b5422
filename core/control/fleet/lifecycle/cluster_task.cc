#include "core/control/fleet/lifecycle/cluster_task.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kClusterTaskIntervalUs = 10'000;
// A sixfoldd that has just started needs this long to connect to the other hosts.
constexpr uint64_t kHostConnectionGraceMs = 2'000;

}  // namespace

ClusterTask::ClusterTask(ClusterFleet& fleet, OperationContext& context)
    : fleet_(fleet),
      context_(context),
      volume_(context.record().parameters.Text("volume")),
      created_ms_(fleet.clock().MonotonicMillis()),
      updater_(fleet.store()),
      checkpoint_(ParseStruct<Values>(context.record().checkpoint, "").value_or(Values())) {}

void ClusterTask::Run() {
  timer_ = fleet_.loop().Every(kClusterTaskIntervalUs, [this] { Poll(); });
  Poll();
}

void ClusterTask::Poll() {
  if (context_.record().finished() || updater_.busy()) return;
  if (!fleet_.catalog().known()) return ShowPhase("waiting for the records of the clusters");
  if (!fenced_ && !Failure().ok()) return FenceEarlierWrites();
  Advance(fleet_.catalog().Find(id(), volume_));
}

/// A write that timed out, or that a crashed sixfoldd sent, could otherwise take effect after the
/// task has undone its work. Any later write prevents that, because it replaces the store's
/// version.
void ClusterTask::FenceEarlierWrites() {
  const auto write = [operation = operation_id()](StoreTransaction& transaction) {
    transaction.Put("lifecycle/fence", operation);
    return OkStatus();
  };
  updater_.Update(write, [this](const Status& status) { fenced_ = !absl::IsUnavailable(status); });
}

void ClusterTask::Update(StoreReplica::Change change, StatusCallback refused) {
  updater_.Update(std::move(change), [this, refused = std::move(refused)](const Status& status) {
    if (absl::IsUnavailable(status)) return ShowPhase(std::string(MessageOf(status)));
    if (!status.ok() && refused) refused(status);
  });
}

void ClusterTask::Enter(ClusterState state, std::function<Status(const ClusterRecord&)> allowed,
                        StatusCallback refused) {
  const auto enter = [state, allowed = std::move(allowed),
                      operation = operation_id()](ClusterRecord& record) {
    if (record.state == state && record.operation == operation) return OkStatus();
    RETURN_IF_ERROR(allowed(record));
    record.Enter(state, operation);
    return OkStatus();
  };
  Update(fleet_.catalog().ChangeRecord(id(), volume_, enter), std::move(refused));
}

std::set<std::string> ClusterTask::SkippedHosts() const {
  if (fleet_.clock().MonotonicMillis() - created_ms_ < kHostConnectionGraceMs) return {};
  return fleet_.UnreachableHosts();
}

bool ClusterTask::HostsHaveReported(const ClusterRecord& record, const std::string& phase) {
  const std::set<std::string> skipped = SkippedHosts();
  std::vector<std::string> pending = fleet_.Hosts();
  std::erase_if(pending, [&](const std::string& host) {
    return record.reports.contains(host) || skipped.contains(host);
  });
  if (pending.empty()) return !record.IsRemovedFrom(fleet_.Hosts());  // It is about to be erased.
  ShowPhase(pending[0].empty() ? phase : fmt::format("{} on {}", phase, fmt::join(pending, ", ")));
  return false;
}

StatusOr<bool> ClusterTask::IsReady(const ClusterRecord& record) {
  ASSIGN_OR_RETURN(const ClusterReadiness cluster, fleet_.Readiness(id()));
  const bool may_be_incomplete = record.state == ClusterState::kClosed || !SkippedHosts().empty();
  if (cluster.complete || (cluster.can_commit && may_be_incomplete))
    return cluster.initialized || record.state != ClusterState::kStarting;
  ShowPhase(cluster.can_commit ? "waiting for the readers and endpoints"
                               : "waiting for the writer");
  return false;
}

void ClusterTask::RecordFailure(const Status& status) {
  if (!Failure().ok()) return;
  checkpoint_["code"] = std::to_string(status.raw_code());
  const std::string message(MessageOf(status));
  // If the disk is full, the work must still be undone.
  if (!Save("error", message)) checkpoint_["error"] = message;
}

Status ClusterTask::Failure() const {
  if (checkpoint_.contains("error"))
    return Status(static_cast<StatusCode>(std::atoi(Saved("code").c_str())), Saved("error"));
  return context_.record().state == OperationState::kCancelling ? OperationCancelled() : OkStatus();
}

std::string ClusterTask::Saved(const std::string& key) const {
  const auto found = checkpoint_.find(key);
  return found == checkpoint_.end() ? "" : found->second;
}

bool ClusterTask::Save(Values values) {
  values.insert(checkpoint_.begin(), checkpoint_.end());
  if (values == checkpoint_) return true;
  const Status saved = context_.SaveCheckpoint(EncodeStruct(values));
  if (saved.ok())
    checkpoint_ = std::move(values);
  else
    ShowPhase(std::string(MessageOf(saved)));
  return saved.ok();
}

void ClusterTask::FinishWithSummary(const ClusterRecord& record) {
  nlohmann::ordered_json result{{"cluster", fleet_.Summarize(record)}};
  if (const auto& request = context_.record().parameters.json();
      request.contains("origin_parameters")) {
    result["origin_parameters"] = request["origin_parameters"];
    if (!record.origin_warning.empty()) result["warnings"].push_back(record.origin_warning);
  }
  context_.Finish(JsonObject::Of(result));
}

StatusCallback ClusterTask::FinishOnError() {
  return [this](const Status& status) { context_.Finish(status); };
}

}  // namespace sixfold::control
