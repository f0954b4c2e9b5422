// Tests the locks that the lock table stores in compact sets. lock_model_test.cc covers their
// conflicts with each kind of request.
#include <gtest/gtest.h>

#include <deque>
#include <future>

#include "core/base/clock.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/lock/lock_table.h"

namespace sixfold::txn {
namespace {

class CompactLocksTest : public testing::Test {
 protected:
  static std::string Key(int number) {
    return IndexPrefix(TableId(1000), IndexId(1001)) + fmt::format("{:04}", number);
  }
  LockOutcome TryLock(LockOwner& owner, int key, LockMode mode = LockMode::kExclusive) {
    return locks_.LockRecord(owner, Key(key), mode, {LockWait::kNoWait});
  }
  /// Requests a lock on another thread, and returns once the request waits.
  std::future<LockOutcome> StartWaiting(LockOwner& owner, int key) {
    auto outcome = std::async(std::launch::async, [this, &owner, key] {
      const LockOutcome result = locks_.LockRecord(owner, Key(key), LockMode::kExclusive, {});
      if (result == LockOutcome::kDeadlock) locks_.ReleaseAll(owner);
      return result;
    });
    while (locks_.waiting() == 0 &&
           outcome.wait_for(std::chrono::milliseconds(1)) == std::future_status::timeout) {
    }
    return outcome;
  }
  void TearDown() override {
    for (LockOwner* owner : {&a_, &b_}) locks_.ReleaseAll(*owner);
    EXPECT_EQ(locks_.held_locks(), 0u);
  }

  SystemClock clock_;
  LockTable locks_{clock_, /*compact_after=*/0};
  LockOwner a_{TxnId(1)}, b_{TxnId(2)};
};

TEST_F(CompactLocksTest, AreListedDowngradedAndUnlockedOneByOne) {
  for (int key = 0; key < 100; ++key) ASSERT_EQ(TryLock(a_, key), LockOutcome::kGranted);
  locks_.DowngradeRecord(a_, Key(1), LockMode::kShared);
  locks_.UnlockRecord(a_, Key(2));
  locks_.UndoLastGrant(a_, Key(3));
  EXPECT_EQ(locks_.HeldBy(a_).size(), 98u);
  EXPECT_EQ(locks_.All().size(), 98u);
  EXPECT_EQ(TryLock(b_, 0, LockMode::kShared), LockOutcome::kUnavailable);
  EXPECT_EQ(TryLock(b_, 1), LockOutcome::kUnavailable);
  EXPECT_EQ(TryLock(b_, 1, LockMode::kShared), LockOutcome::kGranted);
  EXPECT_EQ(TryLock(b_, 2), LockOutcome::kGranted);
  EXPECT_EQ(TryLock(a_, 3), LockOutcome::kGranted);
  EXPECT_EQ(TryLock(b_, 3), LockOutcome::kUnavailable);
}

TEST_F(CompactLocksTest, AnInsertOfAnOwnKeyOvertakesItsWaiterWhichIsGrantedOnRelease) {
  ASSERT_EQ(TryLock(a_, 1), LockOutcome::kGranted);
  auto waiter = StartWaiting(b_, 1);
  EXPECT_TRUE(locks_.HasWaiters(a_));
  EXPECT_EQ(locks_.LockInsert(a_, Key(1), {LockWait::kNoWait}), LockOutcome::kAlreadyHeld);
  locks_.ReleaseAll(a_);
  EXPECT_EQ(waiter.get(), LockOutcome::kWaited);
}

TEST_F(CompactLocksTest, CountForTheChoiceOfADeadlockVictim) {
  for (int key = 0; key < 10; ++key) ASSERT_EQ(TryLock(a_, key), LockOutcome::kGranted);
  ASSERT_EQ(TryLock(b_, 20), LockOutcome::kGranted);
  auto waiter = StartWaiting(b_, 5);
  EXPECT_EQ(locks_.LockRecord(a_, Key(20), LockMode::kShared, {}), LockOutcome::kWaited);
  EXPECT_EQ(waiter.get(), LockOutcome::kDeadlock);
}

TEST_F(CompactLocksTest, OwnersBeyondTheLimitOfAnIndexUseOrdinaryLocks) {
  std::deque<LockOwner> owners;
  for (int key = 0; key < 8; ++key)
    EXPECT_EQ(TryLock(owners.emplace_back(TxnId(10 + key)), key), LockOutcome::kGranted);
  for (int key = 0; key < 8; ++key) EXPECT_EQ(TryLock(a_, key), LockOutcome::kUnavailable);
  for (LockOwner& owner : owners) locks_.ReleaseAll(owner);
}

}  // namespace
}  // namespace sixfold::txn
