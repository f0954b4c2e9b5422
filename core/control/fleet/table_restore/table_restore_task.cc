#include "core/control/fleet/table_restore/table_restore_task.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/base/json_text.h"
#include "core/base/random.h"
#include "core/control/cluster/backtrack/backtracks.h"
#include "core/control/cluster/view/cluster_view.h"
#include "core/control/fleet/lifecycle/cloned_volume.h"
#include "core/control/store/state/master_password_file.h"

namespace sixfold::control {
namespace {

/// Returns the strings of the array at `pointer`, or none if there is no such array.
std::vector<std::string> StringsAtPointer(const nlohmann::json& json, const char* pointer) {
  const nlohmann::json::json_pointer at(pointer);
  if (!json.contains(at) || !json[at].is_array()) return {};
  return json[at].get<std::vector<std::string>>();
}

std::string RemainingClusterWarning(const std::string& id, const Status& error) {
  return fmt::format("{}; run `sixfoldctl cluster delete {} --skip-final-snapshot` later",
                     MessageOf(error), id);
}

}  // namespace

TableRestoreTask::TableRestoreTask(ClusterLifecycle& lifecycle, Operations& operations,
                                   OperationContext& context)
    : ClusterTask(lifecycle.clusters(), context),
      lifecycle_(lifecycle),
      operations_(operations),
      plan_(TableRestorePlan::Of(context.record())) {}

Status TableRestoreTask::CheckCancellable() const {
  if (Saved("copied").empty()) return OkStatus();
  return FailedPrecondition("{} has already been restored", plan_.new_name);
}

bool TableRestoreTask::uses_window() const {
  return plan_.tries_window && (Saved("window_error").empty() || Saved("step") == "discard");
}

void TableRestoreTask::Advance(const ClusterRecord*) {
  if (Saved("step").empty() && !Save("step", plan_.tries_window ? "clone" : "restore")) return;
  const std::string step = Saved("step");
  if (!step_->outcome) return Perform(step);
  if (step == "delete") return Finish(step_->outcome->status());
  if (!Save(Conclude(step, *step_->outcome))) return;
  step_ = std::make_shared<Step>();
  job_.reset();
}

void TableRestoreTask::Perform(const std::string& step) {
  if (step == "backtrack") return Backtrack();
  if (step == "copy") return Copy();
  if (step == "clean_up") return CleanUp();
  if (step == "discard" || step == "delete") return DeleteTemporaryCluster();
  const bool was_started =
      step_->operation.started();  // The first call may come from within Operations.
  const std::string origin = uses_window() ? "backtrack window" : "backup";
  Follow(operations_, step, "creating a temporary cluster from the " + origin,
         [this](const auto& started) {
           if (!Failure().ok()) return started(Failure());
           if (uses_window()) return StartClone(lifecycle_, TemporaryClusterRequest(), started);
           lifecycle_.Restore(TemporaryClusterRequest(), plan_.point, started);
         });
  // If it is too late for this, the finished cluster is deleted.
  if (!Failure().ok() && was_started) operations_.Cancel(step_->operation.id()).IgnoreError();
}

TableRestoreTask::Values TableRestoreTask::Conclude(const std::string& step,
                                                    const StatusOr<JsonObject>& outcome) {
  const std::string error(MessageOf(outcome.status()));
  for (const char* pointer : {"/origin_parameters/plan/warnings", "/warnings"})
    AddWarnings(StringsAtPointer(outcome.value_or(JsonObject()), pointer));
  if (step == "discard") {
    AddWarnings({"the backtrack window could not be used: " + Saved("window_error")});
    if (!outcome.ok()) AddWarnings({RemainingClusterWarning(temporary_id(), outcome.status())});
    return {{"step", "restore"}};
  }
  if (step == "clean_up") {
    if (!outcome.ok())
      AddWarnings({fmt::format("{}; run `DROP DATABASE IF EXISTS {}` later", error,
                               plan_.staging_database())});
    return {{"step", "delete"}};
  }
  if (outcome.ok() && step == "copy")
    return {{"step", "delete"}, {"copied", EncodeStruct(*outcome)}};
  if (outcome.ok()) return {{"step", step == "clone" ? "backtrack" : "copy"}};
  if (uses_window() && step != "copy" && Failure().ok()) {
    // For example, the window may have passed that time since the request.
    const auto target = clusters_.LoadCluster(id());
    if (target.ok() && target->config.backup.enabled())
      return {{"step", "discard"}, {"window_error", error}};
  }
  RecordFailure(outcome.status());
  return {{"step", step == "copy" ? "clean_up" : "delete"}};
}

void TableRestoreTask::Finish(const Status& deleted) {
  if (!deleted.ok()) AddWarnings({RemainingClusterWarning(temporary_id(), deleted)});
  const Status removed =
      MasterPasswordFile::OfTableRestore(clusters_.owner(), plan_.suffix).Remove();
  if (!removed.ok()) AddWarnings({std::string(MessageOf(removed))});
  const std::vector<std::string> warnings =
      StringsAtPointer(TryParseJsonText(Saved("warnings")), "");
  if (Saved("copied").empty()) {
    std::string message(MessageOf(Failure()));
    for (const std::string& warning : warnings) message += ". Warning: " + warning;
    return context_.Finish(Status(Failure().code(), message));
  }
  auto result = ParseJsonText(Saved("copied"));
  result["from"] = uses_window() ? "window" : "backup";
  result["warnings"] = warnings;
  context_.Finish(JsonObject::Of(result));
}

void TableRestoreTask::Backtrack() {
  if (!Failure().ok()) return step_->End(Failure());
  ManagedCluster* const clone = AwaitCluster(temporary_id());
  if (clone == nullptr) return;
  Follow(clone->operations(), "backtrack", "backtracking the temporary cluster",
         [&](const auto& started) { clone->backtracks().Start(*plan_.point.time_us, started); });
}

void TableRestoreTask::Copy() {
  if (!Failure().ok()) return job_ != nullptr ? job_->Cancel() : step_->End(Failure());
  if (job_ != nullptr) return;
  ManagedCluster* const temporary = AwaitCluster(temporary_id());
  const ManagedCluster* const target = AwaitCluster(id());
  if (temporary == nullptr || target == nullptr) return;
  ShowPhase("preparing the copy");
  if (ReplacePassword(*temporary))
    StartJob("copy", *target, MasterLogin{*temporary, step_->temporary_password});
}

void TableRestoreTask::CleanUp() {
  ShowPhase("removing the unfinished copy");
  if (job_ != nullptr) return;
  if (const ManagedCluster* const target = AwaitCluster(id())) StartJob("clean_up", *target);
}

void TableRestoreTask::DeleteTemporaryCluster() {
  if (!step_->operation.started() && !clusters_.catalog().records().contains(temporary_id()))
    return step_->End(JsonObject());
  Follow(operations_, kDeleteClusterKind, "deleting the temporary cluster",
         [this](const auto& started) {
           lifecycle_.Delete({.id = temporary_id(), .skip_final_snapshot = true}, started);
         });
}

void TableRestoreTask::Follow(const Operations& operations, const std::string& kind,
                              const std::string& phase, const ChildOperation::Start& start) {
  const auto is_child = [&](const OperationRecord& operation) {
    return operation.kind == kind && operation.cluster == temporary_id();
  };
  step_->outcome = step_->operation.Follow(context_, operations, is_child, phase, start);
}

ManagedCluster* TableRestoreTask::AwaitCluster(const std::string& cluster_id) {
  const ClusterRecords& records = clusters_.catalog().records();
  if (!records.contains(cluster_id) || records.at(cluster_id).state != ClusterState::kAvailable ||
      (cluster_id == id() && records.at(cluster_id).storage_id != plan_.storage_id)) {
    step_->End(Aborted("cluster {} has been stopped, renamed or deleted", cluster_id));
    return nullptr;
  }
  ManagedCluster* const cluster = clusters_.FindRunning(cluster_id);
  // A job waits for the target's writer like any client, and its login resumes a paused cluster.
  if (cluster != nullptr && (cluster_id == id() || !cluster->view().writer().empty()))
    return cluster;
  ShowPhase("waiting for cluster " + cluster_id);
  return nullptr;
}

/// The password of the earlier time may be unknown.
bool TableRestoreTask::ReplacePassword(ManagedCluster& temporary) {
  if (!step_->temporary_password.empty())
    return !MasterPasswordFile::PendingIn(temporary.config()).Read();
  if (std::exchange(step_->sets_password, true)) return false;
  SystemRandom random;
  const std::string password =
      fmt::format("Aa-{:016x}{:08x}", random.Next64(), random.Next64() >> 32);
  temporary.SetMasterPassword(password, [step = step_, password](const StatusOr<bool>& stored) {
    if (!stored.ok()) return step->End(stored.status());
    step->temporary_password = password;
  });
  return false;
}

void TableRestoreTask::StartJob(const std::string& job, const ManagedCluster& target,
                                const std::optional<MasterLogin>& source) {
  const auto password = MasterPasswordFile::OfTableRestore(clusters_.owner(), plan_.suffix).Read();
  const auto spec =
      plan_.DescribeJob(clusters_.program_dir(), job, {target, password.value_or("")}, source);
  if (!spec.ok()) return step_->End(spec.status());
  job_ = std::make_unique<Job>(
      clusters_.loop(), *spec,
      [this](const OperationProgress& progress) { context_.ReportProgress(progress); },
      [this](const StatusOr<JsonObject>& outcome) { step_->End(outcome); });
}

/// The cluster has one instance and none of the features of its source.
NewClusterRequest TableRestoreTask::TemporaryClusterRequest() const {
  nlohmann::json instance{{"id", temporary_id() + "-1"}};
  nlohmann::json config{{"parameters", {{"max_allowed_packet", "1073741824"}}}};
  if (const ManagedCluster* const target = clusters_.FindRunning(id())) {
    const ClusterConfig& source = target->config();
    // The host of the writer is known to be up.
    if (const InstanceConfig* const writer = source.FindInstance(target->view().writer()))
      instance["az"] = writer->az;
    // A backup would only compete with that of the source for space.
    if (source.backup.enabled() && source.full_copies == 6) config["backup"] = {{"enabled", false}};
  }
  config["instances"] = nlohmann::json::array({instance});
  return {.id = temporary_id(),
          .source = id(),
          .deletion_protection = false,
          .inherit_all = false,
          .config = config};
}

void TableRestoreTask::AddWarnings(const std::vector<std::string>& added) {
  std::vector<std::string> warnings = StringsAtPointer(TryParseJsonText(Saved("warnings")), "");
  for (const std::string& warning : added)
    if (!std::ranges::contains(warnings, warning)) warnings.push_back(warning);
  Save("warnings", FormatJsonLossy(nlohmann::json(warnings)));
}

}  // namespace sixfold::control
