// BlockingCalls is the form of BlockingCall for a caller that wants a callback. Each function runs
// on a thread of its own, so one that hangs on a disk or a remote service delays nothing else.
//
// Invariants
// 1. A callback runs once, on the loop's thread and never from within Run(), unless the object is
//    destroyed first. It may destroy the object.
// 2. Neither a timeout nor the destructor waits for a function or stops it. A function must own
//    everything that it uses, and must tolerate the end of the process at any point.
// 3. No thread is started while kMaxOverdue functions are still running after their timeouts.
//
// All methods run on the loop's thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <type_traits>

#include "core/base/runtime/task_loop.h"
#include "core/base/status.h"

namespace sixfold {

class BlockingCalls {
 public:
  static constexpr size_t kMaxOverdue = 16;
  static constexpr uint64_t kNoTimeout = 0;

  /// `loop` must outlive the object.
  explicit BlockingCalls(TaskLoop& loop);
  ~BlockingCalls();
  BlockingCalls(const BlockingCalls&) = delete;

  /// Runs `function`, which returns a Status or a StatusOr, and passes its result to `done`.
  /// `done` receives DeadlineExceeded after `timeout_ms` instead, and ResourceExhausted if
  /// invariant 3 applies. Both errors begin with `what`, for example "the check of mount /a".
  template <typename Function, typename Result = std::invoke_result_t<Function&>>
  void Run(std::string what, uint64_t timeout_ms, Function function,
           std::type_identity_t<std::function<void(Result)>> done) {
    const auto result = std::make_shared<Result>();
    Start(
        std::move(what), timeout_ms,
        [result, function = std::move(function)]() mutable { *result = function(); },
        [result, done = std::move(done)](const Status& returned) {
          done(returned.ok() ? std::move(*result) : Result(returned));
        });
  }

  /// Returns true if no callback is pending and no function is running, not even an overdue one.
  bool idle() const { return calls_.empty(); }

 private:
  struct Mailbox;
  struct Call {
    std::string what;
    std::function<void(const Status&)> done;  // It is null once the call is overdue.
    TaskLoop::Timer timeout;
  };

  void Start(std::string what, uint64_t timeout_ms, std::function<void()> function,
             std::function<void(const Status&)> done);
  Status CheckCanStart(const std::string& what) const;
  void Finish(uint64_t id, const Status& returned);

  TaskLoop& loop_;
  const std::shared_ptr<Mailbox> mailbox_;
  std::map<uint64_t, Call> calls_;
  uint64_t next_id_ = 0;
};

}  // namespace sixfold
