#include "core/engine/txn/table/key_slice.h"

#include <numeric>

#include "test/lib/txn_test_support.h"

namespace sixfold::txn {
namespace {

class KeySliceTest : public TxnTest {
 protected:
  using Ids = std::vector<int64_t>;

  static Ids IdsFrom(int64_t first, size_t count) {
    Ids ids(count);
    std::iota(ids.begin(), ids.end(), first);
    return ids;
  }

  std::vector<KeySlice> Divide(Transaction& t, const ScanRequest& request, SliceOptions options) {
    return t.SliceScan(*table_, std::span(&request, 1), options);
  }

  Ids ScanSlices(Transaction& t, ScanRequest request, const std::vector<KeySlice>& slices) {
    Ids ids;
    for (const KeySlice& slice : slices) {
      request.slice = &slice;
      std::ranges::copy(Scan(t, table_, request), std::back_inserter(ids));
    }
    return ids;
  }

  const catalog::TablePtr table_ = CreateTable("t");
};

TEST_F(KeySliceTest, SlicesReturnTheRowsOfTheScanInItsOrder) {
  InsertRows(table_, IdsFrom(-100, 400));
  const Value lower = Value::Int(-30), upper = Value::Int(250);
  auto t = Begin();
  for (const uint32_t index : {0u, 1u}) {
    for (const bool backward : {false, true}) {
      ScanRequest whole{.index = index, .backward = backward}, range = whole;
      range.lower = {std::span(&lower, 1), false};
      range.upper = {std::span(&upper, 1), true};
      for (const ScanRequest& request : {whole, range}) {
        const std::vector<KeySlice> slices = Divide(*t, request, {.count = 8});
        EXPECT_EQ(slices.size(), 8u);
        EXPECT_EQ(ScanSlices(*t, request, slices), Scan(*t, table_, request));
      }
    }
  }
}

TEST_F(KeySliceTest, GapsBetweenKeysDoNotProduceEmptySlices) {
  InsertRows(table_, IdsFrom(1, 200));
  InsertRows(table_, IdsFrom(100'000'000, 200));
  auto t = Begin();
  const std::vector<KeySlice> slices = Divide(*t, {}, {.count = 16});
  ASSERT_EQ(slices.size(), 16u);
  for (const KeySlice& slice : slices) {
    const size_t rows = ScanSlices(*t, {}, {slice}).size();
    EXPECT_GT(rows, 0u);
    EXPECT_LT(rows, 100u);
  }
}

TEST_F(KeySliceTest, SlicesAlsoCoverKeysThatDidNotExistYet) {
  InsertRows(table_, {10, 20, 30});
  const std::vector<KeySlice> slices = Divide(*Begin(), {}, {.count = 16});
  EXPECT_EQ(slices.size(), 3u);
  InsertRows(table_, {5, 15, 35});
  EXPECT_EQ(ScanSlices(*Begin(), {}, slices), (Ids{5, 10, 15, 20, 30, 35}));
}

TEST_F(KeySliceTest, AShortScanIsNotDivided) {
  InsertRows(table_, IdsFrom(1, 300));
  const Value upper = Value::Int(199);
  const ScanRequest request{.upper = {std::span(&upper, 1), true}};
  auto t = Begin();
  EXPECT_TRUE(Divide(*t, request, {.count = 4, .min_rows = 200}).empty());
  EXPECT_EQ(Divide(*t, request, {.count = 4, .min_rows = 199}).size(), 4u);
}

TEST_F(KeySliceTest, ASharedSnapshotDoesNotShowLaterCommits) {
  InsertRows(table_, {1, 2});
  auto t = Begin();
  EXPECT_EQ(All(*t, table_), (Ids{1, 2}));
  InsertRows(table_, {3});
  StatementWork work;
  const std::unique_ptr<Transaction> shared = t->ShareSnapshot(&work, nullptr);
  ASSERT_NE(shared, nullptr);
  EXPECT_EQ(All(*shared, table_), (Ids{1, 2}));
  EXPECT_EQ(work.rows_examined, 2u);
}

TEST_F(KeySliceTest, ChangesAndLockingReadsGoBeyondTheSnapshot) {
  EXPECT_FALSE(Begin(Isolation::kSerializable)->ReadsOnlySnapshot());
  auto t = Begin();
  EXPECT_TRUE(t->ReadsOnlySnapshot());
  EXPECT_TRUE(Insert(*t, table_, Row(1, 10, "row")).ok);
  EXPECT_FALSE(t->ReadsOnlySnapshot());
}

}  // namespace
}  // namespace sixfold::txn
