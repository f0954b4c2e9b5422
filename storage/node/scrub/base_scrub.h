// Compares the rows of this AZ's copies with those of another AZ, range by range, and replaces
// those of a copy that cannot read them, or is alone with what it holds, by what most copies have.
//
//   resting --question to a peer--> asking --hashes, as of its bases' LSN--> meeting
//   meeting --our bases are drained to that very LSN--> reading --equal--> resting
//   reading --one of ours is wrong--> (fetching rows of the peer) --> mending --> resting
//
// Some ranges make a session: its peer keeps its bases as they were, drains here wait. It is short,
// and over when the recent layer is full. Copies heal what is theirs; the peer looks after its own.
// Where as many say this as that, nothing is changed: another peer is asked, then it is said.
// A copy with damage beyond its rows takes a whole base from a peer. Home thread only; reading and
// mending are done on the drain thread.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/task_loop.h"
#include "storage/copy/transfer/base_compare.h"
#include "storage/node/disk/copy_slot.h"
#include "storage/node/repair/peer_catch_up.h"
#include "storage/node/state/copy_set.h"
#include "storage/node/state/peer_links.h"
#include "storage/node/state/scrub_options.h"
#include "storage/node/state/serving_state.h"

namespace sixfold::storage {

class BaseScrub final : public PeerLinks::User {
 public:
  /// The references must outlive this object.
  BaseScrub(TaskLoop& loop, const Clock& clock, const ScrubOptions& options, const CopySet& copies,
            ServingState& serving, PeerLinks& links, PeerCatchUp& catch_up);
  ~BaseScrub() override { *alive_ = false; }

  /// Every 50 ms or so.
  void Tick();
  /// How often all rows were compared.
  uint64_t passes() const { return passes_; }

  // PeerLinks::User
  bool OnAnswer(PeerLinks::Peer& peer, MessageType type, uint64_t tag,
                std::string_view body) override;
  void OnGone(PeerLinks::Peer& peer) override;

 private:
  enum class Stage { kResting, kAsking, kMeeting, kReading, kFetching, kMending };
  /// One of ours that stands where the peer's do.
  struct Own {
    CopySlot* slot = nullptr;
    RangeDigest digest;
  };
  struct Mending;

  void Begin();
  void Ask(CopyId rows_of);
  void OnHashes(CompareReply reply);
  void TryMeeting();
  void Read();
  void Judge();
  void Fetch(uint64_t right);
  void Mend(std::string rows, uint64_t right);
  void OnMended(const Mending& mending);
  void GoOn();
  void End();
  std::vector<Own*> Wrong(uint64_t right);

  TaskLoop& loop_;
  const Clock& clock_;
  const ScrubOptions& options_;
  const CopySet& copies_;
  ServingState& serving_;
  PeerLinks& links_;
  PeerCatchUp& catch_up_;
  Stage stage_ = Stage::kResting;
  uint64_t next_ms_;       // of resting: until then
  uint64_t until_ms_ = 0;  // of any other stage
  std::string position_;   // the rows in front of it were compared in this pass
  size_t undecided_ = 0;   // peers asked in vain about the range there
  uint64_t passes_ = 0;
  size_t turn_ = 0;
  // Of the session:
  PeerLinks::Peer* peer_ = nullptr;
  uint64_t session_ = 0;
  uint64_t begun_ms_ = 0;
  uint64_t tag_ = 0;
  uint64_t right_ = 0;  // while rows are fetched: their hash
  CompareReply theirs_;
  std::vector<Own> own_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::storage
