// The simulated world: a single queue of events in simulated time, and the processes that own them.
//
// Events run in time order. Events of the same instant run in an order drawn from the seed. Killing
// a process discards its events, and the events of a paused process wait until it resumes. Nothing
// here uses real time or real randomness, so the same seed always gives the same history, which
// hash() verifies.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "core/base/clock.h"
#include "core/base/random.h"
#include "core/base/runtime/task_loop.h"

namespace sixfold::sim {

/// Units of simulated time, in nanoseconds.
inline constexpr uint64_t kUs = 1'000;
inline constexpr uint64_t kMs = 1'000'000;
inline constexpr uint64_t kSecond = 1'000'000'000;

class SimWorld;

/// A machine. Its processes share one monotonic clock and one wall clock.
struct SimHost {
  std::string name;
  uint64_t boot_ns = 0;       // The value of the monotonic clock at simulated time 0.
  int64_t wall_jump_us = 0;   // The error of the wall clock.
  uint64_t job_delay_us = 0;  // The additional time that each background job takes.
};

/// One run of a program. A killed process never runs again; a restart creates a new process.
class SimProcess {
 public:
  SimProcess(SimWorld& world, SimHost& host, std::string name);
  /// Discards the process's events. Destroy the objects that run in the process first.
  ~SimProcess();

  const std::string& name() const { return name_; }
  SimHost& host() const { return host_; }
  SimWorld& world() const { return world_; }
  bool paused() const { return paused_; }
  /// Defers the process's events until Resume(), as SIGSTOP would.
  void Pause() { paused_ = true; }
  void Resume();
  /// Crashes the process, possibly in the middle of a callback. Its further disk and network
  /// requests have no effect, and `on_crash` runs once the callback returns.
  void Crash();
  bool crashed() const { return crashed_; }
  /// Marks the process as crashed without calling `on_crash`. Call it before destroying the
  /// process, so that the requests and log lines of its destructors are ignored.
  void MarkCrashed() { crashed_ = true; }
  uint64_t id() const { return id_; }

  TaskLoop& loop() { return *loop_; }
  const Clock& clock() const { return *clock_; }
  Random& random() { return random_; }

  /// Destroys the process after Crash(). It is called outside the process's own callbacks.
  std::function<void()> on_crash;

 private:
  friend class SimWorld;
  SimWorld& world_;
  SimHost& host_;
  std::string name_;
  uint64_t id_;
  bool paused_ = false;
  bool crashed_ = false;
  SeededRandom random_;
  std::unique_ptr<TaskLoop> loop_;
  std::unique_ptr<Clock> clock_;
  std::deque<std::move_only_function<void()>> deferred_;  // The events due during a pause.
};

/// Owns simulated time, the event queue and the trace of one history.
class SimWorld {
 public:
  /// Identifies an event and determines its position in the queue.
  using Key = std::tuple<uint64_t, uint64_t, uint64_t>;  // Time, tie-breaker, sequence number.

  explicit SimWorld(uint64_t seed) : random_(seed) {}

  uint64_t now_ns() const { return now_ns_; }
  /// Returns the generator for the world's own choices, such as delays and faults.
  Random& random() { return random_; }
  /// Returns true with a probability of 1 in `one_in`.
  bool Chance(uint64_t one_in) { return random_.Uniform(one_in) == 0; }
  /// Returns a uniformly distributed number between the two bounds, inclusive.
  uint64_t Between(uint64_t min_value, uint64_t max_value) {
    return min_value + random_.Uniform(max_value - min_value + 1);
  }

  /// Schedules the callback to run in `process` after `delay_ns`. If `process` is null, the event
  /// belongs to the world and survives every crash. Events with `in_order` that fall on the same
  /// instant run in the order in which they were scheduled.
  Key Schedule(SimProcess* process, uint64_t delay_ns, std::move_only_function<void()> callback,
               bool in_order = false);
  void Cancel(const Key& key) { events_.erase(key); }
  /// Discards all pending events of the process.
  void CancelEventsOf(const SimProcess& process);

  /// Runs events until the condition holds or simulated time reaches `until_ns`. Returns true if
  /// the condition holds.
  bool RunUntil(uint64_t until_ns, const std::function<bool()>& condition);
  /// Returns the number of events that have been processed.
  uint64_t steps() const { return steps_; }
  /// Returns the process whose callback is running, or null if there is none.
  const SimProcess* running() const { return running_; }

  /// Appends a line to the trace. The line is included in hash() and last_lines(), and is printed
  /// if set_print(true) was called.
  void Trace(const std::string& line);
  /// Returns a hash of the whole trace.
  uint64_t hash() const { return hash_; }
  const std::deque<std::string>& last_lines() const { return lines_; }
  void set_print(bool print) { print_ = print; }

 private:
  struct Event {
    SimProcess* process;
    std::move_only_function<void()> callback;
  };
  void RunOne(Event event);
  void ReapCrashed();

  friend class SimProcess;
  SeededRandom random_;
  uint64_t now_ns_ = 0;
  uint64_t numbers_ = 0;
  uint64_t steps_ = 0;
  const SimProcess* running_ = nullptr;
  std::map<Key, Event> events_;
  std::vector<SimProcess*> crashed_;
  uint64_t next_process_ = 1;
  uint64_t hash_ = 0;
  bool print_ = false;
  std::deque<std::string> lines_;
};

}  // namespace sixfold::sim
