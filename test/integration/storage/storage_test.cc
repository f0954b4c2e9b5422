// Tests the volume on three real storage daemons: writes, the loss of an AZ, recovery, fencing,
// catching up and rebuilding.
#include "storage/lmdb/version_key.h"
#include "storage/quorum/messages.h"
#include "test/integration/lib/storage_cluster.h"

namespace sixfold::storage {
namespace {

/// Opens a view at the newest LSN, which is at least `lsn`. Older row versions may already be gone.
std::unique_ptr<ReadView> OpenCurrentView(VolumeReader& reader, Lsn lsn) {
  EXPECT_TRUE(reader.WaitApplied(lsn, 20'000'000));
  auto view = reader.OpenView(std::max(lsn, reader.Progress().applied));
  EXPECT_TRUE(view.ok()) << view.status();
  return view.ok() ? std::move(*view) : nullptr;
}

/// Expects the keys "k0" to "k<count-1>" to have `value` in the AZ, once it has applied `lsn`.
void ExpectRows(const StorageCluster& cluster, char az, Lsn lsn, int count,
                const std::string& value) {
  auto reader = OpenVolumeReader(cluster.OneAzOptions(az));
  ASSERT_TRUE(reader.ok()) << reader.status();
  const auto view = OpenCurrentView(**reader, lsn);
  ASSERT_NE(view, nullptr);
  for (int i = 0; i < count; ++i) {
    RowView row;
    const auto found = view->Get("k" + std::to_string(i), &row);
    ASSERT_TRUE(found.ok()) << found.status();
    ASSERT_TRUE(*found) << "k" << i << " in AZ " << az;
    ASSERT_EQ(row.value, value) << "k" << i;
  }
}

Lsn WriteRows(VolumeWriter& writer, int count, const std::string& value) {
  Lsn last;
  for (int i = 0; i < count; ++i) {
    const Committed done = PutRow(writer, 100 + i, "k" + std::to_string(i), value);
    EXPECT_EQ(done.outcome, CommitOutcome::kDurable);
    EXPECT_GT(done.lsn, last);
    last = done.lsn;
  }
  return last;
}

TEST(StorageTest, commits_are_durable_and_readable_in_every_az) {
  StorageCluster cluster;
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  EXPECT_TRUE((*writer)->writable());
  const Lsn last = WriteRows(**writer, 50, "v1");
  EXPECT_GE((*writer)->durable(), last);
  for (char az : StorageCluster::kAzs) ExpectRows(cluster, az, last, 50, "v1");
  for (char az : StorageCluster::kAzs)
    EXPECT_TRUE(WaitFor([&] { return cluster.CaughtUp(az, last); }));
}

TEST(StorageTest, a_key_that_no_copy_could_apply_is_refused) {
  StorageCluster cluster;
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  const std::string longest(kMaxUserKeyBytes, 'x');
  EXPECT_EQ(PutRow(**writer, 1, longest + "x", "v").outcome, CommitOutcome::kRefused);
  EXPECT_EQ(PutRow(**writer, 2, "", "v").outcome, CommitOutcome::kRefused);
  EXPECT_EQ(PutRow(**writer, 3, longest, "v").outcome, CommitOutcome::kDurable);
  const Lsn last = WriteRows(**writer, 3, "v1");
  for (char az : StorageCluster::kAzs) ExpectRows(cluster, az, last, 3, "v1");
}

TEST(StorageTest, an_az_dies_and_catches_up) {
  StorageCluster cluster;
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  WriteRows(**writer, 20, "v1");
  cluster.Kill('b');
  const Lsn last = WriteRows(**writer, 60, "v2");
  cluster.Start('b');
  EXPECT_TRUE(WaitFor([&] { return cluster.CaughtUp('b', last); })) << cluster.Status('b').dump(1);
  ExpectRows(cluster, 'b', last, 60, "v2");
}

TEST(StorageTest, a_hung_az_does_not_block_commits) {
  StorageCluster cluster;
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  WriteRows(**writer, 5, "v1");
  cluster.Signal('b', SIGSTOP);
  const Lsn last = WriteRows(**writer, 60, "v2");  // Each commit is durable although AZ b hangs.
  EXPECT_TRUE((*writer)->writable());
  EXPECT_TRUE(WaitFor([&] { return cluster.CaughtUp('a', last) && cluster.CaughtUp('c', last); }));
  cluster.Signal('b', SIGCONT);
  EXPECT_TRUE(WaitFor([&] { return cluster.CaughtUp('b', last); })) << cluster.Status('b').dump(1);
  ExpectRows(cluster, 'b', last, 60, "v2");
}

/// Two AZs hang. However much is committed, the log runs ahead of the VDL by no more than its
/// bound. All of it becomes durable when the AZs resume.
TEST(StorageTest, without_a_quorum_the_log_stays_within_its_bound) {
  StorageCluster cluster("segment_bytes: 16777216, checkpoint_interval_ms: 300");
  cluster.StartAll();
  VolumeOptions options = cluster.Options();
  options.quorum_loss_timeout_ms = options.commit_timeout_ms = 60'000;
  auto writer = OpenVolumeWriter(options);
  ASSERT_TRUE(writer.ok()) << writer.status();
  WriteRows(**writer, 5, "v1");
  cluster.Signal('b', SIGSTOP);
  cluster.Signal('c', SIGSTOP);
  constexpr int kCommits = 100;
  const std::string value(1 << 20, 'v');
  std::vector<std::string> keys;
  std::vector<std::future<Committed>> commits;
  for (int i = 0; i < kCommits; ++i) keys.push_back("k" + std::to_string(i));
  for (const std::string& key : keys)
    commits.push_back(CommitLater(**writer, TxnId(100), {{MutationKind::kPut, key, value}}));
  uint64_t furthest = 0;
  const auto gave_up = [&] {
    const nlohmann::json status = cluster.Status('a');
    if (status.is_null()) return false;
    const uint64_t end = status["copies"][0]["durable_lsn"];
    furthest = std::max(furthest, end - (*writer)->durable().value());
    return !(*writer)->writable();
  };
  EXPECT_TRUE(WaitFor(gave_up));
  EXPECT_GT(furthest, 0u);
  EXPECT_LE(furthest, kMaxAheadBytes);
  cluster.Signal('b', SIGCONT);
  cluster.Signal('c', SIGCONT);
  Lsn last;
  for (auto& commit : commits) {
    const Committed done = commit.get();
    ASSERT_EQ(done.outcome, CommitOutcome::kDurable);
    last = done.lsn;
  }
  auto reader = OpenVolumeReader(cluster.OneAzOptions('b'));
  ASSERT_TRUE(reader.ok()) << reader.status();
  const auto view = OpenCurrentView(**reader, last);
  ASSERT_NE(view, nullptr);
  RowView row;
  for (const std::string& key : keys) EXPECT_TRUE(*view->Get(key, &row) && row.value == value);
}

TEST(StorageTest, without_quorum_commits_wait_and_then_resume) {
  StorageCluster cluster;
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.ShortTimeoutOptions());
  ASSERT_TRUE(writer.ok()) << writer.status();
  WriteRows(**writer, 5, "v1");
  cluster.Kill('b');
  cluster.Kill('c');
  ASSERT_TRUE(WaitFor([&] { return !(*writer)->writable(); }));
  const Committed refused = PutRow(**writer, 7, "refused", "x");
  EXPECT_EQ(refused.outcome, CommitOutcome::kRefused);
  auto waits = CommitLater(**writer, TxnId(8), {{MutationKind::kPut, "waits", "x"}});
  cluster.Start('b');
  cluster.Start('c');
  EXPECT_EQ(waits.get().outcome, CommitOutcome::kDurable);
  ASSERT_TRUE(WaitFor([&] { return cluster.CaughtUp('c', (*writer)->durable()); }));
  auto reader = OpenVolumeReader(cluster.OneAzOptions('c'));
  ASSERT_TRUE(reader.ok());
  const auto view = OpenCurrentView(**reader, (*writer)->durable());
  ASSERT_NE(view, nullptr);
  RowView row;
  EXPECT_TRUE(*view->Get("waits", &row));
  EXPECT_FALSE(*view->Get("refused", &row));
}

TEST(StorageTest, a_commit_with_an_lsn_is_unknown_and_still_becomes_durable) {
  StorageCluster cluster;
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.ShortTimeoutOptions());
  ASSERT_TRUE(writer.ok()) << writer.status();
  WriteRows(**writer, 5, "v1");
  cluster.Signal('b', SIGSTOP);
  cluster.Signal('c', SIGSTOP);
  const Committed unknown = PutRow(**writer, 7, "unknown", "x");
  EXPECT_EQ(unknown.outcome, CommitOutcome::kUnknown);
  EXPECT_NE(unknown.lsn, Lsn());
  // The writer now knows that the AZs hang, so new commits get no LSN and are refused.
  EXPECT_FALSE((*writer)->writable());
  EXPECT_EQ(PutRow(**writer, 8, "refused", "x").outcome, CommitOutcome::kRefused);
  cluster.Signal('b', SIGCONT);
  cluster.Signal('c', SIGCONT);
  EXPECT_TRUE(WaitFor([&] { return (*writer)->durable() >= unknown.lsn; }));
  EXPECT_EQ(PutRow(**writer, 9, "goes on", "x").outcome, CommitOutcome::kDurable);
}

TEST(StorageTest, a_new_writer_fences_the_old_one_and_keeps_what_was_acknowledged) {
  StorageCluster cluster;
  cluster.StartAll();
  auto old_writer = OpenVolumeWriter(cluster.Options('a'));
  ASSERT_TRUE(old_writer.ok()) << old_writer.status();
  WriteRows(**old_writer, 30, "v1");
  auto new_writer = OpenVolumeWriter(cluster.Options('b'));
  ASSERT_TRUE(new_writer.ok()) << new_writer.status();
  EXPECT_GT((*new_writer)->epoch(), (*old_writer)->epoch());
  const Committed late = PutRow(**old_writer, 9, "k0", "too late");
  EXPECT_NE(late.outcome, CommitOutcome::kDurable);
  EXPECT_TRUE(WaitFor([&] { return (*old_writer)->fenced(); }));
  EXPECT_EQ(PutRow(**old_writer, 10, "k0", "too late").outcome, CommitOutcome::kRefused);
  const Lsn last = PutRow(**new_writer, 11, "new", "x").lsn;
  for (char az : StorageCluster::kAzs) ExpectRows(cluster, az, last, 30, "v1");
}

TEST(StorageTest, everything_is_killed_and_nothing_acknowledged_is_lost) {
  StorageCluster cluster;
  cluster.StartAll();
  Lsn last;
  {
    auto writer = OpenVolumeWriter(cluster.Options());
    ASSERT_TRUE(writer.ok()) << writer.status();
    last = WriteRows(**writer, 200, "v1");
    for (char az : StorageCluster::kAzs) cluster.Kill(az);
  }
  cluster.StartAll(false);
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  for (char az : StorageCluster::kAzs) ExpectRows(cluster, az, last, 200, "v1");
}

uint64_t MembersVersion(const StorageCluster& cluster, char az) {
  uint64_t version = 0;
  const nlohmann::json status = cluster.Status(az);
  if (status.is_null()) return 0;
  for (const auto& copy : status["copies"])
    version = std::max(version, copy.value("members", uint64_t{0}));
  return version;
}

TEST(StorageTest, an_empty_mount_is_rebuilt_and_only_then_counts) {
  StorageCluster cluster;
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  WriteRows(**writer, 50, "v1");
  cluster.Kill('b');
  cluster.ReplaceDisk('b', '2');
  const Lsn last = WriteRows(**writer, 50, "v2");
  cluster.Start('b');
  ASSERT_TRUE(WaitFor([&] { return cluster.CaughtUp('b', last); })) << cluster.Status('b').dump(1);
  // The joint and the final membership are two versions above the initial one.
  ASSERT_TRUE(WaitFor([&] { return MembersVersion(cluster, 'a') == 3; }));
  EXPECT_NE(cluster.Status('b')["copies"][1]["id"], 4);
  EXPECT_EQ(cluster.Status('b')["copies"][0]["id"], 3);
  // The new copy counts now, because the quorum needs it once AZ c is down.
  cluster.Kill('c');
  const Lsn more = WriteRows(**writer, 50, "v3");
  ExpectRows(cluster, 'b', more, 50, "v3");
}

TEST(StorageTest, an_az_that_lost_both_disks_is_rebuilt) {
  StorageCluster cluster;
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  WriteRows(**writer, 50, "v1");
  cluster.Kill('c');
  for (char disk : {'1', '2'}) {
    cluster.ReplaceDisk('c', disk);
  }
  ASSERT_TRUE(cluster.SharedMemoryOf('c').Remove().ok());
  const Lsn last = WriteRows(**writer, 50, "v2");
  cluster.Start('c');
  ASSERT_TRUE(WaitFor([&] { return cluster.CaughtUp('c', last); })) << cluster.Status('c').dump(1);
  ASSERT_TRUE(WaitFor([&] { return MembersVersion(cluster, 'a') == 5; }));
  ExpectRows(cluster, 'c', last, 50, "v2");
}

/// Returns settings with which a copy recycles its log quickly unless it retains it for another.
std::string ShortLogs(uint64_t retain_log_bytes) {
  return fmt::format(
      "segment_bytes: 1048576, checkpoint_interval_ms: 100, keep_log_bytes: 2097152, "
      "retain_log_bytes: "
      "{}",
      retain_log_bytes);
}

/// Returns true if `field` of every copy in the AZs a and c is at least `lsn`.
bool PeersOfBReached(const StorageCluster& cluster, const char* field, Lsn lsn) {
  for (char az : {'a', 'c'}) {
    const nlohmann::json status = cluster.Status(az);
    if (status.is_null()) return false;
    for (const auto& copy : status["copies"]) {
      if (copy.value(field, uint64_t{0}) < lsn.value()) return false;
    }
  }
  return true;
}

/// Writes until neither the logs of the AZs a and c nor the writer's buffer reach back to the
/// current LSN.
void OutrunLogs(const StorageCluster& cluster, VolumeWriter& writer) {
  const Lsn from = writer.durable();
  for (int i = 0; i < 40; ++i) PutRow(writer, 1000 + i, "filler", std::string(900'000, 'f'));
  EXPECT_TRUE(WaitFor([&] {
    PutRow(writer, 2000, "filler", std::string(900'000, 'f'));
    return PeersOfBReached(cluster, "log_start_lsn", from + 1);
  }));
}

/// The outage covers more log than the writer holds, and 20 times keep_log_bytes. With the default
/// settings that is longer than ten minutes under load. Both peers restart during it.
TEST(StorageTest, an_absent_az_catches_up_from_retained_log) {
  StorageCluster cluster(ShortLogs(256 << 20));
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  const Lsn before = WriteRows(**writer, 50, "v1");
  ASSERT_TRUE(WaitFor([&] { return cluster.CaughtUp('b', before); }));
  cluster.Kill('b');
  for (int i = 0; i < 47; ++i) PutRow(**writer, 1000 + i, "filler", std::string(900'000, 'f'));
  for (char az : {'a', 'c'}) {
    cluster.Kill(az);
    cluster.Start(az);
  }
  const Lsn last = WriteRows(**writer, 50, "v2");
  ASSERT_TRUE(WaitFor([&] { return PeersOfBReached(cluster, "base_lsn", last); }));

  cluster.Start('b');
  ASSERT_TRUE(WaitFor([&] { return cluster.CaughtUp('b', last); })) << cluster.Status('b').dump(1);
  EXPECT_EQ(cluster.Log('b').find("rebuil"), std::string::npos);
  ExpectRows(cluster, 'b', last, 50, "v2");
  // The retained log is released without any further write, 20 seconds after the last fetch.
  EXPECT_TRUE(
      WaitFor([&] { return PeersOfBReached(cluster, "log_start_lsn", last - (8 << 20)); }, 90));
  EXPECT_TRUE(WaitFor([&] { return cluster.AllCopiesEqual(); }));
}

TEST(StorageTest, a_copy_whose_peers_recycled_their_log_is_rebuilt_from_a_base) {
  StorageCluster cluster(ShortLogs(4 << 20));
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  WriteRows(**writer, 50, "v1");
  cluster.Kill('b');
  OutrunLogs(cluster, **writer);
  const Lsn last = WriteRows(**writer, 50, "v2");
  cluster.Start('b');
  ASSERT_TRUE(WaitFor([&] { return cluster.CaughtUp('b', last); })) << cluster.Status('b').dump(1);
  EXPECT_NE(cluster.Log('a').find("no longer retains log for copy 3"), std::string::npos);
  EXPECT_NE(cluster.Log('b').find("peers have recycled the log that it needs"), std::string::npos);
  ExpectRows(cluster, 'b', last, 50, "v2");
}

constexpr uint64_t kRowsAfterRebuild = 1 << 20;  // In bytes of log.

size_t BasesRebuilt(std::string_view log) {
  size_t times = 0;
  for (size_t at = log.find("base store rebuilt"); at != log.npos;
       at = log.find("base store rebuilt", at + 1))
    ++times;
  return times;
}

/// The logs of the rebuilt copies start where their images end, and rows keep arriving meanwhile.
/// The AZ's readers must see all of them.
TEST(StorageTest, an_az_rebuilt_under_load_lacks_no_row) {
  StorageCluster cluster(ShortLogs(4 << 20));
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  std::atomic<bool> stop{false};
  std::vector<std::string> acknowledged;
  std::thread client([&] {
    for (uint64_t i = 0; !stop; ++i) {
      const std::string key = "row" + std::to_string(i);
      if (PutRow(**writer, 100'000 + i, key, "x").outcome == CommitOutcome::kDurable)
        acknowledged.push_back(key);
    }
  });
  cluster.Kill('b');
  OutrunLogs(cluster, **writer);
  cluster.Start('b');
  // Write until both base stores are rebuilt, and for a while after that. The writes must then
  // stop, because an AZ may be unable to catch up with them on a disk that six copies share.
  const bool rebuilt = WaitFor([&] { return BasesRebuilt(cluster.Log('b')) >= 2; }, 60);
  const Lsn then = (*writer)->durable();
  const bool went_on = WaitFor([&] { return (*writer)->durable() > then + kRowsAfterRebuild; });
  stop = true;
  client.join();
  ASSERT_TRUE(rebuilt && went_on) << cluster.Status('b').dump(1);
  const Lsn last = (*writer)->durable();
  ASSERT_TRUE(WaitFor([&] { return cluster.CaughtUp('b', last); }, 60))
      << cluster.Status('b').dump(1);
  auto reader = OpenVolumeReader(cluster.OneAzOptions('b'));
  ASSERT_TRUE(reader.ok()) << reader.status();
  const auto view = OpenCurrentView(**reader, last);
  ASSERT_NE(view, nullptr);
  size_t missing = 0;
  for (const std::string& key : acknowledged) {
    RowView row;
    const auto found = view->Get(key, &row);
    ASSERT_TRUE(found.ok()) << found.status();
    if (!*found) ++missing;
  }
  EXPECT_EQ(missing, 0u) << "of " << acknowledged.size();
}

TEST(StorageTest, a_timed_out_large_transaction_is_reported_once_it_is_durable) {
  StorageCluster cluster;
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.ShortTimeoutOptions());
  ASSERT_TRUE(writer.ok()) << writer.status();
  const Lsn before = WriteRows(**writer, 5, "v1");
  std::vector<std::string> keys;
  for (int i = 0; i < 12'000; ++i) keys.push_back("large" + std::to_string(i));
  const std::string value(10'000, 'v');
  std::vector<Mutation> mutations;
  for (const std::string& key : keys) mutations.push_back({MutationKind::kPut, key, value});
  auto large = CommitLater(**writer, TxnId(4711), mutations);
  ASSERT_TRUE(WaitFor([&] { return (*writer)->durable() > before + (8 << 20); }));
  cluster.Signal('b', SIGSTOP);
  cluster.Signal('c', SIGSTOP);
  EXPECT_EQ(large.get().outcome, CommitOutcome::kUnknown);
  EXPECT_TRUE((*writer)->TakeDecided().empty());
  cluster.Signal('b', SIGCONT);
  cluster.Signal('c', SIGCONT);
  std::vector<DecidedCommit> decided;
  ASSERT_TRUE(WaitFor([&] {
    decided = (*writer)->TakeDecided();
    return !decided.empty();
  }));
  EXPECT_EQ(decided[0].txn, TxnId(4711));
  EXPECT_LE(decided[0].lsn, (*writer)->durable());
}

/// The base stores must not pass the start of the transaction, or its earlier parts would be lost.
TEST(StorageTest, a_daemon_killed_during_a_large_transaction_has_all_of_it) {
  StorageCluster cluster("segment_bytes: 1048576, checkpoint_interval_ms: 50");
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  const Lsn before = WriteRows(**writer, 5, "v1");
  std::vector<std::string> keys;
  for (int i = 0; i < 12'000; ++i) keys.push_back("large" + std::to_string(i));
  const std::string value(10'000, 'v');
  std::vector<Mutation> mutations;
  for (const std::string& key : keys) mutations.push_back({MutationKind::kPut, key, value});
  auto large = CommitLater(**writer, TxnId(5), mutations);
  ASSERT_TRUE(WaitFor([&] {
    const nlohmann::json status = cluster.Status('b');
    return !status.is_null() && status["applied_lsn"].get<uint64_t>() > before.value() + (8 << 20);
  }));
  // Without a write quorum the transaction stalls, with some of its parts applied.
  cluster.Signal('c', SIGSTOP);
  cluster.Signal('a', SIGSTOP);
  ASSERT_EQ(large.wait_for(std::chrono::seconds(0)), std::future_status::timeout);
  int rounds = 0;
  ASSERT_TRUE(WaitFor([&] {  // Wait until checkpoints have run.
    cluster.Checkpoint('b');
    if (++rounds < 30) return false;
    const nlohmann::json status = cluster.Status('b');
    return !status.is_null() && status["copies"][0]["base_lsn"].get<uint64_t>() >= before.value() &&
           status["copies"][1]["base_lsn"].get<uint64_t>() >= before.value();
  }));
  cluster.Kill('b');
  cluster.Start('b');
  cluster.Signal('a', SIGCONT);
  cluster.Signal('c', SIGCONT);
  const Committed done = large.get();
  ASSERT_EQ(done.outcome, CommitOutcome::kDurable);
  ASSERT_TRUE(WaitFor([&] { return cluster.CaughtUp('b', done.lsn); }))
      << cluster.Status('b').dump(1);
  auto reader = OpenVolumeReader(cluster.OneAzOptions('b'));
  const auto view = OpenCurrentView(**reader, done.lsn);
  ASSERT_NE(view, nullptr);
  for (const std::string& key : keys) {
    RowView row;
    ASSERT_TRUE(*view->Get(key, &row)) << key;
  }
}

TEST(StorageTest, large_transactions_are_applied_atomically) {
  StorageCluster cluster;
  cluster.StartAll();
  Lsn last;
  {
    auto writer = OpenVolumeWriter(cluster.Options());
    ASSERT_TRUE(writer.ok()) << writer.status();
    std::vector<std::string> keys, values;
    for (int i = 0; i < 4000; ++i) {
      keys.push_back("k" + std::to_string(i));
      values.push_back(std::string(10'000, 'a' + i % 26));
    }
    std::vector<Mutation> mutations;
    for (int i = 0; i < 4000; ++i) mutations.push_back({MutationKind::kPut, keys[i], values[i]});
    const Committed done = CommitLater(**writer, TxnId(5), mutations).get();
    ASSERT_EQ(done.outcome, CommitOutcome::kDurable);
    last = done.lsn;
    PutRow(**writer, 6, "after", "x");
  }
  for (char az : StorageCluster::kAzs) {
    auto reader = OpenVolumeReader(cluster.OneAzOptions(az));
    ASSERT_TRUE(reader.ok());
    const auto view = OpenCurrentView(**reader, last);
    ASSERT_NE(view, nullptr);
    for (int i = 0; i < 4000; ++i) {
      RowView row;
      ASSERT_TRUE(*view->Get("k" + std::to_string(i), &row))
          << "k" << i << " in " << az << " at " << view->lsn().value() << ", want " << last.value();
      ASSERT_EQ(row.value, std::string(10'000, 'a' + i % 26));
      ASSERT_EQ(row.lsn, last);  // All parts have the same LSN.
    }
  }
}

TEST(StorageTest, copies_are_equal_after_kills_under_load) {
  StorageCluster cluster("segment_bytes: 1048576, checkpoint_interval_ms: 100");
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  std::atomic<bool> stop{false};
  std::vector<std::thread> clients;
  std::atomic<uint64_t> acknowledged{0};
  for (int c = 0; c < 4; ++c) {
    clients.emplace_back([&, c] {
      for (uint64_t i = 0; !stop; ++i) {
        const std::string key = "k" + std::to_string(c) + "-" + std::to_string(i % 500);
        if (PutRow(**writer, c * 1'000'000 + i, key, std::to_string(i)).outcome ==
            CommitOutcome::kDurable)
          ++acknowledged;
      }
    });
  }
  for (char az : {'a', 'b', 'c', 'a', 'c'}) {
    const uint64_t before = acknowledged;
    cluster.Kill(az);
    // Writes continue without the AZ.
    EXPECT_TRUE(WaitFor([&] { return acknowledged > before + 50; }));
    cluster.Start(az);
    const Lsn now = (*writer)->durable();
    ASSERT_TRUE(WaitFor([&] { return cluster.CaughtUp(az, now); })) << cluster.Status(az).dump(1);
  }
  stop = true;
  for (std::thread& client : clients) client.join();
  const Lsn last = (*writer)->durable();
  std::set<std::string> hashes;
  for (char az : StorageCluster::kAzs) {
    ASSERT_TRUE(WaitFor([&] {
      cluster.Checkpoint(az);
      const auto hash = cluster.Hash(az);
      if (hash.is_null() || hash["copies"].size() != 2) return false;
      for (const auto& copy : hash["copies"]) {
        if (copy["base_lsn"].get<uint64_t>() < last.value()) return false;
      }
      for (const auto& copy : hash["copies"]) hashes.insert(copy["hash"].get<std::string>());
      return true;
    })) << cluster.Status(az).dump(1);
  }
  EXPECT_EQ(hashes.size(), 1u);
}

TEST(StorageTest, a_snapshot_beyond_the_age_limit_fails_and_is_named) {
  StorageCluster cluster("checkpoint_interval_ms: 100, snapshot_age_max_s: 2");
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  const Lsn before = WriteRows(**writer, 20, "v1");
  auto reader = OpenVolumeReader(cluster.Options());
  ASSERT_TRUE(reader.ok()) << reader.status();
  ASSERT_TRUE((*reader)->WaitApplied(before, 20'000'000));
  auto hold = (*reader)->Hold(before, ConnectionId(4711));
  ASSERT_TRUE(hold.ok()) << hold.status();
  auto view = (*reader)->OpenView(before);
  ASSERT_TRUE(view.ok()) << view.status();
  Status last;
  ASSERT_TRUE(WaitFor([&] {
    WriteRows(**writer, 20, "v2");
    for (int i = 0; i < 20 && last.ok(); ++i) {
      RowView row;
      last = (*view)->Renew(before);
      if (!last.ok()) break;
      const auto found = (*view)->Get("k" + std::to_string(i), &row);
      last = found.status();
      if (last.ok()) {
        EXPECT_EQ(*found ? row.value : "none", "v1");  // A read may fail, but is never wrong.
      }
    }
    return !last.ok();
  }));
  EXPECT_EQ(last.code(), StatusCode::kOutOfRange) << last;
  EXPECT_NE(last.message().find("snapshot too old"), std::string::npos);
  EXPECT_NE(cluster.Log('a').find("connection 4711 of process " + std::to_string(getpid())),
            std::string::npos);
}

/// Forks a process that begins to read the base store, writes a byte to `ready`, raises
/// `signal_number` unless it is 0, and then sleeps. Returns its pid.
pid_t HoldARead(const VolumeOptions& options, int signal_number, int ready) {
  const pid_t child = fork();
  if (child != 0) return child;
  auto reader = OpenVolumeReader(options);
  if (!reader.ok()) _exit(1);
  const Lsn now = (*reader)->Progress().applied;
  auto view = (*reader)->OpenView(now);
  RowView row;
  if (!view.ok() || !(*view)->Get("not in the recent layer", &row).ok()) _exit(2);
  if (write(ready, "x", 1) != 1) _exit(3);
  if (signal_number != 0) raise(signal_number);
  for (;;) pause();
}

void ExpectKilledForItsRead(StorageCluster& cluster, VolumeWriter& writer, int signal_number) {
  const Lsn last = WriteRows(writer, 5, "v1");
  ASSERT_TRUE(WaitFor([&] { return cluster.CaughtUp('a', last); }));
  int ready[2];
  ASSERT_EQ(pipe(ready), 0);
  const pid_t child = HoldARead(cluster.Options(), signal_number, ready[1]);
  char byte;
  ASSERT_EQ(read(ready[0], &byte, 1), 1);
  int status = 0;
  ASSERT_TRUE(WaitFor([&] {
    WriteRows(writer, 5, "later");  // Their checkpoint makes the child's transaction an old one.
    return waitpid(child, &status, WNOHANG) == child;
  }));
  EXPECT_TRUE(WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL) << status;
  EXPECT_NE(cluster.Log('a').find("process " + std::to_string(child) + " holds a read"),
            std::string::npos);
  close(ready[0]);
  close(ready[1]);
}

TEST(StorageTest, a_process_that_holds_a_read_too_long_is_killed_a_stopped_one_too) {
  StorageCluster cluster("read_hold_max_s: 2, checkpoint_interval_ms: 100");
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  ExpectKilledForItsRead(cluster, **writer, 0);
  ExpectKilledForItsRead(cluster, **writer, SIGSTOP);
}

TEST(StorageTest, a_wrong_mount_is_named_and_not_touched) {
  StorageCluster cluster;
  const std::string stranger = cluster.Mount('b', '1') + "/sixfold-other/copy-0";
  std::filesystem::create_directories(stranger);
  std::ofstream(stranger + "/superblock") << "x";
  cluster.Start('b', true);
  EXPECT_NE(cluster.WaitExit('b'), 0);
  EXPECT_NE(cluster.Log('b').find("another cluster"), std::string::npos) << cluster.Log('b');
  EXPECT_FALSE(std::filesystem::exists(cluster.CopyDirectory('b', 1)));
  std::filesystem::remove_all(cluster.Mount('b', '1'));
  cluster.Start('b', true);
  EXPECT_NE(cluster.WaitExit('b'), 0);
  EXPECT_NE(cluster.Log('b').find("disk1"), std::string::npos);
  EXPECT_FALSE(std::filesystem::exists(cluster.CopyDirectory('b', 1)));
}

}  // namespace
}  // namespace sixfold::storage
