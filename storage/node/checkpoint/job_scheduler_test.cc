#include "storage/node/checkpoint/job_scheduler.h"

#include <gtest/gtest.h>

#include <string>

namespace sixfold::storage {
namespace {

/// Schedules the checkpointer "C" and the jobs "a" and "b". The fixture is also their clock.
class JobSchedulerTest : public testing::Test, public Clock {
 public:
  uint64_t MonotonicNanos() const override { return now_ms_ * 1'000'000; }
  int64_t WallMicros() const override { return 0; }

 protected:
  static constexpr uint64_t kTickMs = JobScheduler::kMaxWaitMs / 5;

  /// Returns the names of the first `count` steps, if those in `due` always have a step to start.
  std::string RunSteps(std::string due, size_t count, uint64_t step_ms = kTickMs) {
    due_ = std::move(due);
    step_ms_ = step_ms;
    steps_.clear();
    for (int i = 0; i < 1'000 && steps_.size() < count; ++i, now_ms_ += kTickMs) scheduler_.Tick();
    return steps_;
  }
  bool busy() const { return now_ms_ < busy_until_ms_; }
  JobScheduler::TickFunction TickOf(char name) {
    return [this, name] {
      ++calls_;
      if (busy() || !due_.contains(name)) return;
      steps_ += name;
      busy_until_ms_ = now_ms_ + step_ms_;
    };
  }

  uint64_t now_ms_ = 0;
  uint64_t busy_until_ms_ = 0;
  uint64_t step_ms_ = 0;
  uint64_t calls_ = 0;
  std::string due_;
  std::string steps_;
  JobScheduler scheduler_{
      *this, [this] { return busy(); }, TickOf('C'), {TickOf('a'), TickOf('b')}};
};

TEST_F(JobSchedulerTest, JobsTakeTurns) {
  EXPECT_EQ(RunSteps("ab", 4), "abab");
  EXPECT_EQ(RunSteps("b", 2), "bb");
}

TEST_F(JobSchedulerTest, ACheckpointerThatAlwaysHasWorkDoesNotStarveTheJobs) {
  EXPECT_EQ(RunSteps("Cab", 13), "CCCCCaCCCCCbC");
}

TEST_F(JobSchedulerTest, ACheckpointWaitsForOneStepAtMost) {
  EXPECT_EQ(RunSteps("Cab", 6, 4 * JobScheduler::kMaxWaitMs), "CaCbCa");
}

TEST_F(JobSchedulerTest, JobsWithoutWorkCostTheCheckpointerNoTick) {
  EXPECT_EQ(RunSteps("C", 20), std::string(20, 'C'));
  EXPECT_EQ(now_ms_, 20 * kTickMs);
}

TEST_F(JobSchedulerTest, JobsAreTickedWhileTheThreadIsBusy) {
  RunSteps("Cab", 4, 4 * JobScheduler::kMaxWaitMs);
  EXPECT_EQ(calls_, 3 * now_ms_ / kTickMs);
}

}  // namespace
}  // namespace sixfold::storage
