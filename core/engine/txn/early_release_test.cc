// Tests transactions that take row locks from submitted commits (see overlay/README.md).
#include <deque>

#include "core/engine/txn/online_ddl/rebuild_log.h"
#include "core/engine/txn/volume_transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "storage/client/commit_chain.h"
#include "test/lib/txn_test_support.h"

namespace sixfold::txn {
namespace {

/// Queues commits until the test decides them, and follows the rules of commit_chain.h.
class SteppedWriter final : public storage::VolumeWriter {
 public:
  explicit SteppedWriter(MemoryVolume& volume) : volume_(volume) {}

  void Commit(const storage::CommitRequest& request, storage::CommitCallback done) override {
    queue_.emplace_back(request, std::move(done));
    for (storage::Mutation& mutation : queue_.back().first.mutations) {
      mutation.key = bytes_.Copy(mutation.key);
      mutation.value = bytes_.Copy(mutation.value);
    }
  }
  Lsn durable() const override { return volume_.durable(); }
  Epoch epoch() const override { return volume_.epoch(); }
  bool fenced() const override { return false; }
  bool writable() const override { return true; }

  /// Decides the oldest commit.
  void Decide(storage::CommitOutcome outcome) {
    const auto [request, done] = std::move(queue_.front());
    queue_.pop_front();
    if (request.depends_on_chain && request.chain->broken())
      outcome = storage::CommitOutcome::kRefused;
    if (outcome == storage::CommitOutcome::kDurable) return volume_.Commit(request, done);
    if (outcome == storage::CommitOutcome::kRefused && request.chain) request.chain->Break();
    done(outcome, Lsn());
  }
  void AcceptAll() {
    while (!queue_.empty()) Decide(storage::CommitOutcome::kDurable);
  }

 private:
  MemoryVolume& volume_;
  Arena bytes_;
  std::deque<std::pair<storage::CommitRequest, storage::CommitCallback>> queue_;
};

/// Starts with the rows (1, 10), (2, 20) and (3, 30). The lock wait timeout is 0, so a call that
/// would block fails with ER_LOCK_WAIT_TIMEOUT instead.
class EarlyReleaseTest : public TxnTest {
 protected:
  using Results = std::vector<CommitResult>;
  using Ids = std::vector<int64_t>;

  EarlyReleaseTest() {
    InsertRows(table_, {1, 2, 3});
    manager_.SetWriter(&writer_);
  }
  ~EarlyReleaseTest() override { writer_.AcceptAll(); }

  std::unique_ptr<Transaction> BeginReader() { return Begin(Isolation::kRepeatableRead, 0); }
  std::unique_ptr<Transaction> BeginChange() {
    auto transaction = BeginReader();
    transaction->AllowDependencies();
    return transaction;
  }
  /// Returns a transaction that has added 1 to column k of a row.
  std::unique_ptr<Transaction> Increment(int64_t id) {
    auto t = BeginChange();
    Update(*t, table_, id, Row(id, ValueOf(*t, id, LockMode::kExclusive) + 1, "row"));
    return t;
  }
  void Submit(std::unique_ptr<Transaction> transaction) {
    transaction->Commit([this](CommitResult result) { results_.push_back(result); });
  }
  int64_t ValueOf(Transaction& t, int64_t id, LockMode lock = LockMode::kNone) {
    return Get(t, table_, id, lock).value()[1].int_value();
  }
  Ids LockAll(Transaction& t, uint32_t index, bool backward = false) {
    ScanRequest request;
    request.index = index;
    request.backward = backward;
    request.lock = LockMode::kExclusive;
    return Scan(t, table_, request);
  }
  template <typename Action>
  static std::optional<ErrorCode> ErrorOf(Action action) {
    try {
      action();
    } catch (const SqlError& error) {
      return error.code();
    }
    return std::nullopt;
  }

  SteppedWriter writer_{volume_};
  const catalog::TablePtr table_ = CreateTable("t");
  Results results_;
};

TEST_F(EarlyReleaseTest, UpdatesOfOneRowAreQueuedTogether) {
  for (int i = 0; i < 5; ++i) Submit(Increment(1));
  EXPECT_EQ(ValueOf(*BeginReader(), 1), 10);
  writer_.AcceptAll();
  EXPECT_EQ(results_, Results(5, CommitResult::kOk));
  EXPECT_EQ(ValueOf(*BeginReader(), 1), 15);
  EXPECT_EQ(LockAll(*BeginReader(), 1), (Ids{1, 2, 3}));
  EXPECT_EQ(manager_.locks().held_locks(), 0u);
}

TEST_F(EarlyReleaseTest, OtherStatementsWaitForTheLock) {
  Submit(Increment(1));
  EXPECT_EQ(ErrorOf([&] { ValueOf(*BeginReader(), 1, LockMode::kShared); }),
            ErrorCode::kLockWaitTimeout);
  EXPECT_EQ(ErrorOf([&] { Get(*BeginChange(), table_, 1, LockMode::kShared, LockWait::kNoWait); }),
            ErrorCode::kLockNowait);
}

TEST_F(EarlyReleaseTest, TheLockOutlivesADependantThatRollsBack) {
  Submit(Increment(1));
  Increment(1)->Rollback();
  EXPECT_EQ(ErrorOf([&] { ValueOf(*BeginReader(), 1, LockMode::kShared); }),
            ErrorCode::kLockWaitTimeout);
  EXPECT_EQ(ValueOf(*BeginChange(), 1, LockMode::kExclusive), 11);
}

TEST_F(EarlyReleaseTest, LockingScansSeeSubmittedInsertsDeletesAndIndexChanges) {
  auto first = BeginChange();
  Delete(*first, table_, 2);
  Update(*first, table_, 1, Row(1, 50, "row"));
  ASSERT_TRUE(Insert(*first, table_, Row(4, 5, "row")).ok);
  Submit(std::move(first));
  EXPECT_EQ(LockAll(*BeginChange(), 0), (Ids{1, 3, 4}));
  EXPECT_EQ(LockAll(*BeginChange(), 0, /*backward=*/true), (Ids{4, 3, 1}));
  EXPECT_EQ(LockAll(*BeginChange(), 1), (Ids{4, 3, 1}));
  EXPECT_FALSE(Insert(*BeginChange(), table_, Row(4, 0, "row")).ok);
  EXPECT_TRUE(Insert(*BeginChange(), table_, Row(2, 0, "row")).ok);
}

TEST_F(EarlyReleaseTest, LocksInACompactSetArePassedToo) {
  auto first = BeginChange();
  for (int id = 100; id < 300; ++id) ASSERT_TRUE(Insert(*first, table_, Row(id, id, "row")).ok);
  Submit(std::move(first));
  EXPECT_EQ(ErrorOf([&] { ValueOf(*BeginReader(), 299, LockMode::kShared); }),
            ErrorCode::kLockWaitTimeout);
  EXPECT_EQ(LockAll(*BeginChange(), 0).size(), 203u);
  Submit(Increment(299));
  writer_.AcceptAll();
  EXPECT_EQ(ValueOf(*BeginReader(), 299), 300);
}

TEST_F(EarlyReleaseTest, ALargeCommitKeepsItsLocks) {
  auto first = Increment(1);
  for (int id = 100; id < 700; ++id) ASSERT_TRUE(Insert(*first, table_, Row(id, id, "row")).ok);
  Submit(std::move(first));
  EXPECT_EQ(ErrorOf([&] { Increment(1); }), ErrorCode::kLockWaitTimeout);
}

TEST_F(EarlyReleaseTest, QueuedDependantsAreRefusedWithTheirPredecessor) {
  for (const int64_t id : {1, 1, 2, 1}) Submit(Increment(id));
  writer_.Decide(storage::CommitOutcome::kRefused);
  writer_.AcceptAll();
  using enum CommitResult;
  EXPECT_EQ(results_, (Results{kRefused, kRefused, kOk, kRefused}));
  Submit(Increment(1));
  writer_.AcceptAll();
  EXPECT_EQ(ValueOf(*BeginReader(), 1), 11);
  EXPECT_EQ(ValueOf(*BeginReader(), 2), 21);
}

TEST_F(EarlyReleaseTest, AnOpenDependantCannotCommitAfterARefusal) {
  Submit(Increment(1));
  auto dependant = Increment(1);
  writer_.Decide(storage::CommitOutcome::kRefused);
  Submit(Increment(2));  // This starts a new chain.
  writer_.AcceptAll();
  EXPECT_EQ(ErrorOf([&] { dependant->AwaitDependencies(); }), ErrorCode::kLockDeadlock);
  EXPECT_EQ(ErrorOf([&] { Submit(std::move(dependant)); }), ErrorCode::kLockDeadlock);
  EXPECT_EQ(ValueOf(*BeginReader(), 1, LockMode::kShared), 10);
}

TEST_F(EarlyReleaseTest, ADependantWaitsWhileTheOutcomeIsUnknown) {
  Submit(Increment(1));
  auto dependant = Increment(1);
  writer_.Decide(storage::CommitOutcome::kUnknown);
  EXPECT_EQ(ErrorOf([&] { dependant->AwaitDependencies(); }), ErrorCode::kLockWaitTimeout);
  manager_.SetWriter(&writer_);  // A new epoch decides the commit without reporting how.
  EXPECT_EQ(ErrorOf([&] { dependant->AwaitDependencies(); }), ErrorCode::kLockDeadlock);
}

TEST_F(EarlyReleaseTest, ASnapshotIncludesTheCommitsThatTheTransactionHasRead) {
  auto first = Increment(1);
  Update(*first, table_, 2, Row(2, 21, "row"));
  Submit(std::move(first));
  auto dependant = Increment(1);
  EXPECT_EQ(ErrorOf([&] { ValueOf(*dependant, 2); }), ErrorCode::kLockWaitTimeout);
  writer_.AcceptAll();
  EXPECT_EQ(ValueOf(*dependant, 2), 21);
}

TEST_F(EarlyReleaseTest, ARebuildLogKeepsTheKeyOfAnUndecidedCommit) {
  RebuildLog log(/*bytes_max=*/1 << 20);
  const auto record = [&log](Transaction& changer) {
    log.BeforeChange(static_cast<VolumeTransaction&>(changer).parts(), "key");
  };
  auto first = Increment(1);
  record(*first);
  Submit(std::move(first));
  EXPECT_EQ(ErrorOf([&] { record(*Increment(1)); }), ErrorCode::kLockWaitTimeout);
  EXPECT_TRUE(log.TakeFinishedKeys().empty());
  writer_.AcceptAll();
  EXPECT_EQ(log.TakeFinishedKeys().size(), 1u);
}

}  // namespace
}  // namespace sixfold::txn
