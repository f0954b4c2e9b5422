// Runs blocking calls of the object store on a background worker, and delivers their results on the
// thread of the event loop.
#pragma once

#include <memory>
#include <optional>
#include <utility>

#include "core/base/runtime/background_worker.h"

namespace sixfold::storage::backup {

/// Belongs to one object, whose callbacks are dropped when the queue is destroyed. A job may
/// outlive the queue, so it must not refer to that object.
class JobQueue {
 public:
  explicit JobQueue(BackgroundWorker& worker) : worker_(worker) {}
  ~JobQueue() { *alive_ = false; }
  JobQueue(const JobQueue&) = delete;
  JobQueue& operator=(const JobQueue&) = delete;

  /// Calls `job` on the worker, and then `done` with its result.
  template <typename Job, typename Done>
  void Run(Job job, Done done) {
    auto result = std::make_shared<std::optional<decltype(job())>>();
    worker_.Run([job = std::move(job), result] { result->emplace(job()); },
                Guard([done = std::move(done), result] { done(std::move(**result)); }));
  }

  /// Returns a callback that calls `callback` only while this queue exists.
  template <typename Callback>
  auto Guard(Callback callback) const {
    return [alive = alive_, callback = std::move(callback)](auto&&... arguments) {
      if (*alive) callback(std::forward<decltype(arguments)>(arguments)...);
    };
  }

 private:
  BackgroundWorker& worker_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::storage::backup
