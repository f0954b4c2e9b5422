// Tests table rebuilds with concurrent transactions, which the row conversion runs at chosen
// points.
#include <functional>
#include <map>

#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/online_ddl/row_conversion.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "test/lib/txn_test_support.h"

namespace sixfold::txn {
namespace {

/// Returns rows unchanged, and runs `before[n]` before it converts the n-th row.
class InterruptedConversion final : public RowConversion {
 public:
  std::span<const Value> Convert(std::span<const Value> old_row, Arena*) override {
    if (const auto others = before.find(++rows_); others != before.end()) others->second();
    return old_row;
  }
  void ThrowDuplicate(int) override { throw MakeError(ErrorCode::kDupEntry, "", ""); }

  std::map<int, std::function<void()>> before;

 private:
  int rows_ = 0;
};

class RebuildTest : public TxnTest {
 protected:
  RebuildTest() : from_(CreateTable("t")) { InsertRows(from_, {1, 2, 3}); }

  /// Rebuilds the table into one in which k is unique.
  uint64_t RebuildIn(Transaction* ddl) {
    catalog::TableDef def = *from_;
    def.name = "rebuilt";
    def.indexes = {Index("PRIMARY", catalog::IndexKind::kPrimary, {0}),
                   Index("k", catalog::IndexKind::kUnique, {1})};
    to_ = ddl->catalog_writer().CreateTable(def);
    return ddl->catalog_writer().Rebuild(from_, to_, conversion_,
                                         {LockMode::kIntendExclusive, 1 << 20});
  }

  uint64_t Rebuild() {
    auto ddl = Begin();
    const uint64_t rows = RebuildIn(ddl.get());
    EXPECT_EQ(CommitNow(*ddl), CommitResult::kOk);
    return rows;
  }

  void SetK(int64_t id, int64_t k) {
    auto t = Begin();
    Update(*t, from_, id, Row(id, k, "changed"));
    EXPECT_EQ(CommitNow(*t), CommitResult::kOk);
  }

  std::vector<int64_t> IdsByK() {
    ScanRequest request;
    request.index = 1;
    return Scan(*Begin(), to_, request);
  }

  bool HasKeysUnder(const std::string& prefix) {
    const auto view = volume_.OpenView(volume_.durable());
    MergedCursor cursor(**view, nullptr, kSeeAllStatements, prefix, PrefixEnd(prefix));
    cursor.SeekForward(prefix);
    return cursor.Valid();
  }

  const catalog::TablePtr from_;
  catalog::TablePtr to_;
  InterruptedConversion conversion_;
};

TEST_F(RebuildTest, AValueThatPassesFromRowToRowIsNoDuplicate) {
  conversion_.before[2] = [&] {
    SetK(1, 99);
    SetK(3, 10);
  };
  EXPECT_EQ(Rebuild(), 3U);
  EXPECT_EQ(IdsByK(), (std::vector<int64_t>{3, 2, 1}));
}

TEST_F(RebuildTest, UncommittedChangeIsAppliedInALaterRound) {
  auto open = Begin();
  conversion_.before[1] = [&] { Update(*open, from_, 1, Row(1, 99, "late")); };
  conversion_.before[4] = [&] {
    EXPECT_EQ(CommitNow(*open), CommitResult::kOk);
    open.reset();
    InsertRows(from_, {4});
  };
  EXPECT_EQ(Rebuild(), 4U);
  EXPECT_EQ(IdsByK(), (std::vector<int64_t>{2, 3, 4, 1}));
}

TEST_F(RebuildTest, PublishedTableSurvivesANewWriter) {
  Rebuild();
  manager_.SetWriter(&volume_);
  EXPECT_EQ(IdsByK(), (std::vector<int64_t>{1, 2, 3}));
}

TEST_F(RebuildTest, AFailureLeavesNothing) {
  conversion_.before[1] = [&] { SetK(1, 20); };
  EXPECT_THROW(Rebuild(), SqlError);
  EXPECT_FALSE(HasKeysUnder(TablePrefix(to_->id)));
  EXPECT_FALSE(HasKeysUnder(UnfinishedKey("")));
}

TEST_F(RebuildTest, ARollbackAfterItLeavesNothing) {
  auto ddl = Begin();
  RebuildIn(ddl.get());
  ASSERT_TRUE(HasKeysUnder(TablePrefix(to_->id)));
  ddl->Rollback();
  EXPECT_FALSE(HasKeysUnder(TablePrefix(to_->id)));
  EXPECT_FALSE(HasKeysUnder(UnfinishedKey("")));
}

TEST_F(RebuildTest, NextWriterDropsUnfinishedKeysAndUsesNewIds) {
  conversion_.before[1] = [&] { SetK(1, 99); };
  conversion_.before[4] = [&] { volume_.set_outcome(storage::CommitOutcome::kRefused); };
  EXPECT_THROW(Rebuild(), SqlError);
  ASSERT_TRUE(HasKeysUnder(TablePrefix(to_->id)));
  volume_.set_outcome(storage::CommitOutcome::kDurable);
  manager_.SetWriter(&volume_);
  EXPECT_FALSE(HasKeysUnder(TablePrefix(to_->id)));
  EXPECT_FALSE(HasKeysUnder(UnfinishedKey("")));
  EXPECT_GT(CreateTable("next")->id.value(), to_->version);
}

}  // namespace
}  // namespace sixfold::txn
