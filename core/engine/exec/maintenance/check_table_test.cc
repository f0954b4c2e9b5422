#include "core/engine/exec/maintenance/check_table.h"

#include <gmock/gmock.h>

#include <numeric>

#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/table/table_writer.h"
#include "test/lib/exec_test_support.h"

namespace sixfold::exec {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::StartsWith;
using types::Value;

/// Damages the table `t` by writing rows below the layer that computes and checks them.
class CheckTableTest : public ExecTest {
 protected:
  using Damage = std::function<void(txn::TableWriter& writer, Arena* arena)>;

  void Succeed(const std::string& sql) { ASSERT_EQ(Run(sql), "") << sql; }

  /// Calls `damage` with a writer for the table's definition as changed by `redefine`.
  void Write(const std::function<void(catalog::TableDef*)>& redefine, const Damage& damage) {
    InStatement([&](const catalog::TablePtr& table) {
      auto changed = std::make_shared<catalog::TableDef>(*table);
      redefine(changed.get());
      Arena arena;
      damage(*session_.transaction().NewWriter(changed), &arena);
    });
  }

  void Insert(const std::function<void(catalog::TableDef*)>& redefine, std::vector<Value> row) {
    Write(redefine, [&](auto& writer, Arena* arena) { ASSERT_TRUE(writer.Insert(row, arena).ok); });
  }

  std::vector<std::string> Check() {
    std::vector<std::string> problems;
    InStatement([&](const catalog::TablePtr& table) {
      std::vector<uint32_t> stores(std::max<size_t>(1, table->stores.size()));
      std::iota(stores.begin(), stores.end(), 0);
      problems = CheckTable(session_, table, stores);
    });
    return problems;
  }

  void ExpectRebuildRepairs() {
    Succeed("ALTER TABLE t FORCE");
    EXPECT_THAT(Check(), IsEmpty());
  }

  static void Unchanged(catalog::TableDef*) {}
  static void WithoutIndexes(catalog::TableDef* table) { table->indexes.resize(1); }

 private:
  void InStatement(const std::function<void(const catalog::TablePtr&)>& body) {
    session_.Begin();
    session_.transaction().BeginStatement();
    body(session_.transaction().catalog().FindTable("test", "t"));
    session_.transaction().EndStatement();
    session_.Commit();
  }
};

TEST_F(CheckTableTest, FindsMissingIndexEntriesBeyondTheFirstRoundOfTheScan) {
  Succeed("CREATE TABLE t (id INT PRIMARY KEY, k INT, KEY (k))");
  Succeed(
      "INSERT INTO t WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 600)"
      " SELECT i, i % 7 FROM n");
  EXPECT_THAT(Check(), IsEmpty());
  Insert(WithoutIndexes, {Value::Int(700), Value::Int(1)});
  Insert(WithoutIndexes, {Value::Int(701), Value::Null()});
  EXPECT_THAT(Check(),
              ElementsAre("Index 'k' lacks the entry of a row (2 occurrences; first: key '700')"));
  ExpectRebuildRepairs();
}

TEST_F(CheckTableTest, FindsEntriesOfDeletedAndChangedRows) {
  Succeed("CREATE TABLE t (id INT PRIMARY KEY, k INT, KEY (k))");
  Succeed("INSERT INTO t VALUES (1, 10), (2, 20), (3, 30)");
  Write(WithoutIndexes, [](txn::TableWriter& writer, Arena* arena) {
    writer.Delete(std::vector{Value::Int(1), Value::Int(10)}, {}, arena);
    writer.Update(std::vector{Value::Int(2), Value::Int(20)},
                  std::vector{Value::Int(2), Value::Int(21)}, {}, arena);
  });
  EXPECT_THAT(Check(),
              ElementsAre("Index 'k' lacks the entry of a row (key '2')",
                          StartsWith("Index 'k' has an entry that matches no row (2 occurrences")));
  ExpectRebuildRepairs();
}

TEST_F(CheckTableTest, FindsMissingWordsOfAFulltextIndex) {
  session_.unsigned_variables["innodb_ft_max_token_size"] = 84;
  Succeed("CREATE TABLE t (id INT PRIMARY KEY, s VARCHAR(50), FULLTEXT (s))");
  Insert(WithoutIndexes, {Value::Int(1), Value::String("hidden words")});
  EXPECT_THAT(Check(),
              ElementsAre(StartsWith("Index 's' lacks the entry of a row (2 occurrences")));
  ExpectRebuildRepairs();
}

TEST_F(CheckTableTest, FindsDuplicatesButAllowsNulls) {
  Succeed("CREATE TABLE t (id INT PRIMARY KEY, u INT UNIQUE)");
  Succeed("INSERT INTO t VALUES (1, 5), (2, NULL), (3, NULL)");
  Insert([](auto* table) { table->indexes[1].kind = catalog::IndexKind::kSecondary; },
         {Value::Int(4), Value::Int(5)});
  EXPECT_THAT(Check(), ElementsAre("The unique index 'u' contains a duplicate (key '4')"));
}

TEST_F(CheckTableTest, FindsARowUnderTheWrongKey) {
  Succeed("CREATE TABLE t (id INT PRIMARY KEY, k INT NOT NULL)");
  Insert([](auto* table) { table->indexes[0].parts[0].column = 1; },
         {Value::Int(1), Value::Int(2)});
  EXPECT_THAT(Check(), ElementsAre(StartsWith("A row is stored under a key that differs")));
  ExpectRebuildRepairs();
}

TEST_F(CheckTableTest, FindsARowInTheWrongPartition) {
  Succeed(
      "CREATE TABLE t (id INT PRIMARY KEY) PARTITION BY RANGE COLUMNS (id) "
      "(PARTITION low VALUES LESS THAN (10), PARTITION high VALUES LESS THAN (20))");
  Insert([](auto* table) { std::swap(table->stores[0], table->stores[1]); }, {Value::Int(15)});
  EXPECT_THAT(Check(),
              ElementsAre("A row is stored in the wrong partition (key '15', partition 'low')"));
  ExpectRebuildRepairs();
  EXPECT_EQ(Run("SELECT id FROM t PARTITION (high)"), "15\n");
}

TEST_F(CheckTableTest, FindsStaleGeneratedValues) {
  Succeed("CREATE TABLE t (a INT, g INT AS (a + 1) STORED, KEY doubled ((a * 2)))");
  Insert(Unchanged, {Value::Int(1), Value::Int(7), Value::Int(9)});
  EXPECT_THAT(Check(),
              ElementsAre(StartsWith("The stored value of the generated column 'g' differs from "
                                     "the computed value (values '1-7')"),
                          StartsWith("The stored value of the expression of index 'doubled'")));
  ExpectRebuildRepairs();
  EXPECT_EQ(Run("SELECT g FROM t WHERE a * 2 = 2"), "2\n");
}

TEST_F(CheckTableTest, FindsViolatedConstraints) {
  Succeed(
      "CREATE TABLE t (id INT PRIMARY KEY, n INT NOT NULL, CONSTRAINT positive CHECK (id > 0), "
      "CONSTRAINT ignored CHECK (id > 5) NOT ENFORCED)");
  Insert([](auto* table) { table->columns[1].type.nullable = true; },
         {Value::Int(-1), Value::Null()});
  EXPECT_THAT(Check(), ElementsAre(StartsWith("The NOT NULL column 'n' contains NULL"),
                                   StartsWith("Check constraint 'positive' is violated")));
}

}  // namespace
}  // namespace sixfold::exec
