#include "storage/copy/manifest/group_table.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "core/base/disk/replace_file.h"
#include "storage/copy/split/group_changes.h"
#include "test/lib/group_split_fixture.h"

namespace sixfold::storage {
namespace {

/// Provides a base store of ten groups, of which two stay open.
class ManyGroupsTest : public GroupSplitTest {
 protected:
  void SetUp() override {
    options_.open_groups_max = 2;
    for (int i = 20; i < 200; i += 20) options_.split_keys.push_back(fmt::format("{:03}", i));
    Reopen();
  }
  void Reopen() {
    store_.reset();
    auto store = BaseStore::Open(options_);
    ASSERT_TRUE(store.ok()) << store.status();
    store_ = *std::move(store);
  }
  void PutAndCheckpoint(const std::vector<std::string>& keys, const std::string& value) {
    for (const std::string& key : keys) {
      Log(Lsn(++lsn_), {{kPut, key, value}});
      rows_[key] = value;
    }
    CheckpointAll();
  }
  std::unique_ptr<BaseView> SmallView() {
    return std::make_unique<BaseView>(*BaseReader::Open(options_.directory, 2), registry_);
  }
  /// Keeps all files open for writing, as if the readers were in another process.
  void KeepWritable() {
    for (size_t i = 0; i < store_->map().size(); ++i) envs_.insert(*(*store_->OpenGroup(i))->Env());
  }
  Lsn WrittenOf(size_t index) const { return store_->manifest().groups[index].written; }
  std::string PathOf(const std::string& name) const { return options_.directory + "/" + name; }

  BaseOptions options_ = Options("a");
  std::set<std::shared_ptr<LmdbEnv>> envs_;
};

TEST_F(ManyGroupsTest, AGroupThatIsDeletedWhileItIsOpenIsDataLoss) {
  PutAndCheckpoint({"001"}, "first");
  std::filesystem::remove_all(PathOf("pg-1"));
  EXPECT_EQ(store_->OpenGroup(0).status().code(), StatusCode::kDataLoss);
  EXPECT_EQ(store_->RangeHash(Lsn(lsn_)).status().code(), StatusCode::kDataLoss);
}

TEST_F(ManyGroupsTest, OnlyChangedGroupsAreWritten) {
  const auto view = SmallView();
  PutAndCheckpoint({"001", "101"}, "first");
  PutAndCheckpoint({"101"}, "second");
  EXPECT_EQ(WrittenOf(0), Lsn(2));
  EXPECT_EQ(WrittenOf(1), Lsn());
  EXPECT_EQ(WrittenOf(5), Lsn(3));
  Reopen();
  EXPECT_EQ(store_->applied_lsn(), Lsn(3));
  EXPECT_TRUE(store_->Envs().empty());
  view->Renew(Lsn(3), Lsn(3));
  EXPECT_EQ(Scan(*view, true), rows_);
  view->Renew(Lsn(4), Lsn(4));
  StoredVersion version;
  EXPECT_TRUE(absl::IsUnavailable(view->Get("001", &version).status()));
}

TEST_F(ManyGroupsTest, SnapshotsSplitsAndMergesWorkWithFewOpenGroups) {
  lsn_ = 100;  // A split names its new group after its LSN, which must exceed the existing IDs.
  const auto view = SmallView();
  for (int round = 0; round < 6; ++round) {
    if (round % 2 == 0) LogSplit(GroupId(round + 1), fmt::format("{:03}", round * 20 + 10));
    if (round % 2 == 1) LogMerge(GroupId(round + 1));
    do {
      ChangeSome(4);
      CheckpointAll();
      Step(300);
    } while (store_->has_pending_splits() && !HasFailure());
    EXPECT_LE(store_->Envs().size(), 3u);
    if (round == 3) Reopen();
    KeepWritable();
    ExpectAll(*view);
  }
  EXPECT_EQ(store_->map().changes(), 6u);
}

TEST_F(ManyGroupsTest, AStaleFileOfAnUntouchedGroupIsRefused) {
  PutAndCheckpoint({"001"}, "old");
  std::filesystem::copy(PathOf("pg-1/data.mdb"), root_ / "stale");
  PutAndCheckpoint({"001"}, "new");
  PutAndCheckpoint({"101"}, "other");
  store_.reset();
  std::filesystem::rename(root_ / "stale", PathOf("pg-1/data.mdb"));
  auto view = SmallView();
  view->Renew(Lsn(lsn_), Lsn(lsn_));
  StoredVersion version;
  EXPECT_TRUE(absl::IsUnavailable(view->Get("001", &version).status()));
  view.reset();
  Reopen();
  std::string value;
  EXPECT_TRUE(absl::IsDataLoss(store_->GetNewest("001", &value).status()));
}

TEST_F(ManyGroupsTest, AnInterruptedCheckpointIsFoundAndRepeated) {
  PutAndCheckpoint({"001"}, "first");
  Reopen();
  std::filesystem::rename(PathOf("pg-6"), root_ / "away");
  Log(Lsn(++lsn_), {{kPut, "001", "second"}, {kPut, "101", "second"}});
  ASSERT_FALSE(Checkpoint(*store_, Lsn(lsn_)).ok());
  std::filesystem::rename(root_ / "away", PathOf("pg-6"));
  Reopen();
  EXPECT_EQ(store_->applied_lsn(), Lsn(1));
  EXPECT_EQ(store_->AppliedLsnOf("001"), Lsn(2));
  EXPECT_TRUE(absl::IsUnavailable(store_->Export().status()));
  MustCheckpoint(Lsn(lsn_));
  EXPECT_EQ(last_.rows_written, 1u);
  EXPECT_EQ(Get(Lsn(lsn_), "101"), "second");
}

TEST_F(ManyGroupsTest, HistoryOfAnUntouchedGroupIsTrimmed) {
  PutAndCheckpoint({"001"}, "first");
  HoldSnapshot();
  PutAndCheckpoint({"001"}, "second");
  Reopen();
  Log(Lsn(++lsn_), {{kPut, "101", "other"}});
  MustCheckpoint(Lsn(lsn_));
  EXPECT_EQ(last_.trimmed, 1u);
}

TEST_F(ManyGroupsTest, ADroppedPrefixGoesToItsGroupsAndFollowsAMerge) {
  PutAndCheckpoint({"001", "021", "101", "121"}, "value");
  HoldSnapshot();
  LogCheckpointBatch drop;
  drop.AddDropped("021", Lsn(++lsn_));
  ASSERT_TRUE(store_->Checkpoint(drop, Lsn(lsn_), {.snapshots = {Lsn(lsn_ - 1)}}).ok());
  EXPECT_EQ(WrittenOf(0), Lsn(lsn_ - 1));
  EXPECT_EQ(WrittenOf(5), Lsn(lsn_ - 1));
  LogMerge(GroupId(2));
  CheckpointAll();
  FinishSplit();
  registry_.held.clear();
  PutAndCheckpoint({"101"}, "value");
  EXPECT_EQ(Get(Lsn(lsn_), "021"), "none");
  EXPECT_EQ(Get(Lsn(lsn_), "001"), "value");
}

TEST_F(ManyGroupsTest, AnExportOpensGroupsOnDemandAndKeepsItsLsn) {
  PutAndCheckpoint({"001", "041", "081", "121", "161"}, "first");
  const std::string expected = *(*store_->Export())->ChunkOf("", "");
  const uint64_t hash = *store_->RangeHash(Lsn(lsn_));
  const auto exported = *store_->Export();
  const auto image = *BaseImage::Of(*store_);
  PutAndCheckpoint({"041", "161"}, "second");
  EXPECT_EQ(*exported->ChunkOf("", ""), expected);
  EXPECT_LE(store_->Envs().size(), 2u);
  const auto rebuilt = Rebuild("b", *image);
  ASSERT_TRUE(rebuilt.ok()) << rebuilt.status();
  EXPECT_EQ(*(*rebuilt)->RangeHash(image->lsn()), hash);
  PutAndCheckpoint({"081"}, "third");
  EXPECT_TRUE(absl::IsUnavailable(exported->ChunkOf("", "").status()));
}

TEST_F(ManyGroupsTest, ARaisedFloorCoversClosedGroups) {
  PutAndCheckpoint({"001"}, "first");
  HoldSnapshot();
  PutAndCheckpoint({"001"}, "second");
  EXPECT_EQ(Get(Lsn(1), "001"), "first");
  ASSERT_TRUE(store_->RaiseFloor().ok());
  EXPECT_EQ(store_->floor(), Lsn(2));
  EXPECT_EQ(Get(Lsn(1), "001"), "snapshot too old");
}

TEST_F(ManyGroupsTest, TheFilesOfAnOlderReleaseAreUpgraded) {
  std::vector<std::string> keys = options_.split_keys;
  keys.push_back("001");
  PutAndCheckpoint(keys, "value");
  const std::vector<GroupChange> pending = {{Lsn(5), GroupId(1), "010"}};
  ASSERT_TRUE(ReplaceFile(PathOf("groups"), store_->map().Encode()).ok());
  ASSERT_TRUE(ReplaceFile(PathOf("splits"), EncodeGroupChanges(pending)).ok());
  store_.reset();
  std::filesystem::remove(PathOf("manifest"));
  BaseOptions foreign = options_;
  foreign.volume.bytes[0] = 1;
  EXPECT_TRUE(absl::IsFailedPrecondition(BaseStore::Open(foreign).status()));
  Reopen();
  EXPECT_EQ(store_->applied_lsn(), Lsn(lsn_));
  EXPECT_EQ(store_->group_changes(), pending);
  EXPECT_EQ(Get(Lsn(lsn_), "180"), "value");
  EXPECT_FALSE(std::filesystem::exists(PathOf("groups")));
  EXPECT_TRUE(absl::IsFailedPrecondition(BaseStore::Open(foreign).status()));
}

}  // namespace
}  // namespace sixfold::storage
