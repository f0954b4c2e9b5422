// Provides an event loop based on libevent.
//
// Callbacks should only move bytes and queue work. Anything that may block or run for long belongs
// on a worker thread. Post() and Stop() may be called from any thread. All other methods must be
// called from the thread that runs the loop, or before Run().
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "core/base/runtime/task_loop.h"

struct event_base;

namespace sixfold {

/// Dispatches callbacks for file descriptors, timers, signals and posted functions.
class EventLoop final : public TaskLoop {
 public:
  /// A move-only handle of a watched descriptor, timer or signal. Destroying it cancels the
  /// callback.
  using Watch = TaskLoop::Timer;

  enum Interest : unsigned { kRead = 1, kWrite = 2 };

  EventLoop();
  ~EventLoop() override;
  EventLoop(const EventLoop&) = delete;
  EventLoop& operator=(const EventLoop&) = delete;

  /// Calls `callback` whenever `fd` is ready (level-triggered), until the handle is destroyed.
  /// `interest` and `ready` are bit masks of Interest values.
  [[nodiscard]] Watch WatchFd(int fd, unsigned interest,
                              std::function<void(unsigned ready)> callback);
  [[nodiscard]] Watch After(uint64_t delay_us, std::function<void()> callback) override;
  [[nodiscard]] Watch Every(uint64_t period_us, std::function<void()> callback) override;
  std::unique_ptr<OneShot> MakeOneShot(std::function<void()> callback) override;
  /// Calls `callback` from the loop whenever the process receives the signal.
  [[nodiscard]] Watch OnSignal(int signal_number, std::function<void()> callback);

  void Post(std::move_only_function<void()> function) override;
  /// Runs the loop until Stop() is called.
  void Run();
  /// Waits for events and runs one round of callbacks. It is meant for callers that do other work
  /// between rounds.
  void RunOnce();
  /// Runs the callbacks of the events that are ready, without waiting.
  void RunPending();
  /// Makes Run() return after the functions that were posted earlier have run. Thread-safe.
  void Stop();

  event_base* base() { return base_; }

 private:
  struct Posted;

  event_base* base_;
  std::unique_ptr<Posted> posted_;
};

}  // namespace sixfold
