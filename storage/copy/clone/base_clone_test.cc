#include "storage/copy/clone/base_clone.h"

#include <filesystem>

#include "test/lib/group_split_fixture.h"

namespace sixfold::storage {
namespace {

class BaseCloneTest : public GroupSplitTest {
 protected:
  void Advance(int changes) {
    ChangeSome(changes);
    HoldSnapshot();
    CheckpointAll();
  }
  /// Clones the base store, and lets it remove its old directories.
  void CloneTo(const std::string& name) {
    ASSERT_EQ(CloneBase(*store_, Options(name)), OkStatus());
    FinishSplit();
  }
  /// Overwrites about 8 MiB of rows.
  void WriteLargeRows() {
    const std::string value(2'000, static_cast<char>(lsn_));
    for (int i = 0; i < 4'000; ++i) Log(Lsn(++lsn_), {{kPut, fmt::format("large{:04}", i), value}});
    CheckpointAll();
  }
  void Flatten(size_t index) {
    ASSERT_EQ(store_->BeginMove(store_->map().group(index).id, kHomeMount), OkStatus());
    while (store_->moving()) ASSERT_EQ(store_->AdvanceMove(1 << 20).status(), OkStatus());
    FinishSplit();
  }
  LayerSurvey Survey() const { return SurveyLayers(*store_).value(); }
};

TEST_F(BaseCloneTest, ParentAndCloneAreIndependent) {
  Advance(10);
  LogSplit(GroupId(1), "100");
  Advance(200);
  FinishSplit();
  const auto view = NewView();
  ExpectAll(*view);
  const Lsn fork = store_->applied_lsn();
  const uint64_t hash = store_->RangeHash(fork).value();
  CloneTo("clone");
  for (int i = 0; i < 5; ++i) Advance(100);
  ExpectAll(*view);  // It was opened on the files that are frozen now.

  store_.reset();
  ASSERT_EQ(BaseStore::Wipe(root_ / "a"), OkStatus());
  store_ = Open("clone");
  EXPECT_EQ(store_->RangeHash(fork).value(), hash);
  seen_.erase(seen_.upper_bound(fork), seen_.end());
  registry_.held.erase(registry_.held.upper_bound(fork), registry_.held.end());
  rows_ = seen_.at(fork);
  LogMerge(store_->map().group(1).id);
  for (int i = 0; i < 5; ++i) Advance(100);
  FinishSplit();
  ExpectAll(*NewView());
  EXPECT_EQ(store_->Verify(), OkStatus());
}

TEST_F(BaseCloneTest, AnUnchangedGroupGetsNoNewLayer) {
  Advance(50);
  for (const char* name : {"b", "c", "d"}) CloneTo(name);
  EXPECT_EQ(Survey().usage.layers, 1u);
  EXPECT_GT(Survey().usage.shared_bytes, 0u);
}

TEST_F(BaseCloneTest, AGroupWithTooManyLayersIsFlattened) {
  for (size_t i = 1; i <= kMaxFrozenLayers + 1; ++i) {
    EXPECT_EQ(Survey().to_flatten, std::nullopt);
    Advance(50);
    CloneTo(std::to_string(i));
  }
  ASSERT_EQ(Survey().to_flatten, 0u);
  Flatten(0);
  EXPECT_EQ(Survey().usage.layers, 0u);
  EXPECT_FALSE(store_->totals().may_need_flattening);
  ExpectAll(*NewView());
}

TEST_F(BaseCloneTest, ReplacedPagesAreFreedOnceTheyAreNoLongerShared) {
  WriteLargeRows();
  CloneTo("clone");
  EXPECT_LT(Survey().usage.private_bytes, 64u << 10);
  ++lsn_;
  WriteLargeRows();
  EXPECT_EQ(Survey().to_flatten, std::nullopt);
  ASSERT_EQ(BaseStore::Wipe(root_ / "clone"), OkStatus());
  const LayerSurvey before = Survey();
  EXPECT_EQ(before.usage.shared_bytes, 0u);
  ASSERT_EQ(before.to_flatten, 0u);
  Flatten(0);
  EXPECT_LT(Survey().usage.private_bytes, before.usage.private_bytes * 2 / 3);
}

TEST_F(BaseCloneTest, AnImageHoldsThePagesOfAllLayers) {
  for (const char* name : {"b", "c"}) {
    Advance(200);
    CloneTo(name);
  }
  Advance(20);
  const auto rebuilt = Rebuild("rebuilt", *BaseImage::Of(*store_).value());
  ASSERT_EQ(rebuilt.status(), OkStatus());
  EXPECT_EQ((*rebuilt)->RangeHash(Lsn(lsn_)).value(), store_->RangeHash(Lsn(lsn_)).value());
  EXPECT_EQ(SurveyLayers(**rebuilt).value().usage.layers, 0u);
  EXPECT_GT((*rebuilt)->manifest().groups[0].unreachable_bytes, 0u);
}

TEST_F(BaseCloneTest, AMissingLayerIsDataLoss) {
  Advance(50);
  CloneTo("clone");
  const std::string group = Manifest::Load(root_ / "clone")->DirectoryOf(root_ / "clone", 0);
  for (const auto& file : std::filesystem::directory_iterator(group)) {
    if (file.path().filename().string().starts_with("layer-")) std::filesystem::remove(file);
  }
  EXPECT_TRUE(absl::IsDataLoss(BaseStore::Open(Options("clone")).status()));
  EXPECT_EQ(store_->Verify(), OkStatus());
}

TEST_F(BaseCloneTest, AFailedCloneLeavesTheParentUsable) {
  Advance(50);
  EXPECT_FALSE(CloneBase(*store_, Options("absent/clone")).ok());
  for (int i = 0; i < 3; ++i) Advance(50);
  store_.reset();
  store_ = Open("a");
  ExpectAll(*NewView());
}

}  // namespace
}  // namespace sixfold::storage
