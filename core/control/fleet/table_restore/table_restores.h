// TableRestores brings back a table or a database of a running cluster as it was at an earlier
// time. It checks a request, and then starts an operation of the deployment
// (table_restore_task.h). All methods run on the event loop's thread.
#pragma once

#include <optional>
#include <string>

#include "core/control/fleet/lifecycle/cluster_lifecycle.h"
#include "core/control/fleet/table_restore/table_restore_plan.h"

namespace sixfold::control {

struct RestoreTableRequest {
  std::string cluster;   // Default: the first cluster.
  std::string name;      // DATABASE or DATABASE.TABLE, whose parts may be in backticks.
  std::string new_name;  // Default: `name`.
  RestorePoint point;    // A snapshot or a time.
  std::optional<std::string> master_password;  // Default: the configured one.
};

class TableRestores {
 public:
  /// Registers the kind of operation. The arguments must outlive the object.
  TableRestores(ClusterLifecycle& lifecycle, Operations& operations);

  /// Starts the operation. A wrong password or a name that is in use is refused before that.
  void Start(const RestoreTableRequest& request, const ClusterLifecycle::Started& done);

 private:
  /// Runs `done` with true if the backtrack window is to be tried before the backup.
  void ChooseWindow(const TableRestorePlan& plan, const std::function<void(bool)>& done);
  StatusOr<OperationRecord> Record(const TableRestorePlan& plan, const std::string& password);

  RuntimeClusters& clusters_;
  Operations& operations_;
  ShortJobs checks_;
};

}  // namespace sixfold::control
