// BacktrackThread runs the BacktrackDriver of a writer instance on a thread of its own. The driver
// maintains the backtrack window, and performs or resumes backtracks.
//
// Thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/runtime/background_thread.h"
#include "storage/backtrack/backtrack_driver.h"

namespace sixfold::server {

class BacktrackThread {
 public:
  using Done = storage::BacktrackDriver::Done;

  /// Takes the driver's first step and starts the thread. The objects must outlive this one.
  BacktrackThread(const Clock& clock, storage::VolumeReader& reader, storage::VolumeWriter& writer,
                  storage::DeferringWriter& transactions, storage::WindowOptions window);
  /// Stops the thread. A backtrack in progress is left to the next writer.
  ~BacktrackThread();

  /// These functions work like those of BacktrackDriver. They call `done` on the thread.
  void Start(std::string id, int64_t target_us, Done done);
  void Cancel(std::string id, Done done);
  /// Returns the error that currently prevents progress, or OK.
  Status error() const;

 private:
  void Post(std::function<void()> request);
  void Run();

  const std::unique_ptr<storage::RewindRules> rules_;
  storage::BacktrackDriver driver_;  // Used only by the thread, once that has started.
  mutable Mutex mutex_;
  ConditionVariable wake_;
  std::vector<std::function<void()>> requests_ ABSL_GUARDED_BY(mutex_);
  Status error_ ABSL_GUARDED_BY(mutex_);
  bool stopping_ ABSL_GUARDED_BY(mutex_) = false;
  BackgroundThread thread_;
};

}  // namespace sixfold::server
