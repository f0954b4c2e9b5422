// A VolumeOrigin says how the volume of a new run-time cluster comes into being: empty, restored or
// cloned. Its step runs while the cluster is `creating`. The cluster's configuration file and the
// directories <mount>/sixfold-<id> exist by then, and none of its processes runs.
//
// A step creates copies of the volume with the UUID `record.volume`
// (storage/node/disk/copy_seed.h). Four of the six are enough; the storage daemons rebuild the
// others. After a crash of sixfoldd, the step runs again with the same record, so it must be
// repeatable. After a failure or a cancellation the directories are removed, so nothing may create
// them again.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/base/runtime/blocking_calls.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/fleet/lifecycle/cluster_record.h"
#include "core/control/host/supervisor/callbacks.h"
#include "core/control/store/operations/job.h"
#include "core/control/store/operations/operation_record.h"

namespace sixfold::control {

/// The origin of a cluster whose copies existed before its record (adoptions.h). It has no step.
inline constexpr char kAdoptedOrigin[] = "adopted";

/// Owns a step in progress. Destroying it abandons the step without running its callback.
class VolumeStep {
 public:
  virtual ~VolumeStep() = default;
};

/// The time within which the mounts must answer a check that only reads.
inline constexpr uint64_t kMountCheckTimeoutMs = 10'000;

/// Runs a check of the mounts in the background and, if that succeeds, a job.
class JobStep final : public VolumeStep {
 public:
  JobStep(EventLoop& loop, std::function<Status()> check, JobSpec spec, Job::OnProgress on_progress,
          ResultCallback<JsonObject> done)
      : check_(loop) {
    check_.Run("the check of the mounts", kMountCheckTimeoutMs, std::move(check),
               [this, &loop, spec = std::move(spec), on_progress = std::move(on_progress),
                done = std::move(done)](const Status& checked) {
                 if (!checked.ok()) return done(checked);
                 job_.emplace(loop, spec, on_progress, done);
               });
  }

 private:
  BlockingCalls check_;
  std::optional<Job> job_;
};

struct VolumeStepArguments {
  ClusterRecord record;   // `origin_parameters` holds the step's own parameters.
  ClusterConfig cluster;  // The new cluster as this host sees it.
  std::function<void(const OperationProgress& progress)> on_progress;
  /// Receives the outcome, at most once. The step may call it before it has been returned.
  StatusCallback done;
  /// Receives something that the operator must know about a successful step of scope kEachHost.
  std::function<void(const std::string& warning)> on_warning;
};

struct VolumeOrigin {
  enum class Scope {
    kNone,      // There is no step. The storage daemons format the copies, which needs all hosts.
    kEachHost,  // The step runs on each reachable host and creates that host's copies.
    kOnce,      // The step runs on the host of the operation, when the reachable hosts are ready.
  };

  /// Returns true if the volume begins with the data, and so the accounts, of another one.
  bool has_data() const { return scope != Scope::kNone; }

  std::string name;            // For example "restored". It is stored in the record.
  std::string operation_kind;  // For example "restore".
  Scope scope = Scope::kNone;
  /// Starts the step. It may return null if it has already called `done`.
  std::function<std::unique_ptr<VolumeStep>(const VolumeStepArguments& arguments)> start;
};

}  // namespace sixfold::control
