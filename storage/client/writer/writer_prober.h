// WriterProber sends the probes of a writer in a cluster of several hosts, and evaluates the
// replies (docs/internals/failover.md). It passes through these steps:
//
//   pre-vote -> (recovery) -> waiting for the former writer's lease -> renewing its own lease
//
// On a single host, which has no lease, it sends nothing. It must be used only on the writer's
// thread, unless a function says otherwise.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "core/base/clock.h"
#include "storage/client/volume.h"
#include "storage/client/writer/commit_progress.h"
#include "storage/client/writer/daemon_link.h"
#include "storage/client/writer/epoch_lease.h"
#include "storage/client/writer/pre_vote.h"

namespace sixfold::storage {

/// Describes how a candidate becomes the writer.
struct Candidacy {
  Epoch min_epoch = {};
  std::optional<FailoverCondition> condition = {};  // If it is set, a pre-vote must pass first.
  /// Returns the time since an instance that uses read servers last heard of the writer through
  /// them. It is null if the instance reads the copies of its own AZ.
  std::function<uint64_t()> remote_read_stall_ms = nullptr;
  /// True if the cluster has a single host, and no instance normally reads from its last AZ.
  /// The writer then wakes the storage daemons less often.
  bool last_az_is_unread = false;
};

class WriterProber {
 public:
  using Done = std::function<void(Status)>;

  /// The references must outlive the prober.
  WriterProber(TaskLoop& loop, const Clock& clock, const VolumeOptions& options,
               const std::vector<std::unique_ptr<DaemonLink>>& links, const Candidacy& candidacy)
      : loop_(loop),
        clock_(clock),
        options_(options),
        links_(links),
        remote_read_stall_ms_(candidacy.remote_read_stall_ms) {}

  /// Starts a pre-vote. `done` receives its result.
  void StartVote(const FailoverCondition& condition, Done done);
  /// Requests the lease of an epoch that has been opened. `done` receives OK when no former writer
  /// has a lease, or Unavailable after `quorum_loss_timeout_ms`.
  void AcquireLease(Epoch epoch, Done done);
  /// Sends the next probes. `is_writable` replaces their result on a single host.
  void Tick(bool is_writable);
  /// Lets the next writer begin at once. No statement may run after this call.
  void ReleaseLease();

  /// Handles a reply before the volume is open.
  void OnVote(const DaemonLink& link, const ProbeReply& reply);
  /// Handles a later reply. `is_idle` is true if the writer could send a batch but has none.
  void OnReply(const DaemonLink& link, uint64_t sent_ms, const ProbeReply& reply,
               const Membership& membership, bool is_idle);
  void OnDurable(uint64_t now_ms) { progress_.OnDurable(now_ms); }
  /// Records that a copy of this daemon has stored more of the log.
  void OnAck(const DaemonLink& link);

  // Any thread may call these two functions.
  uint64_t lease_end_ms() const { return lease_.end_ms(); }
  uint64_t confirmed_ms() const { return progress_.confirmed_ms(); }

 private:
  /// Returns true if the instance reads the copies of this daemon directly.
  bool IsHome(const DaemonLink& link) const {
    const bool is_on_this_host =
        link.az() == options_.az || (options_.tls != nullptr && link.local());
    return is_on_this_host && !remote_read_stall_ms_;
  }
  void SendProbes();
  void DecideVote();
  void Finish(Status status);

  TaskLoop& loop_;
  const Clock& clock_;
  const VolumeOptions& options_;
  const std::vector<std::unique_ptr<DaemonLink>>& links_;
  const std::function<uint64_t()> remote_read_stall_ms_;

  std::optional<PreVote> vote_;
  Done done_;  // It is set during the vote and during the wait for the lease.
  TaskLoop::Timer poll_;
  Epoch epoch_;
  uint64_t padded_ms_ = 0;
  EpochLease lease_{options_.lease_ms};
  CommitProgress progress_;
};

}  // namespace sixfold::storage
