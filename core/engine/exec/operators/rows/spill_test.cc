// Checks that operators return the same results whether or not they spill to disk.
#include "test/lib/exec_test_support.h"

namespace sixfold::exec {
namespace {

class SpillTest : public ExecTest {
 protected:
  void SetUp() override {
    Run("CREATE TABLE n (id INT PRIMARY KEY, k INT, t VARCHAR(40))");
    std::string rows;
    for (int i = 0; i < kRows; i++) {
      rows += fmt::format("{}({}, {}, 'text number {}')", i == 0 ? "" : ",", i, i * 7919 % 1000,
                          i % 500);
    }
    ASSERT_EQ(Run("INSERT INTO n VALUES " + rows), "");
  }

  /// Expects `sql` to succeed with the same result under a large and a tiny memory limit.
  void ExpectSame(const std::string& sql) {
    session_.unsigned_variables["tmp_table_size"] = 1 << 24;
    const std::string whole = Run(sql);
    session_.unsigned_variables["tmp_table_size"] = 1024;
    EXPECT_EQ(Run(sql), whole) << sql;
    EXPECT_FALSE(whole.starts_with("ERROR")) << whole;
  }

  static constexpr int kRows = 3000;
};

TEST_F(SpillTest, SortsInRuns) {
  ExpectSame("SELECT k, t, id FROM n ORDER BY k DESC, t, id");
  ExpectSame("SELECT k FROM n ORDER BY k");
}

TEST_F(SpillTest, GroupsInParts) {
  ExpectSame("SELECT t, COUNT(*), SUM(k), MIN(id), MAX(t) FROM n GROUP BY t ORDER BY t");
  ExpectSame("SELECT COUNT(*), SUM(c) FROM (SELECT id, COUNT(*) c FROM n GROUP BY id) x");
}

TEST_F(SpillTest, DropsDuplicatesInParts) {
  ExpectSame("SELECT COUNT(*) FROM (SELECT DISTINCT k, t FROM n) x");
  ExpectSame("SELECT DISTINCT t FROM n ORDER BY t");
}

TEST_F(SpillTest, RollupTotalsFollowTheirGroups) {
  ExpectSame("SELECT t, k, COUNT(*), SUM(id), GROUPING(k) FROM n GROUP BY t, k WITH ROLLUP");
  ExpectSame("SELECT NULLIF(k, 7) x, MAX(t) FROM n GROUP BY x WITH ROLLUP");
}

TEST_F(SpillTest, SetOperationsWorkInParts) {
  for (const char* operation : {"UNION", "INTERSECT", "INTERSECT ALL", "EXCEPT", "EXCEPT ALL"}) {
    for (const char* right : {"id % 3 = 0 AND k > 200", "id < 3"}) {
      ExpectSame(fmt::format("SELECT k, t FROM n {} SELECT k, t FROM n WHERE {} ORDER BY 1, 2",
                             operation, right));
    }
  }
}

TEST_F(SpillTest, WindowsKeepTheirPartitionsWhole) {
  ExpectSame(
      "SELECT id, RANK() OVER (PARTITION BY t ORDER BY k), SUM(id) OVER (PARTITION BY k, t), "
      "LAG(t) OVER (PARTITION BY t ORDER BY id) FROM n ORDER BY id");
  ExpectSame("SELECT id, COUNT(*) OVER (PARTITION BY id % 2) FROM n ORDER BY id");
  ExpectSame("SELECT id, COUNT(*) OVER (PARTITION BY k), COUNT(*) OVER () FROM n ORDER BY id");
}

TEST_F(SpillTest, WindowsOfOnePartitionWorkOnDisk) {
  for (const char* call : {"ROW_NUMBER()", "RANK()", "DENSE_RANK()", "CUME_DIST()", "NTILE(7)",
                           "LAG(t, 2000, 'none')", "LEAD(t)", "NTH_VALUE(t, 900)", "AVG(id)"}) {
    ExpectSame(fmt::format("SELECT id, {} OVER (ORDER BY k DESC) FROM n", call));
  }
  ExpectSame(
      "SELECT id, SUM(k) OVER (ORDER BY id ROWS BETWEEN 900 PRECEDING AND 3 FOLLOWING), "
      "MAX(t) OVER (ORDER BY k / 4 RANGE 1.5 PRECEDING), MIN(t) OVER () FROM n");
}

TEST_F(SpillTest, WindowsRereadEvictedPages) {
  ExpectSame(
      "SELECT id, CRC32(LAG(REPEAT(t, 200), 2500) OVER w), CRC32(FIRST_VALUE(REPEAT(t, 200)) OVER "
      "w), SUM(k) OVER (w ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING) FROM n "
      "WINDOW w AS (ORDER BY k)");
}

TEST_F(SpillTest, MaterializedTablesAreReadInSeveralPlaces) {
  ExpectSame(
      "WITH x AS (SELECT DISTINCT id, k, t FROM n) "
      "SELECT a.id, b.t FROM x a JOIN x b ON a.k = b.id ORDER BY a.id");
  ExpectSame(
      "WITH RECURSIVE r AS (SELECT id, t, 0 d FROM n UNION ALL SELECT id, t, d + 1 FROM r "
      "WHERE d < id % 3) SELECT * FROM r");
}

TEST_F(SpillTest, JoinsInParts) {
  ExpectSame("SELECT COUNT(*), SUM(b.id) FROM n a JOIN n b ON a.k = b.k");
  ExpectSame("SELECT COUNT(*), COUNT(b.id) FROM n a LEFT JOIN n b ON a.k = b.id + 500");
  ExpectSame(
      "SELECT a.id, b.id FROM n a JOIN n b ON a.t = b.t AND a.id < b.id ORDER BY a.id, b.id");
}

}  // namespace
}  // namespace sixfold::exec
