#include "core/engine/txn/binlog/binary_log.h"

#include <gmock/gmock.h>

#include "core/engine/binlog/origin.h"
#include "core/engine/txn/binlog/event_cursor.h"
#include "storage/client/in_process_volume.h"
#include "test/lib/txn_test_support.h"

namespace sixfold::txn {
namespace {

using binlog::EventType;
using testing::ElementsAre;

class BinaryLogTest : public testing::Test {
 protected:
  BinaryLogTest() {
    Promote({.enabled = true, .volume = {{1}}});
    BootstrapCatalog(manager_, catalog::MasterAccount("admin", "mysql_native_password", "*hash"),
                     "test");
    catalog::TableDef table;
    table.schema = "test";
    table.name = "t";
    table.collation = &types::kUtf8mb4Collation;
    table.columns = {Column("id", IntType()), Column("c", TextType(types::TypeId::kLongText, 0))};
    table.indexes = {Index("PRIMARY", catalog::IndexKind::kPrimary, {0})};
    const auto creation = Begin();
    table_ = creation->catalog_writer().CreateTable(std::move(table));
    EXPECT_EQ(CommitNow(*creation), CommitResult::kOk);
  }

  void Promote(BinaryLog::Activation activation) {
    log().set_activation([activation](storage::ReadView&) { return activation; });
    manager_.SetWriter(volume_.get());
  }
  BinaryLog& log() { return manager_.binlog(); }
  BinlogHead Head() { return BinlogStore(*log().OpenLatest()).Head().value(); }

  std::unique_ptr<Transaction> Begin() {
    auto transaction = manager_.Begin({.binlog = &session_});
    transaction->BeginStatement();
    return transaction;
  }
  void Insert(Transaction& transaction, size_t bytes = 1) {
    const std::string text(bytes, 'x');
    const Value row[] = {Value::Int(++last_id_), Value::String(text)};
    Arena arena;
    ASSERT_TRUE(transaction.NewWriter(table_)->Insert(row, &arena).ok);
  }
  CommitResult CommitRow(size_t bytes = 1) {
    const auto transaction = Begin();
    Insert(*transaction, bytes);
    return CommitNow(*transaction);
  }

  /// Returns the events of a file that have the given type, after checking all of them.
  std::vector<std::string> Events(uint64_t file, EventType type) {
    const auto view = log().OpenLatest();
    EventCursor cursor(BinlogStore(*view).FileFrom(file).value());
    std::vector<std::string> events;
    uint64_t position = binlog::kFirstEventPosition;
    for (std::string event; cursor.Next(*view, {}, &event) == EventCursor::Step::kEvent;) {
      EXPECT_TRUE(EventCursor(cursor.file()).Seek(*view, position));
      EXPECT_FALSE(EventCursor(cursor.file()).Seek(*view, position + 1));
      EXPECT_TRUE(binlog::HasValidChecksum(event));
      const binlog::EventHeader header = *binlog::EventHeader::Parse(event);
      EXPECT_EQ(header.end_position, position += event.size());
      if (header.type == type) events.push_back(event);
    }
    return events;
  }

  const std::unique_ptr<storage::InProcessVolume> volume_ = *storage::InProcessVolume::Create();
  SystemClock clock_;
  TransactionManager manager_{*volume_, clock_};
  binlog::SessionLogging session_;
  catalog::TablePtr table_;
  int64_t last_id_ = 0;
};

TEST_F(BinaryLogTest, ARefusedCommitLeavesNoGap) {
  EXPECT_EQ(CommitRow(), CommitResult::kOk);
  volume_->SetOutcome(storage::CommitOutcome::kRefused);
  EXPECT_EQ(CommitRow(), CommitResult::kRefused);
  volume_->SetOutcome(storage::CommitOutcome::kDurable);
  EXPECT_EQ(CommitRow(), CommitResult::kOk);
  EXPECT_EQ(Head().gtids.ToString(), log().identity()->server_uuid.ToString() + ":1-2");
  EXPECT_EQ(Events(1, EventType::kXid).size(), 2u);
}

TEST_F(BinaryLogTest, ASavepointSplitsARowsEvent) {
  const auto transaction = Begin();
  Insert(*transaction);
  transaction->Savepoint("s");
  Insert(*transaction, 1000);
  transaction->RollbackToSavepoint("s");
  EXPECT_EQ(CommitNow(*transaction), CommitResult::kOk);
  EXPECT_THAT(Events(1, EventType::kWriteRows), ElementsAre(testing::SizeIs(testing::Lt(100))));
}

TEST_F(BinaryLogTest, ReplicatedTransactionsKeepTheirIdentity) {
  const Uuid source{{7}};
  const auto transaction = Begin();
  transaction->StartBinlogTransaction({binlog::Gtid{source, 5}, 99});
  Insert(*transaction, 100'000);
  transaction->StartBinlogTransaction({binlog::Gtid{source, 6}, 99});
  transaction->StartBinlogTransaction({.server_id = 98});
  Insert(*transaction, 100'000);
  EXPECT_EQ(CommitNow(*transaction), CommitResult::kOk);
  Promote({.enabled = true, .volume = {{1}}});
  EXPECT_EQ(CommitRow(), CommitResult::kOk);

  const BinlogIdentity own = *log().identity();
  EXPECT_EQ(Head().gtids, binlog::GtidSet::Parse(source.ToString() + ":5-6," +
                                                 own.server_uuid.ToString() + ":1-2"));
  std::vector<uint32_t> server_ids;
  for (const std::string& event : Events(1, EventType::kGtid))
    server_ids.push_back(binlog::EventHeader::Parse(event)->server_id);
  EXPECT_THAT(server_ids, ElementsAre(99, 99, 98, own.server_id));
}

TEST_F(BinaryLogTest, PurgingRemovesTheChunksOfLargeCommits) {
  log().Configure(/*max_file_bytes=*/4096, binlog::RowMetadata::kMinimal);
  EXPECT_EQ(CommitRow(3 * kBinlogChunkBytes), CommitResult::kOk);
  volume_->Checkpoint();
  EXPECT_EQ(Events(1, EventType::kRotate).size(), 1u);
  const std::vector<std::string> keys = BinlogStore(*log().OpenLatest()).BodyKeysOf(1);
  EXPECT_EQ(keys.size(), 5u);

  log().PurgeBefore(UINT64_MAX);
  const auto view = log().OpenLatest();
  storage::RowView row;
  for (const std::string& key : keys) EXPECT_FALSE(*view->Get(key, &row));
  EXPECT_EQ(BinlogStore(*view).FileFrom(0)->number, 2u);
  EXPECT_EQ(BinlogStore(*view).PurgedGtids(), Head().gtids);
}

TEST_F(BinaryLogTest, ACopyOfTheVolumeKeepsTheFilesUnderANewIdentity) {
  EXPECT_EQ(CommitRow(), CommitResult::kOk);
  const BinlogHead original = Head();
  Promote({.enabled = true, .volume = {{2}}});
  EXPECT_EQ(CommitRow(), CommitResult::kOk);
  const BinlogHead copy = Head();
  EXPECT_NE(copy.file.identity.server_uuid, original.file.identity.server_uuid);
  EXPECT_EQ(copy.file.previous_gtids, original.gtids);
  EXPECT_EQ(copy.gtids.LastNumber(copy.file.identity.server_uuid), 1u);
  EXPECT_EQ(Events(1, EventType::kXid).size(), 1u);
}

TEST(BinlogSequencerTest, OnlyIndependentCommitsOfABatchMayBeAppliedInParallel) {
  BinlogCounters counters;
  BinlogSequencer sequencer({}, {.volume = {{1}}}, counters);
  size_t max_bytes = 0;
  const auto add = [&](bool is_statement, bool depends_on_batch) {
    std::string entry;
    StoredTransaction{.header = {.is_statement = is_statement}}.AppendTo(&entry);
    max_bytes += sequencer.MaxBytes(entry);
    sequencer.Add(entry, depends_on_batch, /*time_us=*/1);
  };
  add(false, false);
  EXPECT_LE(sequencer.TakeRecord(Epoch(1)).size(), max_bytes);
  for (const bool depends_on_batch : {false, false, true, false}) add(false, depends_on_batch);
  add(true, false);
  add(false, false);

  const storage::BatchTrailer::Rows rows = sequencer.TakeRows();
  ASSERT_EQ(rows.size(), 1u);
  ByteReader in(rows.begin()->second);
  BinlogSegment::Read(&in);
  std::vector<uint64_t> last_committed;
  while (!in.empty()) last_committed.push_back(StoredTransaction::Read(&in).header.last_committed);
  EXPECT_THAT(last_committed, ElementsAre(1, 1, 3, 1, 5, 6));
}

}  // namespace
}  // namespace sixfold::txn
