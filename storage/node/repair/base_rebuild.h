// Defines the common superclass of the rebuilds that replace a missing or unusable base store (a
// copy's checkpointed rows on disk). A rebuild copies an image, that is, the contents of a healthy
// base store as of one LSN. BaseFetch takes the image from another AZ, and SiblingBase from the
// other copy of this AZ. Use it only on the thread that runs the daemon's event loop.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/runtime/task_loop.h"
#include "storage/copy/transfer/base_image.h"
#include "storage/node/disk/copy_slot.h"
#include "storage/node/repair/rebuild_throttle.h"
#include "storage/node/state/copy_set.h"
#include "storage/node/state/node_seams.h"
#include "storage/node/state/serving_state.h"
#include "storage/stream/peer_links.h"

namespace sixfold::storage {

class BaseRebuild {
 public:
  /// Names the parts of the daemon that a rebuild uses. They must outlive it.
  struct Context {
    const NodeSeams& seams;
    const CopySet& copies;
    ServingState& serving;
  };
  using Peer = PeerLinks::Peer;
  /// Receives the LSN of the new base store. It is called once, when the slot has that base store.
  using Built = std::function<void(Lsn image)>;

  /// The rebuild must not be destroyed while writing() is true, unless its background threads have
  /// ended.
  virtual ~BaseRebuild() { *alive_ = false; }

  /// Returns true while a background job of the rebuild is running.
  virtual bool writing() const = 0;
  /// Returns false once the rebuild has succeeded or failed. The caller should then destroy it.
  /// Call it at every tick.
  virtual bool Tick() { return writing() || !ended_; }
  /// Returns the LSN of the image that is being copied, or 0 if it is not known yet.
  Lsn image() const { return image_; }
  /// Returns the peer that supplies the image, or null if the other copy of the AZ does.
  virtual const Peer* peer() const { return nullptr; }
  /// Handles a peer's reply. Returns false if it does not belong to this rebuild.
  virtual bool OnReply(const Peer&, uint64_t /*tag*/, std::string_view /*body*/) { return false; }
  /// Handles the loss of the connection to a peer.
  virtual void OnDisconnect(const Peer&) {}

 protected:
  /// `from` names the source in log messages.
  BaseRebuild(const Context& context, CopySlot& slot, std::string from, Built built);
  /// Returns true if an image of this LSN contains everything that the copy has acknowledged. That
  /// is required, because the copy's log is about to be discarded.
  bool IsUsable(Lsn image) const;
  /// Ends the rebuild. If `status` is OK the slot has its new base store. Otherwise the error is
  /// logged.
  void End(const Status& status);
  /// Creates a background worker with the lowest priority.
  std::unique_ptr<BackgroundWorker> MakeWorker() const;
  /// Returns true if the VDL has advanced since the last call.
  bool SawNewCommits();
  /// Records the start of a step of the rebuild.
  void BeginStep();
  /// Ends the step, pauses so that commits can use the disk (see RebuildThrottle), and then calls
  /// `resume`.
  void Pause(std::function<void()> resume);

  const NodeSeams& seams_;
  ServingState& serving_;
  CopySlot& slot_;
  const BaseOptions options_;
  Lsn image_;
  bool ended_ = false;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);

 private:
  const std::string from_;
  const Built built_;
  uint64_t NowUs() const;

  Lsn writer_vdl_;
  RebuildThrottle throttle_;
  uint64_t step_start_us_ = 0;  // The time at which the current step began.
  TaskLoop::Timer settle_timer_;
  TaskLoop::Timer pause_timer_;
};

}  // namespace sixfold::storage
