#include "core/server/capacity/parallel_threads.h"

#include <gtest/gtest.h>

#include <latch>

namespace sixfold::server {
namespace {

TEST(ParallelThreads, UsesOnlyTheCoresThatStatementsLeaveIdle) {
  std::atomic<uint32_t> statements = 2;
  std::latch running(2), released(1);
  const auto work = [&] {
    running.count_down();
    released.wait();
  };
  ParallelThreads threads(statements, 4);
  EXPECT_TRUE(threads.TryStart(work));
  EXPECT_TRUE(threads.TryStart(work));
  running.wait();
  EXPECT_EQ(threads.IdleCores(), 0);
  EXPECT_FALSE(threads.TryStart([] {}));
  statements = 3;
  EXPECT_EQ(threads.IdleCores(), -1);
  released.count_down();
}

TEST(ParallelThreads, FollowsTheCapacityOfTheInstance) {
  const std::atomic<uint32_t> statements = 1;
  std::atomic<int> runs = 0;
  {
    ParallelThreads threads(statements, 1);
    EXPECT_FALSE(threads.TryStart([&] { ++runs; }));
    threads.set_cores(2);
    EXPECT_TRUE(threads.TryStart([&] { ++runs; }));
  }
  EXPECT_EQ(runs, 1);
}

}  // namespace
}  // namespace sixfold::server
