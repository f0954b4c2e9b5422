// Manages one copy of the volume on its disk, by connecting CopyState to the superblock and the
// log.
//
// CopyState makes the decisions, and this class carries them out. A promise to refuse older epochs
// is written to the superblock before it is answered. A membership record is written to the
// superblock before the batch that contains it is acknowledged. Completed writes are reported back
// to CopyState. Must be used only on the home thread, which runs the daemon's event loop.
//
// The directory of a copy contains `superblock`, `log/` and `base/` (see storage/copy).
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/disk/disk.h"
#include "storage/log/segment_log.h"
#include "storage/log/superblock.h"
#include "storage/quorum/copy_state.h"

namespace sixfold::storage {

/// Holds a batch as it was received, padded to the block size. Both copies of the AZ and the recent
/// layer share it.
struct SharedBatch {
  BatchHeader header;
  std::shared_ptr<const AlignedBuffer> padded;

  static SharedBatch CopyOf(const BatchView& view);
};

class CopyHost {
 public:
  /// Names the volume, cluster and AZ to which a copy belongs.
  struct Identity {
    Uuid volume;
    std::string cluster_id;
    std::string az;
  };

  /// Returns the first superblock of a new copy.
  static Superblock FirstSuperblock(const Identity& identity, CopyId copy,
                                    MembershipState membership_state, const Membership& membership);
  /// Creates a copy in `directory` by writing `first` as its superblock.
  static Status Format(Disk& disk, const std::string& directory, const Superblock& first);
  /// Returns the directory of the log of the copy in `directory`.
  static std::string LogDirectory(const std::string& directory) { return directory + "/log"; }
  /// Creates a new copy in `directory`, which must be empty or absent, by writing its superblock.
  static Status Format(Disk& disk, const std::string& directory, const Identity& identity,
                       CopyId copy, MembershipState membership_state, const Membership& membership);
  /// Returns true if the directory has a superblock.
  static StatusOr<bool> Exists(Disk& disk, const std::string& directory);
  /// Reads the superblock in `directory` without changing any file.
  static StatusOr<Superblock> Peek(Disk& disk, const std::string& directory);
  /// Opens the superblock and recovers the log. `base_applied` is the LSN of the base store, below
  /// which the log is not needed, or nullopt if there is no base store. `changed` is called
  /// whenever the acknowledged or applicable LSN may have advanced, and when the copy fails.
  static StatusOr<std::unique_ptr<CopyHost>> Open(Disk& disk, const std::string& directory,
                                                  const SegmentLogOptions& options,
                                                  std::optional<Lsn> base_applied,
                                                  std::function<void()> changed);
  ~CopyHost() { *alive_ = false; }

  using ReportDone = std::function<void(CopyReport)>;
  /// Handles a candidate's request to promise `epoch`. Calls `done` at once if the request is
  /// refused or already granted, and otherwise when the promise is on disk.
  void OnPromise(Epoch epoch, const Uuid& writer, ReportDone done);
  /// Handles a batch from the writer of epoch `sender`, and returns the verdict. If the batch is
  /// accepted, its write is submitted. The caller must flush the disk.
  CopyState::AppendVerdict OnAppend(Epoch sender, const SharedBatch& batch);
  /// Handles a batch from another copy, which knows the log to be durable up to `vdl`. The caller
  /// must flush the disk.
  CopyState::AppendVerdict OnPeerBatch(const SharedBatch& batch, Lsn vdl);
  /// Records the VDL that the writer of `epoch` has announced.
  void OnVdl(Epoch epoch, Lsn vdl);
  /// Recycles the log below `lsn`, except for log that is not applicable yet. The base store may
  /// be ahead of a slow log. A write to a recycled file would never complete, and a recycled batch
  /// that turns out to be annulled could not be truncated.
  void RecycleBefore(Lsn lsn);
  /// Rewrites the superblock if the one on disk is corrupt, and calls `repaired` if the write
  /// succeeds. Returns false if the superblock on disk is intact.
  bool RepairSuperblock(std::function<void()> repaired);
  /// Shows that the disk works by writing the superblock again. Does nothing unless idle().
  void WriteProbe();
  /// Returns the number of log batches and probes that have become durable since Open().
  uint64_t completed_writes() const { return completed_writes_; }
  /// Adopts a membership record that does not come from the log, and calls `done` once it is in the
  /// superblock. The record must be newer than the copy's, and no superblock write may be under
  /// way.
  void StoreMembership(const Membership& membership, std::function<void(Status)> done);
  bool writing_superblock() const { return superblock_writes_ > 0; }
  /// Records in the superblock how far the log reaches, after a new segment or a checkpoint.
  void RecordLogExtent();
  /// Records in the superblock how far the log is known to be durable, and then calls `done`.
  void RecordDurableLsn(std::function<void()> done);
  /// Returns true while the log ends below the extent that the superblock records, because files
  /// or parts of them were lost. The copy then keeps a new epoch from opening below that extent.
  bool log_is_incomplete() const { return state_->durable() < superblock().log_extent; }
  /// Restarts the log at `applied`, after the base store has been replaced by an image of that LSN.
  void OnRebuilt(Lsn applied);

  CopyState& state() { return *state_; }
  const CopyState& state() const { return *state_; }
  SegmentLog& log() { return *log_; }
  const Superblock& superblock() const { return superblock_->current(); }
  const std::string& directory() const { return directory_; }
  /// Returns the positions and membership that the copy reports to writers and peers.
  CopyReport Report() const;
  /// Sets the copy's position (0 to 5) in Membership::members.
  void set_place(uint8_t place) { place_ = place; }
  void set_base_applied(Lsn applied) { base_applied_ = applied; }
  Lsn base_applied() const { return base_applied_; }
  /// Marks the copy as failed with `status`, and logs that. Only the first call has an effect.
  void Fail(const Status& status);
  /// Returns true if no write is in progress or still to be done, so that the files can be closed.
  bool idle() const {
    return pending_promises_.empty() && superblock_writes_ == 0 && log_->writes_in_flight() == 0 &&
           (!state_->writes_in_flight() || !health_.ok());
  }
  /// Returns OK, or the error with which the copy failed. A failed copy accepts no more writes.
  const Status& health() const { return health_; }

 private:
  CopyHost(std::string directory, std::function<void()> changed)
      : directory_(std::move(directory)), changed_(std::move(changed)) {}
  bool HasWriteBacklog(Epoch sender) const;
  void Write(const SharedBatch& batch, CopyState::AppendVerdict verdict);
  void AdoptMembership(const SharedBatch& batch);
  void OnBatchWritten(Lsn first, Epoch epoch);
  void PersistPromises();
  /// Queues a write of the superblock. If it fails, the copy fails before `done` is called.
  void WriteSuperblock(Superblock next, std::function<void(const Status&)> done);

  struct PendingPromise {
    Epoch epoch;
    Uuid writer;
    ReportDone done;
  };
  std::string directory_;
  std::function<void()> changed_;
  std::unique_ptr<SuperblockFile> superblock_;
  std::unique_ptr<SegmentLog> log_;
  std::unique_ptr<CopyState> state_;
  std::vector<PendingPromise> pending_promises_;  // Promises that wait for log writes to finish.
  size_t membership_writes_ = 0;  // Superblock writes in progress that change the membership.
  uint64_t completed_writes_ = 0;
  size_t superblock_writes_ = 0;  // Superblock writes in progress of any kind.
  /// Batches that are written, but are not acknowledged until the membership writes have finished.
  std::vector<std::pair<Lsn, Epoch>> held_back_;
  Lsn base_applied_;
  uint8_t place_ = 0;
  Status health_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

/// Returns the explanation that the status and the log give for a log that has lost files.
std::string DescribeIncompleteLog(const CopyHost& host);

}  // namespace sixfold::storage
