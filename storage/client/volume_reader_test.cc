// Tests when a reader switches between two AZs on one host. The tests drive both AZs directly.
#include "storage/client/volume_reader.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <thread>

#include "core/base/log.h"
#include "storage/copy/base_store.h"
#include "storage/lmdb/map_guard.h"
#include "storage/log/record.h"
#include "storage/recent/recent_layer.h"

namespace sixfold::storage {
namespace {

class ManualClock final : public Clock {
 public:
  uint64_t MonotonicNanos() const override { return now_ns; }
  int64_t WallMicros() const override { return 0; }
  uint64_t now_ns = 1'000'000'000;
};

class TwoAzTest : public testing::Test {
 protected:
  struct TestAz {
    std::string directory;
    std::unique_ptr<BaseStore> base;
    std::unique_ptr<RecentLayer> recent;
  };

  void SetUp() override {
    root_ = testing::TempDir() + "azs-" + std::to_string(::getpid());
    std::filesystem::remove_all(root_);
    std::filesystem::create_directories(root_);
    Start(0);
    Start(1);
  }
  void TearDown() override {
    reader_.reset();
    for (TestAz& az : azs_) {
      az.recent.reset();
      az.base.reset();
    }
    std::filesystem::remove_all(root_);
  }
  void Start(int i) {
    TestAz& az = azs_[i];
    az.directory = root_ + "/recent-" + std::to_string(i);
    BaseOptions base;
    base.directory = root_ + "/base-" + std::to_string(i);
    base.map_bytes = size_t{1} << 30;
    az.base = *BaseStore::Open(base);
    RecentOptions recent;
    recent.directory = az.directory;
    az.recent = *RecentLayer::Open(recent);
    az.recent->ServeBase(base.directory);
  }
  std::string RecentFile(const char* name) const {
    return azs_[0].recent->env().directory() + name;
  }
  void OpenReader() {
    auto reader = MappedVolumeReader::Open({azs_[0].directory, azs_[1].directory}, clock_);
    ASSERT_TRUE(reader.ok()) << reader.status();
    reader_ = std::move(*reader);
  }
  void ReceiveHeartbeat(int i) {
    azs_[i].recent->progress().page().heartbeat_ns.store(clock_.now_ns);
  }
  void Put(int i, Lsn lsn, std::string_view value, bool changes_catalog = false) {
    std::string bytes;
    Mutation mutation{MutationKind::kPut, "k", value};
    EncodeRecord({}, std::span(&mutation, 1), {}, &bytes);
    std::string_view input = bytes;
    auto record = RecordView::Parse(&input, Lsn(0));
    ASSERT_TRUE(record.ok());
    DurableRecord durable{lsn, changes_catalog, record->mutations()};
    azs_[i].recent->progress().page().durable.store(lsn.value());
    ASSERT_TRUE(azs_[i].recent->Apply(std::span(&durable, 1), lsn).ok());
  }
  /// Moves the rows up to `lsn` from the recent layer of the first AZ to its empty base store.
  void Checkpoint(Lsn lsn) {
    RecentLayer& recent = *azs_[0].recent;
    const CheckpointFloors floors = PrepareCheckpoint(recent, lsn);
    const auto batch = CheckpointBatchFromRecent(recent, Lsn(), lsn);
    ASSERT_TRUE(batch.ok()) << batch.status();
    ASSERT_TRUE(azs_[0].base->Checkpoint(**batch, lsn, floors).ok());
    ASSERT_TRUE(recent.Trim(lsn).ok());
  }
  std::string Get(Lsn lsn) {
    auto view = reader_->OpenView(lsn);
    if (!view.ok()) return ToString(view.status());
    RowView row;
    auto found = (*view)->Get("k", &row);
    if (!found.ok()) return ToString(found.status());
    return *found ? std::string(row.value) : "none";
  }

  ManualClock clock_;
  std::string root_;
  TestAz azs_[2];
  std::unique_ptr<MappedVolumeReader> reader_;
};

TEST_F(TwoAzTest, AViewAlternatesBetweenCheckpointedAndRecentRows) {
  Put(0, Lsn(10), "1");
  Checkpoint(Lsn(10));
  Put(0, Lsn(20), "2");
  OpenReader();
  const auto view = *reader_->OpenView(Lsn(10));
  const auto cursor = view->NewCursor("", "");
  for (const Lsn lsn : {Lsn(10), Lsn(20), Lsn(10)}) {
    ASSERT_TRUE(view->Renew(lsn).ok());
    ASSERT_TRUE(cursor->SeekBackward("").ok() && cursor->Valid());
    EXPECT_EQ(cursor->row().value, lsn == Lsn(10) ? "1" : "2");
    EXPECT_EQ(Get(lsn), cursor->row().value);
  }
}

TEST_F(TwoAzTest, LeavesAnAzWithoutHeartbeatsAndReturnsHome) {
  Put(0, Lsn(10), "1");
  Put(1, Lsn(10), "1");
  ReceiveHeartbeat(0);
  ReceiveHeartbeat(1);
  OpenReader();
  EXPECT_EQ(reader_->Progress().durable, Lsn(10));
  clock_.now_ns += 300'000'000;
  ReceiveHeartbeat(1);
  Put(1, Lsn(20), "2");
  EXPECT_EQ(reader_->Progress().durable, Lsn(20));
  EXPECT_EQ(Get(Lsn(20)), "2");
  // The home AZ gets heartbeats again but is behind. Switching back would hide visible commits.
  ReceiveHeartbeat(0);
  EXPECT_EQ(reader_->Progress().durable, Lsn(20));
  Put(0, Lsn(20), "2");
  Put(0, Lsn(30), "3");
  EXPECT_EQ(reader_->Progress().durable, Lsn(30));
  EXPECT_EQ(Get(Lsn(30)), "3");
}

TEST_F(TwoAzTest, LogsSwitchesOnceAMinute) {
  log::KeepRecent(100);
  const auto logged = [] {
    return std::ranges::count_if(
        log::Recent(), [](const log::Line& line) { return line.text.contains("switching reads"); });
  };
  Put(0, Lsn(10), "1");
  Put(1, Lsn(10), "1");
  OpenReader();
  const auto before = logged();
  const auto move_and_return = [this] {
    for (const int i : {1, 0}) {
      clock_.now_ns += 300'000'000;
      ReceiveHeartbeat(i);
      EXPECT_EQ(reader_->Progress().heartbeat_ns, clock_.now_ns);
    }
  };
  for (int i = 0; i < 5; ++i) move_and_return();
  EXPECT_EQ(logged() - before, 2);  // One line for each direction.
  clock_.now_ns += 60'000'000'000;
  move_and_return();
  EXPECT_EQ(logged() - before, 4);
}

TEST_F(TwoAzTest, StaysWhenNoAzGetsHeartbeats) {
  Put(0, Lsn(10), "1");
  Put(1, Lsn(20), "1");
  ReceiveHeartbeat(0);
  ReceiveHeartbeat(1);
  OpenReader();
  clock_.now_ns += 10'000'000'000;
  EXPECT_EQ(reader_->Progress().durable, Lsn(10));
}

TEST_F(TwoAzTest, AWaitEndsWhenAnotherAzHasAppliedTheLsn) {
  Put(0, Lsn(10), "1");
  Put(1, Lsn(20), "2");
  OpenReader();
  EXPECT_TRUE(reader_->WaitApplied(Lsn(20), 1'000'000));
  EXPECT_EQ(reader_->Progress().applied, Lsn(20));
  EXPECT_EQ(Get(Lsn(20)), "2");
  EXPECT_FALSE(reader_->WaitApplied(Lsn(21), 30'000));
}

TEST_F(TwoAzTest, AnAwaitedLsnStaysAppliedIfTheReaderSwitchesDuringTheWait) {
  Put(0, Lsn(10), "1");
  Put(1, Lsn(10), "1");
  OpenReader();
  std::jthread waiter([&] { EXPECT_TRUE(reader_->WaitApplied(Lsn(20), 60'000'000)); });
  const ProgressPage& home = azs_[0].recent->progress().page();
  for (int i = 0; i < 10'000 && home.waiters.load() == 0; ++i) ::usleep(1'000);
  // A new writer reaches the other AZ first, but the home AZ applies its log first.
  ReceiveHeartbeat(1);
  EXPECT_EQ(reader_->Progress().heartbeat_ns, clock_.now_ns);
  Put(0, Lsn(20), "2", /*changes_catalog=*/true);
  waiter.join();
  const VolumeProgress progress = reader_->Progress();
  EXPECT_EQ(Get(progress.applied), "2");
  EXPECT_EQ(progress.catalog, Lsn(20));
}

TEST_F(TwoAzTest, TheCatalogLsnCoversTheAzThatAViewGoesTo) {
  Put(0, Lsn(10), "1");
  Put(1, Lsn(20), "2", /*changes_catalog=*/true);
  OpenReader();
  EXPECT_LT(reader_->Progress().catalog, Lsn(20));
  EXPECT_EQ(Get(Lsn(20)), "2");
  EXPECT_EQ(reader_->Progress().catalog, Lsn(20));

  // Privileges are checked before the view is opened.
  Put(1, Lsn(30), "3", /*changes_catalog=*/true);
  azs_[0].recent->progress().page().durable.store(30);
  EXPECT_EQ(reader_->Progress().catalog, Lsn(30));
}

TEST_F(TwoAzTest, LeavesAnAzThatGetsHeartbeatsButLags) {
  Put(0, Lsn(10), "1");
  Put(1, Lsn(20), "2");
  ReceiveHeartbeat(0);
  ReceiveHeartbeat(1);
  OpenReader();
  EXPECT_EQ(reader_->Progress().applied, Lsn(10));
  azs_[0].recent->progress().page().lag_us.store(300'000);
  EXPECT_EQ(reader_->Progress().applied, Lsn(20));
  EXPECT_EQ(reader_->Progress().lag_us, 0u);
}

/// Shared memory outlives a cluster, so files left by an earlier cluster must not be used.
TEST_F(TwoAzTest, APageWhoseDaemonIsDeadIsNotOpened) {
  Put(0, Lsn(10), "1");
  Put(1, Lsn(10), "2");
  ProgressPage& page = azs_[0].recent->progress().page();
  page.daemon_start.store(page.daemon_start.load() - 1);  // The pid belonged to another process.
  EXPECT_EQ(AzMaps::Open(azs_[0].directory).status().code(), StatusCode::kUnavailable);
  OpenReader();
  EXPECT_EQ(Get(Lsn(10)), "2");
}

TEST_F(TwoAzTest, ASnapshotIsKeptInBothAzs) {
  Put(0, Lsn(10), "1");
  Put(1, Lsn(10), "1");
  OpenReader();
  auto hold = reader_->Hold(Lsn(10), ConnectionId(1));
  ASSERT_TRUE(hold.ok());
  for (TestAz& az : azs_) {
    auto live = az.recent->snapshots().Collect();
    ASSERT_EQ(live.size(), 1u);
    EXPECT_EQ(live[0].lsn, Lsn(10));
  }
  hold->reset();
  for (TestAz& az : azs_) EXPECT_TRUE(az.recent->snapshots().Collect().empty());
}

TEST_F(TwoAzTest, AReaderFollowsItsDaemonIntoNewSharedMemory) {
  Put(0, Lsn(10), "old");
  OpenReader();
  const auto hold = reader_->Hold(Lsn(10), ConnectionId(1));
  EXPECT_EQ(Get(Lsn(10)), "old");
  azs_[0].recent.reset();
  azs_[0].base.reset();
  std::filesystem::remove_all(azs_[0].directory);
  Start(0);
  Put(0, Lsn(10), "new");
  clock_.now_ns += 1'000'000'000;
  ReceiveHeartbeat(0);
  EXPECT_EQ(reader_->Progress().applied, Lsn(10));
  EXPECT_EQ(Get(Lsn(10)), "new");
  EXPECT_EQ(azs_[0].recent->snapshots().Collect().size(), 1u);
}

TEST_F(TwoAzTest, FilesThatReplaceARemovedDirectoryAreNotOpened) {
  const auto maps = *AzMaps::Open(azs_[0].directory);
  ASSERT_TRUE(azs_[0].recent->Reset(Lsn(10), root_ + "/base-0").ok());
  maps->ReleaseStaleEnvironments();
  const std::string planted = azs_[0].directory + "-planted";
  std::filesystem::create_directory(planted);
  for (const auto& entry : std::filesystem::directory_iterator(azs_[0].directory)) {
    if (entry.is_directory()) std::filesystem::rename(entry, planted / entry.path().filename());
  }
  std::filesystem::remove_all(azs_[0].directory);
  std::filesystem::rename(planted, azs_[0].directory);
  EXPECT_EQ(maps->TakeState().status().code(), StatusCode::kUnavailable);
}

/// A checkpoint that misses a snapshot discards its row versions, and the snapshot would then read
/// older ones.
TEST_F(TwoAzTest, ARegistrationThatTheDaemonCannotSeeDoesNotCount) {
  const auto maps = *AzMaps::Open(azs_[0].directory);
  ASSERT_TRUE(maps->Register(Lsn(10), ConnectionId(1), 1).ok());
  ASSERT_TRUE(maps->Register(Lsn(20), ConnectionId(2), 1).ok());
  const auto table = *SharedMapping::Open(azs_[0].directory + "/snapshots", 4096, false);
  std::memset(static_cast<char*>(table.data()) + 64, 0, sizeof(SnapshotSlot));
  EXPECT_FALSE(maps->Holds(Lsn(10)));
  EXPECT_TRUE(maps->Holds(Lsn(20)));
  std::filesystem::remove(azs_[0].directory + "/snapshots");
  EXPECT_FALSE(maps->Holds(Lsn(20)));
}

TEST_F(TwoAzTest, AReaderThatFindsCorruptionTellsTheDaemonAndReadsElsewhere) {
  const std::string value(1'000, 'v');
  Put(0, Lsn(10), value);
  Put(1, Lsn(10), value);
  OpenReader();
  static_cast<char*>(SharedMapping::Open(RecentFile("/versions"), 4096, false)->data())[500] = 'x';
  RowView row;
  EXPECT_EQ((*reader_->OpenView(Lsn(10)))->Get("k", &row).status().code(), StatusCode::kDataLoss);
  EXPECT_EQ(azs_[0].recent->Verify().code(), StatusCode::kDataLoss);
  EXPECT_EQ(Get(Lsn(10)), value);
}

TEST_F(TwoAzTest, AReaderThatCannotFindAGroupRequestsAScrubAndReadsElsewhere) {
  Put(0, Lsn(10), "1");
  Put(1, Lsn(10), "1");
  Checkpoint(Lsn(10));
  const std::string group = azs_[0].base->Envs().front()->directory();
  azs_[0].base.reset();  // A reader in this process would otherwise share the open file.
  OpenReader();
  ASSERT_TRUE(std::filesystem::remove(group + "/data.mdb"));
  const auto view = reader_->OpenView(Lsn(10));
  ASSERT_TRUE(view.ok()) << view.status();
  RowView row;
  EXPECT_EQ((*view)->Get("k", &row).status().code(), StatusCode::kNotFound);
  EXPECT_NE(azs_[0].recent->progress().page().scrub_requested.load(), 0u);
  EXPECT_EQ(Get(Lsn(10)), "1");
}

TEST_F(TwoAzTest, OlderFirstPagesDoNotShowAnOlderRow) {
  Put(0, Lsn(10), "1");
  OpenReader();
  const SharedMapping map = *SharedMapping::Open(RecentFile("/index"), 8192, false);
  const std::string first_pages(static_cast<const char*>(map.data()), 8192);
  Put(0, Lsn(20), "2");
  std::memcpy(map.data(), first_pages.data(), first_pages.size());
  EXPECT_EQ(reader_->OpenView(Lsn(20)).status().code(), StatusCode::kDataLoss);
}

TEST_F(TwoAzTest, AReleasedViewDoesNotKeepAReplacedRecentLayerOpen) {
  Put(0, Lsn(10), "1");
  OpenReader();
  const auto view = *reader_->OpenView(Lsn(10));
  const std::weak_ptr<const ReadEnvironments> envs = (*reader_->Azs()[0]->TakeState())->envs;
  const auto cursor = view->NewCursor("", "");
  ASSERT_TRUE(cursor->SeekForward("").ok());
  view->Release();
  ASSERT_TRUE(azs_[0].recent->Trim(Lsn(10)).ok());
  reader_->Azs()[0]->ReleaseStaleEnvironments();
  EXPECT_TRUE(envs.expired());
}

TEST_F(TwoAzTest, AViewFollowsItsAzIntoANewGeneration) {
  Put(0, Lsn(10), "1");
  OpenReader();
  auto view = reader_->OpenView(Lsn(10));
  ASSERT_TRUE(view.ok());
  ASSERT_TRUE(azs_[0].recent->Reset(Lsn(0), root_ + "/base-0").ok());
  Put(0, Lsn(10), "rebuilt");
  RowView row;
  ASSERT_TRUE(*(*view)->Get("k", &row));
  EXPECT_EQ(row.value, "1");  // The view still reads the old map.
  auto cursor = (*view)->NewCursor("", "");
  ASSERT_TRUE(cursor->SeekForward("").ok());
  ASSERT_TRUE((*view)->Renew(Lsn(10)).ok());
  ASSERT_TRUE(*(*view)->Get("k", &row));
  EXPECT_EQ(row.value, "rebuilt");
  ASSERT_TRUE(cursor->SeekForward("").ok());
  EXPECT_EQ(cursor->row().value, "rebuilt");
}

/// The daemon publishes a new generation after each split of a protection group.
TEST_F(TwoAzTest, AViewIsRenewedWhileItsAzPublishesNewGenerations) {
  Put(0, Lsn(10), "1");
  OpenReader();
  const auto view = *reader_->OpenView(Lsn(10));
  const std::jthread daemon([this](const std::stop_token& stop) {
    for (; !stop.stop_requested(); std::this_thread::yield())
      azs_[0].recent->ServeBase(root_ + "/base-0");
  });
  constexpr uint64_t kGenerations = 20'000;
  for (const ProgressPage& page = azs_[0].recent->progress().page();
       page.generation.load() < kGenerations; std::this_thread::yield()) {
    const Status renewed = view->Renew(Lsn(10));
    ASSERT_TRUE(renewed.ok()) << renewed;
  }
}

TEST_F(TwoAzTest, ReadsDoNotWaitForADaemonThatDiedWhilePublishing) {
  Put(0, Lsn(10), "1");
  Put(1, Lsn(10), "2");
  OpenReader();
  ProgressPage& page = azs_[0].recent->progress().page();
  page.generation.fetch_add(1);
  page.daemon_start.store(page.daemon_start.load() - 1);
  EXPECT_EQ(reader_->OpenView(Lsn(10)).status().code(), StatusCode::kUnavailable);
  EXPECT_EQ(Get(Lsn(10)), "2");  // The next view reads from the other AZ.
}

/// The base store was rebuilt from a peer at LSN 20, so it has no older row versions.
TEST_F(TwoAzTest, ASnapshotMovesAwayFromABaseThatWasRebuiltAboveIt) {
  Put(0, Lsn(10), "1");
  Put(1, Lsn(10), "1");
  OpenReader();
  auto hold = reader_->Hold(Lsn(10), ConnectionId(1));
  auto view = reader_->OpenView(Lsn(10));
  ASSERT_TRUE(view.ok());
  Put(1, Lsn(20), "2");
  azs_[0].recent->progress().page().floor.store(20);
  ASSERT_TRUE(azs_[0].recent->Reset(Lsn(20), root_ + "/base-0").ok());
  EXPECT_GE(reader_->Progress().applied, Lsn(20));
  ASSERT_TRUE((*view)->Renew(Lsn(10)).ok());
  RowView row;
  ASSERT_TRUE(*(*view)->Get("k", &row));
  EXPECT_EQ(row.value, "1");
}

TEST_F(TwoAzTest, ABaseThatDoesNotReachTheRecentLayerIsNotRead) {
  Put(0, Lsn(10), "1");
  OpenReader();
  EXPECT_EQ(Get(Lsn(10)), "1");
  // Simulate an empty disk in place of the copy.
  ASSERT_TRUE(azs_[0].recent->Trim(Lsn(10)).ok());
  auto view = reader_->OpenView(Lsn(10));
  ASSERT_TRUE(view.ok());
  RowView row;
  EXPECT_EQ((*view)->Get("k", &row).status().code(), StatusCode::kUnavailable);
  // After Renew(), the view reads from the other AZ, which has the row.
  Put(1, Lsn(10), "1");
  EXPECT_FALSE((*view)->Get("k", &row).ok());
  ASSERT_TRUE((*view)->Renew(Lsn(10)).ok());
  ASSERT_TRUE(*(*view)->Get("k", &row));
  EXPECT_EQ(row.value, "1");
}

/// A mapped file is truncated. The current read fails, and later reads use the other AZ.
TEST_F(TwoAzTest, ATruncatedBaseStoreFileFailsOnlyTheCurrentRead) {
#if defined(__SANITIZE_THREAD__)
  GTEST_SKIP() << "ThreadSanitizer delivers signals itself and cannot be left by a jump";
#endif
  InstallMapGuard();
  Put(1, Lsn(1000), "1");
  ProgressPage& page = azs_[0].recent->progress().page();
  for (int i = 1; i <= 1000; ++i) {  // Write enough to fill many pages.
    std::string bytes;
    const std::string key = i == 1000 ? "k" : "key" + std::to_string(i);
    const std::string value(500, 'v');
    Mutation mutations[] = {{MutationKind::kPut, key, value}};
    EncodeRecord({}, mutations, {}, &bytes);
    std::string_view input = bytes;
    DurableRecord durable{Lsn(i), false, RecordView::Parse(&input, Lsn(0))->mutations()};
    ASSERT_TRUE(azs_[0].recent->Apply(std::span(&durable, 1), Lsn(i)).ok());
  }
  page.durable.store(1000);
  Checkpoint(Lsn(1000));
  OpenReader();
  auto view = reader_->OpenView(Lsn(1000));
  ASSERT_TRUE(view.ok()) << view.status();
  RowView row;
  ASSERT_TRUE(*(*view)->Get("k", &row));
  for (const auto& entry : std::filesystem::recursive_directory_iterator(root_ + "/base-0")) {
    if (entry.path().filename() == "data.mdb") std::filesystem::resize_file(entry.path(), 8192);
  }
  EXPECT_EQ((*view)->Get("k", &row).status().code(), StatusCode::kDataLoss);
  auto cursor = (*view)->NewCursor("", "");
  EXPECT_EQ(cursor->SeekForward("").code(), StatusCode::kDataLoss);
  EXPECT_TRUE((*view)->Verify().ok());  // No wrong data was returned.
  ASSERT_TRUE((*view)->Renew(Lsn(1000)).ok());
  ASSERT_TRUE(*(*view)->Get("k", &row));
  EXPECT_EQ(row.value, "1");  // The value comes from the other AZ.
}

/// When a file of the recent layer is truncated, rows that were already returned turn into zeros.
/// The statement that read them must not succeed.
TEST_F(TwoAzTest, RowsOfATruncatedRecentLayerFailVerification) {
#if defined(__SANITIZE_THREAD__)
  GTEST_SKIP() << "ThreadSanitizer delivers signals itself and cannot be left by a jump";
#endif
  InstallMapGuard();
  Put(0, Lsn(10), std::string(100'000, 'v'));
  // A reader in another process maps the file read-only. In this process, the daemon's writable map
  // must be closed first.
  const std::string directory = azs_[0].recent->env().directory();
  azs_[0].recent.reset();
  OpenReader();
  auto view = reader_->OpenView(Lsn(10));
  ASSERT_TRUE(view.ok()) << view.status();
  RowView row;
  ASSERT_TRUE(*(*view)->Get("k", &row));
  EXPECT_TRUE((*view)->Verify().ok());
  std::filesystem::resize_file(directory + "/versions", 8192);
  EXPECT_EQ(row.value[50'000], '\0');
  EXPECT_EQ((*view)->Verify().code(), StatusCode::kDataLoss);
  EXPECT_FALSE((*view)->Get("k", &row).ok());
  EXPECT_FALSE((*view)->Renew(Lsn(10)).ok());
}

}  // namespace
}  // namespace sixfold::storage
