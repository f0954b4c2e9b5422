// Tests that MySQL's semantics hold across writers, and what happens when one of them fails.
#include <set>

#include "core/engine/txn/binlog/binary_log.h"
#include "core/engine/txn/lock/definition_hold.h"
#include "core/engine/txn/lock/table_locks.h"
#include "core/engine/txn/online_ddl/rebuild_log.h"
#include "core/engine/txn/outbox/outbox.h"
#include "test/lib/multi_writer_test_support.h"

namespace sixfold::txn {
namespace {

using Ids = std::vector<int64_t>;
using storage::CommitOutcome;
constexpr LockMode kExclusive = LockMode::kExclusive;

// ---- row locks ----

TEST_F(MultiWriterTest, SnapshotsAndLockingReadsSeeTheCommitsOfOtherWriters) {
  EXPECT_EQ(CommitNow(*SetOn(a_, 1, 11)), CommitResult::kOk);
  EXPECT_EQ(ValueOf(*BeginOn(b_), 1), 11);
  EXPECT_EQ(CommitNow(*SetOn(b_, 1, 12)), CommitResult::kOk);
  EXPECT_EQ(ValueOf(*BeginOn(c_), 1, kExclusive), 12);
  EXPECT_EQ(ValueOf(*BeginWaitingOn(a_), 1, kExclusive), 12);
  EXPECT_EQ(a_.manager.locks().held_locks(), 0u);
}

TEST_F(MultiWriterTest, AConflictTimesOutFailsOrSkipsTheRow) {
  const auto holder = SetOn(b_, 1, 11);
  const size_t held = a_.manager.locks().held_locks();
  for (Writer* other : {&a_, &b_, &c_}) {
    const auto t = BeginOn(*other, {.lock_wait_timeout_ms = 1});
    EXPECT_EQ(ErrorOf([&] { ValueOf(*t, 1, kExclusive); }), ErrorCode::kLockWaitTimeout);
    EXPECT_EQ(ErrorOf([&] { ValueOf(*t, 1, kExclusive, LockWait::kNoWait); }),
              ErrorCode::kLockNowait);
    EXPECT_EQ(ValueOf(*t, 1, kExclusive, LockWait::kSkipLocked), -1);
    EXPECT_EQ(ValueOf(*t, 2, kExclusive), 20);
    t->Rollback();
    WaitUntil([&] { return a_.manager.locks().held_locks() == held; });
  }
}

TEST_F(MultiWriterTest, AWaiterReadsWhatTheHolderHasCommitted) {
  const auto holder = SetOn(b_, 1, 11);
  const auto waiter = BeginWaitingOn(c_);
  auto value = LockLater(*waiter, 1);
  EXPECT_EQ(CommitNow(*holder), CommitResult::kOk);
  EXPECT_EQ(value.get(), 11);
}

TEST_F(MultiWriterTest, KillEndsAWait) {
  const auto holder = SetOn(a_, 1, 11);
  std::atomic<int> killed{0};
  std::atomic<WaitFor> waiting{WaitFor::kNothing};
  const auto waiter = BeginOn(b_, {.killed = &killed, .waiting = &waiting});
  auto value = LockLater(*waiter, 1);
  WaitUntil([&] { return waiting == WaitFor::kRow; });
  killed = 1;
  EXPECT_EQ(ErrorOf([&] { value.get(); }), ErrorCode::kQueryInterrupted);
  EXPECT_EQ(a_.manager.locks().waiting(), 0u);
}

TEST_F(MultiWriterTest, TheLighterTransactionLosesADeadlock) {
  const auto light = BeginWaitingOn(b_), heavy = BeginWaitingOn(c_);
  ValueOf(*light, 1, kExclusive);
  for (int64_t id = 10; id < 20; ++id) Insert(*heavy, table_, Row(id, id * 10, "row"));
  ValueOf(*heavy, 2, kExclusive);
  auto value = LockLater(*light, 2);
  EXPECT_EQ(ValueOf(*heavy, 1, kExclusive), 10);
  EXPECT_EQ(ErrorOf([&] { value.get(); }), ErrorCode::kLockDeadlock);
}

TEST_F(MultiWriterTest, GapsAndUniqueValuesAreLocked) {
  const auto scanner = BeginOn(b_);
  ScanRequest request;
  request.lock = kExclusive;
  EXPECT_EQ(Scan(*scanner, table_, request), (Ids{1, 2, 3}));
  EXPECT_EQ(ErrorOf([&] { Insert(*BeginOn(c_), table_, Row(4, 40, "")); }),
            ErrorCode::kLockWaitTimeout);
  EXPECT_TRUE(Insert(*scanner, table_, Row(4, 40, "")).ok);
  EXPECT_EQ(CommitNow(*scanner), CommitResult::kOk);
  EXPECT_EQ(Insert(*BeginWaitingOn(c_), table_, Row(5, 40, "")).duplicate_index, 1);
}

TEST_F(MultiWriterTest, APeerDoesNotPassTheLockOfAnUndecidedCommit) {
  first_epoch_.HoldCommits();
  const auto holder = SetOn(a_, 1, 11);
  auto result = CommitLater(*holder);
  const auto waiter = BeginWaitingOn(b_);
  waiter->AllowDependencies();
  auto value = LockLater(*waiter, 1);
  first_epoch_.Decide(/*stores=*/false, CommitOutcome::kRefused);
  EXPECT_EQ(value.get(), 10);
}

TEST_F(MultiWriterTest, IntentionLocksAndHeldLocksNeedNoRoundTrip) {
  const auto t = BeginOn(b_);
  const uint64_t before = b_.roles.counters().requests;
  Update(*t, table_, 1, Row(1, 10, "first"));
  t->EndStatement();
  t->BeginStatement();
  Update(*t, table_, 1, Row(1, 10, "second"));
  t->LockCommitIntention();
  EXPECT_EQ(CommitNow(*t), CommitResult::kOk);
  EXPECT_EQ(b_.roles.counters().requests - before, 1u);
}

TEST_F(MultiWriterTest, ConcurrentIncrementsAreNotLost) {
  constexpr int kIncrements = 100;
  const auto increment = [this](Writer* writer) {
    for (int i = 0; i < kIncrements; ++i) {
      const auto t = BeginWaitingOn(*writer);
      Arena arena;
      const int64_t value = ValueOf(*t, 3, kExclusive);
      t->NewWriter(table_)->Update(Row(3, value, "row"), Row(3, value + 1, "row"), {}, &arena);
      EXPECT_EQ(CommitNow(*t), CommitResult::kOk);
    }
  };
  std::vector<std::jthread> threads;
  for (Writer* writer : {&a_, &b_, &c_}) threads.emplace_back(increment, writer);
  threads.clear();
  EXPECT_EQ(ValueOf(*BeginOn(b_), 3), 30 + 3 * kIncrements);
}

TEST_F(MultiWriterTest, ALargeCommitArrivesWhole) {
  const auto t = BeginOn(b_);
  Outbox::Add(*t, {.queue = "q", .payload = std::string(3 << 20, 'x')});
  EXPECT_EQ(CommitNow(*t), CommitResult::kOk);
  const auto messages = a_.manager.outbox().Read("q", 0, 10, Outbox::Payloads::kInclude);
  ASSERT_EQ(messages.size(), 1u);
  EXPECT_TRUE(messages[0].payload == std::string(3 << 20, 'x'));
}

// ---- metadata locks, DDL and sequences ----

TEST_F(MultiWriterTest, DdlWaitsForTheTransactionsOfPeers) {
  const auto user = BeginOn(b_);
  user->NewWriter(table_);
  for (Writer* other : {&a_, &c_}) {
    TableLocks locks(other->manager, TableLocks::Scope::kNamed, {});
    EXPECT_EQ(ErrorOf([&] {
                locks.Lock({{"test", "t", "t", true}}, {.timeout_ms = 0});
              }),
              ErrorCode::kLockWaitTimeout);
  }
}

TEST_F(MultiWriterTest, TableLocksOfAPeerBlockTheOtherWriters) {
  const auto locks =
      std::make_shared<TableLocks>(b_.manager, TableLocks::Scope::kNamed, ConnectionId());
  locks->Lock({{"test", "t", "t", true}}, {});
  for (Writer* other : {&a_, &c_}) {
    const auto t = BeginOn(*other);
    EXPECT_TRUE(t->TableLocksInUse());
    const Transaction::NamedTable named{"test", "t", "t"};
    EXPECT_EQ(ErrorOf([&] { t->LockStatementTables({&named, 1}); }), ErrorCode::kLockWaitTimeout);
  }
  const auto own = BeginOn(b_, {.table_locks = locks});
  Update(*own, table_, 1, Row(1, 11, "row"));
  EXPECT_EQ(CommitNow(*own), CommitResult::kOk);
  locks->Release();
  EXPECT_EQ(ValueOf(*BeginWaitingOn(c_), 1, kExclusive), 11);
}

TEST_F(MultiWriterTest, TheGlobalReadLockBlocksChangesAndCommitsEverywhere) {
  const auto open = SetOn(b_, 1, 11);
  open->EndStatement();
  TableLocks lock(c_.manager, TableLocks::Scope::kEverything, {});
  lock.LockEverything({});
  EXPECT_EQ(ErrorOf([&] { open->LockCommitIntention(); }), ErrorCode::kLockWaitTimeout);
  EXPECT_EQ(ErrorOf([&] { SetOn(a_, 2, 21); }), ErrorCode::kLockWaitTimeout);
}

TEST_F(MultiWriterTest, AHoldOnAPeerLearnsOfWaitingDdl) {
  auto hold = BeginOn(b_)->HoldTable("test", "t");
  EXPECT_FALSE(hold->HasWaiters());
  TableLocks locks(a_.manager, TableLocks::Scope::kNamed, {});
  std::jthread locker([&] { locks.Lock({{"test", "t", "t", true}}, {.timeout_ms = 600'000}); });
  WaitUntil([&] { return hold->HasWaiters(); });
  hold.reset();
}

TEST_F(MultiWriterTest, EveryWriterKnowsADefinitionOnceItsCommitIsAcknowledged) {
  for (Writer* creator : {&a_, &b_}) {
    catalog::TableDef definition = *table_;
    definition.name = creator == &a_ ? "from_a" : "from_b";
    const auto t = BeginWaitingOn(*creator);
    t->catalog_writer().CreateTable(definition);
    EXPECT_EQ(CommitNow(*t), CommitResult::kOk);
    EXPECT_NE(c_.manager.catalog().Table("test", definition.name).definition, nullptr);
  }
}

TEST_F(MultiWriterTest, OnlineDdlLearnsOfTheRowsThatPeersChange) {
  const auto log = std::make_shared<RebuildLog>(1 << 20);
  a_.manager.change_logs().Open(*table_, log);
  first_epoch_.HoldCommits();
  const auto t = SetOn(b_, 1, 11);
  auto result = CommitLater(*t);
  WaitUntil([&] { return first_epoch_.held() == 1; });
  RebuildLog::Keys pending;
  EXPECT_TRUE(log->TakeFinishedKeys().empty());
  log->AddPendingKeys(&pending);
  EXPECT_EQ(pending.size(), 1u);
  first_epoch_.Decide(/*stores=*/true, CommitOutcome::kDurable);
  EXPECT_EQ(result.get(), CommitResult::kOk);
  WaitUntil([&] { return log->TakeFinishedKeys() == pending; });
}

TEST_F(MultiWriterTest, NumbersAndIdsAreUniqueAcrossWriters) {
  std::set<uint64_t> ids;
  uint64_t next = 1;
  for (Writer* writer : {&b_, &a_, &c_, &b_}) {
    EXPECT_EQ(BeginOn(*writer)->ReserveAutoIncrement(*table_, 2, 1, 1), next);
    next += 2;
    EXPECT_TRUE(ids.insert(writer->manager.NewStoredId()).second);
  }
  BeginOn(b_)->AdvanceAutoIncrement(*table_, 100);
  EXPECT_EQ(c_.manager.NextAutoIncrement(*table_), 101u);
}

TEST_F(MultiWriterTest, TheCoordinatorCountsTheRowsOfPeers) {
  const auto t = BeginOn(b_);
  Insert(*t, table_, Row(4, 40, "row"));
  EXPECT_EQ(CommitNow(*t), CommitResult::kOk);
  EXPECT_EQ(a_.manager.EstimatedRows(*table_), 4u);
}

// ---- failures ----

TEST_F(MultiWriterTest, APeerThatWasDisconnectedCannotCommit) {
  const auto paused = SetOn(b_, 1, 11);
  const auto reader = BeginOn(b_);
  EXPECT_EQ(ValueOf(*reader, 1), 10);
  b_.Isolate();
  EXPECT_EQ(ValueOf(*BeginWaitingOn(c_), 1, kExclusive), 10);
  WaitUntil([&] { return !b_.roles.connected(); });
  b_.is_isolated = false;
  EXPECT_EQ(ValueOf(*BeginOn(b_), 1), 10);
  EXPECT_EQ(CommitNow(*paused), CommitResult::kRefused);
  EXPECT_TRUE(paused->lost_locks());
  EXPECT_EQ(ValueOf(*reader, 2, kExclusive), 20);
}

TEST_F(MultiWriterTest, TheLocksOfADeadPeerLastUntilItsCommitIsDecided) {
  b_.reader.lags = false;
  first_epoch_.HoldCommits();
  const auto t = SetOn(b_, 1, 11);
  auto result = CommitLater(*t);
  WaitUntil([&] { return first_epoch_.held() == 1; });
  b_.Isolate();
  WaitUntil([&] { return a_.roles.Peers().size() == 1; });
  b_.is_isolated = false;
  const auto waiter = BeginWaitingOn(c_);
  auto value = LockLater(*waiter, 1);
  first_epoch_.Decide(/*stores=*/true, CommitOutcome::kDurable);
  EXPECT_EQ(value.get(), 11);
  EXPECT_EQ(result.get(), CommitResult::kOk);
}

class CommitLookupTest : public MultiWriterTest, public testing::WithParamInterface<bool> {};

TEST_P(CommitLookupTest, CommitsInFlightAreLookedUpAfterAPromotion) {
  const bool stored = GetParam();
  c_.reader.lags = false;
  first_epoch_.HoldCommits();
  const auto on_b = SetOn(b_, 1, 11), on_c = SetOn(c_, 2, 21);
  auto of_b = CommitLater(*on_b), of_c = CommitLater(*on_c);
  WaitUntil([&] { return first_epoch_.held() == 2; });
  first_epoch_.Fence();
  first_epoch_.Decide(stored, CommitOutcome::kUnknown);
  Promote(b_);
  const CommitResult expected = stored ? CommitResult::kOk : CommitResult::kRefused;
  EXPECT_EQ(of_b.get(), expected);
  EXPECT_EQ(of_c.get(), expected);
  EXPECT_EQ(on_c->lost_locks(), !stored);
  EXPECT_EQ(ValueOf(*BeginOn(c_), 1, kExclusive), stored ? 11 : 10);
}

INSTANTIATE_TEST_SUITE_P(Stored, CommitLookupTest, testing::Bool());

TEST_F(MultiWriterTest, APromotionEndsOnlyTheTransactionsThatNeedLocks) {
  const auto changer = SetOn(b_, 1, 11), locker = SetOn(c_, 2, 21), reader = BeginOn(b_);
  const auto waiter = BeginWaitingOn(c_);
  auto value = LockLater(*waiter, 1);
  EXPECT_EQ(ValueOf(*reader, 3), 30);
  Promote(b_);
  EXPECT_EQ(ErrorOf([&] { value.get(); }), ErrorCode::kLockDeadlock);
  EXPECT_EQ(ErrorOf([&] { ValueOf(*locker, 2, kExclusive); }), ErrorCode::kLockDeadlock);
  EXPECT_EQ(CommitNow(*SetOn(c_, 1, 12)), CommitResult::kOk);
  EXPECT_EQ(CommitNow(*changer), CommitResult::kRefused);
  EXPECT_TRUE(changer->lost_locks());
  EXPECT_EQ(ValueOf(*reader, 1), 10);
  Update(*reader, table_, 3, Row(3, 31, "row"));
  EXPECT_EQ(CommitNow(*reader), CommitResult::kOk);
}

TEST_F(MultiWriterTest, ATransactionWithoutChangesLearnsThatItsLocksAreLost) {
  const auto continues = BeginOn(b_), commits = BeginOn(c_), reader = BeginOn(c_);
  ValueOf(*continues, 1, kExclusive);
  ValueOf(*commits, 2, kExclusive);
  ValueOf(*reader, 3);
  Promote(b_);
  EXPECT_EQ(ErrorOf([&] { continues->BeginStatement(); }), ErrorCode::kLockDeadlock);
  EXPECT_EQ(CommitNow(*commits), CommitResult::kRefused);
  EXPECT_TRUE(commits->lost_locks());
  EXPECT_EQ(CommitNow(*reader), CommitResult::kOk);
}

TEST_F(MultiWriterTest, ASessionLearnsThatItsTableLocksAreLost) {
  const auto locks =
      std::make_shared<TableLocks>(b_.manager, TableLocks::Scope::kNamed, ConnectionId());
  locks->Lock({{"test", "t", "t", false}}, {});
  Promote(b_);
  const Transaction::NamedTable named{"test", "t", "t"};
  EXPECT_EQ(ErrorOf([&] {
              BeginOn(b_, {.table_locks = locks})->LockStatementTables({&named, 1});
            }),
            ErrorCode::kLockDeadlock);
}

TEST_F(MultiWriterTest, ADetachedPeerIsAReader) {
  const auto open = SetOn(b_, 1, 11);
  b_.roles.Detach();
  EXPECT_FALSE(b_.manager.is_writer());
  EXPECT_EQ(CommitNow(*open), CommitResult::kRefused);
  EXPECT_EQ(ErrorOf([&] { SetOn(b_, 2, 21); }), ErrorCode::kOptionPreventsStatement);
  EXPECT_EQ(ValueOf(*BeginWaitingOn(a_), 1, kExclusive), 10);
}

}  // namespace
}  // namespace sixfold::txn
