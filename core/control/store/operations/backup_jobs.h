// BackupJobs runs the jobs that work on the backups of one cluster, as the task of an operation or
// as a short job without a record. Requests and results are JSON objects, which
// docs/internals/formats/backup-jobs.md specifies. All methods run on the event loop's thread.
#pragma once

#include <list>
#include <memory>
#include <string>

#include "core/base/runtime/blocking_calls.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/store/operations/job.h"
#include "core/control/store/operations/operations.h"

namespace sixfold::control {

/// The program that runs a job. Only sixfold-compute can decode the rows of tables.
enum class JobProgram { kBackup, kCompute };

/// Describes a job for `cluster`, as defined in `config_file`. Attempts with the same `name` never
/// overlap, unless the name is empty. The cluster's run and log directories must exist.
JobSpec BackupJobSpec(const std::string& program_dir, const ClusterConfig& cluster,
                      const std::string& config_file, const std::string& request,
                      const std::string& name, JobProgram program = JobProgram::kBackup);

/// Removes the scratch directory of a job that has ended, and logs a failure.
void RemoveScratchDirectory(BlockingCalls& calls, const std::string& directory,
                            StatusCallback done);

/// Owns jobs that have no record until they end.
class ShortJobs {
 public:
  explicit ShortJobs(EventLoop& loop) : loop_(loop) {}

  /// Runs a job. `done` receives ResourceExhausted if too many are running.
  void Run(JobSpec spec, ResultCallback<std::string> done);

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
  std::unique_ptr<Job> Start(const std::string& request, const std::string& name,
                             OperationContext& operation, ResultCallback<std::string> done,
                             JobProgram program = JobProgram::kBackup) const;
  /// Returns a task that runs one job and ends the operation with its outcome.
  std::unique_ptr<OperationTask> MakeTask(OperationContext& context, std::string request) const;
  /// Runs a job that needs no record, such as `list`. `done` receives DeadlineExceeded after
  /// `timeout_ms`, and ResourceExhausted if too many such jobs are running.
  void RunShort(const std::string& request, uint64_t timeout_ms, ResultCallback<std::string> done);

 private:
  EventLoop& loop_;
  const ClusterConfig& config_;
  const std::string program_dir_;
  ShortJobs short_jobs_;
};

}  // namespace sixfold::control
