// Entries on their way to where a log is kept. Whoever has one leaves it in memory, and a thread
// takes away what has gathered: no client waits. What does not fit is left out, and counted.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "core/base/mutex.h"
#include "core/base/runtime/background_thread.h"

namespace sixfold::server {

class LogQueue {
 public:
  /// Called at the queue's own thread with the entries that have gathered, one behind the other,
  /// and how many found no room since the last call.
  using Taker = std::function<void(std::string_view entries, uint64_t left_out)>;

  explicit LogQueue(Taker take);
  /// Once everything has been taken.
  ~LogQueue();

  /// Thread-safe.
  void Append(std::string_view entry);

 private:
  void Loop();

  const Taker take_;
  Mutex mutex_;
  ConditionVariable wake_;
  std::string waiting_ ABSL_GUARDED_BY(mutex_);
  uint64_t left_out_ ABSL_GUARDED_BY(mutex_) = 0;
  bool stopping_ ABSL_GUARDED_BY(mutex_) = false;
  BackgroundThread thread_;  // last: it uses the others
};

}  // namespace sixfold::server
