// Makes the storage daemons of a cluster fork its volume at one LSN, which creates the copies of a
// clone. The parent's writer is not involved and continues to commit. One attempt has three steps:
//
//   prepare  Each daemon removes what earlier attempts left, stops its checkpoints from advancing,
//            and reports an LSN at or above its base stores and the ends of its logs.
//   locate   A first node that has applied the highest of these names the fork point.
//   seed     Each daemon checkpoints to exactly that LSN, freezes its base stores, and links them
//            into the clone's directories.
//
// A failed attempt is aborted, which removes the clone's copies, and is then repeated.
//
// Invariants:
// 1. The clone has every commit that was acknowledged before the fork began. Such a commit is in
//    the logs of four copies, and four copies must report in the first step.
// 2. All copies of the clone come from one attempt. An attempt succeeds only if every daemon that
//    may hold an older copy has been prepared, and every daemon that was asked to seed has replied.
// 3. The clone has four copies of every key. An AZ counts with the fewest copies that any of its
//    nodes which own keys has.
//
// It keeps no durable state and may be destroyed at any time, and a daemon that hears nothing
// resumes its checkpoints by itself. All methods and callbacks run on the loop's thread.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/task_loop.h"
#include "core/cluster/topology/fork_messages.h"

namespace sixfold::topology {

struct ForkResult {
  ForkPoint point;
  uint64_t copies = 0;  // The copies that share their files. The others must be rebuilt.
  std::vector<std::string> warnings;
};

class ForkCoordinator {
 public:
  using Answer = std::function<void(StatusOr<std::string> reply)>;
  /// Sends a command to the daemon of the storage node at `node_index`. It calls `answer` at most
  /// once, and not before it returns. The answer is not needed after `timeout_ms`.
  using Send = std::function<void(size_t node_index, const std::string& command,
                                  uint64_t timeout_ms, Answer answer)>;
  using Done = std::function<void(StatusOr<ForkResult> result)>;

  struct Node {
    std::string name;
    /// The storage node may hold a copy of the clone. Set it if an earlier coordinator may have
    /// run.
    bool may_hold_copy = false;
    bool first = true;  // It is the first node of its AZ.
  };

  /// Starts the fork in a later round of the loop. `done` may destroy the coordinator. After an
  /// error, an unreachable storage node may still hold files of the clone.
  ForkCoordinator(TaskLoop& loop, const Clock& clock, ForkTarget target, std::vector<Node> nodes,
                  Send send, Done done);

  /// Returns the running step.
  ForkStep step() const { return step_; }

 private:
  struct Participant : Node {
    bool prepared = false;
    bool reached = false;  // The daemon answered the last request, possibly with an error.
    StatusOr<ForkReply> reply = ForkReply();
  };

  /// Sends a request to the prepared daemons, and calls `next` when they have answered.
  void RunStep(ForkStep step, uint64_t timeout_ms, void (ForkCoordinator::*next)());
  void RecordReply(Participant& node, const StatusOr<std::string>& text);
  void Prepare();
  void OnPrepared();
  void OnLocated();
  void OnSeeded();
  /// Counts the copies in the replies to the last step, and returns an error if they are too few.
  Status CountCopies();
  void Abort(const Status& reason);
  void OnAborted();

  TaskLoop& loop_;
  const Clock& clock_;
  const ForkTarget target_;
  const Send send_;
  Done done_;
  std::vector<Participant> participants_;
  const uint64_t retry_until_ms_;
  uint64_t attempt_;
  ForkStep step_ = ForkStep::kPrepare;
  ForkResult result_;
  Status failure_;
  /// The unanswered requests of the running step. Replies to other steps find it expired.
  std::shared_ptr<size_t> unanswered_;
  TaskLoop::Timer timer_;  // The timeout of the running step, or the delay before an attempt.
};

}  // namespace sixfold::topology
