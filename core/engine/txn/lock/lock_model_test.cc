// Compares the lock table with a model that lists every granted lock and scans the whole list.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>

#include "core/base/clock.h"
#include "core/base/random.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/lock/key_intervals.h"
#include "core/engine/txn/lock/lock_table.h"

namespace sixfold::txn {
namespace {

// The model numbers the keys. Bounds are even, and an odd number stands for the keys between two.
constexpr int kModelBelowAll = 0, kModelAboveAll = 40;

struct ModelLock {
  enum class Kind { kRecord, kInsert, kNextKey, kGap };
  Kind kind;
  size_t owner;
  int low, high;  // A record has only `high`.
  LockMode mode;

  bool IsRange() const { return kind == Kind::kNextKey || kind == Kind::kGap; }
  bool Contains(int key) const {
    return key == high ? kind != Kind::kGap : IsRange() && low < key && key < high;
  }
};

bool ModelBlocks(const ModelLock& held, const ModelLock& wanted) {
  if (held.owner == wanted.owner) return false;
  const bool conflict = std::min(held.mode, wanted.mode) != LockMode::kNone &&
                        (held.mode == LockMode::kExclusive || wanted.mode == LockMode::kExclusive);
  if (!held.IsRange()) return conflict && wanted.Contains(held.high);
  if (wanted.kind == ModelLock::Kind::kInsert) return held.Contains(wanted.high);
  if (held.kind == ModelLock::Kind::kGap || wanted.kind == ModelLock::Kind::kGap) return false;
  return conflict && (held.Contains(wanted.high) || wanted.Contains(held.high));
}

/// The parameter is the number of record locks after which an owner uses compact sets.
class LockModelTest : public testing::TestWithParam<size_t> {
 protected:
  std::string Key(int number) const {
    const bool unbounded = number == kModelBelowAll || number == kModelAboveAll;
    return unbounded ? "" : prefix_ + fmt::format("{:02}", number);
  }

  ModelLock RandomLock() {
    ModelLock lock;
    lock.kind = static_cast<ModelLock::Kind>(random_.Uniform(4));
    lock.owner = random_.Uniform(owners_.size());
    lock.low = 2 * static_cast<int>(random_.Uniform(kModelAboveAll / 2 - 1));
    const int last = lock.kind == ModelLock::Kind::kGap ? kModelAboveAll : kModelAboveAll - 2;
    lock.high = std::min(last, lock.low + 2 + 2 * static_cast<int>(random_.Uniform(4)));
    const bool exclusive = lock.kind == ModelLock::Kind::kInsert || random_.Uniform(3) == 0;
    lock.mode = exclusive ? LockMode::kExclusive : LockMode::kShared;
    if (lock.kind == ModelLock::Kind::kGap && random_.Uniform(2) == 0) lock.mode = LockMode::kNone;
    return lock;
  }

  LockOutcome Request(const ModelLock& lock) {
    LockOwner& owner = owners_[lock.owner];
    const LockWaitOptions no_wait{LockWait::kNoWait};
    const std::string low = Key(lock.low), high = Key(lock.high);
    switch (lock.kind) {
      case ModelLock::Kind::kRecord:
        return locks_.LockRecord(owner, high, lock.mode, no_wait);
      case ModelLock::Kind::kInsert:
        return locks_.LockInsert(owner, high, no_wait);
      case ModelLock::Kind::kNextKey:
        return locks_.LockNextKey(owner, prefix_, low, high, lock.mode, no_wait);
      default:
        return locks_.LockGap(owner, prefix_, low, high, lock.mode, no_wait);
    }
  }

  /// A gap lock counts only if `as_gap` is true, because it locks no record.
  bool ModelHolds(size_t owner, int key, LockMode mode, bool as_gap = false) const {
    return std::ranges::any_of(model_, [&](const ModelLock& held) {
      if (held.kind == ModelLock::Kind::kGap && !as_gap) return false;
      return held.owner == owner && held.Contains(key) &&
             (mode == LockMode::kNone || held.mode == mode || held.mode == LockMode::kExclusive);
    });
  }

  bool ModelHoldsAll(const ModelLock& wanted) const {
    const bool as_gap = wanted.kind == ModelLock::Kind::kGap;
    for (int key = kModelBelowAll + 1; key < kModelAboveAll; ++key) {
      if (wanted.Contains(key) && !ModelHolds(wanted.owner, key, wanted.mode, as_gap)) return false;
    }
    return true;
  }

  void RequestAndCompare(const ModelLock& wanted) {
    const bool blocked = std::ranges::any_of(
        model_, [&](const ModelLock& held) { return ModelBlocks(held, wanted); });
    const LockOutcome outcome = Request(wanted);
    if (outcome == LockOutcome::kAlreadyHeld) {
      ASSERT_TRUE(ModelHoldsAll(wanted));
      return;
    }
    ASSERT_EQ(outcome, blocked ? LockOutcome::kUnavailable : LockOutcome::kGranted);
    if (!blocked) model_.push_back(wanted);
  }

  void CompareHeldRecords(size_t owner) {
    for (int key = kModelBelowAll + 1; key < kModelAboveAll; ++key) {
      for (const LockMode mode : {LockMode::kShared, LockMode::kExclusive})
        ASSERT_EQ(locks_.HoldsRecord(owners_[owner], Key(key), mode), ModelHolds(owner, key, mode))
            << key;
    }
  }

  /// Checks the property that isolation depends on, without reference to the model.
  void RequireExclusiveRecordsAreNotShared() {
    for (int key = kModelBelowAll + 1; key < kModelAboveAll; ++key) {
      const auto holders = [&](LockMode mode) {
        return std::ranges::count_if(
            owners_, [&](LockOwner& owner) { return locks_.HoldsRecord(owner, Key(key), mode); });
      };
      ASSERT_TRUE(holders(LockMode::kExclusive) == 0 || holders(LockMode::kShared) == 1) << key;
    }
  }

  void TearDown() override {
    for (LockOwner& owner : owners_) locks_.ReleaseAll(owner);
    EXPECT_EQ(locks_.held_locks(), 0u);
  }

  const std::string prefix_ = IndexPrefix(TableId(1000), IndexId(1001));
  SeededRandom random_{24};
  SystemClock clock_;
  LockTable locks_{clock_, GetParam()};
  std::array<LockOwner, 3> owners_{LockOwner(TxnId(1)), LockOwner(TxnId(2)), LockOwner(TxnId(3))};
  std::vector<ModelLock> model_;
};

INSTANTIATE_TEST_SUITE_P(CompactAfter, LockModelTest, testing::Values(0, 2, 1000));

TEST_P(LockModelTest, GrantsAndRefusesLikeTheModel) {
  for (int step = 0; step < 20'000; ++step) {
    SCOPED_TRACE(step);
    const ModelLock wanted = RandomLock();
    if (random_.Uniform(12) == 0) {
      locks_.ReleaseAll(owners_[wanted.owner]);
      std::erase_if(model_, [&](const ModelLock& held) { return held.owner == wanted.owner; });
    }
    ASSERT_NO_FATAL_FAILURE(RequestAndCompare(wanted));
    if (step % 8 == 0) {
      ASSERT_NO_FATAL_FAILURE(CompareHeldRecords(wanted.owner));
      ASSERT_NO_FATAL_FAILURE(RequireExclusiveRecordsAreNotShared());
    }
  }
}

TEST(KeyIntervalsTest, MergesIntervalsUnlessAKeyLiesBetweenThem) {
  KeyIntervals set;
  set.Add({"b", "d", false});
  set.Add({"d", "f", true});
  EXPECT_EQ(set.size(), 2u);
  EXPECT_FALSE(set.Find("d"));
  EXPECT_FALSE(set.Covers({"c", "e", false}));
  set.Add({"c", "d", true});
  set.Add({"f", "", false});
  EXPECT_EQ(set.size(), 1u);
  EXPECT_TRUE(set.Covers({"b", "", false}));
  EXPECT_FALSE(set.Find("b"));
}

}  // namespace
}  // namespace sixfold::txn
