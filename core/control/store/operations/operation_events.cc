#include "core/control/store/operations/operation_events.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

struct OperationWording {
  std::string_view kind;
  EventCategory category;
  /// An empty message means that there is no event.
  std::string_view started;
  std::string_view succeeded;
};

// A cluster records its own start and stop, so those operations appear only if they fail.
constexpr OperationWording kOperationWordings[] = {
    {"create_cluster", EventCategory::kCreation, "", "DB cluster created."},
    {"clone", EventCategory::kCreation, "", "DB cluster created as a clone."},
    {"restore", EventCategory::kRestoration, "Restoring the DB cluster.",
     "DB cluster restored from a backup."},
    {"restore-table", EventCategory::kRestoration, "", "Table or database restored."},
    {"delete_cluster", EventCategory::kDeletion, "", "DB cluster deleted."},
    {"backtrack", EventCategory::kBacktrack, "Backtracking the DB cluster.",
     "DB cluster backtracked."},
    {"create-snapshot", EventCategory::kBackup, "Creating manual cluster snapshot.",
     "Manual cluster snapshot created."},
    {"copy-snapshot", EventCategory::kBackup, "", "Manual cluster snapshot copied."},
    {"export-snapshot", EventCategory::kBackup, "Exporting the cluster snapshot to S3.",
     "Cluster snapshot exported to S3."},
    {"delete-snapshot", EventCategory::kDeletion, "", "Manual cluster snapshot deleted."},
    {"verify-backup", EventCategory::kBackup, "", "Backup verified."},
    {"claim-backup", EventCategory::kBackup, "", "Backup claimed."},
    {"global-add", EventCategory::kCreation, "", "DB cluster added to a global cluster."},
    {"global-detach", EventCategory::kConfigurationChange, "",
     "DB cluster removed from its global cluster."},
    {"global-switchover", EventCategory::kFailover, "Global switchover to the DB cluster started.",
     "Global switchover to the DB cluster finished."},
    {"global-failover", EventCategory::kFailover, "Global failover to the DB cluster started.",
     "Global failover to the DB cluster finished."},
    {"blue-green-create", EventCategory::kCreation, "", "Blue/green deployment created."},
    {"blue-green-switchover", EventCategory::kNotification,
     "Switchover from the DB cluster started.", "Switchover from the DB cluster completed."},
    {"blue-green-delete", EventCategory::kDeletion, "", "Blue/green deployment deleted."},
    {"node-add", EventCategory::kConfigurationChange, "Adding a storage node.",
     "Storage node added."},
    {"node-remove", EventCategory::kConfigurationChange, "Removing a storage node.",
     "Storage node removed."},
    {"grow", EventCategory::kConfigurationChange, "Growing to three hosts.",
     "All clusters run on three hosts."},
    {"disk-add", EventCategory::kConfigurationChange, "", "Disk added."},
    {"disk-remove", EventCategory::kConfigurationChange, "", "Disk removed."},
};

}  // namespace

void RecordOperationEvent(EventHistory& events, const OperationRecord& operation) {
  if (!operation.error.ok()) {
    const bool failed = operation.state == OperationState::kFailed;
    return events.RecordCluster(operation.cluster,
                                failed ? EventCategory::kFailure : EventCategory::kNotification,
                                fmt::format("Operation {} ({}) did not complete: {}", operation.id,
                                            operation.kind, MessageOf(operation.error)),
                                EventScope::kThisHost);
  }
  const auto* const wording =
      std::ranges::find(kOperationWordings, operation.kind, &OperationWording::kind);
  if (wording == std::end(kOperationWordings)) return;
  const std::string message(operation.finished() ? wording->succeeded : wording->started);
  if (message.empty()) return;
  const bool of_snapshot = operation.kind.ends_with("-snapshot");
  events.Record(operation.cluster, of_snapshot ? EventSource::kSnapshot : EventSource::kCluster,
                of_snapshot ? operation.parameters.Text("name") : operation.cluster,
                wording->category, message, EventScope::kThisHost);
}

}  // namespace sixfold::control
