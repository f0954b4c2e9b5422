// CommitDependency tracks the submitted commits that one transaction depends on because it has
// taken their row locks. The transaction depends on all commits up to the highest submission number
// among them, since its latest view shows them all.
//
// States: none -> outstanding -> none again once the commits are durable. If one of them is
// abandoned, the dependency stays outstanding forever, and the transaction cannot commit.
//
// Threads: one thread at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <utility>

#include "core/engine/txn/lock/lock_table.h"
#include "core/engine/txn/overlay/commit_overlay.h"

namespace sixfold::txn {

class CommitDependency {
 public:
  CommitDependency(CommitOverlay& overlay, const LockOwner& owner)
      : overlay_(overlay), owner_(owner) {}

  /// Takes account of the locks granted and the commits decided since the last call. Call this
  /// before the transaction reads what such a lock protects.
  void Update() {
    if (owner_.last_passed() > number_) Extend();
    // The overlay records an abandoned commit before it counts it as decided.
    if (outstanding() && overlay_.DecidedUpTo(number_) && !Failed()) chain_.reset();
  }

  /// Returns true unless all commits that the transaction depends on are known to be durable.
  bool outstanding() const { return chain_ != nullptr; }
  /// Returns the highest submission number that the transaction has ever depended on, or 0.
  uint64_t number() const { return number_; }
  /// Returns the chain of the outstanding commits, or null.
  const std::shared_ptr<const OverlayChain>& chain() const { return chain_; }

  /// Waits until the commits are decided. Returns kWaited if they are durable, kDeadlock if one was
  /// abandoned, and otherwise kTimeout or kKilled.
  LockOutcome Await(const LockWaitOptions& options) {
    const LockOutcome outcome =
        Failed() ? LockOutcome::kDeadlock : overlay_.WaitUntilDecided(number_, options);
    Update();
    return Failed() ? LockOutcome::kDeadlock : outcome;
  }

 private:
  bool Failed() const { return outstanding() && chain_->AbandonedUpTo(number_); }

  void Extend() {
    // A chain is replaced only when its commits are decided, so Failed() is final in that case.
    std::shared_ptr<const OverlayChain> current = overlay_.chain();
    if (!Failed()) chain_ = std::move(current);
    number_ = owner_.last_passed();
  }

  CommitOverlay& overlay_;
  const LockOwner& owner_;
  uint64_t number_ = 0;
  std::shared_ptr<const OverlayChain> chain_;
};

}  // namespace sixfold::txn
