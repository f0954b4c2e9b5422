// EndLatch holds the first reason for which a run of PostgreSQL cannot continue. Thread-safe.
#pragma once

#include <functional>
#include <optional>

#include "core/base/mutex.h"
#include "core/base/status.h"

namespace sixfold::postgres {

class EndLatch {
 public:
  /// `on_end` is called once, by End(). It must not block.
  explicit EndLatch(std::function<void()> on_end = [] {}) : on_end_(std::move(on_end)) {}

  /// Records the reason, unless there is one already. OK stands for a clean shutdown.
  void End(const Status& reason);
  std::optional<Status> reason() const;
  /// Blocks for the given time. Returns false as soon as there is a reason.
  bool Sleep(int64_t duration_us) const;
  /// Blocks until the condition holds. Returns an error if there is a reason first.
  Status Await(const std::function<bool()>& condition) const;

 private:
  const std::function<void()> on_end_;
  mutable Mutex mutex_;
  mutable ConditionVariable ended_;
  std::optional<Status> reason_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::postgres
