#include "core/rds/server/background_tasks.h"

#include <thread>
#include <utility>

#include "core/base/log.h"

namespace sixfold::rds {

struct BackgroundTasks::Thread : std::thread {
  using std::thread::thread;
};

BackgroundTasks::BackgroundTasks(const Config& config, NamedLocks& locks, const Clock& clock)
    : config_(config),
      locks_(locks),
      clock_(clock),
      thread_(std::make_unique<Thread>([this] { Run(); })) {}

BackgroundTasks::~BackgroundTasks() {
  {
    const MutexLock lock(mutex_);
    stopping_ = true;
    stop_requested_.NotifyAll();
  }
  thread_->join();
}

bool BackgroundTasks::AwaitRound() {
  constexpr int64_t kIntervalUs = 5'000'000;
  const MutexLock lock(mutex_);
  if (!stopping_) stop_requested_.WaitFor(mutex_, kIntervalUs);
  return !stopping_;
}

void BackgroundTasks::Run() {
  for (std::string problem; AwaitRound();) {
    try {
      RunRound();
      problem.clear();
    } catch (const std::exception& error) {
      if (std::exchange(problem, error.what()) != problem)
        log::Warning("pending modifications and event subscriptions are delayed: {}", problem);
    }
  }
}

void BackgroundTasks::RunRound() {
  const Parameters parameters(Json::object());
  const AccessKey key;
  const Account account{config_.rds_api->account_id, config_.rds_api->region};
  const ControlClient control(config_, "the maintenance window", ApiRole::kAdmin);
  const Call call{parameters, key, account, config_, control, locks_, clock_};
  const std::vector<Json> clusters = control.ListClusters();
  modifications_.Apply(call, clusters);
  topics_.Update(call, clusters);
}

}  // namespace sixfold::rds
