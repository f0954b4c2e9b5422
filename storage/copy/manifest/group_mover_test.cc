#include "storage/copy/manifest/group_mover.h"

#include <gtest/gtest.h>
#include <lmdb.h>

#include <filesystem>

#include "test/lib/group_split_fixture.h"

namespace sixfold::storage {
namespace {

constexpr MountLabel kSecondMount = 7;

/// Provides a base store of four groups on one mount, and a second mount that it does not know yet.
class GroupMoverTest : public GroupSplitTest {
 protected:
  void SetUp() override {
    options_.split_keys = {"050", "100", "150"};
    Reopen();
    ChangeSome(200);
    HoldSnapshot();
    CheckpointAll();
  }
  void Reopen() {
    store_.reset();
    auto store = BaseStore::Open(options_);
    ASSERT_TRUE(store.ok()) << store.status();
    store_ = *std::move(store);
  }
  void SetMounts(bool home_accepts, bool second_accepts) {
    options_.mounts = {{.accepts_groups = home_accepts},
                       {kSecondMount, root_ / "second", second_accepts}};
    store_->SetMounts(options_.mounts);
  }
  /// Runs one step, and returns false if there was nothing to move.
  bool Move(size_t bytes) {
    const auto step = store_->AdvanceMove(bytes);
    EXPECT_TRUE(step.ok()) << step.status();
    return step.ok() && !step->idle;
  }
  void FinishMoves() {
    for (int i = 0; i < 1'000 && Move(2'000); ++i) {
      if (i % 4 != 0) continue;
      ChangeSome(5);
      CheckpointAll();
    }
    FinishSplit();
  }
  size_t GroupsOn(MountLabel mount) { return store_->totals().usage[mount].groups; }
  static ptrdiff_t EntriesIn(const std::string& directory) {
    return std::distance(std::filesystem::directory_iterator(directory), {});
  }

  BaseOptions options_ = Options("a");
};

TEST_F(GroupMoverTest, ANewMountIsFilledAndDrainedWhileReadersFollow) {
  const auto view = NewView();
  const auto unused_view = NewView();
  ExpectAll(*view);
  SetMounts(true, true);
  FinishMoves();
  EXPECT_EQ(GroupsOn(kSecondMount), 2u);
  HoldSnapshot();
  ExpectAll(*view);
  ExpectAll(*unused_view);
  SetMounts(true, false);
  FinishMoves();
  EXPECT_FALSE(store_->UsesMount(options_.mounts[1]));
  EXPECT_EQ(EntriesIn(root_ / "second"), 0);
  HoldSnapshot();
  ExpectAll(*view);
}

TEST_F(GroupMoverTest, ACrashAfterAnyStepLosesNothing) {
  SetMounts(false, true);
  for (int steps = 1; GroupsOn(kHomeMount) > 0; ++steps) {
    for (int i = 0; i < steps; ++i) Move(15'000);
    Reopen();
    ExpectAll(*NewView());
  }
  FinishSplit();
  EXPECT_FALSE(store_->UsesMount(options_.mounts[0]));
  EXPECT_EQ(EntriesIn(root_ / "second"), 4);
}

TEST_F(GroupMoverTest, ASplitOrMergeOfTheMovedGroupTakesPrecedence) {
  SetMounts(false, true);
  for (const char* key : {"075", ""}) {
    ASSERT_TRUE(store_->BeginMove(GroupId(2), kSecondMount).ok());
    Move(300);
    LogSplit(GroupId(2), key);
    CheckpointAll();
    FinishSplit();
    EXPECT_FALSE(store_->moving());
  }
  EXPECT_EQ(GroupsOn(kSecondMount), 1u);  // The split has placed its new group there.
  FinishMoves();
  EXPECT_EQ(GroupsOn(kSecondMount), 4u);
  ExpectAll(*NewView());
}

TEST_F(GroupMoverTest, AMissingMountIsNotTakenForAnEmptyOne) {
  SetMounts(true, true);
  FinishMoves();
  store_.reset();
  EXPECT_TRUE(absl::IsUnavailable(BaseStore::Open(Options("a")).status()));
  std::filesystem::rename(root_ / "second", root_ / "remounted");
  EXPECT_TRUE(absl::IsDataLoss(BaseStore::Open(options_).status()));
  options_.mounts[1].directory = root_ / "remounted";
  Reopen();
  ExpectAll(*NewView());
}

TEST_F(GroupMoverTest, AnImportIsSpreadOverTheMounts) {
  BaseOptions target = Options("b");
  target.mounts.push_back({kSecondMount, root_ / "second"});
  const auto image = *BaseImage::Of(*store_);
  const auto import = *BaseImport::Begin(target, image->lsn());
  for (std::string_view piece; !(piece = *image->NextPiece(1 << 20)).empty();)
    ASSERT_TRUE(import->Add(piece).ok());
  const auto copy = *import->Finish();
  EXPECT_EQ(copy->totals().usage[kSecondMount].groups, 2u);
  EXPECT_EQ(*copy->RangeHash(Lsn(lsn_)), *store_->RangeHash(Lsn(lsn_)));
}

TEST_F(GroupMoverTest, ASwitchTakesEffectForAllGroupsOrNone) {
  const auto view = NewView();
  ExpectAll(*view);
  const GroupBuilder copy = [](const std::string& from, const std::string& to) {
    const int code = mdb_env_copy((*LmdbEnv::Open(from, {}))->get(), to.c_str());
    return code == 0 ? OkStatus() : LmdbStatus(code, "copy");
  };
  EXPECT_TRUE(absl::IsNotFound(store_->SwitchGroups({GroupId(1), GroupId(9)}, copy)));
  const GroupBuilder nothing = [](const auto&, const auto&) { return OkStatus(); };
  EXPECT_TRUE(absl::IsDataLoss(store_->SwitchGroups({GroupId(1)}, nothing)));
  EXPECT_EQ(store_->manifest().groups[0].incarnation, 0u);
  ASSERT_TRUE(store_->SwitchGroups({GroupId(1), GroupId(3)}, copy).ok());
  FinishSplit();
  EXPECT_FALSE(HasDirectory(GroupId(1)));
  ChangeSome(100);
  HoldSnapshot();
  CheckpointAll();
  ExpectAll(*view);
}

}  // namespace
}  // namespace sixfold::storage
