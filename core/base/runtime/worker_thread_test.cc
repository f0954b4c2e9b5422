#include "core/base/runtime/worker_thread.h"

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <thread>
#include <vector>

#include "core/base/runtime/event_loop.h"

namespace sixfold {
namespace {

TEST(WorkerThread, JobsRunInOrderAndCompleteOnTheLoop) {
  EventLoop loop;
  WorkerThread worker(loop);
  const std::thread::id home = std::this_thread::get_id();
  std::vector<int> ran, completed;
  for (int i = 0; i < 3; ++i) {
    worker.Run(
        [&, i] {
          EXPECT_NE(std::this_thread::get_id(), home);
          ran.push_back(i);
        },
        [&, i] {
          EXPECT_EQ(std::this_thread::get_id(), home);
          completed.push_back(i);
          if (i == 2) loop.Stop();
        });
  }
  loop.Run();
  EXPECT_EQ(ran, (std::vector<int>{0, 1, 2}));
  EXPECT_EQ(completed, ran);
}

/// Each part waits for the others, so they could not finish if they ran sequentially.
TEST(WorkerThread, PartsRunConcurrently) {
  EventLoop loop;
  WorkerThread worker(loop);
  constexpr size_t kParts = 4;
  std::atomic<size_t> begun = 0;
  const auto limit = std::chrono::steady_clock::now() + std::chrono::seconds(30);
  worker.RunParts(kParts, [&](size_t) {
    ++begun;
    while (begun < kParts && std::chrono::steady_clock::now() < limit) std::this_thread::yield();
    EXPECT_EQ(begun, kParts);
  });
}

TEST(WorkerThread, EachPartRunsOnceAlsoWithinParts) {
  EventLoop loop;
  WorkerThread worker(loop);
  constexpr size_t kParts = 50;
  std::vector<std::atomic<int>> runs(kParts * kParts);
  worker.RunParts(kParts, [&](size_t i) {
    worker.RunParts(kParts, [&](size_t j) { ++runs[i * kParts + j]; });
  });
  for (const auto& count : runs) EXPECT_EQ(count, 1);
}

}  // namespace
}  // namespace sixfold
