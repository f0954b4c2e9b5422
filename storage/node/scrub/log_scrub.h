// Reads the logs of this AZ's copies again, a piece at a time, and mends what their disks lost of
// what is durable: a batch is written anew as the sibling or a peer has it, the header of a segment
// and the superblock as this process knows them.
//
// So damage is found while others still have what is missing, and not when a restart needs it. What
// nobody has any more is needed by nobody but a copy that is behind; that one takes a base.
// Reading is done on the drain thread, the rest on the home thread.
#pragma once

#include <array>
#include <deque>
#include <memory>

#include "core/base/clock.h"
#include "storage/node/disk/copy_slot.h"
#include "storage/node/repair/peer_catch_up.h"
#include "storage/node/state/copy_set.h"
#include "storage/node/state/peer_links.h"
#include "storage/node/state/scrub_options.h"
#include "storage/node/state/serving_state.h"

namespace sixfold::storage {

class LogScrub final : public PeerLinks::User {
 public:
  /// The references must outlive this object.
  LogScrub(const Clock& clock, const ScrubOptions& options, const CopySet& copies,
           ServingState& serving, PeerLinks& links, PeerCatchUp& catch_up);
  ~LogScrub() override { *alive_ = false; }

  /// Every 50 ms or so.
  void Tick();
  /// How often both logs were read through.
  uint64_t passes() const { return std::min(places_[0].passes, places_[1].passes); }

  // PeerLinks::User
  bool OnAnswer(PeerLinks::Peer& peer, MessageType type, uint64_t tag,
                std::string_view body) override;
  void OnGone(PeerLinks::Peer& peer) override;

 private:
  /// Where the reading of a slot's log is.
  struct Place {
    bool passing = false;
    bool reading = false;
    Lsn next;
    Lsn end;  // what came since the pass began is for the next one
    uint64_t next_ms = 0;
    uint64_t passes = 0;
    std::deque<BatchEntry> damaged;
    // For the first of them:
    uint64_t tag = 0;  // of the question under way
    PeerLinks::Peer* asked = nullptr;
    uint64_t asked_ms = 0;
    size_t peers_asked = 0;
  };
  void Look(CopySlot& slot, Place& place, uint64_t now_ms);
  bool Begin(CopySlot& slot, Place& place, uint64_t now_ms);
  void ReadNext(CopySlot& slot, Place& place, uint64_t now_ms);
  void OnRead(CopySlot& slot, Place& place, const LogPiece& piece, const LogDamage& damage);
  void CheckSuperblock(CopySlot& slot);
  void MendNext(CopySlot& slot, Place& place, uint64_t now_ms);
  bool MendFromSibling(CopySlot& slot, Place& place);
  bool Mend(CopySlot& slot, Place& place, std::string_view batches, std::string_view from);
  void GiveUp(CopySlot& slot, Place& place);

  const Clock& clock_;
  const ScrubOptions& options_;
  const CopySet& copies_;
  ServingState& serving_;
  PeerLinks& links_;
  PeerCatchUp& catch_up_;
  std::array<Place, 2> places_;  // by slot
  size_t turn_ = 0;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::storage
