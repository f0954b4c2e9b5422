// Carries out one storage node's part in the fork of the volume for a clone.
// core/cluster/topology/fork_coordinator.h describes the protocol.
//
//   idle --prepare--> prepared --locate--> prepared --seed--> checkpointing --> cloning --> idle
//
// Invariants:
// 1. From `prepare` until the attempt ends, no checkpoint passes the LSN that `prepare` reported,
//    except for the one to the fork point.
// 2. A copy is cloned only if its base store is at exactly the fork point, and holds all keys that
//    the node owns there.
// 3. When `seed` is answered, each directory of the clone holds a durable copy or nothing.
// 4. An attempt ends by itself if the coordinator is silent or if it would delay commits.
//
// It handles one attempt at a time. Must be used only on the home thread, which runs the daemon's
// event loop. The base stores are cloned on the checkpoint thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/cluster/topology/fork_messages.h"
#include "storage/node/clone/clone_copy.h"
#include "storage/node/state/serving_state.h"
#include "storage/placement/placement.h"

namespace sixfold::storage {

class VolumeForker {
 public:
  using Done = std::function<void(StatusOr<topology::ForkReply>)>;

  /// All references must outlive this object. `placement` follows the daemon's newest one.
  VolumeForker(const NodeSeams& seams, const NodeOptions& options, const CopySet& copies,
               ServingState& serving, const Placement& placement)
      : seams_(seams),
        options_(options),
        copies_(copies),
        serving_(serving),
        placement_(placement) {}

  /// Handles the command `fork` of the control socket, and calls `reply` at once or later.
  void Answer(const std::string& request, std::function<void(std::string)> reply);
  /// Advances the attempt. Call it at every tick, before checkpoints are started.
  void Tick();

 private:
  enum class Stage { kPrepared, kLocating, kCheckpointing, kCloning };
  struct Attempt {
    topology::ForkRequest request;  // The latest request.
    Stage stage = Stage::kPrepared;
    Lsn limit;  // The LSN that checkpoints must not pass.
    uint64_t deadline_ms = 0;
    Done done = {};  // Answers the latest request. It is empty once that has been answered.
  };
  /// The outcome for one copy.
  struct Part {
    CopySlot* slot;
    StatusOr<CloneCopy> clone;
    Placement placement = {};  // That of the fork point, once the base store has been cloned.
  };

  void Handle(const topology::ForkRequest& request, Done done);
  Status Reset(const topology::ForkRequest& request);
  StatusOr<topology::ForkReply> Prepare(const topology::ForkRequest& request);
  void TryLocate();
  void TryClone();
  void CloneBaseStores();
  StatusOr<topology::ForkReply> SeedCopies(const std::vector<Part>& parts);
  /// Ends the attempt, resumes checkpoints, and answers an unanswered request with `outcome`.
  void End(StatusOr<topology::ForkReply> outcome);
  uint64_t now_ms() const { return seams_.clock.MonotonicMillis(); }

  const NodeSeams& seams_;
  const NodeOptions& options_;
  const CopySet& copies_;
  ServingState& serving_;
  const Placement& placement_;
  std::optional<Attempt> attempt_;
  topology::ForkRequest newest_;  // The last request that has removed a clone's copies.
};

}  // namespace sixfold::storage
