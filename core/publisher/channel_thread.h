// ChannelThread runs the rounds of one channel on a thread of its own, saves its cursor and keeps
// its status. After a failure, it retries with a delay that doubles from 0.25 to 30 seconds. It
// never gives up. One other thread may call the public methods.
#pragma once

#include <cstdint>
#include <memory>

#include "core/base/mutex.h"
#include "core/control/monitoring/publishing/publishing_status.h"
#include "core/publisher/channel.h"

namespace sixfold::publisher {

class ChannelThread {
 public:
  /// Starts the thread. `status` is the one that the previous process left.
  ChannelThread(const ChannelContext& context, std::unique_ptr<Channel> channel, Cursor cursor,
                control::ChannelStatus status, uint64_t interval_ms);
  ~ChannelThread();

  /// Makes the thread send the rest of its data and end. It ends early if a round fails or the
  /// context's calls are cancelled.
  void BeginStop();
  /// Calls BeginStop() and waits for the thread. The destructor does the same.
  void Join();
  control::ChannelStatus status() const;

 private:
  struct Thread;

  void Run();
  Status RunRound(Round* round);
  void Record(const Round& round, const Status& outcome);
  bool stopping() const;

  const ChannelContext& context_;
  const std::unique_ptr<Channel> channel_;
  Cursor cursor_;
  const uint64_t interval_ms_;
  bool has_published_ = false;  // True if the destination has accepted data from this process.

  mutable Mutex mutex_;
  ConditionVariable stop_requested_;
  bool stopping_ ABSL_GUARDED_BY(mutex_) = false;
  control::ChannelStatus status_ ABSL_GUARDED_BY(mutex_);

  std::unique_ptr<Thread> thread_;
};

}  // namespace sixfold::publisher
