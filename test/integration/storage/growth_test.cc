// Tests a volume that grows and shrinks, on three real storage daemons. Its protection groups are
// split and merged during writes and reads.
#include <sys/stat.h>

#include "test/integration/lib/storage_cluster.h"

namespace sixfold::storage {
namespace {

// These settings use the smallest group size that is allowed, and frequent checkpoints.
constexpr uint64_t kSmallGroupBytes = 1 << 20;
constexpr const char* kSmallGroups =
    "segment_bytes: 4194304, checkpoint_interval_ms: 200, group_bytes: 1048576, keep_log_bytes: "
    "8388608";
constexpr int kValueBytes = 1900;  // Two rows fill a page.
constexpr uint64_t kPageBytes = 4096;

std::string GrowthKey(uint64_t row) { return fmt::format("row/{:08}", row); }
std::string GrowthValue(uint64_t row) {
  return fmt::format("{:08}", row) + std::string(kValueBytes, 'g');
}

/// Writes the rows [from, to) in a scattered order that does not favour splits. Returns the last
/// LSN.
Lsn WriteGrowth(VolumeWriter& writer, uint64_t from, uint64_t to, uint64_t rows_per_commit = 40) {
  Lsn last;
  for (uint64_t row = from; row < to; row += rows_per_commit) {
    std::vector<std::string> bytes;
    for (uint64_t i = row; i < std::min(row + rows_per_commit, to); ++i) {
      const uint64_t scattered = from + (i - from) * 7919 % (to - from);
      bytes.push_back(GrowthKey(scattered));
      bytes.push_back(GrowthValue(scattered));
    }
    std::vector<Mutation> mutations;
    for (size_t i = 0; i < bytes.size(); i += 2)
      mutations.push_back({MutationKind::kPut, bytes[i], bytes[i + 1]});
    const Committed done = CommitLater(writer, TxnId(row + 1), mutations).get();
    EXPECT_EQ(done.outcome, CommitOutcome::kDurable);
    last = done.lsn;
  }
  return last;
}

/// Holds the lowest and highest number of groups among the copies, and whether any copy is
/// splitting or merging.
struct Groups {
  size_t least = SIZE_MAX;
  size_t most = 0;
  bool splitting = false;
};
Groups GroupsOf(const StorageCluster& cluster) {
  Groups groups;
  for (char az : StorageCluster::kAzs) {
    const nlohmann::json status = cluster.Status(az);
    if (status.is_null()) return {0, 0, true};
    for (const auto& copy : status["copies"]) {
      const size_t count = copy.value("groups", size_t{0});
      groups.least = std::min(groups.least, count);
      groups.most = std::max(groups.most, count);
      groups.splitting |= copy.value("splitting", true);
    }
  }
  return groups;
}

/// Returns true if all copies have the same number of groups, which is within the given bounds, and
/// none is splitting or merging.
bool SettledWith(const StorageCluster& cluster, size_t least, size_t most) {
  const Groups groups = GroupsOf(cluster);
  return groups.least == groups.most && !groups.splitting && groups.least >= least &&
         groups.most <= most;
}

/// Returns the disk space used by the groups of all copies. Groups that vanish meanwhile count as
/// 0.
uint64_t DiskBytesOfGroups(const StorageCluster& cluster) {
  uint64_t bytes = 0;
  for (char az : StorageCluster::kAzs) {
    for (uint32_t n : {0, 1}) {
      const std::string base = cluster.CopyDirectory(az, n) + "/base";
      for (const auto& group : std::filesystem::directory_iterator(base)) {
        struct stat info;
        const std::string data = group.path() / "data.mdb";
        if (::stat(data.c_str(), &info) == 0) bytes += 512 * info.st_blocks;
      }
    }
  }
  return bytes;
}

/// Expects exactly the first `count` rows before the key `end`. An empty `end` means no limit.
void ExpectGrowthRows(ReadView& view, uint64_t count, const std::string& end = "") {
  auto cursor = view.NewCursor("", end);
  ASSERT_TRUE(cursor->SeekForward("").ok());
  for (uint64_t row = 0; row < count; ++row) {
    ASSERT_TRUE(cursor->Valid()) << row;
    ASSERT_EQ(cursor->row().key, GrowthKey(row));
    ASSERT_EQ(cursor->row().value, GrowthValue(row));
    ASSERT_TRUE(cursor->Next().ok()) << row;
  }
  EXPECT_FALSE(cursor->Valid());
}

TEST(Growth, groups_split_while_writers_write_and_readers_read) {
  StorageCluster cluster(kSmallGroups);
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  constexpr uint64_t kFirst = 400, kAll = 6'000;
  const Lsn first = WriteGrowth(**writer, 0, kFirst);
  // Read the first rows repeatedly, at a snapshot and with mappings from before the splits.
  auto reader = OpenVolumeReader(cluster.Options('b'));
  ASSERT_TRUE(reader.ok()) << reader.status();
  ASSERT_TRUE((*reader)->WaitApplied(first, 20'000'000));
  auto hold = (*reader)->Hold(std::max(first, (*reader)->Progress().applied), ConnectionId(1));
  ASSERT_TRUE(hold.ok()) << hold.status();
  std::atomic<bool> stop = false;
  std::thread reading([&] {
    auto view = (*reader)->OpenView((*hold)->lsn());
    ASSERT_TRUE(view.ok()) << view.status();
    while (!stop && !testing::Test::HasFailure()) {
      const Status renewed = (*view)->Renew((*hold)->lsn());
      ASSERT_TRUE(renewed.ok()) << renewed;
      ExpectGrowthRows(**view, kFirst);
      (*view)->Release();
    }
  });
  const Lsn last = WriteGrowth(**writer, kFirst, kAll);
  EXPECT_TRUE(WaitFor([&] { return SettledWith(cluster, 10, 100); }))
      << cluster.Status('a').dump(1);
  stop = true;
  reading.join();
  for (char az : StorageCluster::kAzs) {
    auto other = OpenVolumeReader(cluster.OneAzOptions(az));
    ASSERT_TRUE(other.ok());
    ASSERT_TRUE((*other)->WaitApplied(last, 20'000'000));
    auto view = (*other)->OpenView((*other)->Progress().applied);
    ASSERT_TRUE(view.ok()) << view.status();
    ExpectGrowthRows(**view, kAll);
    const auto size = (*other)->Size();
    ASSERT_TRUE(size.ok()) << size.status();
    EXPECT_GE(size->groups, 10u);
    EXPECT_GT(size->bytes, kAll * kValueBytes);
  }
  EXPECT_TRUE(WaitFor([&] { return cluster.AllCopiesEqual(); }));
}

TEST(Growth, groups_split_though_a_checkpoint_is_always_due) {
  StorageCluster cluster(fmt::format("{}, checkpoint_bytes: 4096", kSmallGroups));
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  // Write a few rows at each poll, several times per tick. The total depends on the machine.
  constexpr uint64_t kRowsAtOnce = 20;
  constexpr size_t kSplitMeanwhile = 10;
  uint64_t rows = 0;
  const auto write_on = [&] {
    WriteGrowth(**writer, rows, rows + kRowsAtOnce);
    rows += kRowsAtOnce;
    return GroupsOf(cluster).least >= kSplitMeanwhile;
  };
  EXPECT_TRUE(WaitFor(write_on, 40)) << cluster.Status('a').dump(1);
}

TEST(Growth, a_copy_killed_during_splits_and_a_rebuilt_one_have_the_same_groups) {
  StorageCluster cluster(kSmallGroups);
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  constexpr uint64_t kRows = 3'000;
  Lsn last = WriteGrowth(**writer, 0, kRows);
  for (char az : StorageCluster::kAzs) {
    EXPECT_TRUE(WaitFor([&] {
      const Groups groups = GroupsOf(cluster);
      return groups.splitting || groups.least >= 5;
    }));
    cluster.Kill(az);
    cluster.Start(az);
    last = WriteGrowth(**writer, kRows, kRows + 200);
  }
  cluster.Kill('c', SIGTERM);
  cluster.ReplaceDisk('c', '2');
  cluster.Start('c');
  EXPECT_TRUE(WaitFor([&] { return SettledWith(cluster, 5, 100); })) << cluster.Status('c').dump(1);
  EXPECT_TRUE(WaitFor([&] { return cluster.CaughtUp('c', last); }));
  EXPECT_TRUE(WaitFor([&] { return cluster.AllCopiesEqual(); }));
}

/// The rows of one table are deleted, and another table is dropped. The first rows remain, and are
/// read throughout.
TEST(Growth, groups_that_emptied_are_merged_and_give_their_space_back) {
  StorageCluster cluster(kSmallGroups);
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  constexpr uint64_t kKept = 400, kAll = 6'000;
  WriteGrowth(**writer, 0, kAll);
  ASSERT_TRUE(WaitFor([&] { return SettledWith(cluster, 10, 100); }))
      << cluster.Status('a').dump(1);
  const uint64_t bytes_before = DiskBytesOfGroups(cluster);

  auto reader = OpenVolumeReader(cluster.Options('b'));
  ASSERT_TRUE(reader.ok()) << reader.status();
  std::atomic<bool> stop = false;
  std::thread reading([&] {
    auto view = (*reader)->OpenView((*reader)->Progress().applied);
    ASSERT_TRUE(view.ok()) << view.status();
    while (!stop && !testing::Test::HasFailure()) {
      const auto now = (*reader)->Hold((*reader)->Progress().applied, ConnectionId(1));
      ASSERT_TRUE(now.ok()) << now.status();
      const Status renewed = (*view)->Renew((*now)->lsn());
      ASSERT_TRUE(renewed.ok()) << renewed;
      RowView row;
      for (uint64_t i = 0; i < kKept; ++i) {
        const auto found = (*view)->Get(GrowthKey(i), &row);
        ASSERT_TRUE(found.ok()) << found.status();
        ASSERT_TRUE(*found) << i;
        ASSERT_EQ(row.value, GrowthValue(i));
      }
      (*view)->Release();
    }
  });
  // The keys with the prefixes "row/00003" to "row/00005".
  constexpr uint64_t kDroppedFrom = 3'000;
  for (uint64_t row = kKept; row < kDroppedFrom; row += 100) {
    std::vector<std::string> keys;
    for (uint64_t i = row; i < row + 100; ++i) keys.push_back(GrowthKey(i));
    std::vector<Mutation> mutations;
    for (const std::string& key : keys) mutations.push_back({MutationKind::kDelete, key, ""});
    EXPECT_EQ(CommitLater(**writer, TxnId(row), mutations).get().outcome, CommitOutcome::kDurable);
  }
  std::promise<Lsn> dropped;
  CommitRequest drop;
  drop.txn = TxnId(kAll);
  drop.dropped_prefixes = {"row/00003", "row/00004", "row/00005"};
  (*writer)->Commit(drop, [&](CommitOutcome, Lsn lsn) { dropped.set_value(lsn); });
  const Lsn last = dropped.get_future().get();
  // Any two neighbouring groups that remain hold more than a quarter of the group limit.
  constexpr uint64_t kMaxLeft = 2 * kKept * kValueBytes / (kSmallGroupBytes / 4) + 1;
  EXPECT_TRUE(WaitFor([&] { return SettledWith(cluster, 1, kMaxLeft); }, 60))
      << cluster.Status('a').dump(1);
  stop = true;
  reading.join();
  // The remaining groups punch holes for their free pages a few checkpoints later, if those exceed
  // 4 MiB. The number of remaining groups, and so their space, depends on which neighbours merged.
  constexpr uint64_t kMaxOfGroup = (4 << 20) + 2 * kSmallGroupBytes;
  const uint64_t most_left = 6 * GroupsOf(cluster).most * kMaxOfGroup;
  EXPECT_TRUE(WaitFor([&] {
    return DiskBytesOfGroups(cluster) < std::min(most_left, bytes_before);
  })) << DiskBytesOfGroups(cluster)
      << " of " << bytes_before << ", should be " << most_left;
  EXPECT_TRUE(WaitFor([&] { return cluster.AllCopiesEqual(); }));
  ASSERT_TRUE((*reader)->WaitApplied(last, 20'000'000));
  auto view = (*reader)->OpenView((*reader)->Progress().applied);
  ASSERT_TRUE(view.ok()) << view.status();
  ExpectGrowthRows(**view, kKept);
  EXPECT_TRUE(WaitFor([&] {
    const auto size = (*reader)->Size();
    return size.ok() && size->groups == GroupsOf(cluster).most &&
           size->bytes < 4 * kKept * kValueBytes;
  }));
}

/// Reads the first rows repeatedly at one snapshot, until it is destroyed. It starts with the
/// original mappings, and later uses those of groups that were split and merged.
class BackgroundReader {
 public:
  BackgroundReader(const StorageCluster& cluster, Lsn from, uint64_t rows)
      : reader_(*OpenVolumeReader(cluster.Options('b'))) {
    EXPECT_TRUE(reader_->WaitApplied(from, 20'000'000));
    thread_ = std::thread([this, from, rows] { Read(from, rows); });
  }
  ~BackgroundReader() {
    stop_ = true;
    thread_.join();
    EXPECT_GT(rounds_, 0u);
  }

 private:
  void Read(Lsn from, uint64_t rows) {
    // The reader's own AZ may be behind the one that ended the wait.
    const auto hold = reader_->Hold(std::max(from, reader_->Progress().applied), ConnectionId(1));
    ASSERT_TRUE(hold.ok()) << hold.status();
    auto view = reader_->OpenView((*hold)->lsn());
    ASSERT_TRUE(view.ok()) << view.status();
    for (; !stop_ && !testing::Test::HasFailure(); ++rounds_) {
      const Status renewed = (*view)->Renew((*hold)->lsn());
      ASSERT_TRUE(renewed.ok()) << renewed;
      ExpectGrowthRows(**view, rows, GrowthKey(rows));
      (*view)->Release();
      std::this_thread::sleep_for(std::chrono::milliseconds(20));  // Simulates think time.
    }
  }

  const std::unique_ptr<VolumeReader> reader_;
  std::atomic<bool> stop_ = false;
  uint64_t rounds_ = 0;
  std::thread thread_;
};

/// Uses groups of 1 MiB in `make test-slow`. `make soak` sets SIXFOLD_GROUP_MIB to 64.
class SlowGrowth : public testing::Test {
 protected:
  static constexpr uint64_t kGroups = 200;
  static constexpr uint64_t kRowsInOrder = 5'000;
  static constexpr uint64_t kKept = 10'000;

  static uint64_t GroupBytes() {
    const char* const wanted = std::getenv("SIXFOLD_GROUP_MIB");
    return (wanted == nullptr ? 1 : std::stoull(wanted)) << 20;
  }
  void SetUp() override {
    // Groups are half full, splits need a quarter more, and each copy has a log.
    const uint64_t needed = 6 * (kGroups * group_bytes_ / 2 * 5 / 4 + kLogBytes);
    if (std::filesystem::space("/tmp").available < needed)
      GTEST_SKIP() << "six copies need " << (needed >> 30) << " GiB, which /tmp does not have";
    cluster_ = std::make_unique<StorageCluster>(
        fmt::format("segment_bytes: 16777216, checkpoint_interval_ms: 1000, group_bytes: {}, "
                    "checkpoint_bytes: {}, recent_bytes: {}, keep_log_bytes: 33554432",
                    group_bytes_, kLogBytes / 4, kLogBytes / 2));
    cluster_->StartAll();
    writer_ = *OpenVolumeWriter(cluster_->Options());
  }
  /// Writes in key order, so that the groups left by a split stay at about half the limit.
  void WriteRows(uint64_t count) {
    for (const uint64_t end = rows_ + count; rows_ < end; rows_ += kRowsInOrder)
      last_ = WriteGrowth(*writer_, rows_, rows_ + kRowsInOrder, 400);
  }
  void WriteUntilThereAreEnough() {
    constexpr uint64_t kRowsAPage = 2;
    const uint64_t half_a_group = group_bytes_ / kPageBytes * kRowsAPage / 2;
    WriteRows(kKept);
    const BackgroundReader reading(*cluster_, last_, kKept);
    WriteRows(kGroups * half_a_group - rows_);
    while (!HasFailure()) {
      ASSERT_TRUE(WaitFor([&] { return SettledWith(*cluster_, 2, 1'000); }, timeout_s_))
          << cluster_->Status('a').dump(1);
      const size_t groups = GroupsOf(*cluster_).least;
      if (groups >= kGroups) return;
      WriteRows((kGroups - groups + 1) * half_a_group);
    }
  }
  void ExpectEqualCopies() {
    const auto checkpointed = [&](char az) {
      const nlohmann::json status = cluster_->Status(az);
      return !status.is_null() && status["copies"][1]["base_lsn"] == writer_->durable().value();
    };
    EXPECT_TRUE(WaitFor(
        [&] {
          return std::ranges::all_of(StorageCluster::kAzs, checkpointed) &&
                 cluster_->AllCopiesEqual(timeout_s_);
        },
        timeout_s_));
  }
  Lsn DropAllButKept() {
    std::vector<std::string> prefixes;  // These cover "row/00010000" and all later keys.
    for (const char* const zeros : {"row/000", "row/00", "row/0"}) {
      for (char digit = '1'; digit <= '9'; ++digit) prefixes.push_back(std::string(zeros) + digit);
    }
    CommitRequest drop;
    drop.txn = TxnId(2 * rows_);
    drop.dropped_prefixes.assign(prefixes.begin(), prefixes.end());
    std::promise<Lsn> dropped;
    writer_->Commit(drop, [&](CommitOutcome, Lsn lsn) { dropped.set_value(lsn); });
    return dropped.get_future().get();
  }

  const uint64_t group_bytes_ = GroupBytes();
  static constexpr uint64_t kLogBytes = 512 << 20;  // The most log that a copy holds.
  const int timeout_s_ = 400 + static_cast<int>(group_bytes_ >> 20) * 30;
  std::unique_ptr<StorageCluster> cluster_;
  std::unique_ptr<VolumeWriter> writer_;
  uint64_t rows_ = 0;
  Lsn last_;
};

TEST_F(SlowGrowth, a_volume_of_200_groups_is_written_read_opened_and_emptied) {
  WriteUntilThereAreEnough();
  if (HasFailure()) return;
  ExpectEqualCopies();

  // A daemon opens all groups at startup.
  const auto begun = std::chrono::steady_clock::now();
  cluster_->Kill('b');
  cluster_->Start('b');
  EXPECT_TRUE(WaitFor([&] { return !cluster_->Status('b').is_null(); }));
  const std::chrono::duration<double> opened = std::chrono::steady_clock::now() - begun;
  RecordProperty("seconds_to_open", fmt::format("{:.2f}", opened.count()));

  // One transaction changes rows in every group, and the groups are checkpointed in parallel.
  std::vector<std::string> keys;
  for (uint64_t row = kKept; row < rows_; row += rows_ / 1'000) keys.push_back(GrowthKey(row));
  std::vector<Mutation> mutations;
  for (const std::string& key : keys) mutations.push_back({MutationKind::kPut, key, "changed"});
  const Committed changed = CommitLater(*writer_, TxnId(rows_ + 1), mutations).get();
  EXPECT_EQ(changed.outcome, CommitOutcome::kDurable);
  ExpectEqualCopies();

  auto reader = *OpenVolumeReader(cluster_->Options('b'));
  ASSERT_TRUE(reader->WaitApplied(changed.lsn, 20'000'000));
  auto view = reader->OpenView(reader->Progress().applied);
  ASSERT_TRUE(view.ok()) << view.status();
  uint64_t seen = 0, new_ones = 0;
  auto cursor = (*view)->NewCursor("", "");
  for (Status at = cursor->SeekForward(""); cursor->Valid(); at = cursor->Next()) {
    ASSERT_TRUE(at.ok()) << at;
    ++seen;
    new_ones += cursor->row().value == "changed";
  }
  EXPECT_EQ(seen, rows_);
  EXPECT_EQ(new_ones, keys.size());
  const auto size = reader->Size();
  ASSERT_TRUE(size.ok()) << size.status();
  EXPECT_GE(size->groups, kGroups);
  cursor.reset();
  (*view)->Release();

  // The remaining rows are read while all others are removed.
  const uint64_t bytes_before = DiskBytesOfGroups(*cluster_);
  const BackgroundReader reading(*cluster_, DropAllButKept(), kKept);
  const uint64_t most_groups = 2 * kKept * kPageBytes / (group_bytes_ / 4) + 1;
  EXPECT_TRUE(WaitFor([&] { return SettledWith(*cluster_, 1, most_groups); }, timeout_s_))
      << cluster_->Status('a').dump(1);
  EXPECT_TRUE(WaitFor([&] { return DiskBytesOfGroups(*cluster_) < bytes_before / 4; }, timeout_s_))
      << DiskBytesOfGroups(*cluster_) << " of " << bytes_before;
}

}  // namespace
}  // namespace sixfold::storage
