// BacktrackDriver makes all commits that the writer needs for the backtrack window and for
// backtracks. It runs WindowKeeper while there is no marker, and Rewinder while there is one.
//
//   keeping the window --Start()--> rewinding to the target ---------> ended
//                                      '--Cancel()--> rewinding to the origin --> ended
//
// A backtrack closes the DeferringWriter, commits the marker, rewinds, and replaces the marker by a
// history record. The DeferringWriter stays closed, because the process has to restart.
//
// Invariants:
// 1. Each commit is computed from a state that includes all earlier commits of this class. A purge
//    or a move of the floor therefore cannot overtake the check of a backtrack's target.
// 2. The window is not touched while the marker exists.
// 3. No transaction commits after the marker in the same epoch. A new writer must look for a
//    marker before it accepts transactions (see BacktrackGuard).
//
// All durable state is in the volume, so the driver of the next writer resumes a backtrack. After
// an error, the step is repeated. Not thread-safe. Nothing here blocks.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "core/base/clock.h"
#include "storage/backtrack/deferring_writer.h"
#include "storage/backtrack/rewinder.h"
#include "storage/backtrack/window_keeper.h"

namespace sixfold::storage {

/// Returns the LSN to which a backtrack to `target_us` rewinds. `now` is a current view, and
/// `now_us` the current time. Fails with FailedPrecondition if the volume has no window, and with
/// InvalidArgument, naming the alternatives, if the target is not in it or is ambiguous.
StatusOr<Lsn> ResolveBacktrackTarget(VolumeHistory* history, ReadView& now, int64_t now_us,
                                     int64_t target_us);

/// Returns the FailedPrecondition with which a second backtrack is refused.
Status BacktrackInProgressError(const BacktrackRecord& marker);

/// Returns true if the volume has a window and no backtrack is in progress.
bool NeedsOnlyWindowMaintenance(VolumeReader& reader);

class BacktrackDriver {
 public:
  using Done = std::function<void(const Status&)>;
  /// The objects that the driver uses. They must outlive it.
  struct Dependencies {
    const Clock& clock;
    VolumeReader& reader;  // It must not be a BacktrackGuard.
    VolumeWriter& writer;
    DeferringWriter& transactions;  // It wraps `writer`.
    RewindRules& rules;
  };

  BacktrackDriver(const Dependencies& dependencies, WindowOptions window, RewindLimits limits = {});
  /// Reports Unavailable to a pending request.
  ~BacktrackDriver();

  /// Requests a backtrack. A later Step() calls `done` with OK once the marker is durable, or if a
  /// backtrack with this id has begun before. Other results:
  /// - The errors of ResolveBacktrackTarget(), or FailedPrecondition if another backtrack is in
  ///   progress. Nothing has changed.
  /// - ResourceExhausted if the disks lack room for it. Nothing has changed.
  /// - Unavailable. The backtrack may have begun, and the request can be repeated.
  void Start(std::string id, int64_t target_us, Done done);
  /// Requests the return to the state before the backtrack `id`. A later Step() calls `done` with
  /// OK once that decision is durable, with NotFound if no such backtrack has begun, with
  /// FailedPrecondition if it has completed, or with Unavailable.
  void Cancel(std::string id, Done done);

  /// Does a bounded amount of work. Returns the time in microseconds after which the next call is
  /// due. A request makes it due at once.
  uint64_t Step();
  /// Returns the error that currently prevents progress, or OK.
  const Status& error() const { return error_; }

 private:
  enum class Phase {
    kKeeping,    // The volume has had no marker during this epoch.
    kBeginning,  // The first commit of a backtrack is undecided.
    kRewinding,  // The volume has a marker, or has had one during this epoch.
  };
  struct Request {
    std::string id;
    std::optional<int64_t> target_us;  // Absent in a request to cancel.
    Lsn durable;                       // The VDL at the time of the request.
    Done done;
    bool checked_space = false;
  };

  void Accept(Request request);
  void Reply(const Status& status);
  /// Each of these functions returns the delay until the next step.
  StatusOr<uint64_t> Advance();
  StatusOr<uint64_t> ServeStart(ReadView& view, const std::optional<BacktrackRecord>& marker);
  StatusOr<uint64_t> ServeCancel(ReadView& view, std::optional<BacktrackRecord> marker);
  StatusOr<uint64_t> Begin(ReadView& view);
  /// Returns ResourceExhausted if a backtrack to `target` and its cancellation would not fit.
  Status CheckSpace(Lsn target, Lsn now);
  StatusOr<uint64_t> Rewind(Lsn now);
  StatusOr<uint64_t> Finish(ReadView& view, BacktrackRecord marker);
  StatusOr<uint64_t> KeepWindow(ReadView& view);
  uint64_t Submit(const SystemCommit& commit);
  uint64_t PollDelayUs() const;
  /// Returns the time since the last commit or request.
  uint64_t WaitedUs() const;
  Status RefusalError();

  const Dependencies parts_;
  const RewindLimits limits_;
  WindowKeeper keeper_;
  SystemCommitter committer_;
  bool awaits_outcome_ = false;
  uint64_t waiting_since_ns_;
  Phase phase_ = Phase::kKeeping;
  std::optional<Rewinder> rewinder_;  // Present only while all of its commits have succeeded.
  std::optional<Request> request_;
  Status error_;
};

}  // namespace sixfold::storage
