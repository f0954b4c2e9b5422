// Sends the batches of one epoch, and the volume durable LSN (VDL), to the storage daemons.
//
// Batches are retained until they are durable, and up to a size limit after that, for daemons that
// reconnect. Daemons fetch older batches from each other.
//
// Every message wakes a daemon. While batches follow each other closely, messages that no commit
// waits for are therefore combined:
// - The batches for one AZ are sent in groups (deferred_az.h), or as soon as the acknowledgements
//   of the other AZs are late.
// - The VDL travels with the next batch. The writer's own AZ receives it at once only if sessions
//   have recently waited for it (ExpediteVdl()).
//
// Invariants
// 1. The retained batches have no gaps, and include all batches above the VDL.
// 2. No batch and no VDL is held back for longer than kMaxDelayUs. If no instance reads from the
//    last AZ, its limit is kMaxUnreadDelayUs while it may be deferred.
// 3. A daemon is sent the batches up to a VDL before that VDL, unless its send queue is full.
//
// Must be used only on the writer's thread, except for ExpediteVdl().
#pragma once

#include <atomic>
#include <deque>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/task_loop.h"
#include "storage/client/writer/daemon_link.h"
#include "storage/client/writer/deferred_az.h"
#include "storage/client/writer/volume_opener.h"

namespace sixfold::storage {

/// Streams the log to each storage daemon, from the position that its link has reached.
class LogShipper {
 public:
  static constexpr uint64_t kMaxDelayUs = 2'000;
  static constexpr uint64_t kMaxUnreadDelayUs = 20'000;

  /// The references must outlive the shipper. `home_az` is the AZ of the writer.
  LogShipper(TaskLoop& loop, const Clock& clock, std::vector<std::unique_ptr<DaemonLink>>& links,
             std::string home_az);

  /// Declares that no instance reads from the last AZ (invariant 2).
  void DelayLastAz() { unread_delay_us_ = kMaxUnreadDelayUs; }
  bool delays_last_az() const { return unread_delay_us_ > kMaxDelayUs; }

  /// Starts the epoch that `opening` has opened. That batch must be durable.
  void Start(SentBatch opening);
  /// Sends `batch`, which must follow the previous one.
  void Ship(SentBatch batch);
  /// Records that the log is durable up to `vdl`. Call AnnounceVdl() after shipping the batches
  /// that are ready, because they carry the VDL.
  void OnDurable(Lsn vdl);
  /// Sends the VDL to the daemons that do not know it yet, within the limits of invariant 2.
  void AnnounceVdl();
  /// Makes the writer's own AZ learn the VDL without delay, now and in the near future.
  /// Thread-safe.
  void ExpediteVdl();
  /// Sends every daemon the batches that it lacks, and the VDL even if it has not changed.
  void SendHeartbeat();

  /// Starts sending to a daemon that has promised the epoch. `positions` are the LSNs from which
  /// its copies need the log.
  void Join(DaemonLink& link, const std::vector<Lsn>& positions);
  /// Resends the batches after `from`. Does nothing if they are no longer retained, in which case
  /// the daemon fetches them from its peers.
  void Resend(DaemonLink& link, Lsn from);
  /// Decides which AZs may be deferred, given the copies that currently accept batches.
  void OnCopiesChanged(const Membership& membership, const std::set<CopyId>& following);

 private:
  uint64_t NowUs() const { return clock_.MonotonicNanos() / 1000; }
  /// Moves the link's cursor back to `from`. Returns false if that batch is no longer retained.
  bool Rewind(DaemonLink& link, Lsn from) const;
  /// Sends the batches from the link's cursor on, as far as its send queue allows. Also sends the
  /// VDL if the batches do not carry it, or if `heartbeat` is true.
  void Flush(DaemonLink& link, bool heartbeat = false);
  void FlushAll();
  void ArmTimers();
  /// Flushes the links for which readers or commits may be waiting.
  void FlushAwaited();
  bool IsExpedited() const { return NowUs() < expedited_until_us_.load(); }
  bool WasNeededForQuorum(const DaemonLink& deferred) const;
  void TrimRetainedBatches();

  TaskLoop& loop_;
  const Clock& clock_;
  std::vector<std::unique_ptr<DaemonLink>>& links_;
  const std::string home_az_;
  uint64_t unread_delay_us_ = kMaxDelayUs;
  Epoch epoch_;
  Lsn vdl_;
  std::deque<SentBatch> retained_;
  size_t retained_bytes_ = 0;
  uint64_t shipped_us_ = 0;            // The time of the last batch.
  uint64_t interval_us_ = UINT64_MAX;  // The time between the last two batches.
  DeferredAz deferred_az_;
  const DaemonLink* deferred_ = nullptr;  // The link that did not get the last batch at once.
  std::unique_ptr<TaskLoop::OneShot> flush_timer_;
  std::unique_ptr<TaskLoop::OneShot> unread_timer_;
  /// The time until which the writer's own AZ is sent each VDL at once.
  std::atomic<uint64_t> expedited_until_us_{0};
};

}  // namespace sixfold::storage
