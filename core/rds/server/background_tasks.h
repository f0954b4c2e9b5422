// BackgroundTasks does the work of the RDS API that no request starts. Every five seconds, its
// thread applies the pending modifications that are due, and updates the delivery of events. All
// state is in sixfoldd or on disk, so the work continues after a restart of the process.
#pragma once

#include <memory>

#include "core/base/mutex.h"
#include "core/rds/action/named_locks.h"
#include "core/rds/events/topic_publisher.h"
#include "core/rds/maintenance/due_modifications.h"

namespace sixfold::rds {

class BackgroundTasks {
 public:
  /// Starts the thread. `config` must have the section `rds_api`, and `locks` must be those of the
  /// actions. The references must outlive the object.
  BackgroundTasks(const Config& config, NamedLocks& locks, const Clock& clock);
  ~BackgroundTasks();

 private:
  struct Thread;

  void Run();
  void RunRound();
  /// Waits for the next round. Returns false if the object is being destroyed.
  bool AwaitRound();

  const Config& config_;
  NamedLocks& locks_;
  const Clock& clock_;
  DueModifications modifications_;
  TopicPublisher topics_;

  Mutex mutex_;
  ConditionVariable stop_requested_;
  bool stopping_ ABSL_GUARDED_BY(mutex_) = false;

  std::unique_ptr<Thread> thread_;
};

}  // namespace sixfold::rds
