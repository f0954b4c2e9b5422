// Brings this AZ's copies what they lack from the daemons of the other AZs (or from the sibling
// copy): log that is durable already, and a whole base for a copy that came with an empty disk or
// whose log no longer meets anybody's.
//
// A copy lacks log when it heard of a VDL above what it holds and the writer does not bring it.
// That is one request at a time a copy; a base is BaseFetch's. Home thread.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "storage/node/disk/copy_slot.h"
#include "storage/node/state/copy_set.h"
#include "storage/node/state/node_options.h"
#include "storage/node/state/node_seams.h"
#include "storage/node/state/peer_links.h"
#include "storage/node/state/serving_state.h"
#include "storage/node/state/session_set.h"

namespace sixfold::storage {

class PeerCatchUp final : public PeerLinks::User {
 public:
  /// The references must outlive this object.
  PeerCatchUp(const NodeSeams& seams, const NodeOptions& options, CopySet& copies,
              ServingState& serving, SessionSet& sessions, PeerLinks& links);
  ~PeerCatchUp() override;

  /// Lets go of a copy that is taken out; false: a part of a base is being written, ask again.
  bool Leave(CopySlot& slot);
  /// A copy came back, or an empty directory where one is to be built.
  void Enter(CopySlot& slot);

  /// Its base is of no use: a peer's takes its place, while the copy goes on being there. False:
  /// that is under way already.
  bool Rebuild(CopySlot& slot);

  /// Every 50 ms or so.
  void Tick();
  /// What copies built from a sibling still need of its log.
  Lsn LogPin() const;

  // PeerLinks::User
  bool OnAnswer(PeerLinks::Peer& peer, MessageType type, uint64_t tag,
                std::string_view body) override;
  void OnGone(PeerLinks::Peer& peer) override;

 private:
  using Peer = PeerLinks::Peer;
  struct Need;

  void Look(CopySlot& slot);
  void TendBase(Need& need);
  size_t StepBytes() const;
  void AskForLog(CopySlot& slot, Need& need);
  void OnLog(CopySlot& slot, Need& need, const FetchReply& reply);
  void NoteRecycled(CopySlot& slot, Need& need, Lsn log_start);
  bool TakeFromSibling(CopySlot& slot);
  void TakeBatches(CopySlot& slot, std::string_view batches, Lsn vdl);
  void Adopt(CopySlot& slot);
  void BeginBase(CopySlot& slot, Need& need);
  bool DrainsFirst(const CopySlot& sibling, Need& need);
  bool CopyFrom(const CopySlot& sibling, CopySlot& slot, Need& need);
  void FinishBase(CopySlot& slot, Need& need, Lsn image);

  const NodeSeams& seams_;
  const NodeOptions& options_;
  CopySet& copies_;
  ServingState& serving_;
  SessionSet& sessions_;
  PeerLinks& links_;
  std::vector<std::unique_ptr<Need>> needs_;  // by slot
  Lsn heard_vdl_;                             // at the last tick
  uint64_t came_bytes_ = 0;                   // of log, since the one before
};

}  // namespace sixfold::storage
