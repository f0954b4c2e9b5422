#include "core/server/capacity/worker_limit.h"

#include <gtest/gtest.h>

#include <thread>
#include <vector>

namespace sixfold::server {
namespace {

using PermitQueue = WorkerLimit::Queue;

constexpr int64_t kNeverStalledUs = 3'600'000'000;

TEST(WorkerLimit, NeedsNoPermitWithoutALimit) {
  WorkerLimit limit;
  EXPECT_FALSE(limit.MustYield({}));
  limit.SetLimit(1);
  EXPECT_TRUE(limit.MustYield({}));
}

TEST(WorkerLimit, AdmitsNoMoreThreadsThanItsLimit) {
  WorkerLimit limit(kNeverStalledUs);
  limit.SetLimit(2);
  std::atomic<int> running{0}, excesses{0};
  const auto work = [&](PermitQueue queue) {
    WorkerLimit::Permit permit;
    for (int i = 0; i < 50; ++i) {
      limit.Yield(permit, queue);
      if (++running > 2) ++excesses;
      std::this_thread::yield();
      --running;
    }
    limit.Release(permit);
  };
  std::vector<std::thread> threads;
  for (int i = 0; i < 6; ++i) threads.emplace_back(work, static_cast<PermitQueue>(i % 2));
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(excesses.load(), 0);
}

TEST(WorkerLimit, LongStatementsLetAShortOneStartWithinTwoTimeSlices) {
  constexpr int kLongStatements = 8;
  WorkerLimit limit(kNeverStalledUs);
  limit.SetLimit(1);
  WorkerLimit::Permit own;
  limit.Yield(own, PermitQueue::kContinuing);
  std::atomic<int> turns{0};
  int turn_of_short = 0;
  std::vector<std::thread> threads;
  const auto queue_thread = [&](PermitQueue queue) {
    threads.emplace_back([&, queue] {
      WorkerLimit::Permit permit;
      limit.Yield(permit, queue);
      if (const int turn = ++turns; queue == PermitQueue::kStarting) turn_of_short = turn;
      limit.Release(permit);
    });
    while (limit.waiting() < threads.size()) std::this_thread::yield();
  };
  for (int i = 0; i < kLongStatements; ++i) queue_thread(PermitQueue::kContinuing);
  queue_thread(PermitQueue::kStarting);
  while (!limit.MustYield(own)) std::this_thread::yield();
  limit.Release(own);
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(turns.load(), kLongStatements + 1);
  EXPECT_LE(turn_of_short, 2);
  EXPECT_GT(limit.waited_ns(), 0u);
}

TEST(WorkerLimit, AHigherLimitAdmitsAWaitingThread) {
  WorkerLimit limit(kNeverStalledUs);
  limit.SetLimit(1);
  WorkerLimit::Permit first, second;
  limit.Yield(first, PermitQueue::kStarting);
  std::thread thread([&] { limit.Yield(second, PermitQueue::kStarting); });
  while (limit.waiting() == 0) std::this_thread::yield();
  limit.SetLimit(2);
  thread.join();
  EXPECT_FALSE(limit.MustYield(first));
  EXPECT_FALSE(limit.MustYield(second));
}

TEST(WorkerLimit, RevokesThePermitOfAThreadThatDoesNotYield) {
  WorkerLimit limit(/*stall_us=*/1'000);
  limit.SetLimit(1);
  WorkerLimit::Permit stalled, other;
  limit.Yield(stalled, PermitQueue::kStarting);
  limit.Yield(other, PermitQueue::kStarting);
  EXPECT_TRUE(limit.MustYield(stalled));
  limit.Release(stalled);
  EXPECT_FALSE(limit.MustYield(other));
}

}  // namespace
}  // namespace sixfold::server
