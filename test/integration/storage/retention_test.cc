// Tests the log archive and the backtrack window, on three real storage daemons.
#include "core/base/clock.h"
#include "storage/client/volume_history.h"
#include "storage/copy/format/small_file.h"
#include "storage/log/archive_file.h"
#include "storage/log/window_rows.h"
#include "test/integration/lib/storage_cluster.h"

namespace sixfold::storage {
namespace {

class RetentionTest : public testing::Test {
 protected:
  void Start(const std::string& settings) {
    cluster_.emplace(
        "segment_bytes: 262144, checkpoint_interval_ms: 100, keep_log_bytes: 1048576, " + settings);
    cluster_->StartAll();
    writer_ = *OpenVolumeWriter(cluster_->Options());
  }
  /// Commits `count` rows. Each gets its own batch, which is mostly padding.
  Lsn Commit(int count) {
    for (int i = 0; i < count; ++i)
      commits_.push_back(
          PutRow(*writer_, commits_.size() + 1, "row", std::to_string(commits_.size())).lsn);
    return commits_.back();
  }
  Lsn CopyLsn(const char* field) const {
    const nlohmann::json status = cluster_->Status('a');
    return status.is_null() ? Lsn() : Lsn(status["copies"][0].value(field, uint64_t{0}));
  }
  void WaitCheckpointed(Lsn lsn) {
    ASSERT_TRUE(WaitFor([&] { return CopyLsn("base_lsn") >= lsn; }));
  }

  /// Returns the commits in the archive of AZ a, whose batches must chain from the start of the
  /// log.
  std::vector<Lsn> Archived() const {
    const std::string volume = cluster_->Status('b')["volume_id"];
    const auto files = ListArchive(archive_ + "/" + volume + "-az-a");
    std::vector<Lsn> commits;
    Lsn end = kFirstLogLsn;
    for (const ArchiveFile& file : *files) {
      EXPECT_EQ(file.from, end);
      const std::string bytes = *ReadSmallFile(file.path);
      EXPECT_LT(bytes.size(), (file.to - file.from) / 10);
      for (std::string_view rest = bytes; !rest.empty();) {
        const BatchView batch = BatchView::Parse(rest).value();
        rest.remove_prefix(batch.bytes().size());
        EXPECT_EQ(batch.header().prev_end, std::exchange(end, batch.header().end_lsn));
        EXPECT_TRUE(batch
                        .ForEachRecord([&](const RecordView& record) {
                          if (record.kind() == RecordKind::kCommit) commits.push_back(record.lsn());
                          return OkStatus();
                        })
                        .ok());
      }
    }
    return commits;
  }
  void ExpectAllSealedArchived() {
    constexpr size_t kBatchesASegment = 63;
    ASSERT_TRUE(
        WaitFor([&] { return Archived().size() + kBatchesASegment >= commits_.size(); }, 60));
    const std::vector<Lsn> archived = Archived();
    ASSERT_LE(archived.size(), commits_.size());
    EXPECT_TRUE(std::equal(archived.begin(), archived.end(), commits_.begin()));
  }

  const TemporaryDirectory directory_{"archive"};
  const std::string archive_ = directory_ / "mount";
  std::optional<StorageCluster> cluster_;
  std::unique_ptr<VolumeWriter> writer_;
  std::vector<Lsn> commits_;
};

TEST_F(RetentionTest, the_archive_has_each_commit_once_through_kills_and_epochs) {
  std::filesystem::create_directory(archive_);
  Start("archive_dir: " + archive_);
  for (int round = 0; round < 3; ++round) {
    const Lsn last = Commit(200);
    ASSERT_TRUE(WaitFor([&] { return cluster_->CaughtUp('a', last); }));
    cluster_->Kill('a');
    cluster_->Start('a');
    ASSERT_TRUE(WaitFor([&] { return cluster_->CaughtUp('a', last); }));
    writer_ = *OpenVolumeWriter(cluster_->Options());
  }
  ExpectAllSealedArchived();
}

TEST_F(RetentionTest, log_is_recycled_only_when_the_archive_is_back) {
  Start("archive_dir: " + archive_);
  WaitCheckpointed(Commit(600));
  EXPECT_EQ(CopyLsn("log_start_lsn"), kFirstLogLsn);
  EXPECT_TRUE(WaitFor([&] { return cluster_->Log('a').contains("archive " + archive_); }));
  std::filesystem::create_directory(archive_);
  ExpectAllSealedArchived();
  WaitCheckpointed(Commit(1));
  EXPECT_GT(CopyLsn("log_start_lsn"), commits_.front());
}

TEST_F(RetentionTest, a_deleted_row_is_read_as_it_was_after_a_reboot) {
  Start("direct_io: false");
  VolumeOptions options = cluster_->Options();
  options.az = StorageCluster::Az('a');
  options.indexes_commit_times = true;
  writer_ = *OpenVolumeWriter(options);
  const SystemClock clock{};
  PutRow(*writer_, 1'000'000, std::string(kWindowFloorKey), EncodeWindowStart(clock.WallMicros()));
  PutRow(*writer_, 1'000'001, "kept", "then");
  const int64_t then_us = clock.WallMicros();
  Commit(1);
  WaitCheckpointed(
      CommitLater(*writer_, TxnId(1'000'002), {{MutationKind::kDelete, "kept", ""}}).get().lsn);
  cluster_->Kill('a');
  ASSERT_TRUE(cluster_->SharedMemoryOf('a').Remove().ok());
  cluster_->Start('a');
  const Lsn now = PutRow(*writer_, 1'000'003, "kept", "again").lsn;
  ASSERT_TRUE(WaitFor([&] { return cluster_->CaughtUp('a', now); }));

  const auto reader = OpenVolumeReader(options).value();
  ASSERT_TRUE(reader->WaitApplied(now, 10'000'000));
  const Lsn then = reader->history()->LsnAt(then_us, now).value();
  const auto view = reader->history()->OpenPastView(then).value();
  RowView row;
  ASSERT_TRUE(view->Get("kept", &row).value());
  EXPECT_EQ(row.value, "then");
  EXPECT_FALSE(view->Get("row", &row).value());
}

}  // namespace
}  // namespace sixfold::storage
