#include "core/base/runtime/event_loop.h"

#include <gtest/gtest.h>

#include <chrono>
#include <thread>
#include <vector>

namespace sixfold {
namespace {

TEST(EventLoop, RunsPostedFunctionsInOrderAndStops) {
  EventLoop loop;
  std::vector<int> order;
  std::thread other([&] {
    for (int i = 0; i < 100; ++i) loop.Post([&order, i] { order.push_back(i); });
    loop.Stop();
  });
  loop.Run();
  other.join();
  ASSERT_EQ(order.size(), 100u);
  for (int i = 0; i < 100; ++i) EXPECT_EQ(order[i], i);
}

TEST(EventLoop, AWatchMayDestroyItselfInItsCallback) {
  EventLoop loop;
  EventLoop::Watch watch;
  int calls = 0;
  watch = loop.After(0, [&] {
    ++calls;
    watch.Cancel();
    loop.Stop();
  });
  loop.Run();
  EXPECT_EQ(calls, 1);
}

TEST(EventLoop, ATimerDoesNotExpireEarlyAfterACallbackHasBlocked) {
  using std::chrono::milliseconds;
  EventLoop loop;
  EventLoop::Watch timer;
  std::chrono::steady_clock::time_point start;
  loop.Post([&] {
    std::this_thread::sleep_for(milliseconds(100));
    start = std::chrono::steady_clock::now();
    timer = loop.After(100'000, [&] { loop.Stop(); });
  });
  loop.Run();
  EXPECT_GE(std::chrono::steady_clock::now() - start, milliseconds(50));
}

}  // namespace
}  // namespace sixfold
