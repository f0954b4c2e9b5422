// Operations runs the long operations of one cluster on this host. Each has a durable record, under
// "operation/<id>" in the control state, and while it is unfinished a task that does the work. A
// feature registers a factory for its kind of operation. A new sixfoldd creates the tasks of
// unfinished records again, so a task must be able to repeat whatever followed its last checkpoint.
//
// Invariants
// 1. The record is durable before its task runs, and so is a cancellation before the task hears of
//    it. Progress is not durable.
// 2. An operation has at most one task. A task is never called from within one of its own calls to
//    the context, and is destroyed in a later round of the event loop than its call of Finish().
// 3. The 100 most recently finished records are kept, for at most seven days.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/random.h"
#include "core/base/runtime/task_loop.h"
#include "core/control/store/operations/operation_record.h"

namespace sixfold::control {

class ControlState;

/// Connects a task to its record. It outlives the task.
class OperationContext {
 public:
  virtual ~OperationContext() = default;
  virtual const OperationRecord& record() const = 0;
  virtual void ReportProgress(const OperationProgress& progress) = 0;
  /// Stores text durably, which a resumed task finds in `record().checkpoint`.
  virtual Status SaveCheckpoint(const std::string& checkpoint) = 0;
  /// Ends the operation with a JSON object or an error. The code kCancelled makes its state
  /// "cancelled". Later calls do nothing.
  virtual void Finish(const StatusOr<JsonObject>& result) = 0;
};

/// Does the work of one operation. When the cluster stops, the task is destroyed without notice.
class OperationTask {
 public:
  virtual ~OperationTask() = default;
  /// Starts or resumes the work, which ends with a call of OperationContext::Finish().
  virtual void Run() = 0;
  /// Returns the reason why it is too late to cancel the operation, or OK.
  virtual Status CheckCancellable() const { return OkStatus(); }
  /// Undoes the work and then calls Finish(OperationCancelled()). If the cancellation is older than
  /// the task, it is called instead of Run().
  virtual void Cancel() = 0;
};

inline Status OperationCancelled() { return absl::CancelledError("the operation was cancelled"); }

class Operations {
 public:
  /// Creates a task, which must not begin its work before Run() or Cancel().
  using Factory = std::function<std::unique_ptr<OperationTask>(OperationContext& context)>;

  /// Loads the records. The references must outlive the result. `seed` determines the new IDs.
  static StatusOr<std::unique_ptr<Operations>> Open(TaskLoop& loop, const Clock& clock,
                                                    ControlState& state,
                                                    uint64_t seed = SystemRandom().Next64());
  ~Operations();

  /// Registers a kind of operation. Its unfinished operations resume in the loop's next round.
  void Register(const std::string& kind, Factory factory);
  /// Sets the function that runs when an operation has been recorded, and when it has finished.
  void set_observer(std::function<void(const OperationRecord&)> observer) {
    observer_ = std::move(observer);
  }
  /// Records an operation of a registered kind, which starts in the loop's next round.
  /// Returns ResourceExhausted if too many operations are unfinished.
  StatusOr<OperationRecord> Start(const std::string& kind, const std::string& cluster,
                                  const JsonObject& parameters);
  /// Requests the cancellation of an operation. Returns NotFound, or FailedPrecondition if it is
  /// too late. Repeating the request is not an error.
  Status Cancel(const std::string& id);
  /// Destroys all tasks and starts no others. The next sixfoldd resumes their operations.
  void Suspend();

  StatusOr<OperationRecord> Find(const std::string& id) const;
  /// Returns the records, oldest first.
  std::vector<OperationRecord> List() const;
  /// Returns the unfinished operations of a kind, oldest first.
  std::vector<OperationRecord> Unfinished(std::string_view kind) const;

 private:
  class Entry;

  Operations(TaskLoop& loop, const Clock& clock, ControlState& state, uint64_t seed);
  Status Store(const OperationRecord& record);
  void ScheduleDispatch();
  /// Creates the tasks that are due, destroys the finished ones, and deletes expired records.
  void Dispatch();
  void DeleteExpired();

  TaskLoop& loop_;
  const Clock& clock_;
  ControlState& state_;
  SeededRandom random_;
  std::map<std::string, Factory> factories_;
  std::map<std::string, std::unique_ptr<Entry>> entries_;  // By ID.
  std::function<void(const OperationRecord&)> observer_;
  bool suspended_ = false;
  TaskLoop::Timer dispatch_;
  TaskLoop::Timer expiry_;
};

}  // namespace sixfold::control
