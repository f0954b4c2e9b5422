// Defines the timers and tasks that storage needs from an event loop. EventLoop is the real
// implementation. The simulator has its own, which runs many processes on one thread and one
// simulated clock.
//
// Callbacks run on the loop's thread. Post() may be called from any thread. All other methods must
// be called from the loop's thread, or before the loop runs.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

namespace sixfold {

/// Schedules callbacks on one thread.
class TaskLoop {
 public:
  /// Owns a timer or another callback registration, and cancels it on destruction. Move-only.
  class Timer {
   public:
    /// Holds the loop's data for one registration. Its destructor cancels the registration.
    class State {
     public:
      virtual ~State() = default;
    };
    Timer() = default;
    explicit Timer(std::unique_ptr<State> state) : state_(std::move(state)) {}
    bool active() const { return state_ != nullptr; }
    void Cancel() { state_.reset(); }

   private:
    std::unique_ptr<State> state_;
  };

  /// Provides a one-shot timer that can be armed repeatedly and supports delays below one
  /// millisecond.
  class OneShot {
   public:
    virtual ~OneShot() = default;
    /// Schedules one callback in `delay_us` microseconds, which must be positive. Has no effect if
    /// the timer is already armed.
    virtual void Arm(uint64_t delay_us) = 0;
    virtual bool armed() const = 0;
  };

  virtual ~TaskLoop() = default;
  /// Calls `callback` once after `delay_us` microseconds, unless the handle is destroyed first.
  [[nodiscard]] virtual Timer After(uint64_t delay_us, std::function<void()> callback) = 0;
  /// Calls `callback` every `period_us` microseconds until the handle is destroyed.
  [[nodiscard]] virtual Timer Every(uint64_t period_us, std::function<void()> callback) = 0;
  /// Returns an unarmed one-shot timer, which must not outlive the loop.
  virtual std::unique_ptr<OneShot> MakeOneShot(std::function<void()> callback) = 0;
  /// Queues `function` to run on the loop's thread. Functions run in the order in which they were
  /// posted. Thread-safe.
  virtual void Post(std::move_only_function<void()> function) = 0;
};

}  // namespace sixfold
