// Compares scans that use typed filters and decode chunks with scans that work row by row.
//
// A condition inside IF() has no typed filter, and a locking read decodes one row at a time.
#include "test/lib/exec_test_support.h"
#include "test/lib/sampled_columns.h"

namespace sixfold::exec {
namespace {

class ScanFilterTest : public ExecTest {
 protected:
  void SetUp() override {
    session_.mode = 0;
    std::string definition, rows;
    for (const SampledColumn& column : sampled_)
      definition += fmt::format(", {} {}", column.name, column.type);
    ASSERT_EQ(Run("CREATE TABLE t (id INT PRIMARY KEY" + definition + ")"), "");
    // The first 40 rows of a scan are tested as expressions.
    for (int id = 0; id < 130; ++id) {
      rows += fmt::format("{}({}", id == 0 ? "" : ",", id);
      for (const SampledColumn& column : sampled_)
        rows += "," + (draws_.Uniform(7) == 0 ? "NULL" : AnyOf(column.values));
      rows += ")";
    }
    ASSERT_EQ(Run("INSERT INTO t VALUES " + rows), "");
    session_.mode = types::kSqlModeDefault;
  }

  template <typename List>
  std::string AnyOf(const List& list) {
    return list[draws_.Uniform(std::size(list))];
  }

  /// Returns the rows or the error of `sql`, and the number of its warnings.
  std::string Outcome(const std::string& sql) {
    const std::string result = Run(sql);
    return fmt::format("{} with {} warnings", result, session_.diagnostics().total());
  }

  void ExpectSameRows(const std::string& condition, const char* from = "t") {
    const std::string select = fmt::format("SELECT id FROM {} WHERE ", from);
    EXPECT_EQ(Outcome(select + condition), Outcome(select + "IF(" + condition + ", 1, 0)"))
        << condition;
  }

  /// Returns a condition that compares a column with values of its own type.
  std::string AnyCondition() {
    const SampledColumn& column = sampled_[draws_.Uniform(sampled_.size())];
    constexpr const char* kForms[] = {"{0} < {1}",
                                      "{0} <> {1}",
                                      "{0} IS NULL",
                                      "{0} IS NOT NULL",
                                      "{0} IN ({1}, {2})",
                                      "{0} NOT IN ({1}, {2})",
                                      "{0} BETWEEN {1} AND {2}",
                                      "id % 3 > 0"};
    const std::string first = AnyOf(column.values), second = AnyOf(column.values);
    return fmt::format(fmt::runtime(AnyOf(kForms)), column.name, first, second);
  }

  const std::vector<SampledColumn> sampled_ = SampledColumns();
  SeededRandom draws_{1};
};

TEST_F(ScanFilterTest, ComparesEveryTypeWithEveryConstant) {
  constexpr const char* kOperators[] = {"=", "<>", "<", "<=", ">", ">="};
  for (const SampledColumn& column : sampled_) {
    for (const char* constant : kComparedConstants) {
      ExpectSameRows(fmt::format("{} {} {}", column.name, AnyOf(kOperators), constant));
      ExpectSameRows(fmt::format("NOT ({} {} {})", constant, AnyOf(kOperators), column.name));
    }
  }
}

TEST_F(ScanFilterTest, ComparesEveryPairOfColumns) {
  for (const SampledColumn& left : sampled_) {
    for (const SampledColumn& right : sampled_)
      ExpectSameRows(fmt::format("{} < {}", left.name, right.name));
  }
}

TEST_F(ScanFilterTest, TestsRangesAndLists) {
  constexpr const char* kForms[] = {"{} {} BETWEEN {} AND {}", "{} {} IN ({}, {})",
                                    "{} {} IN ({}, {}, 1, 2, 3, 4, 6, 7, 8, 9, 127, 128, 255)"};
  for (const SampledColumn& column : sampled_) {
    for (int i = 0; i < 36; ++i) {
      const std::string own = AnyOf(column.values), other = AnyOf(kComparedConstants);
      ExpectSameRows(fmt::format(fmt::runtime(kForms[i % 3]), column.name, i % 2 == 0 ? "NOT" : "",
                                 own, other));
    }
  }
}

TEST_F(ScanFilterTest, MatchesPatterns) {
  for (const SampledColumn& column : sampled_) {
    for (const char* pattern :
         {"'a'", "'a_'", "'%b'", "'%ä%'", "'%TEXT%with%'", "'%'", "''", "5", "'a\\%'",
          "'a|%' ESCAPE '|'", "'a' ESCAPE 'xy'", "BINARY 'A%'", "NULL"}) {
      ExpectSameRows(fmt::format("{} LIKE {}", column.name, pattern));
      ExpectSameRows(fmt::format("{} NOT LIKE {}", column.name, pattern));
    }
  }
}

TEST_F(ScanFilterTest, CombinesConditionsInThreeValuedLogic) {
  constexpr const char* kForms[] = {"{} OR {} OR {}", "NOT ({} AND {}) OR {}",
                                    "NOT ({} OR NOT ({} AND {}))", "{} AND {} AND {}"};
  for (int i = 0; i < 400; ++i) {
    const std::string a = AnyCondition(), b = AnyCondition(), c = AnyCondition();
    const std::string condition = fmt::format(fmt::runtime(kForms[i % 4]), a, b, c);
    EXPECT_EQ(Run("SELECT id FROM t WHERE " + condition),
              Run("SELECT id FROM t WHERE IF(" + condition + ", 1, 0)"))
        << condition;
  }
}

TEST_F(ScanFilterTest, ConditionsThatWarnSeeTheSameRows) {
  const std::string outcome = Outcome("SELECT id FROM t WHERE ti >= 0 AND v9 + 0 = 0 AND bu > 5");
  EXPECT_GT(session_.diagnostics().total(), 10u);
  // The comparisons that cannot fail are evaluated first.
  EXPECT_EQ(
      outcome,
      Outcome("SELECT id FROM t WHERE IF(ti >= 0, 1, 0) AND IF(bu > 5, 1, 0) AND v9 + 0 = 0"));
}

TEST_F(ScanFilterTest, FiltersIndexScansAndPartitions) {
  ASSERT_EQ(Run("CREATE INDEX k ON t (id, ti)"), "");
  ASSERT_EQ(Run("CREATE TABLE p (id INT, bu BIGINT UNSIGNED) PARTITION BY HASH (id) PARTITIONS 2"),
            "");
  ASSERT_EQ(Run("INSERT INTO p SELECT id, bu FROM t"), "");
  ExpectSameRows("bu > 5", "t FORCE INDEX (k)");
  ExpectSameRows("bu > 5", "p");
}

TEST_F(ScanFilterTest, DecodesChunksLikeSingleRows) {
  session_.mode = 0;
  for (const char* change :
       {"UPDATE t SET tx = REPEAT('ab', 9000 + id) WHERE id % 9 = 0",
        "ALTER TABLE t DROP COLUMN fs",
        "ALTER TABLE t ADD n1 INT DEFAULT -7, ADD n2 VARCHAR(9) DEFAULT 'new' FIRST, ADD n3 DATE",
        "UPDATE t SET n1 = id, n2 = NULL, n3 = '2024-01-01' WHERE id % 4 = 0"})
    ASSERT_EQ(Run(change), "") << change;
  for (const char* condition : {"TRUE", "n1 = -7", "n2 = 'NEW' AND de > 0", "n3 IS NULL",
                                "tx LIKE '%bab'", "en = 'a' OR st = 'a'"}) {
    for (const char* order : {"", "DESC", "LIMIT 70, 3"}) {
      const auto sql = fmt::format("SELECT * FROM t WHERE {} ORDER BY id {}", condition, order);
      const std::string rows = Run(sql);
      EXPECT_FALSE(rows.starts_with("ERROR")) << rows;
      EXPECT_TRUE(rows == Run(sql + " FOR UPDATE")) << sql;
    }
    ExpectSameRows(condition);
  }
}

}  // namespace
}  // namespace sixfold::exec
