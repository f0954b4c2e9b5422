// BacktrackTask is the operation that asks the writer for a backtrack and follows it to its end.
//
//   requesting --> following the writer --> awaiting the readers --> finished
//       ^----------------'  (after Cancel())
//
// The id of the operation is the id of the backtrack, which makes each request safe to repeat. The
// task therefore needs no checkpoint: it sends its request again to each new writer, and after a
// restart of sixfoldd. A backtrack that has not begun within a minute is not begun at all, so that
// a host that returns after an outage cannot rewind the cluster unexpectedly.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/control/cluster/backtrack/backtracks.h"
#include "core/control/store/operations/operations.h"

namespace sixfold::control {

class BacktrackTask final : public OperationTask {
 public:
  /// Receives each status that the writer reports.
  using Observer = std::function<void(const BacktrackStatus&)>;

  BacktrackTask(OperationContext& context, const Backtracks::Dependencies& parts, Observer observer)
      : context_(context), parts_(parts), observer_(std::move(observer)) {}

  void Run() override { Step(); }
  Status CheckCancellable() const override;
  void Cancel() override;

 private:
  enum class Phase { kRequesting, kFollowing, kAwaitingReaders };

  /// Sends the one request that the phase calls for.
  void Step();
  void StepLater();
  void RequestStart();
  void RequestCancellation();
  void OnWriterStatus(const StatusOr<BacktrackStatus>& status);
  void AwaitReaders();
  void AskForStatus(const std::string& instance_id,
                    std::function<void(const StatusOr<BacktrackStatus>&)> done);
  void Send(const std::string& instance_id, const std::string& request, Call::Done done);

  OperationContext& context_;
  const Backtracks::Dependencies parts_;
  const Observer observer_;
  Phase phase_ = Phase::kRequesting;
  bool cancellation_pending_ = false;  // The writer has not answered a cancellation yet.
  bool stepping_ = false;              // A call or the timer leads to the next step.
  std::optional<BacktrackEntry> outcome_;
  std::vector<std::string> unconfirmed_;  // The instances that may not have restarted yet.
  uint64_t readers_deadline_ms_ = 0;
  Call call_;
  EventLoop::Watch timer_;
};

}  // namespace sixfold::control
