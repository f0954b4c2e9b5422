// One copy of the volume on its disk: drives CopyState with its superblock and log.
//
// Everything CopyState decides is carried out here: a promise reaches the superblock before its
// reply, a membership record reaches it before the batch that brought it is acknowledged, and what
// was written is told back to the state. `changed` is called whenever acknowledged() or
// applicable() may have moved. Home thread only.
//
// Directory: superblock, log/, base/ (storage/copy).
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

/// A batch as it came in, padded for the disk; shared by both copies of the AZ and the recent
/// layer.
struct SharedBatch {
  BatchHeader header;
  std::shared_ptr<const AlignedBuffer> padded;
};

class CopyHost {
 public:
  struct Identity {
    Uuid volume;
    std::string cluster_id;
    std::string az;
  };

  /// Makes a new copy in the (empty) directory.
  static Status Format(Disk& disk, const std::string& directory, const Identity& identity,
                       CopyId copy, CopyStanding standing, const Membership& membership);
  /// Returns whether the directory has a superblock.
  static StatusOr<bool> Exists(Disk& disk, const std::string& directory);
  /// What the superblock says, without touching anything.
  static StatusOr<Superblock> Peek(Disk& disk, const std::string& directory);
  /// `base_applied`: the log below it is not needed. Nothing: there is no base.
  static StatusOr<std::unique_ptr<CopyHost>> Open(Disk& disk, const std::string& directory,
                                                  const SegmentLogOptions& options,
                                                  std::optional<Lsn> base_applied,
                                                  std::function<void()> changed);
  ~CopyHost() { *alive_ = false; }

  using ReportDone = std::function<void(CopyReport)>;
  void OnPromise(Epoch epoch, const Uuid& writer, ReportDone done);
  /// Submits the write where the verdict is one; the caller flushes the disk.
  CopyState::AppendVerdict OnAppend(Epoch sender, const SharedBatch& batch);
  CopyState::AppendVerdict OnPeerBatch(const SharedBatch& batch, Lsn vdl);
  void OnVdl(Epoch epoch, Lsn vdl);
  /// Frees log below `lsn`, but none that is not on this copy's disk yet: the base may be ahead of
  /// a slow log, and a write whose file goes is never told to be done.
  void RecycleBefore(Lsn lsn);
  /// Writes the superblock again where its disk has lost it. False: it has not.
  bool MendSuperblock(std::function<void()> mended);
  /// Adopts a membership record that does not come from the log, and calls `done` once it is in the
  /// superblock. The record must be newer than the copy's, and no superblock write may be under
  /// way.
  void StoreMembership(const Membership& membership, std::function<void(Status)> done);
  bool writing_superblock() const { return superblock_writes_ > 0; }
  /// Records in the superblock how far the log reaches, after a new segment or a checkpoint.
  void RecordLogExtent();
  /// Records in the superblock how far the log is known to be durable, and then calls `done`.
  /// Records nothing while another write of the superblock is under way.
  void RecordDurableLsn(std::function<void()> done);
  /// Returns true while the log ends below the extent that the superblock records, because files
  /// or parts of them were lost. The copy then keeps a new epoch from opening below that extent.
  bool log_is_incomplete() const { return state_->durable() < superblock().log_extent; }
  /// After the base was replaced by a peer's image that holds all up to `applied`.
  void OnRebuilt(Lsn applied);

  CopyState& state() { return *state_; }
  const CopyState& state() const { return *state_; }
  SegmentLog& log() { return *log_; }
  const Superblock& superblock() const { return superblock_->current(); }
  const std::string& directory() const { return directory_; }
  CopyReport Report() const;
  void set_place(uint8_t place) { place_ = place; }
  void set_base_applied(Lsn applied) { base_applied_ = applied; }
  Lsn base_applied() const { return base_applied_; }
  /// Takes it out: its disk failed or is gone. Said once.
  void Fail(const Status& status);
  /// Nothing it was asked to write is under way, or nothing comes of it any more.
  bool idle() const {
    return asked_.empty() && superblock_writes_ == 0 && log_->writes_under_way() == 0 &&
           (!state_->writes_under_way() || !health_.ok());
  }
  /// Not OK once its disk failed: it takes no part any more.
  const Status& health() const { return health_; }

 private:
  CopyHost(std::string directory, std::function<void()> changed)
      : directory_(std::move(directory)), changed_(std::move(changed)) {}
  bool IsChoked(Epoch sender) const;
  void Write(const SharedBatch& batch, CopyState::AppendVerdict verdict);
  void TakeMembership(const SharedBatch& batch);
  void Written(Lsn first, Epoch epoch);
  void PersistPromises();
  /// Queues a write of the superblock. If it fails, the copy fails before `done` is called.
  void WriteSuperblock(Superblock next, std::function<void(const Status&)> done);

  struct AskedPromise {
    Epoch epoch;
    Uuid writer;
    ReportDone done;
  };
  std::string directory_;
  std::function<void()> changed_;
  std::unique_ptr<SuperblockFile> superblock_;
  std::unique_ptr<SegmentLog> log_;
  std::unique_ptr<CopyState> state_;
  std::vector<AskedPromise> asked_;  // waiting for writes under way to finish
  size_t membership_writes_ = 0;     // to the superblock, under way
  size_t superblock_writes_ = 0;     // … of any kind
  std::vector<std::pair<Lsn, Epoch>>
      held_back_;  // written, but not to be acknowledged before those
  Lsn base_applied_;
  uint8_t place_ = 0;
  Status health_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

/// Returns the explanation that the status and the log give for a log that has lost files.
std::string DescribeIncompleteLog(const CopyHost& host);

}  // namespace sixfold::storage
