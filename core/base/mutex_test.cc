#include "core/base/mutex.h"

#include <gtest/gtest.h>

#include <thread>

namespace sixfold {
namespace {

bool IsFreeForAnotherThread(Mutex& mutex) {
  bool free = false;
  std::thread([&] {
    if (!mutex.TryLock()) return;
    free = true;
    mutex.Unlock();
  }).join();
  return free;
}

TEST(Mutex, ScopedLockCanBeReleasedAndAcquiredAgain) {
  Mutex mutex;
  {
    MutexLock lock(mutex);
    EXPECT_FALSE(IsFreeForAnotherThread(mutex));
    lock.Unlock();
    EXPECT_TRUE(IsFreeForAnotherThread(mutex));
    lock.Lock();
    EXPECT_FALSE(IsFreeForAnotherThread(mutex));
  }
  EXPECT_TRUE(IsFreeForAnotherThread(mutex));
}

TEST(Mutex, WaitReleasesTheMutexAndHoldsItOnReturn) {
  Mutex mutex;
  ConditionVariable changed;
  bool ready = false;
  MutexLock lock(mutex);
  std::thread notifier([&] {
    MutexLock inner(mutex);
    ready = true;
    changed.NotifyOne();
  });
  while (!ready) changed.Wait(mutex);
  notifier.join();
  EXPECT_FALSE(IsFreeForAnotherThread(mutex));
}

TEST(Mutex, TimedWaitReportsATimeout) {
  Mutex mutex;
  ConditionVariable never_notified;
  MutexLock lock(mutex);
  bool timed_out = false;
  for (int wait = 0; wait < 100 && !timed_out; ++wait)  // A wake-up can be spurious.
    timed_out = !never_notified.WaitFor(mutex, 100);
  EXPECT_TRUE(timed_out);
  EXPECT_FALSE(IsFreeForAnotherThread(mutex));
}

}  // namespace
}  // namespace sixfold
