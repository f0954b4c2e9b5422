#include "core/control/fleet/blue_green/schema_comparison.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace sixfold::control {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

const messages::TableLayout kOrdersLayout{
    "orders", {"id", "total"}, {"int NOT NULL", "int"}, {"UNIQUE (id)"}};

SchemaComparison CompareAfter(const std::function<void(messages::TableLayout&)>& change) {
  messages::TableLayout changed = kOrdersLayout;
  change(changed);
  return CompareSchemas({kOrdersLayout}, {changed});
}

TEST(SchemaComparisonTest, AnAdditionalConstraintOnTheStandbyIsReversible) {
  const auto result = CompareAfter([](auto& table) { table.constraints.push_back("CHECK (1)"); });
  EXPECT_THAT(result.blocking, IsEmpty());
  EXPECT_THAT(result.irreversible, IsEmpty());
}

TEST(SchemaComparisonTest, NamesTheChangesThatProductionCannotFollow) {
  const auto result = CompareAfter([](auto& table) {
    table = {"orders", {"id", "total", "note"}, {"int NOT NULL", "bigint", "text"}, {}, {"(id)"}};
  });
  EXPECT_THAT(result.blocking, IsEmpty());
  EXPECT_THAT(result.irreversible,
              ElementsAre(HasSubstr("foreign keys"), HasSubstr("the column note"),
                          HasSubstr("int on production and bigint"), HasSubstr("UNIQUE (id)")));
}

TEST(SchemaComparisonTest, AMissingTableOrAMovedColumnBlocksTheSwitchover) {
  const auto renamed = CompareAfter([](auto& table) { table.name = "sales"; });
  EXPECT_THAT(renamed.blocking, ElementsAre("table orders is missing on the standby"));
  EXPECT_THAT(renamed.irreversible, ElementsAre("table sales exists only on the standby"));
  EXPECT_THAT(CompareAfter([](auto& table) {
                table.columns = {"id", "note", "total"};
              }).blocking,
              ElementsAre(HasSubstr("column total")));
}

TEST(SchemaComparisonTest, DifferentPartitionsBlockTheSwitchoverIfBothTablesHaveSome) {
  messages::TableLayout one = kOrdersLayout, other = kOrdersLayout;
  other.partitioning = "2";
  EXPECT_THAT(CompareSchemas({one}, {other}).blocking, IsEmpty());
  EXPECT_THAT(CompareSchemas({one}, {other}).irreversible, ElementsAre(HasSubstr("partitions")));
  one.partitioning = "1";
  EXPECT_THAT(CompareSchemas({one}, {other}).blocking, ElementsAre(HasSubstr("partitions")));
}

TEST(SchemaComparisonTest, CountsTheDifferencesBeyondTheFirstTen) {
  std::vector<messages::TableLayout> tables;
  for (int i = 0; i < 13; ++i) tables.push_back({std::to_string(i)});
  const SchemaComparison result = CompareSchemas(tables, {});
  ASSERT_EQ(result.blocking.size(), 11);
  EXPECT_EQ(result.blocking.back(), "further differences: 3");
}

}  // namespace
}  // namespace sixfold::control
