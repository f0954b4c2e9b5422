// TableRestorePlan holds the parameters of a "restore-table" operation, and describes the jobs of
// sixfold-migrate that do its work in SQL (docs/internals/formats/backup-jobs.md).
#pragma once

#include <optional>
#include <string>

#include "core/control/fleet/lifecycle/cluster_lifecycle.h"

namespace sixfold::control {

struct MasterLogin {
  const ManagedCluster& cluster;
  std::string password;
};

struct TableRestorePlan {
  std::string cluster;
  std::string name;
  std::string new_name;
  RestorePoint point;
  std::string suffix;  // Makes the names of the temporary clusters and the staging database unique.
  bool tries_window = false;
  std::string storage_id;  // Another host can give the ID to another cluster meanwhile.

  /// Reads the plan of an operation, whose parameters are the result of Encode().
  static TableRestorePlan Of(const OperationRecord& operation);
  JsonObject Encode() const;

  std::string staging_database() const { return "sixfold_restore_" + suffix; }
  /// Describes the job "check", "copy" or "clean_up". Only "copy" has a source. Returns
  /// InvalidArgument for a malformed name, and FailedPrecondition if a cluster has no endpoint.
  StatusOr<JobSpec> DescribeJob(const std::string& program_dir, const std::string& job,
                                const MasterLogin& target,
                                const std::optional<MasterLogin>& source = std::nullopt) const;
};

}  // namespace sixfold::control
