// BackupJobs runs the jobs that work on the backups of one cluster, as the task of an operation or
// as a short job without a record. All methods run on the event loop's thread.
#pragma once

#include <list>
#include <memory>
#include <string>
#include <variant>

#include "core/base/runtime/blocking_calls.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/messages/backup_jobs.h"
#include "core/control/store/operations/job.h"
#include "core/control/store/operations/operations.h"

namespace sixfold::control {

using messages::BackupJobRequest;
using JobRequest = std::variant<BackupJobRequest, messages::ExportJobRequest>;

/// Describes a job for `cluster`, as defined in `config_file`. Attempts with the same `name` never
/// overlap, unless the name is empty. The cluster's run and log directories must exist.
JobSpec BackupJobSpec(const std::string& program_dir, const ClusterConfig& cluster,
                      const std::string& config_file, const JobRequest& request,
                      const std::string& name);

/// Removes the scratch directory of a job that has ended, and logs a failure.
void RemoveScratchDirectory(BlockingCalls& calls, const std::string& directory,
                            StatusCallback done);

/// Owns jobs that have no record until they end.
class ShortJobs {
 public:
  explicit ShortJobs(EventLoop& loop) : loop_(loop) {}

  /// Runs a job. `done` receives ResourceExhausted if too many are running.
  void Run(JobSpec spec, ResultCallback<JsonObject> done);

 private:
  EventLoop& loop_;
  std::list<std::unique_ptr<Job>> jobs_;
};

class BackupJobs {
 public:
  /// `loop` and `config` must outlive the object. Jobs read the applied configuration file.
  BackupJobs(EventLoop& loop, const ClusterConfig& config, std::string program_dir)
      : loop_(loop), config_(config), program_dir_(std::move(program_dir)), short_jobs_(loop) {}

  /// Starts a job that the caller owns and that reports its progress to `operation`. Attempts with
  /// the same `name` never overlap.
  std::unique_ptr<Job> Start(const JobRequest& request, const std::string& name,
                             OperationContext& operation, ResultCallback<JsonObject> done) const;
  /// Returns a task that runs one job and ends the operation with its outcome.
  std::unique_ptr<OperationTask> MakeTask(OperationContext& context, JobRequest request) const;
  /// Runs a job that needs no record, such as `list`. `done` receives DeadlineExceeded after
  /// `timeout_ms`, and ResourceExhausted if too many such jobs are running.
  void RunShort(const BackupJobRequest& request, uint64_t timeout_ms,
                ResultCallback<JsonObject> done);

 private:
  EventLoop& loop_;
  const ClusterConfig& config_;
  const std::string program_dir_;
  ShortJobs short_jobs_;
};

}  // namespace sixfold::control
