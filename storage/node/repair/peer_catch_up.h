// Fetches what this AZ's copies are missing, from the other copy of the AZ or from the daemons of
// other AZs. That is usually durable log. It is a whole base store if the copy has an empty disk,
// or if no other copy still has the log that it needs.
//
// A copy is missing log if it knows of a volume durable LSN (VDL) above its own position and the
// writer is not sending the difference. Each copy has at most one request for log outstanding. Base
// stores are copied by BaseFetch and SiblingBase.
//
// While there is no writer, the daemon learns the VDL from its peers. After a power failure, its AZ
// could otherwise stay behind the others until the volume is opened again.
//
// Must be used only on the home thread, which runs the daemon's event loop.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "storage/node/disk/copy_slot.h"
#include "storage/node/log_only/log_only_keeper.h"
#include "storage/node/state/copy_set.h"
#include "storage/node/state/node_options.h"
#include "storage/node/state/node_seams.h"
#include "storage/node/state/serving_state.h"
#include "storage/node/state/session_set.h"
#include "storage/stream/log_reader.h"

namespace sixfold::storage {

class PeerCatchUp final : public PeerLinks::Client {
 public:
  /// The references must outlive this object.
  PeerCatchUp(const NodeSeams& seams, const NodeOptions& options, CopySet& copies,
              ServingState& serving, SessionSet& sessions, PeerLinks& links,
              const LogOnlyKeeper& log_only);
  ~PeerCatchUp() override;

  /// Cancels the work for a copy that goes offline. Returns false if a rebuild is still using its
  /// files; call it again later in that case.
  bool TakeOffline(CopySlot& slot);
  /// Registers a copy that has come online, or an empty directory in which one must be built.
  void OnCopyOnline(CopySlot& slot);

  /// Schedules the replacement of an unusable base store, while the copy stays online. Returns
  /// false if that is already scheduled or running.
  bool Rebuild(CopySlot& slot);

  /// Checks what the copies are missing, and requests it. Call it at every tick.
  void Tick();
  /// Returns the lowest LSN of the log that a copy built from its sibling (the AZ's other copy)
  /// still needs, or kMaxLsn.
  Lsn LogPin() const;

  // These implement PeerLinks::Client.
  bool OnReply(PeerLinks::Peer& peer, MessageType type, uint64_t tag,
               std::string_view body) override;
  void OnDisconnect(PeerLinks::Peer& peer) override;

 private:
  using Peer = PeerLinks::Peer;
  struct CatchUp;

  void CheckProgress(CopySlot& slot);
  void TickRebuild(CatchUp& catch_up);
  /// Returns the amount of log to fetch at a time, which depends on the rate of commits.
  size_t StepBytes() const;
  void RequestLog(CopySlot& slot, CatchUp& catch_up);
  void OnLog(CopySlot& slot, CatchUp& catch_up, const LogReply& reply);
  void OnLogRecycled(CopySlot& slot, CatchUp& catch_up, Lsn log_start);
  bool CopyLogFromSibling(CopySlot& slot);
  void AppendBatches(CopySlot& slot, std::string_view batches, Lsn vdl);
  void CreateCopy(CopySlot& slot);
  void LearnVdlFromPeers();
  void RestartLog(CopySlot& slot, CatchUp& catch_up);
  void BeginRebuild(CopySlot& slot, CatchUp& catch_up);
  bool WaitsForCheckpoint(const CopySlot& sibling, CatchUp& catch_up);
  /// Starts to rebuild `slot` from `sibling`. Returns false if its base store cannot be used.
  bool CopyFrom(const CopySlot& sibling, CopySlot& slot, CatchUp& catch_up);
  void FinishRebuild(CopySlot& slot, CatchUp& catch_up, Lsn image);

  const NodeSeams& seams_;
  const NodeOptions& options_;
  CopySet& copies_;
  ServingState& serving_;
  SessionSet& sessions_;
  PeerLinks& links_;
  const LogOnlyKeeper& log_only_;
  std::vector<std::unique_ptr<CatchUp>> catch_ups_;  // Indexed by slot.
  Lsn writer_vdl_;                                   // The VDL at the last tick.
  uint64_t next_vdl_poll_ms_ = 0;
  uint64_t new_log_bytes_ = 0;  // The bytes of log between the last two ticks.
};

}  // namespace sixfold::storage
