// Implements VolumeWriter on top of three storage daemons.
//
// Threads: Commit() runs on any thread. It encodes the commit, queues it in a CommitInbox, and
// wakes the writer's thread if necessary. The writer's thread builds batches, sends each one to
// every daemon, counts the acknowledgements and runs the callbacks. Other threads use only the
// inbox, the atomic members and the members that `mutex_` guards.
//
// A commit passes through three states:
// 1. Waiting: it has no LSN and can still be refused.
// 2. In flight: it has an LSN, so its outcome can only be kDurable or kUnknown.
// 3. Decided: its callback has been called.
//
// A single commit is sent at once. Under load, the commits that arrive while a batch is in flight
// are sent together (batch_pace.h). LogShipper delivers the batches to the daemons.
//
// LSNs are assigned at most kMaxAheadBytes ahead of the volume durable LSN (VDL). Beyond that,
// commits wait.
#pragma once

#include <atomic>
#include <deque>
#include <optional>
#include <stop_token>

#include "core/base/mutex.h"
#include "core/base/runtime/poll_timer.h"
#include "storage/client/space_budget.h"
#include "storage/client/writer/batch_pace.h"
#include "storage/client/writer/commit_inbox.h"
#include "storage/client/writer/commit_sequence.h"
#include "storage/client/writer/log_shipper.h"
#include "storage/client/writer/membership_changer.h"
#include "storage/client/writer/pending_commit.h"
#include "storage/client/writer/volume_opener.h"
#include "storage/client/writer/writer_prober.h"
#include "storage/quorum/append_tracker.h"

namespace sixfold {
class Random;
}  // namespace sixfold

namespace sixfold {
class Network;
}  // namespace sixfold

namespace sixfold::storage {

/// The VolumeWriter of a real volume. It serves a single epoch, and must be replaced once fenced.
class QuorumWriter final : public VolumeWriter, public DaemonLink::Owner {
 public:
  /// Called once, with the result of opening the volume.
  using OpenedCallback = std::function<void(Status)>;
  /// The environment of the writer, which the simulator replaces.
  struct Seams {
    TaskLoop& loop;
    const Clock& clock;
    Random& random;
    Network& network;
  };

  /// Creates a writer with its own thread, event loop and network, and blocks until the volume is
  /// open for writing. Fails with Unavailable if that takes longer than
  /// `options.quorum_loss_timeout_ms`, and with the error of recovery if recovery fails. Fails with
  /// Aborted if the pre-vote fails, and with Cancelled as soon as a stop is requested of `stop`.
  /// A cancelled candidate may already have fenced the previous writer.
  static StatusOr<std::unique_ptr<QuorumWriter>> Open(const VolumeOptions& options,
                                                      const Candidacy& candidacy = {},
                                                      const std::stop_token& stop = {});
  /// Creates a writer that runs on the caller's loop, which must outlive it. Must be called on that
  /// loop's thread. `opened` is called on the same thread, but never from within this call. If it
  /// reports an error, the writer is unusable and must be destroyed, though not from within the
  /// callback.
  static std::unique_ptr<QuorumWriter> OpenOn(const Seams& seams, const VolumeOptions& options,
                                              const OpenedCallback& opened,
                                              const Candidacy& candidacy = {});
  ~QuorumWriter() override;

  void Commit(const CommitRequest& request, CommitCallback done) override;
  std::vector<DecidedCommit> TakeDecided() override;
  Lsn durable() const override { return Lsn(durable_.load(std::memory_order_acquire)); }
  void ExpediteApply() override { shipper_.ExpediteVdl(); }
  Epoch epoch() const override { return epoch_; }
  bool fenced() const override { return fenced_.load(std::memory_order_acquire); }
  bool writable() const override { return writable_.load(std::memory_order_acquire); }
  uint64_t lease_end_ms() const override { return prober_->lease_end_ms(); }
  std::string RefusingFullDisk() override;
  void Simulate(const VolumeFault& fault) override;
  void BreakConnections() override;
  /// Returns the last time (monotonic, in milliseconds) at which a commit was known to be possible.
  uint64_t confirmed_ms() const { return prober_->confirmed_ms(); }
  /// Returns the ID of the volume, which must have been opened.
  const Uuid& volume() const { return volume_; }
  /// Returns the end of the log when the volume was opened. durable() can pass it without a commit,
  /// because the writer also logs changes of the membership, the groups and the clock.
  Lsn recovered() const { return recovered_; }
  /// Returns the bytes of further log for which a write quorum has room, or UINT64_MAX if ample.
  uint64_t room_bytes() const { return room_bytes_.load(std::memory_order_relaxed); }

 private:
  /// The thread, event loop and network of a writer that was created by Open().
  struct Home;

  /// A commit that has an LSN and is not durable yet.
  struct InFlight {
    TxnId txn;
    Lsn lsn;
    uint64_t since_ms;
    CommitCallback done;  // Empty if the outcome was already reported as unknown.
  };
  /// A batch that was sent and is not durable yet.
  struct OpenBatch {
    Lsn end;
    size_t commits;
  };

  QuorumWriter(const VolumeOptions& options, std::unique_ptr<Home> home);
  QuorumWriter(const VolumeOptions& options, const Seams& seams);
  void Start(const OpenedCallback& opened, const Candidacy& candidacy);
  void LimitRecovery(const OpenedCallback& opened);
  void StopLoop();
  void OnOpened(StatusOr<VolumeOpener::Opened> opened, const OpenedCallback& result);

  // DaemonLink::Owner
  void OnLinkChanged(DaemonLink& link) override;
  void OnAck(DaemonLink& link, const Ack& ack) override;
  void OnFetchReply(DaemonLink& link, const FetchReply& reply) override;
  void OnGroupChangeRequest(const GroupChangeRequest& wanted) override;
  void OnChangePlacement(const ChangePlacement& request) override;
  void OnSpaceReport(const SpaceReport& report) override;
  void OnProbeReply(DaemonLink& link, uint64_t sent_ms, const ProbeReply& reply) override;

  void TakeQueued();
  /// Builds and sends as many batches as may be sent now.
  void SendReadyBatches();
  /// Refuses commits for which there is no disk space, and returns true if a batch may be sent now.
  bool MaySendBatch();
  std::optional<std::string> FullDiskFor(const PendingCommit& commit, uint64_t bytes_ahead) const;
  void RefuseCommitsThatCannotBeLogged();
  /// Refuses the first waiting commit. `full_disk` is the directory that lacks space, or empty.
  void RefuseFirst(std::string full_disk);
  bool ScheduleWakeUp(uint64_t delay_us);
  size_t WakeThreshold();
  uint64_t RemainingCommitDelayUs() const;
  bool IsBatchFull() const;
  /// Builds one batch from the waiting commits, which gives them their LSNs, and sends it.
  void BuildAndSendBatch();
  void SendBatch(BatchBuilder& builder, uint16_t flags, size_t commits);
  /// Logs a new clock segment, unless a commit has done so.
  void SendClockSegment();
  void SendMembership(Membership membership);
  /// Starts sending batches to a daemon that has replied to the promise request.
  void JoinStream(DaemonLink& link);
  void OnDurable();
  /// Reports the commits at or below the VDL as durable.
  void DecideInFlight();
  /// Returns the period of the ticks while no batches are sent.
  uint64_t Tick();
  void ExpireCommits(uint64_t now_ms);
  void Fence(Epoch by);
  void EndEpoch();
  bool NeedsCopiesPromisedToRival() const;
  void EndContestedEpoch(uint64_t now_ms);
  std::set<CopyId> FollowingCopies() const;
  uint64_t NowUs() const { return clock_.MonotonicNanos() / 1000; }
  void UpdateWritable();
  void AdvanceMembership();

  VolumeOptions options_;
  std::unique_ptr<Home> home_;  // Its own thread and loop; null if it was created by OpenOn().
  TaskLoop& loop_;
  const Clock& clock_;
  Random& random_;
  Network& network_;
  std::vector<std::unique_ptr<DaemonLink>> links_;
  std::unique_ptr<VolumeOpener> opener_;

  Uuid volume_;
  Epoch epoch_;
  Lsn recovered_;
  std::optional<AppendTracker> tracker_;
  LogTail tail_;  // The end of the log that was sent.
  LogShipper shipper_{loop_, clock_, links_, options_.az};
  std::deque<PendingCommit> waiting_;
  std::deque<InFlight> in_flight_;  // In LSN order.
  /// The time at which the VDL last advanced, or the first of the open batches was sent.
  uint64_t progress_ms_ = 0;
  std::deque<OpenBatch> open_batches_;  // The batches above the VDL.
  /// The last time at which NeedsCopiesPromisedToRival() was false.
  uint64_t contested_since_ms_ = 0;
  Lsn last_group_change_;  // The LSN of the last group split or merge that was sent.
  Lsn last_placement_;     // The log has no placement above this LSN.
  CommitInbox inbox_;
  BatchPace pace_;
  SpaceBudget space_;
  CommitSequence sequence_{clock_};
  std::optional<WriterProber> prober_;
  MembershipChanger membership_changer_{links_};
  std::unique_ptr<TaskLoop::OneShot> group_commit_timer_;
  std::unique_ptr<TaskLoop::OneShot> commit_delay_timer_;
  TaskLoop::Timer recovery_timeout_;
  PollTimer tick_;

  std::atomic<uint64_t> durable_{0};
  std::atomic<bool> fenced_{false};
  std::atomic<bool> writable_{false};
  std::atomic<uint64_t> room_bytes_{UINT64_MAX};

  Mutex mutex_;
  /// Commits that became durable after their outcome was reported as unknown.
  std::vector<DecidedCommit> decided_ ABSL_GUARDED_BY(mutex_);
  std::string refusing_full_disk_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::storage
