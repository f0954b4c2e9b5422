#include "core/engine/txn/xa/prepared_transactions.h"

#include "core/engine/types/error/sql_error.h"
#include "test/lib/txn_test_support.h"

namespace sixfold::txn {
namespace {

class PreparedTest : public TxnTest {
 protected:
  /// Begins a branch that inserts a row and changes another.
  std::unique_ptr<Transaction> Branch(const Xid& xid) {
    EXPECT_TRUE(manager_.prepared().Begin(xid));
    auto t = Begin();
    EXPECT_TRUE(Insert(*t, table_, Row(7, 70, "new")).ok);
    Update(*t, table_, 1, Row(1, 11, "changed"));
    t->EndStatement();
    return t;
  }

  const catalog::TablePtr table_ = CreateTable("t");
  const Xid xid_{3, "global", "branch"};
};

TEST_F(PreparedTest, ShowsNothingUntilDecided) {
  InsertRows(table_, {1});
  ASSERT_EQ(manager_.prepared().Prepare(Branch(xid_), xid_), CommitResult::kOk);
  EXPECT_EQ(manager_.prepared().List(), std::vector<Xid>{xid_});
  EXPECT_FALSE(manager_.prepared().Begin(xid_));
  EXPECT_EQ(All(*Begin(), table_), std::vector<int64_t>{1});
  EXPECT_EQ(manager_.prepared().Decide({3, "global", ""}, true), std::nullopt);
  EXPECT_EQ(manager_.prepared().Decide(xid_, true), CommitResult::kOk);
  EXPECT_EQ(All(*Begin(), table_), (std::vector<int64_t>{1, 7}));
  EXPECT_TRUE(manager_.prepared().List().empty());
  EXPECT_EQ(manager_.locks().held_locks(), 0u);
}

TEST_F(PreparedTest, AnotherWriterTakesItOver) {
  InsertRows(table_, {1, 2});
  const Xid other{1, "other", ""};
  ASSERT_EQ(manager_.prepared().Prepare(Branch(xid_), xid_), CommitResult::kOk);
  ASSERT_TRUE(manager_.prepared().Begin(other));
  auto deleting = Begin();
  Delete(*deleting, table_, 2);
  ASSERT_EQ(manager_.prepared().Prepare(std::move(deleting), other), CommitResult::kOk);

  TransactionManager next(volume_, clock_);
  next.SetWriter(&volume_);
  EXPECT_EQ(next.prepared().List().size(), 2u);
  {
    TransactionOptions options;
    options.lock_wait_timeout_ms = 1;
    auto t = next.Begin(options);
    t->BeginStatement();
    EXPECT_THROW(Get(*t, table_, 1, LockMode::kExclusive), SqlError);
    EXPECT_THROW(Insert(*t, table_, Row(7, 0, "taken")), SqlError);
    EXPECT_TRUE(Insert(*t, table_, Row(8, 0, "free")).ok);
  }
  EXPECT_EQ(next.prepared().Decide(xid_, true), CommitResult::kOk);
  EXPECT_EQ(next.prepared().Decide(other, false), CommitResult::kOk);
  auto t = next.Begin({});
  t->BeginStatement();
  EXPECT_EQ(All(*t, table_), (std::vector<int64_t>{1, 2, 7}));
  EXPECT_EQ((*Get(*t, table_, 1))[1].int_value(), 11);
  t.reset();
  EXPECT_EQ(next.locks().held_locks(), 0u);
}

TEST_F(PreparedTest, RecoversABranchStoredInSeveralPieces) {
  ASSERT_TRUE(manager_.prepared().Begin(xid_));
  auto t = Begin();
  for (int64_t id = 0; id < 3000; ++id) ASSERT_TRUE(Insert(*t, table_, Row(id, id, "row")).ok);
  ASSERT_EQ(manager_.prepared().Prepare(std::move(t), xid_), CommitResult::kOk);
  TransactionManager next(volume_, clock_);
  next.SetWriter(&volume_);
  EXPECT_EQ(next.prepared().Decide(xid_, true), CommitResult::kOk);
  t = next.Begin({});
  t->BeginStatement();
  EXPECT_EQ(All(*t, table_).size(), 3000u);
}

TEST_F(PreparedTest, ARefusedDecisionLeavesItPrepared) {
  InsertRows(table_, {1});
  ASSERT_EQ(manager_.prepared().Prepare(Branch(xid_), xid_), CommitResult::kOk);
  volume_.set_outcome(storage::CommitOutcome::kRefused);
  EXPECT_EQ(manager_.prepared().Decide(xid_, true), CommitResult::kRefused);
  volume_.set_outcome(storage::CommitOutcome::kDurable);
  EXPECT_EQ(manager_.prepared().List().size(), 1u);
  EXPECT_EQ(manager_.prepared().Decide(xid_, false), CommitResult::kOk);
  EXPECT_EQ(All(*Begin(), table_), std::vector<int64_t>{1});
}

TEST_F(PreparedTest, AStorageErrorDuringTheDecisionLeavesItPrepared) {
  InsertRows(table_, {1});
  auto t = Branch(xid_);
  volume_.set_outcome(storage::CommitOutcome::kUnknown);
  ASSERT_EQ(manager_.prepared().Prepare(std::move(t), xid_), CommitResult::kUnknown);
  volume_.set_outcome(storage::CommitOutcome::kDurable);
  volume_.set_unreadable(true);
  EXPECT_THROW(manager_.prepared().Decide(xid_, false), SqlError);
  // A branch that had been lost would be reported as unknown, without reading the volume.
  EXPECT_THROW(manager_.prepared().Decide(xid_, false), SqlError);
  volume_.set_unreadable(false);
}

TEST_F(PreparedTest, ARefusedPrepareRollsBack) {
  InsertRows(table_, {1});
  auto t = Branch(xid_);
  volume_.set_outcome(storage::CommitOutcome::kRefused);
  EXPECT_EQ(manager_.prepared().Prepare(std::move(t), xid_), CommitResult::kRefused);
  volume_.set_outcome(storage::CommitOutcome::kDurable);
  EXPECT_EQ(manager_.locks().held_locks(), 0u);
  EXPECT_TRUE(manager_.prepared().Begin(xid_));
}

}  // namespace
}  // namespace sixfold::txn
