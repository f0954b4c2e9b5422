// Stories of a volume that grows and shrinks over three real storage daemons: its groups split and
// merge while writers write and readers read.
#include <sys/stat.h>

#include "test/integration/lib/storage_cluster.h"

namespace sixfold::storage {
namespace {

// The least that may be configured, and drains often.
constexpr uint64_t kSmallGroupBytes = 1 << 20;
constexpr const char* kSmallGroups =
    "segment_bytes: 4194304, checkpoint_interval_ms: 200, group_bytes: 1048576, keep_log_bytes: "
    "8388608";
constexpr int kValueBytes = 1900;  // two rows fill a page
constexpr uint64_t kPageBytes = 4096;

std::string GrowthKey(uint64_t row) { return fmt::format("row/{:08}", row); }
std::string GrowthValue(uint64_t row) {
  return fmt::format("{:08}", row) + std::string(kValueBytes, 'g');
}

/// Rows [from, to), `step` at a time, in no order that splits would favour.
Lsn WriteGrowth(VolumeWriter& writer, uint64_t from, uint64_t to, uint64_t rows_a_commit = 40) {
  Lsn last;
  for (uint64_t row = from; row < to; row += rows_a_commit) {
    std::vector<std::string> bytes;
    for (uint64_t i = row; i < std::min(row + rows_a_commit, to); ++i) {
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

/// The least and the most groups a copy has, and whether some are being split or merged.
struct Groups {
  size_t least = SIZE_MAX;
  size_t most = 0;
  bool regrouping = false;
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
      groups.regrouping |= copy.value("regrouping", true);
    }
  }
  return groups;
}

/// All copies have come to rest with as many.
bool SettledWith(const StorageCluster& cluster, size_t least, size_t most) {
  const Groups groups = GroupsOf(cluster);
  return groups.least == groups.most && !groups.regrouping && groups.least >= least &&
         groups.most <= most;
}

/// What the groups of all copies take of their disks; one that is removed meanwhile takes nothing.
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

/// All before `end` ("": all).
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
  // Reads the first rows over and over, at a snapshot of then, from maps of then.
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
    auto other = OpenVolumeReader(cluster.Options(az));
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

TEST(Growth, groups_split_though_a_drain_is_always_due) {
  StorageCluster cluster(fmt::format("{}, checkpoint_bytes: 4096", kSmallGroups));
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  // A few rows at each look, several times a tick. How many come until then is a matter of speed.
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

TEST(Growth, a_copy_killed_amid_splits_and_a_rebuilt_one_have_the_same_groups) {
  StorageCluster cluster(kSmallGroups);
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  constexpr uint64_t kRows = 3'000;
  Lsn last = WriteGrowth(**writer, 0, kRows);
  for (char az : StorageCluster::kAzs) {
    EXPECT_TRUE(WaitFor([&] {
      const Groups groups = GroupsOf(cluster);
      return groups.regrouping || groups.least >= 5;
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

/// One table's rows are deleted, another one is dropped; the first rows stay and are read all
/// along.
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
  constexpr uint64_t kDroppedFrom = 3'000;  // "row/00003…" to "row/00005…"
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
  // Of what the first rows take two neighbours have more than a quarter of a group's limit.
  constexpr uint64_t kMaxLeft = 2 * kKept * kValueBytes / (kSmallGroupBytes / 4) + 1;
  EXPECT_TRUE(WaitFor([&] { return SettledWith(cluster, 1, kMaxLeft); }, 60))
      << cluster.Status('a').dump(1);
  stop = true;
  reading.join();
  // The groups that are left punch holes for their free pages some drains later, where those come
  // to more than 4 MiB. How many groups are left, and with it how much, depends on which neighbours
  // met.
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

/// Reads the first rows over and over until it is destroyed, as of when it began: from maps of then
/// at first, from those of groups that were split and merged later on.
class ReadingAlong {
 public:
  ReadingAlong(const StorageCluster& cluster, Lsn from, uint64_t rows)
      : reader_(*OpenVolumeReader(cluster.Options('b'))) {
    EXPECT_TRUE(reader_->WaitApplied(from, 20'000'000));
    thread_ = std::thread([this, from, rows] { Read(from, rows); });
  }
  ~ReadingAlong() {
    stop_ = true;
    thread_.join();
    EXPECT_GT(rounds_, 0u);
  }

 private:
  void Read(Lsn from, uint64_t rows) {
    // Its own AZ may be behind the one that ended the wait.
    const auto hold = reader_->Hold(std::max(from, reader_->Progress().applied), ConnectionId(1));
    ASSERT_TRUE(hold.ok()) << hold.status();
    auto view = reader_->OpenView((*hold)->lsn());
    ASSERT_TRUE(view.ok()) << view.status();
    for (; !stop_ && !testing::Test::HasFailure(); ++rounds_) {
      const Status renewed = (*view)->Renew((*hold)->lsn());
      ASSERT_TRUE(renewed.ok()) << renewed;
      ExpectGrowthRows(**view, rows, GrowthKey(rows));
      (*view)->Release();
      std::this_thread::sleep_for(std::chrono::milliseconds(20));  // a client thinks, too
    }
  }

  const std::unique_ptr<VolumeReader> reader_;
  std::atomic<bool> stop_ = false;
  uint64_t rounds_ = 0;
  std::thread thread_;
};

/// With groups of a MiB in `make test-slow`, of SIXFOLD_GROUP_MIB (64) in `make soak`.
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
    // Half of what the groups may have, a quarter more while some are split, and the logs.
    const uint64_t needed = 6 * (kGroups * group_bytes_ / 2 * 5 / 4 + kLogBytes);
    if (std::filesystem::space("/tmp").available < needed)
      GTEST_SKIP() << "six copies need " << (needed >> 30) << " GiB, which /tmp has not";
    cluster_ = std::make_unique<StorageCluster>(
        fmt::format("segment_bytes: 16777216, checkpoint_interval_ms: 1000, group_bytes: {}, "
                    "checkpoint_bytes: {}, recent_bytes: {}, keep_log_bytes: 33554432",
                    group_bytes_, kLogBytes / 4, kLogBytes / 2));
    cluster_->StartAll();
    writer_ = *OpenVolumeWriter(cluster_->Options());
  }
  /// In order, so that what a cut leaves, hardly more than half a group, stays as it is.
  void WriteRows(uint64_t count) {
    for (const uint64_t end = rows_ + count; rows_ < end; rows_ += kRowsInOrder)
      last_ = WriteGrowth(*writer_, rows_, rows_ + kRowsInOrder, 400);
  }
  void WriteUntilThereAreEnough() {
    constexpr uint64_t kRowsAPage = 2;
    const uint64_t half_a_group = group_bytes_ / kPageBytes * kRowsAPage / 2;
    WriteRows(kKept);
    const ReadingAlong reading(*cluster_, last_, kKept);
    WriteRows(kGroups * half_a_group - rows_);
    while (!HasFailure()) {
      ASSERT_TRUE(WaitFor([&] { return SettledWith(*cluster_, 2, 1'000); }, patience_s_))
          << cluster_->Status('a').dump(1);
      const size_t groups = GroupsOf(*cluster_).least;
      if (groups >= kGroups) return;
      WriteRows((kGroups - groups + 1) * half_a_group);
    }
  }
  void ExpectEqualCopies() {
    const auto drained = [&](char az) {
      const nlohmann::json status = cluster_->Status(az);
      return !status.is_null() && status["copies"][1]["base_lsn"] == writer_->durable().value();
    };
    EXPECT_TRUE(WaitFor(
        [&] {
          return std::ranges::all_of(StorageCluster::kAzs, drained) &&
                 cluster_->AllCopiesEqual(patience_s_);
        },
        patience_s_));
  }
  Lsn DropAllButKept() {
    std::vector<std::string> prefixes;  // of "row/00010000" and all that follow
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
  static constexpr uint64_t kLogBytes = 512 << 20;  // of a copy, at most
  const int patience_s_ = 400 + static_cast<int>(group_bytes_ >> 20) * 30;
  std::unique_ptr<StorageCluster> cluster_;
  std::unique_ptr<VolumeWriter> writer_;
  uint64_t rows_ = 0;
  Lsn last_;
};

TEST_F(SlowGrowth, a_volume_of_200_groups_is_written_read_opened_and_emptied) {
  WriteUntilThereAreEnough();
  if (HasFailure()) return;
  ExpectEqualCopies();

  // A daemon opens all of them at its start.
  const auto begun = std::chrono::steady_clock::now();
  cluster_->Kill('b');
  cluster_->Start('b');
  EXPECT_TRUE(WaitFor([&] { return !cluster_->Status('b').is_null(); }));
  const std::chrono::duration<double> opened = std::chrono::steady_clock::now() - begun;
  RecordProperty("seconds_to_open", fmt::format("{:.2f}", opened.count()));

  // Some rows of each group are changed in one transaction, and drained side by side.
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

  // What is left of them is read while all others go.
  const uint64_t bytes_before = DiskBytesOfGroups(*cluster_);
  const ReadingAlong reading(*cluster_, DropAllButKept(), kKept);
  const uint64_t most_groups = 2 * kKept * kPageBytes / (group_bytes_ / 4) + 1;
  EXPECT_TRUE(WaitFor([&] { return SettledWith(*cluster_, 1, most_groups); }, patience_s_))
      << cluster_->Status('a').dump(1);
  EXPECT_TRUE(WaitFor([&] { return DiskBytesOfGroups(*cluster_) < bytes_before / 4; }, patience_s_))
      << DiskBytesOfGroups(*cluster_) << " of " << bytes_before;
}

}  // namespace
}  // namespace sixfold::storage
