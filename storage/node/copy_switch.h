// Takes one copy of the AZ offline and brings it back, while the other copy stays in service. This
// happens at an operator's request, or because a disk has disappeared or is failing.
//
//   serving --detach--> leaving --nothing uses its files--> detached --attach--> serving
//   serving --disk missing or failing--> failed (its files are closed too)
//   failed  --disk usable again, or attach--> serving
//   failed  --detach--> detached
//
// From the moment that a copy is leaving, it acknowledges nothing and serves neither readers nor
// peers. A detached copy has closed all of its files, so its disk may be unmounted or replaced. It
// remains a member of the volume. When it is attached again it catches up, or, if its directory is
// empty, a new copy is built there.
//
// A failed copy is probed with exponential backoff. It returns automatically only if the same copy
// is found on a writable disk. If its base store caused the failure, that is verified first, and
// rebuilt from the other copies if it is corrupt.
//
// A copy that has been failed for `replace_after_ms` is replaced. A new copy is built on the disk
// of the AZ's other copy, if that has enough space, and takes the old one's place in the
// membership.
//
// A daemon that restarts attaches the copies that it finds, and waits for empty mounts (see
// mounts.h). The directory of a copy is locked while its files are open. Must be used only on the
// home thread, which runs the daemon's event loop.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <string>

#include "core/base/clock.h"
#include "core/base/disk/disk.h"
#include "storage/node/disk/copy_slot.h"
#include "storage/node/repair/peer_catch_up.h"
#include "storage/node/state/copy_set.h"
#include "storage/node/state/node_options.h"
#include "storage/node/state/serving_state.h"
#include "storage/node/state/session_set.h"

namespace sixfold::storage {

class CopySwitch {
 public:
  /// The references must outlive this object.
  CopySwitch(Disk& disk, const Clock& clock, const NodeOptions& options, CopySet& copies,
             ServingState& serving, SessionSet& sessions, PeerCatchUp& catch_up);
  ~CopySwitch() { *alive_ = false; }

  /// Receives the result of Detach() or Attach() once the operation has finished.
  using Done = std::function<void(Status)>;
  /// Builds a new copy for a slot (copy_slot.h) whose copy was declared lost. The slot must be
  /// detached and its directory empty. The declaration confirms that the disk is a replacement.
  Status ReplaceLostCopy(CopySlot& slot);
  /// Takes a copy offline, and calls `done` once its files are closed. Reports NotFound if this AZ
  /// has no such copy.
  void Detach(CopyId copy, Done done);
  /// Reopens a detached or failed copy, or starts building a new one if its directory is empty.
  /// Reports NotFound if this AZ has no such copy, and other errors if its disk cannot be used.
  void Attach(CopyId copy, Done done);
  /// Builds new copies on `mount`, whose disk an operator has replaced by an empty one. Returns an
  /// error, and changes nothing, if the mount is not this AZ's or still holds its copies.
  Status AcceptNewDisk(const std::string& mount);
  /// Takes failed copies offline and probes whether they can return. Call it at every tick.
  void Tick();

 private:
  /// Holds the progress of one slot on its way offline or back online.
  struct Transition {
    bool attach = false;  // Reopen the copy once its files are closed.
    bool closing = false;
    std::vector<Done> waiting;
    // These apply to a failed copy. Times are on the monotonic clock.
    bool probing = false;         // A background job is checking its disk or base store.
    uint64_t next_probe_ms = 0;   // The time of the next probe.
    uint64_t probe_delay_ms = 0;  // The current delay between probes.
    uint64_t returned_ms = 0;     // The time at which it last came online.
    uint64_t failed_ms = 0;       // The time at which it failed.
  };
  CopySlot* Find(CopyId copy);
  void TakeOffline(CopySlot& slot);
  void CloseFiles(CopySlot& slot);
  void OnFilesClosed(CopySlot& slot);
  /// Opens a detached copy. If `base_intact` is false, its base store is not used.
  Status Open(CopySlot& slot, bool base_intact);
  void StartVolumeOnceFound();
  void CheckDirectoryExists(CopySlot& slot);
  void CheckLogFiles(CopySlot& slot);
  void TakeOfflineIfFailed(CopySlot& slot);
  /// Returns true if the copy is detached because it failed, and not by an operator.
  bool MayReturn(const CopySlot& slot) const;
  Status CheckSameCopyIsPresent(const CopySlot& slot) const;
  void ProbeFailedCopy(CopySlot& slot, uint64_t now_ms);
  bool MayBeReplaced(const CopySlot& slot, uint64_t now_ms) const;
  void Replace(CopySlot& slot, uint64_t now_ms);
  void OnDiskProbed(CopySlot& slot, const Status& status);
  void BringOnline(CopySlot& slot, bool base_intact);
  void KeepOffline(CopySlot& slot, const Status& why);

  Disk& disk_;
  const Clock& clock_;
  const NodeOptions& options_;
  CopySet& copies_;
  ServingState& serving_;
  SessionSet& sessions_;
  PeerCatchUp& catch_up_;
  std::array<Transition, 2> transitions_;  // Indexed by slot.
  uint64_t last_check_ms_ = 0;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::storage
