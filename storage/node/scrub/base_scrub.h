// Scrubs the base stores (the checkpointed rows) of this AZ's copies, by comparing their rows with
// those of another AZ, range by range. If a copy cannot read a range or disagrees with the
// majority, its rows are replaced by those of the majority.
//
//   idle --request to a peer--> requesting --hashes at the peer's LSN--> aligning
//   aligning --this AZ has reached that LSN--> reading --all equal--> idle
//   reading --an own copy is wrong--> (fetching the peer's rows) --> repairing --> idle
//
// A base store that is behind the peer's is read together with the recent layer, so a scrub causes
// no checkpoint. Only if that shows a difference are the base stores checkpointed to the peer's
// LSN, and held there while the range is compared again and repaired.
//
// A session covers several ranges. It is short, because the peer holds LMDB read transactions on
// its base stores. Each daemon repairs only its own copies.
//
// An instance that reads corrupt data requests a pass. Statements fail until the repair, so that
// pass is urgent: it does not pause for the peer's DiskBudget.
//
// If the volume is spread over nodes, only the held ranges are scrubbed, each against its owners.
//
// If there is no majority, nothing is changed and another peer is asked. If no peer resolves the
// tie, an error is logged. A base store with corruption beyond its rows is rebuilt. The class runs
// on the home thread (the thread of the event loop), and reads and repairs rows on the checkpoint
// thread.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/task_loop.h"
#include "storage/copy/transfer/base_compare.h"
#include "storage/node/disk/copy_slot.h"
#include "storage/node/placement/range_sources.h"
#include "storage/node/repair/peer_catch_up.h"
#include "storage/node/state/copy_set.h"
#include "storage/node/state/scrub_options.h"
#include "storage/node/state/serving_state.h"
#include "storage/stream/peer_links.h"

namespace sixfold::storage {

class BaseScrub final : public PeerLinks::Client {
 public:
  /// The references must outlive this object.
  BaseScrub(TaskLoop& loop, const Clock& clock, const ScrubOptions& options, const CopySet& copies,
            ServingState& serving, PeerLinks& links, PeerCatchUp& catch_up, RangeSources& sources);
  ~BaseScrub() override { *alive_ = false; }

  /// Advances the scrub. Call it at every tick.
  void Tick();
  bool in_session() const {
    return hold_until_ms_ != 0 || peer_ != nullptr || stage_ != Stage::kIdle;
  }
  /// Returns the number of completed passes over all rows.
  uint64_t passes() const { return passes_; }

  // These implement PeerLinks::Client.
  bool OnReply(PeerLinks::Peer& peer, MessageType type, uint64_t tag,
               std::string_view body) override;
  void OnDisconnect(PeerLinks::Peer& peer) override;

 private:
  enum class Stage { kIdle, kRequesting, kAligning, kReading, kFetching, kRepairing };
  /// Holds a copy of this AZ, and its digest of the range at the peer's LSN.
  struct LocalCopy {
    CopySlot* slot = nullptr;
    std::unique_ptr<CheckpointBatch> changes;  // Those that its base store lacks, if any.
    RangeDigest digest;

    /// Sets `digest`, which ends earlier if the range is too large for one step. Returns an error
    /// if the rows cannot be reached now, which is not corruption.
    Status Read(std::string_view begin, const std::string& end, size_t bytes);
  };
  struct RangeRepair;

  void Begin();
  /// Moves on to the next keys that all base stores hold. Returns false if there are none.
  bool SkipToHeldKeys();
  void SendRequest(CopyId rows_of);
  void OnHashes(CompareReply reply);
  /// Starts reading once this AZ can be read at the peer's LSN.
  void TryAlign();
  /// Returns the changes from `applied` to the peer's LSN, or null if the recent layer lacks some.
  std::unique_ptr<CheckpointBatch> ChangesSince(Lsn applied) const;
  void Read();
  /// Requests a shorter range and returns true, if a copy has not read to the end of this one.
  bool ShortenRange();
  void CompareDigests();
  void Fetch(uint64_t correct_hash);
  void Repair(std::string rows, uint64_t correct_hash);
  void OnRepaired(const RangeRepair& repair);
  void AdvanceRange();
  void EndPass();
  void HoldCheckpointsIfStarved();
  void TakeRequestOfReaders(uint64_t now_ms);
  void End();
  std::vector<LocalCopy*> WrongCopies(uint64_t correct_hash);

  TaskLoop& loop_;
  const Clock& clock_;
  const ScrubOptions& options_;
  const CopySet& copies_;
  ServingState& serving_;
  PeerLinks& links_;
  PeerCatchUp& catch_up_;
  RangeSources& sources_;
  Stage stage_ = Stage::kIdle;
  uint64_t next_ms_;  // The end of the idle stage.
  Lsn checkpointed_;  // The LSN of the base stores when the last session began.
  size_t checkpoints_without_progress_ = 0;
  uint64_t hold_until_ms_ = 0;  // See HoldCheckpointsIfStarved().
  uint64_t until_ms_ = 0;       // The deadline of the other stages.
  std::string position_;        // The rows before this key have been compared in this pass.
  std::string session_end_;     // The session ends here, within the held range of `position_`.
  size_t undecided_ = 0;        // The number of peers that have not resolved a tie in this range.
  bool suspect_ = false;        // The range at `position_` is compared without the recent layer.
  bool urgent_ = false;         // An instance has requested this pass.
  uint64_t next_urgent_ms_ = 0;
  uint64_t passes_ = 0;
  /// The position in the round-robin order of peers.
  size_t turn_ = 0;
  // The state of the current session.
  PeerLinks::Peer* peer_ = nullptr;
  uint64_t session_ = 0;
  uint64_t begun_ms_ = 0;
  uint64_t tag_ = 0;
  uint64_t correct_hash_ = 0;  // The expected hash of the rows that are being fetched.
  CompareReply peer_reply_;
  std::vector<LocalCopy> own_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::storage
