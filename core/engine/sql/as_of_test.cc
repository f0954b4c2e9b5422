// Tests the parsing and printing of AS OF TIMESTAMP.
#include <gtest/gtest.h>

#include <string>

#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/parser.h"
#include "core/engine/sql/printer.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::sql {
namespace {

class AsOfSyntaxTest : public ::testing::Test {
 protected:
  const Statement& ParseText(std::string_view text) {
    ParseOptions options;
    options.allow_parameters = true;
    return *Parse(arena_.Copy(text), options, &arena_).statement;
  }
  const BaseTable& TableOf(const std::string& from) {
    const auto& select = As<SelectStatement>(ParseText("SELECT 1 FROM " + from));
    return As<BaseTable>(*As<QuerySpecification>(*select.query->body).from);
  }
  /// Returns the number of the error that parsing raises, or 0.
  int ErrorOf(std::string_view text) {
    try {
      ParseText(text);
    } catch (const SqlError& error) {
      return error.number();
    }
    return 0;
  }

  Arena arena_;
};

TEST_F(AsOfSyntaxTest, AcceptsTheAliasOnEitherSide) {
  for (const char* from : {"t AS OF TIMESTAMP @t x", "t AS OF TIMESTAMP @t AS x",
                           "t x AS OF TIMESTAMP @t", "t AS x as of timestamp @t"}) {
    const BaseTable& table = TableOf(from);
    EXPECT_EQ(table.alias, "x") << from;
    ASSERT_NE(table.as_of, nullptr) << from;
    EXPECT_EQ(table.as_of->kind, Expression::Kind::kUserVariable) << from;
  }
}

TEST_F(AsOfSyntaxTest, StandsBetweenPartitionsAndIndexHints) {
  const BaseTable& table =
      TableOf("t PARTITION (p) AS OF TIMESTAMP NOW() - INTERVAL 5 MINUTE x USE INDEX (k)");
  EXPECT_EQ(table.partitions.size(), 1u);
  EXPECT_EQ(table.as_of->kind, Expression::Kind::kDateArithmetic);
  EXPECT_EQ(table.hints.size(), 1u);
}

TEST_F(AsOfSyntaxTest, LeavesOtherUsesOfTheWordAlone) {
  EXPECT_EQ(TableOf("t AS `of`").alias, "of");
  EXPECT_EQ(TableOf("t AS `of`").as_of, nullptr);
  EXPECT_EQ(TableOf("t AS timestamp FOR UPDATE OF timestamp").alias, "timestamp");
  EXPECT_EQ(ErrorOf("SELECT u.of FROM t AS OF TIMESTAMP ?, u FOR UPDATE OF u"), 0);
}

TEST_F(AsOfSyntaxTest, RejectsIncompleteAndRepeatedClauses) {
  for (const std::string from :
       {"t AS OF", "t AS OF TIMESTAMP", "t AS OF '2030-01-01'", "t x AS OF TIMESTAMP @t y",
        "t AS OF TIMESTAMP @t AS OF TIMESTAMP @t", "(SELECT 1) AS OF TIMESTAMP @t d"}) {
    EXPECT_EQ(ErrorOf("SELECT 1 FROM " + from), 1064) << from;
  }
}

TEST_F(AsOfSyntaxTest, RejectsTheTargetOfASingleTableChange) {
  EXPECT_EQ(ErrorOf("UPDATE t AS OF TIMESTAMP @t SET a = 1"), 1288);
  EXPECT_EQ(ErrorOf("DELETE FROM t AS OF TIMESTAMP @t"), 1288);
  EXPECT_EQ(ErrorOf("DELETE FROM t x AS OF TIMESTAMP @t"), 1288);
}

TEST_F(AsOfSyntaxTest, PrintsTextThatParsesAgain) {
  const std::string printed =
      PrintStatement(ParseText("SELECT 1 FROM t AS OF TIMESTAMP '2030-01-01' x JOIN u"));
  EXPECT_NE(printed.find("`t` `x` AS OF TIMESTAMP '2030-01-01' join"), std::string::npos)
      << printed;
  EXPECT_EQ(PrintStatement(ParseText(printed)), printed);
}

}  // namespace
}  // namespace sixfold::sql
