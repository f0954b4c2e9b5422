// Tests locking reads of durable commits that storage has not applied yet.
#include "core/engine/txn/volume_transaction.h"
#include "core/engine/types/error/sql_error.h"
#include "test/lib/txn_test_support.h"

namespace sixfold::txn {
namespace {

/// Applies the commits of a volume only when somebody waits for them.
class LazilyAppliedReader final : public storage::VolumeReader {
 public:
  explicit LazilyAppliedReader(MemoryVolume& volume) : volume_(volume) {}

  storage::VolumeProgress Progress() const override {
    storage::VolumeProgress progress = volume_.Progress();
    progress.applied = applied_;
    return progress;
  }
  bool WaitApplied(Lsn lsn, uint64_t) override {
    if (!stalled_) applied_ = std::max(applied_, lsn);
    return lsn <= applied_;
  }
  StatusOr<std::unique_ptr<storage::ReadView>> OpenView(Lsn lsn) override {
    EXPECT_LE(lsn, applied_);
    return volume_.OpenView(lsn);
  }
  StatusOr<std::unique_ptr<storage::SnapshotHold>> Hold(Lsn lsn, ConnectionId owner) override {
    return volume_.Hold(lsn, owner);
  }
  void set_stalled(bool stalled) { stalled_ = stalled; }

 private:
  MemoryVolume& volume_;
  Lsn applied_ = volume_.durable();
  bool stalled_ = false;
};

class UnappliedCommitsTest : public TxnTest {
 protected:
  UnappliedCommitsTest() {
    InsertRows(table_, {1, 2});
    lazy_manager_.SetWriter(&volume_);
  }

  std::unique_ptr<VolumeTransaction> BeginLazy(Isolation isolation = Isolation::kRepeatableRead) {
    TransactionOptions options;
    options.isolation = isolation;
    options.killed = &killed_;
    options.lock_wait_timeout_ms = 1;
    auto transaction = std::make_unique<VolumeTransaction>(lazy_manager_, options);
    transaction->BeginStatement();
    return transaction;
  }
  std::unique_ptr<VolumeTransaction> Change(int64_t id, int64_t k) {
    auto transaction = BeginLazy();
    Update(*transaction, table_, id, Row(id, k, "row"));
    return transaction;
  }
  void CommitRow(int64_t id) {
    const auto transaction = BeginLazy();
    EXPECT_TRUE(Insert(*transaction, table_, Row(id, id, "row")).ok);
    EXPECT_EQ(CommitNow(*transaction), CommitResult::kOk);
  }
  int64_t LockAndRead(Transaction& t, int64_t id) {
    return Get(t, table_, id, LockMode::kExclusive).value()[1].int_value();
  }
  /// Makes the changes durable without the overlay, as XA COMMIT does. Returns their LSN.
  Lsn CommitAsBranch(VolumeTransaction& branch) {
    storage::CommitRequest request;
    std::vector<std::string> bytes;
    branch.Detach();
    branch.Collect(&request, &bytes);
    return CommitAndWaitFor(volume_, request).lsn;
  }
  void Finish(VolumeTransaction& branch, Lsn lsn) {
    lazy_manager_.Finish(branch.parts().context.core(), storage::CommitOutcome::kDurable, lsn);
  }

  const catalog::TablePtr table_ = CreateTable("t");
  LazilyAppliedReader reader_{volume_};
  TransactionManager lazy_manager_{reader_, clock_};
  std::atomic<int> killed_{0};
};

TEST_F(UnappliedCommitsTest, ALockingReadDoesNotWaitForStorage) {
  ASSERT_EQ(CommitNow(*Change(1, 11)), CommitResult::kOk);
  EXPECT_EQ(LockAndRead(*BeginLazy(), 1), 11);
  const Value key = Value::Int(1);
  ScanRequest point;
  point.lower = point.upper = {std::span(&key, 1), true};
  point.lock = LockMode::kExclusive;
  EXPECT_EQ(Scan(*BeginLazy(Isolation::kReadCommitted), table_, point), std::vector<int64_t>{1});
  EXPECT_LT(reader_.Progress().applied, volume_.durable());
}

TEST_F(UnappliedCommitsTest, TheGapBeforeARangeEndsAtAnUnappliedRow) {
  CommitRow(5);
  const Value bound = Value::Int(7);
  const auto t = BeginLazy();
  ScanRequest range;
  range.lower = {std::span(&bound, 1), true};
  range.lock = LockMode::kExclusive;
  EXPECT_TRUE(Scan(*t, table_, range).empty());
  EXPECT_NO_THROW(CommitRow(3));
  EXPECT_THROW(CommitRow(8), SqlError);
}

TEST_F(UnappliedCommitsTest, TheGapAroundAMissingKeyEndsAtAnUnappliedRow) {
  CommitRow(5);
  const auto t = BeginLazy();
  EXPECT_FALSE(Get(*t, table_, 7, LockMode::kExclusive).has_value());
  EXPECT_NO_THROW(CommitRow(3));
  EXPECT_THROW(CommitRow(8), SqlError);
}

TEST_F(UnappliedCommitsTest, ACommitThatIsRecordedAfterALaterOneIsSeen) {
  const auto branch = Change(1, 11);
  const Lsn lsn = CommitAsBranch(*branch);
  ASSERT_EQ(CommitNow(*Change(2, 21)), CommitResult::kOk);
  const auto t = BeginLazy();
  EXPECT_EQ(LockAndRead(*t, 2), 21);
  Finish(*branch, lsn);
  EXPECT_EQ(LockAndRead(*t, 1), 11);
}

TEST_F(UnappliedCommitsTest, AnInterruptedWaitForStorageIsRepeated) {
  const auto branch = Change(1, 11);
  Finish(*branch, CommitAsBranch(*branch));
  const auto t = BeginLazy();
  reader_.set_stalled(true);
  killed_ = 1;
  EXPECT_THROW(LockAndRead(*t, 1), SqlError);
  t->RollbackStatement();
  reader_.set_stalled(false);
  killed_ = 0;
  t->BeginStatement();
  EXPECT_EQ(LockAndRead(*t, 1), 11);
}

}  // namespace
}  // namespace sixfold::txn
