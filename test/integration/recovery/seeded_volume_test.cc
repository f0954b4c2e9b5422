// Tests volumes that start from an inherited base store, and the commit times that writers assign,
// on three real storage daemons.
#include "core/base/clock.h"
#include "core/base/disk/posix_disk.h"
#include "storage/copy/base_store.h"
#include "storage/node/disk/copy_seed.h"
#include "test/integration/lib/storage_cluster.h"
#include "test/lib/test_uuids.h"

namespace sixfold::storage {
namespace {

class SeededVolumeTest : public testing::Test {
 protected:
  /// Seeds both copies of each AZ in `azs`, leaves the other disks empty, and starts the daemons.
  void SeedAndStart(std::string_view azs) {
    for (const char az : StorageCluster::kAzs) {
      for (const char disk : {'1', '2'}) cluster_.ReplaceDisk(az, disk);
    }
    for (const char az : azs) {
      for (const uint32_t n : {0, 1}) Seed(az, n);
    }
    cluster_.StartAll(/*create=*/false);
  }
  void Seed(char az, uint32_t n) {
    const std::string directory = cluster_.CopyDirectory(az, n);
    std::filesystem::create_directories(directory);
    std::string record;
    EncodeRecord({}, std::vector<Mutation>{{MutationKind::kPut, "old", "inherited"}}, {}, &record);
    std::string_view input = record;
    LogCheckpointBatch rows;
    ASSERT_TRUE(rows.Add(lineage_.fork_lsn, *RecordView::Parse(&input, Lsn())).ok());
    const auto base = BaseStore::Open({.directory = directory + "/base", .volume = kVolume});
    ASSERT_TRUE(base.ok()) << base.status();
    ASSERT_TRUE((*base)->Checkpoint(rows, lineage_.fork_lsn, {}).ok());
    const Status seeded =
        SeedCopy(disk_, directory, {kVolume, cluster_.cluster().id, StorageCluster::Az(az)},
                 CopyId(2 * (az - 'a') + n + 1), lineage_);
    ASSERT_TRUE(seeded.ok()) << seeded;
  }

  /// Returns the newest value of `key` in the AZ once that has applied `lsn`, or "none".
  std::string Read(char az, Lsn lsn, std::string_view key) {
    EXPECT_TRUE(WaitFor([&] { return cluster_.CaughtUp(az, lsn); })) << cluster_.Status(az);
    const auto reader = OpenVolumeReader(cluster_.OneAzOptions(az)).value();
    const auto view = reader->OpenView(reader->Progress().applied).value();
    RowView row;
    return view->Get(key, &row).value() ? std::string(row.value) : "none";
  }
  void RestartDaemons() {
    for (const char az : StorageCluster::kAzs) {
      cluster_.Kill(az);
      ASSERT_TRUE(cluster_.SharedMemoryOf(az).Remove().ok());
    }
    cluster_.StartAll(/*create=*/false);
  }
  /// Stops the daemon of AZ a, and returns the batches in the log of its first copy.
  std::string StopAndReadLog() {
    cluster_.Kill('a');
    const auto host =
        CopyHost::Open(disk_, cluster_.CopyDirectory('a', 0), {}, std::nullopt, [] {}).value();
    std::string batches;
    EXPECT_TRUE(host->log().Read(lineage_.fork_lsn, kMaxLsn, 16 << 20, &batches).ok());
    return batches;
  }

  StorageCluster cluster_;
  EventLoop loop_;
  PosixDisk disk_{loop_};
  Lineage lineage_{.parent = kWriter, .fork_lsn = Lsn(987'654'321), .fork_epoch = Epoch(41)};
};

TEST_F(SeededVolumeTest, ServesInheritedRowsAndSurvivesFailoversAndRestarts) {
  SeedAndStart("abc");
  EXPECT_EQ(Read('b', lineage_.fork_lsn + 1, "old"), "inherited");  // No writer is needed.
  const auto first = OpenVolumeWriter(cluster_.Options()).value();
  EXPECT_GT(first->epoch(), lineage_.fork_epoch);
  EXPECT_GT(PutRow(*first, 1, "new", "written").lsn, lineage_.fork_lsn);
  const auto second = OpenVolumeWriter(cluster_.Options('b')).value();
  ASSERT_EQ(PutRow(*second, 2, "newer", "too").outcome, CommitOutcome::kDurable);
  RestartDaemons();
  const auto third = OpenVolumeWriter(cluster_.Options('c')).value();
  EXPECT_EQ(Read('a', third->durable(), "old"), "inherited");
  EXPECT_EQ(Read('b', third->durable(), "new"), "written");
  EXPECT_EQ(Read('c', third->durable(), "newer"), "too");
  EXPECT_TRUE(WaitFor([&] { return cluster_.AllCopiesEqual(); }));
}

TEST_F(SeededVolumeTest, FourSeededCopiesOpenTheVolumeAndRebuildTheOthers) {
  SeedAndStart("ac");
  const auto writer = OpenVolumeWriter(cluster_.Options()).value();
  const Lsn lsn = PutRow(*writer, 1, "new", "written").lsn;
  EXPECT_EQ(Read('b', lsn, "old"), "inherited");
  EXPECT_TRUE(WaitFor([&] { return cluster_.AllCopiesEqual(); }));
  for (const char az : StorageCluster::kAzs) {
    const nlohmann::json lineage = cluster_.Status(az)["lineage"];
    EXPECT_EQ(lineage["parent_volume_id"], kWriter.ToString()) << az;
    EXPECT_EQ(lineage["fork_lsn"], lineage_.fork_lsn.value()) << az;
  }
}

/// The fork lies in the future, so every writer finds that its clock has stepped back.
TEST_F(SeededVolumeTest, CommitTimesIncreaseAndNumbersAreDenseAcrossEpochs) {
  lineage_.fork_time_us = SystemClock().WallMicros() + 3'600'000'000;
  SeedAndStart("abc");
  uint64_t txn = 0;
  for (int epoch = 0; epoch < 3; ++epoch) {
    if (epoch == 2) RestartDaemons();
    const auto writer = OpenVolumeWriter(cluster_.Options()).value();
    for (int i = 0; i < 3; ++i) PutRow(*writer, ++txn, "row", "value");
    ASSERT_TRUE(WaitFor([&] { return cluster_.CaughtUp('a', writer->durable()); }));
  }
  const std::string batches = StopAndReadLog();
  CommitStamp last{.time_us = lineage_.fork_time_us - 1};
  for (std::string_view rest = batches; !rest.empty();) {
    const BatchView batch = BatchView::Parse(rest).value();
    rest.remove_prefix(batch.bytes().size());
    EXPECT_GT(batch.header().commit_time_us, last.time_us);
    last.time_us = batch.header().commit_time_us;
    const bool is_seed = last.time_us == lineage_.fork_time_us;
    EXPECT_EQ(batch.clock_time_us() > SystemClock().WallMicros(), is_seed);
    const auto check = [&](const RecordView& record) {
      EXPECT_EQ(record.header().wall_us, batch.clock_time_us());
      last.number += record.header().txn != TxnId();
      return OkStatus();
    };
    EXPECT_TRUE(batch.ForEachRecord(check).ok());
    EXPECT_EQ(batch.header().commit_number, last.number);
  }
  EXPECT_EQ(last.number, txn);
}

}  // namespace
}  // namespace sixfold::storage
