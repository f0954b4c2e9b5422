// SimDataPlane stands in for the instances and the storage daemons of one cluster, which has one of
// each in every AZ. An instance can open an epoch, and commit in the newest one, while it reaches
// the copies of two AZs. A candidate holds the real pre-vote. The processes keep running when
// sixfoldd crashes.
#pragma once

#include "core/base/status.h"
#include "core/cluster/topology/instance_status.h"
#include "core/control/host/supervisor/call.h"
#include "core/control/host/supervisor/storage_status.h"
#include "storage/client/writer/pre_vote.h"
#include "test/sim/control/sim_deployment.h"

namespace sixfold::control {

struct SimInstanceState {
  uint64_t pid = 0;  // It is 0 if the process does not run.
  topology::InstanceStatus page;
  bool hung = false;
};

class SimDataPlane {
 public:
  static constexpr size_t kAzs = SimDeployment::kAzs;
  static constexpr uint64_t kStepMs = 50;

  explicit SimDataPlane(SimDeployment& deployment) : deployment_(deployment) { Advance(); }

  const SimInstanceState& instance(size_t az) const { return azs_[az].instance; }
  /// Returns true if a transaction on the instance of this AZ would succeed.
  bool CanCommit(size_t az) const { return WritesLog(az) && HasCopies(az); }
  StatusOr<StorageStatus> StatusOfStorage(size_t az) const;

  /// Handles a request on the control socket of an instance.
  void HandleRequest(size_t az, const std::string& request, const Call::Done& reply);
  /// Returns the answer to a status probe that is sent from `host`.
  std::optional<topology::InstanceStatus> Probe(size_t host, size_t az) const;
  uint64_t epoch() const { return epoch_; }
  /// Returns true if this instance reaches four working copies, including those that it reads.
  bool CouldCommit(size_t az) const { return HasQuorum(az) && HasCopies(az); }

  /// Starts the processes of an AZ that do not run.
  void Supervise(size_t az);
  void HangInstance(size_t az) { azs_[az].instance.hung = instance(az).pid != 0; }
  void KillInstance(size_t az);
  void KillStorage(size_t az) { azs_[az].storage_runs = false; }

 private:
  struct Az {
    SimInstanceState instance;
    std::optional<storage::PreVote> vote;
    uint64_t recovery_end_ms = 0;  // The time at which the promotion times out.
    Call::Done promotion;          // The reply to the promotion in progress.
    bool storage_runs = false;
    uint64_t epoch = 0;
    uint64_t heard_ms = 0;     // The time of the last message from the writer.
    uint64_t progress_ms = 0;  // The last time at which the writer said that it could commit.
    uint64_t applied_ms = 0;   // The time of the last commit that it has applied, and also its LSN.
    uint64_t stalled_ms = 0;
  };

  void Advance();
  void AdvanceInstance(size_t az);
  void AdvancePromotion(size_t az);
  /// Probes the storage daemons for a candidate, and returns the result of its vote so far.
  std::optional<Status> Vote(size_t az);
  void AdvanceStorage(size_t az);
  bool Connects(size_t from_az, size_t to_az) const;
  bool Reaches(size_t from_az, size_t to_az) const;
  bool HasQuorum(size_t az) const;
  bool WritesLog(size_t az) const;
  /// Returns true if the host of the AZ has copies that work.
  bool HasCopies(size_t az) const { return deployment_.hosts() == 1 || Reaches(az, az); }
  uint64_t now_ms() const { return deployment_.world().now_ns() / kMs; }

  SimDeployment& deployment_;
  std::array<Az, kAzs> azs_;
  uint64_t epoch_ = 0;
  uint64_t epoch_opened_ms_ = 0;
  uint64_t last_pid_ = 0;
};

}  // namespace sixfold::control
