// Scrubs the logs of this AZ's copies. It rereads the durable log piece by piece, and repairs what
// the disks have corrupted. A batch is rewritten from the AZ's other copy (the sibling) or from a
// peer in another AZ. A segment header or superblock is rewritten from this process's memory.
//
// Scrubbing finds corruption while other copies still have the data, rather than when a restart
// needs it. A batch that no copy has any more is needed only by a copy that is behind, whose base
// store is then rebuilt. The log is read on the checkpoint thread. Everything else runs on the home
// thread (the thread of the event loop).
#pragma once

#include <array>
#include <deque>
#include <memory>

#include "core/base/clock.h"
#include "storage/node/disk/copy_slot.h"
#include "storage/node/repair/peer_catch_up.h"
#include "storage/node/state/copy_set.h"
#include "storage/node/state/scrub_options.h"
#include "storage/node/state/serving_state.h"
#include "storage/stream/peer_links.h"

namespace sixfold::storage {

class LogScrub final : public PeerLinks::Client {
 public:
  /// The references must outlive this object.
  LogScrub(const Clock& clock, const ScrubOptions& options, const CopySet& copies,
           ServingState& serving, PeerLinks& links, PeerCatchUp& catch_up);
  ~LogScrub() override { *alive_ = false; }

  /// Advances the scrub, and checks logs that were reported as unreadable. Call it about every 50
  /// ms.
  void Tick();
  /// Returns the number of completed passes over both logs.
  uint64_t passes() const { return std::min(progress_[0].passes, progress_[1].passes); }

  // These implement PeerLinks::Client.
  bool OnReply(PeerLinks::Peer& peer, MessageType type, uint64_t tag,
               std::string_view body) override;
  void OnDisconnect(PeerLinks::Peer& peer) override;

 private:
  /// Holds the progress of the scrub in one slot's log.
  struct ScrubProgress {
    bool in_pass = false;
    bool reading = false;
    Lsn next;
    Lsn end;  // Log that was written after the pass began is left for the next pass.
    uint64_t next_ms = 0;
    uint64_t passes = 0;
    /// The batches that wait for repair.
    std::deque<BatchEntry> corrupt;
    // The request for the first of those batches.
    uint64_t tag = 0;  // The tag of the outstanding request, or 0.
    PeerLinks::Peer* requested_from = nullptr;
    uint64_t requested_at_ms = 0;
    size_t peers_tried = 0;
  };
  void ScrubSlot(CopySlot& slot, ScrubProgress& progress, uint64_t now_ms);
  bool Begin(CopySlot& slot, ScrubProgress& progress, uint64_t now_ms);
  void ReadNext(CopySlot& slot, ScrubProgress& progress, uint64_t now_ms);
  void OnRead(CopySlot& slot, ScrubProgress& progress, const LogPiece& piece,
              const LogCorruption& corruption);
  void CheckSuperblock(CopySlot& slot);
  void RepairNext(CopySlot& slot, ScrubProgress& progress, uint64_t now_ms);
  bool RepairFromSibling(CopySlot& slot, ScrubProgress& progress);
  bool Repair(CopySlot& slot, ScrubProgress& progress, std::string_view batches,
              std::string_view from);
  void AbandonRepair(CopySlot& slot, ScrubProgress& progress);

  const Clock& clock_;
  const ScrubOptions& options_;
  const CopySet& copies_;
  ServingState& serving_;
  PeerLinks& links_;
  PeerCatchUp& catch_up_;
  std::array<ScrubProgress, 2> progress_;  // Indexed by slot.
  /// The position in the round-robin order of peers.
  size_t turn_ = 0;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::storage
