// Opens the volume for writing. Drives a RecoverySession over the links to the storage daemons
// until the opening record of the new epoch is durable. Must be used only on the thread of its
// loop.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "core/base/clock.h"
#include "core/base/random.h"
#include "storage/client/writer/commit_sequence.h"
#include "storage/client/writer/daemon_link.h"
#include "storage/quorum/recovery_session.h"

namespace sixfold::storage {

/// A batch that the writer retains so that it can send it again.
struct SentBatch {
  BatchHeader header;
  /// Without the padding. Thousands of small, aligned buffers would fragment the heap, and occupy
  /// three times their size.
  std::string bytes;

  /// Sets `bytes`, and completes the header as BatchBuilder::Finish() does.
  void Finish(BatchBuilder& builder, int64_t clock_offset_us) {
    const AlignedBuffer padded = builder.Finish(&header, clock_offset_us);
    bytes = padded.view().substr(0, header.unpadded_bytes());
  }
};

/// Runs recovery on behalf of a candidate: an instance that is trying to become the writer. The
/// owner of the links forwards their events to it. If another candidate interferes, recovery
/// restarts with a higher epoch.
class VolumeOpener {
 public:
  /// The result of a successful recovery.
  struct Opened {
    Uuid volume;
    Epoch epoch;
    Membership membership;
    SentBatch opening;
  };
  using Done = std::function<void(StatusOr<Opened>)>;

  /// Creates an opener that calls `done` once, when recovery has succeeded or has failed for good.
  /// It has no timeout of its own. `sequence` and `links` must outlive it. The new epoch is at
  /// least `min_epoch`.
  VolumeOpener(TaskLoop& loop, const Clock& clock, Random& random, CommitSequence& sequence,
               std::vector<std::unique_ptr<DaemonLink>>& links, Epoch min_epoch, Done done);

  /// Keeps the opener from requesting promises until Proceed(). Call it before the links connect.
  /// Such an opener fails with Aborted, rather than restart, if most copies prefer a rival.
  void Hold() { held_ = yields_to_rivals_ = true; }
  void Proceed();

  void OnLinkChanged(DaemonLink& link);
  void OnAck(DaemonLink& link, const Ack& ack);
  void OnFetchReply(DaemonLink& link, const FetchReply& reply);
  /// Returns an Unavailable status that explains what recovery is still waiting for.
  Status TimeoutStatus() const;
  /// Returns the random id under which this candidate requests promises.
  const Uuid& writer() const { return writer_; }

 private:
  void StartWhenGreeted();
  void StartSession(Epoch epoch);
  void StartOver();
  bool HasLostToRival() const;
  /// Lets the session choose, from the copies that have promised, the log to recover.
  void ChooseLog();
  void Advance();
  bool AllAnswered() const;
  /// Starts sending the chosen log to the copies that lack part of it.
  void BeginShipping();
  void FetchNextBatches();
  DaemonLink* LinkOf(CopyId copy);
  /// Sends the batch that opens the new epoch.
  void SendOpening();
  void SendTo(DaemonLink& link, std::string_view unpadded);
  void Finish(Status status);

  TaskLoop& loop_;
  const Clock& clock_;
  Random& random_;
  CommitSequence& sequence_;
  std::vector<std::unique_ptr<DaemonLink>>& links_;
  const Epoch min_epoch_;
  Done done_;
  Uuid writer_;
  Uuid volume_;
  Membership membership_;
  std::optional<RecoverySession> session_;
  std::set<CopyId> counted_;  // The copies whose promise replies the session has received.
  const uint64_t started_ms_ = clock_.MonotonicMillis();
  std::set<const DaemonLink*> compared_;  // The links whose clocks are in `clocks_`.
  ClockComparison clocks_;
  bool shipping_ = false;
  /// The LSN from which the chosen log is fetched and sent next.
  Lsn ship_position_;
  std::optional<SentBatch> opening_;
  bool held_ = false;
  bool yields_to_rivals_ = false;
  bool finished_ = false;
  bool restarting_ = false;
  bool in_grace_period_ = true;  // True at first, while the opener waits for slow daemons to reply.
  TaskLoop::Timer grace_timer_;
  TaskLoop::Timer restart_;
};

}  // namespace sixfold::storage
