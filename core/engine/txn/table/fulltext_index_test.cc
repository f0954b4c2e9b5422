#include "core/engine/txn/table/fulltext_index.h"

#include "core/engine/txn/encoding/keyspace.h"
#include "test/lib/txn_test_support.h"

namespace sixfold::txn {
namespace {

class FulltextIndexTest : public TxnTest {
 protected:
  static catalog::IndexDef FulltextKey() {
    return Index("words", catalog::IndexKind::kFulltext, {2});
  }
  catalog::TablePtr CreateFulltextTable() {
    catalog::TableDef def = *CreateTable("source");
    def.id = TableId();
    def.name = "texts";
    def.indexes = {Index("PRIMARY", catalog::IndexKind::kPrimary, {0}), FulltextKey()};
    return Create(std::move(def));
  }
  void Commit(std::unique_ptr<Transaction> t) { ASSERT_EQ(CommitNow(*t), CommitResult::kOk); }

  /// Returns the ids of the rows that contain the word.
  std::vector<int64_t> With(Transaction& t, const catalog::TablePtr& table, std::string_view word,
                            bool is_prefix = false, bool newest = false) {
    const catalog::IndexDef& key = *table->FindIndex("words");
    std::vector<std::string> rows;
    const auto index = t.NewFulltextIndex(table, key, newest);
    const uint64_t count = index->Find(WordRulesOf(*table, key).KeyOf(word), is_prefix, &rows);
    EXPECT_EQ(count, rows.size());
    std::sort(rows.begin(), rows.end());
    ScanRequest request;
    request.rows = &rows;
    return Scan(t, table, request);
  }
};

using Ids = std::vector<int64_t>;

TEST_F(FulltextIndexTest, EntriesAreInsertedAndDeletedWithTheirRows) {
  const auto table = CreateFulltextTable();
  auto t = Begin();
  Insert(*t, table, Row(1, 0, "Brown trout, brown bear"));
  Insert(*t, table, Row(2, 0, "rainbow trout of the river"));
  Insert(*t, table, {Value::Int(3), Value::Null(), Value::Null()});
  Commit(std::move(t));
  t = Begin();
  EXPECT_EQ(With(*t, table, "TROUT"), (Ids{1, 2}));
  EXPECT_EQ(With(*t, table, "brown"), (Ids{1}));
  EXPECT_EQ(With(*t, table, "the"), Ids{});
  EXPECT_EQ(With(*t, table, "trou"), Ids{});
  EXPECT_EQ(With(*t, table, "r", /*is_prefix=*/true), (Ids{2, 2}));  // rainbow, river
  EXPECT_EQ(t->NewFulltextIndex(table, table->indexes[1], false)->CountRows(), 3u);

  Update(*t, table, 1, Row(1, 5, "brown bear"));
  Update(*t, table, 2, Row(7, 0, "rainbow trout"));
  Commit(std::move(t));
  t = Begin();
  EXPECT_EQ(With(*t, table, "trout"), (Ids{7}));
  EXPECT_EQ(With(*t, table, "bear"), (Ids{1}));
  Delete(*t, table, 1);
  Delete(*t, table, 3);
  Commit(std::move(t));
  t = Begin();
  EXPECT_EQ(With(*t, table, "b", /*is_prefix=*/true), Ids{});
}

TEST_F(FulltextIndexTest, FindsOnlyCommittedRows) {
  const auto table = CreateFulltextTable();
  auto t = Begin();
  Insert(*t, table, Row(1, 0, "trout"));
  t->EndStatement();
  t->BeginStatement();
  EXPECT_EQ(With(*t, table, "trout"), Ids{});
  t->Rollback();
  t = Begin();
  EXPECT_EQ(With(*t, table, "trout"), Ids{});
}

TEST_F(FulltextIndexTest, RowsToBeLockedAreTheNewest) {
  const auto table = CreateFulltextTable();
  auto old = Begin();
  EXPECT_EQ(With(*old, table, "trout"), Ids{});
  auto t = Begin();
  Insert(*t, table, Row(1, 0, "trout"));
  Commit(std::move(t));
  EXPECT_EQ(With(*old, table, "trout"), Ids{});
  const catalog::IndexDef& key = table->indexes[1];
  const std::string trout = WordRulesOf(*table, key).KeyOf("trout");
  EXPECT_EQ(old->NewFulltextIndex(table, key, /*newest=*/true)->Find(trout, false, nullptr), 1u);
}

TEST_F(FulltextIndexTest, IsBuiltFromRows) {
  const auto table = CreateTable("t");
  InsertRows(table, {3, 1, 2});
  auto ddl = Begin();
  catalog::TableDef changed = *table;
  changed.indexes.push_back(FulltextKey());
  const auto indexed = ddl->catalog_writer().ReplaceTable(*table, changed);
  const uint32_t ordinal = 2;
  ddl->catalog_writer().BuildIndexes(indexed, std::span(&ordinal, 1), {});
  Commit(std::move(ddl));
  auto t = Begin();
  EXPECT_EQ(With(*t, indexed, "row"), (Ids{1, 2, 3}));
}

TEST_F(FulltextIndexTest, HoldsTheWordsOfItsRules) {
  const auto table = CreateFulltextTable();
  catalog::IndexDef key = table->indexes[1];
  const auto count = [&](std::string_view text) {
    return IndexedWords(*table, key, Row(1, 0, text)).size();
  };
  EXPECT_EQ(count("the sea, the Sea; by a bay"), 2u);
  key.words.stopwords = false;
  EXPECT_EQ(count("the sea, the Sea; by a bay"), 3u);
  key.words.chars_min = 1;
  key.words.chars_max = 2;
  EXPECT_EQ(count("the sea, the Sea; by a bay"), 2u);
}

}  // namespace
}  // namespace sixfold::txn
