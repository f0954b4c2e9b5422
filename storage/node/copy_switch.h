// Takes single copies of this AZ out and back in while the other one goes on: by an operator's
// word, or because a disk is gone or failing.
//
//   serving --detach--> leaving --nothing uses its files--> detached --attach--> serving
//   serving --disk gone or failing--> failed (its files are closed too)
//   failed --its disk can be used again, or attach--> serving; --detach--> detached
//
// A copy that leaves acknowledges nothing from that moment on and serves neither reads nor peers.
// Detached means that all its files are closed: its disk may be unmounted or replaced. It stays a
// member; attached again it catches up, and where the directory is empty a new copy is rebuilt
// there. A failed one is looked for again and again, ever more seldom: it returns by itself only
// where that very copy lies on a disk that takes writes. One whose base failed has it read through
// first, and rebuilt from its peers where that finds anything.
// One that stays away for `replace_after_ms` is replaced: a new copy is built beside the other one
// of the AZ, where there is room, and takes its place in the membership.
// A restart of the daemon attaches what it finds, and waits for a mount that is empty (mounts.h).
// The directory of a copy is locked while its files are open. Home thread only.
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

  /// The reply's status: OK once done.
  using Done = std::function<void(Status)>;
  /// Builds a new copy for a slot whose copy was declared lost. The slot must be detached and its
  /// directory empty. The declaration confirms that the disk is a replacement.
  Status ReplaceLostCopy(CopySlot& slot);
  void Detach(CopyId copy, Done done);
  void Attach(CopyId copy, Done done);
  /// Builds new copies on `mount`, whose disk an operator has replaced by an empty one. Returns an
  /// error, and changes nothing, if the mount is not this AZ's or still holds its copies.
  Status AcceptNewDisk(const std::string& mount);
  /// Every 50 ms or so.
  void Tick();

 private:
  struct Order {
    bool attach = false;  // once detached
    bool closing = false;
    std::vector<Done> waiting;
    // Of a failed copy:
    bool looking = false;      // for its return, beside the home thread
    uint64_t look_at_ms = 0;   // next
    uint64_t pause_ms = 0;     // … and how long after that
    uint64_t returned_ms = 0;  // last
    uint64_t failed_ms = 0;    // since when it is out
  };
  CopySlot* Find(CopyId copy);
  void Leave(CopySlot& slot);
  void CloseFiles(CopySlot& slot);
  void Closed(CopySlot& slot);
  Status Open(CopySlot& slot, bool base_sound);
  void StartVolumeOnceFound();
  void LookForItsDisk(CopySlot& slot);
  void CheckLogFiles(CopySlot& slot);
  void TakeOutFailed(CopySlot& slot);
  bool MayReturn(const CopySlot& slot) const;
  Status CheckItIsThere(const CopySlot& slot) const;
  void LookForItsReturn(CopySlot& slot, uint64_t now_ms);
  bool MayBeReplaced(const CopySlot& slot, uint64_t now_ms) const;
  void Replace(CopySlot& slot, uint64_t now_ms);
  void OnDiskTried(CopySlot& slot, const Status& status);
  void Return(CopySlot& slot, bool base_sound);
  void StayOut(CopySlot& slot, const Status& why);

  Disk& disk_;
  const Clock& clock_;
  const NodeOptions& options_;
  CopySet& copies_;
  ServingState& serving_;
  SessionSet& sessions_;
  PeerCatchUp& catch_up_;
  std::array<Order, 2> orders_;  // by slot
  uint64_t looked_ms_ = 0;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::storage
