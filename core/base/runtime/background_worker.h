// The seam to a thread for what would hold up a loop: jobs run one after the other beside the home
// thread. A simulation runs them on the only thread there is, at a later simulated time.
#pragma once

#include <cstddef>
#include <functional>

namespace sixfold {

class BackgroundWorker {
 public:
  /// The job under way is waited for; those behind it are forgotten.
  virtual ~BackgroundWorker() = default;
  /// Runs `job` in turn, then `done` at home. Home thread only.
  virtual void Run(std::function<void()> job, std::function<void()> done) = 0;
  /// For jobs that wait for disks most of the time: calls part(0) to part(count - 1), once each and
  /// in any order, on some threads where there are any. All have returned when it does. Parts may
  /// have parts.
  virtual void RunParts(size_t count, const std::function<void(size_t)>& part) {
    for (size_t i = 0; i < count; ++i) part(i);
  }
};

}  // namespace sixfold
