// LogQueue buffers log entries in memory and passes them to a consumer on a background thread, so
// that clients never wait for log I/O. The buffer holds 16 MiB. Entries that do not fit are dropped
// and counted.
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
  /// The callback that writes entries. It runs on the queue's thread and receives the buffered
  /// entries, concatenated, and the number of entries dropped since the previous call.
  using Consumer = std::function<void(std::string_view entries, uint64_t dropped)>;

  explicit LogQueue(Consumer consumer);
  /// Blocks until the consumer has received all buffered entries.
  ~LogQueue();

  /// Buffers `entry`, or drops it if the buffer is full. Thread-safe.
  void Append(std::string_view entry);

 private:
  void Loop();

  const Consumer consumer_;
  Mutex mutex_;
  ConditionVariable wake_;
  std::string buffer_ ABSL_GUARDED_BY(mutex_);
  uint64_t dropped_ ABSL_GUARDED_BY(mutex_) = 0;
  bool stopping_ ABSL_GUARDED_BY(mutex_) = false;
  BackgroundThread thread_;  // Declared last, because the thread uses the other members.
};

}  // namespace sixfold::server
