#include "core/engine/txn/stats/row_sample.h"

#include <algorithm>
#include <numeric>

#include "test/lib/txn_test_support.h"

namespace sixfold::txn {
namespace {

class RowSampleTest : public TxnTest {
 protected:
  /// Creates a table with the ids from 0 to `rows` - 1.
  catalog::TablePtr Fill(std::string name, size_t rows) {
    const catalog::TablePtr table = CreateTable(std::move(name));
    std::vector<int64_t> ids(rows);
    std::iota(ids.begin(), ids.end(), 0);
    InsertRows(table, ids);
    return table;
  }

  std::shared_ptr<const RowSample> SampleOf(const catalog::TablePtr& table) {
    return Begin()->catalog().SampleRows(*table);
  }

  /// Returns the ids in the sample of `table`, and checks that each comes with its own k.
  std::vector<int64_t> SampledIds(const catalog::TablePtr& table) {
    const uint32_t columns[] = {1, 0};
    types::RowBatch batch(2);
    const auto sample = SampleOf(table);
    EXPECT_TRUE(sample->Decode(*table, columns, &batch));
    std::vector<int64_t> ids;
    for (uint32_t row = 0; row < batch.rows(); ++row) {
      ids.push_back(batch.at(1, row).int_value());
      EXPECT_EQ(batch.at(0, row).int_value(), ids.back() * 10);
    }
    return ids;
  }
};

TEST_F(RowSampleTest, HoldsAllRowsOfASmallTable) {
  EXPECT_EQ(SampledIds(Fill("empty", 0)).size(), 0);
  EXPECT_EQ(SampledIds(Fill("one", 1)).size(), 1);
  EXPECT_EQ(SampledIds(Fill("small", 700)).size(), 700);
}

TEST_F(RowSampleTest, SpreadsOverALargeTableWithoutRepeatingRows) {
  const std::vector<int64_t> ids = SampledIds(Fill("t", 5000));
  EXPECT_EQ(ids.size(), RowSample::kMaxRows);
  EXPECT_TRUE(std::ranges::adjacent_find(ids, std::greater_equal()) == ids.end());
  const auto in_last_fifth = std::ranges::count_if(ids, [](int64_t id) { return id >= 4000; });
  EXPECT_NEAR(static_cast<double>(in_last_fifth), RowSample::kMaxRows / 5.0, 16);
}

TEST_F(RowSampleTest, AnEnumMemberThatTheDefinitionLacksIsNotAnError) {
  const catalog::TablePtr table = Fill("t", 2);
  const auto decodes_with = [&](size_t members) {
    // An ENUM is stored as an integer, so the values of k serve as the member indexes 0 and 10.
    catalog::TableDef definition = *table;
    types::DataType& type = definition.columns[1].type;
    type.id = types::TypeId::kEnum;
    type.members = std::make_shared<const std::vector<std::string>>(members, "member");
    const uint32_t columns[] = {1};
    types::RowBatch batch(1);
    return SampleOf(table)->Decode(definition, columns, &batch);
  };
  EXPECT_TRUE(decodes_with(10));
  EXPECT_FALSE(decodes_with(9));
}

TEST_F(RowSampleTest, IsReusedUntilTheTableHasGrown) {
  const catalog::TablePtr table = Fill("t", 2);
  const auto first = SampleOf(table);
  InsertRows(table, {10});
  EXPECT_EQ(SampleOf(table), first);
  InsertRows(table, {11, 12, 13});
  EXPECT_EQ(SampleOf(table)->size(), 6);
}

}  // namespace
}  // namespace sixfold::txn
