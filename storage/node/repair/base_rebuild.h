// A base on its way to a copy that has none, or one that is of no use: from a peer (BaseFetch), or
// from the AZ's other copy (SiblingBase). Home thread.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/runtime/task_loop.h"
#include "storage/copy/transfer/base_image.h"
#include "storage/node/disk/copy_slot.h"
#include "storage/node/repair/give_way.h"
#include "storage/node/state/copy_set.h"
#include "storage/node/state/node_seams.h"
#include "storage/node/state/peer_links.h"
#include "storage/node/state/serving_state.h"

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
  /// Told once, when the slot has its base: of the LSN that it has.
  using Built = std::function<void(Lsn image)>;

  /// Not while writing(), unless the drain thread has ended.
  virtual ~BaseRebuild() { *alive_ = false; }

  /// Some of it is being written, beside the home thread.
  virtual bool writing() const = 0;
  /// Every 50 ms or so. False: it is done, or nothing comes of it, and it is to be destroyed.
  virtual bool Tick() { return writing() || !ended_; }
  /// What it has all up to; 0: nobody said yet.
  Lsn image() const { return image_; }
  /// Whom it comes from; null: the AZ's other copy.
  virtual const Peer* peer() const { return nullptr; }
  /// False: it is no answer to this.
  virtual bool OnAnswer(const Peer&, uint64_t /*tag*/, std::string_view /*body*/) { return false; }
  virtual void OnGone(const Peer&) {}

 protected:
  /// `from`: for the log.
  BaseRebuild(const Context& context, CopySlot& slot, std::string from, Built built);
  /// What this copy once acknowledged must be in the image: its log is about to be thrown away.
  bool IsOfUse(Lsn image) const;
  /// The slot has its base now, or never gets it from here.
  void End(const Status& status);
  std::unique_ptr<BackgroundWorker> MakeWorker() const;
  /// Since the last call.
  bool HeardCommits();
  /// A piece of work begins …
  void BeginPiece();
  /// … and is done: leaves the disk to commits for a while (GiveWay).
  void Rest(std::function<void()> go_on);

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

  Lsn heard_vdl_;
  GiveWay way_;
  uint64_t piece_us_ = 0;  // when it began
  TaskLoop::Timer settled_;
  TaskLoop::Timer rest_;
};

}  // namespace sixfold::storage
