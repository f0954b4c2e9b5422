// Tests base stores that hold only the ranges which a placement assigns to their node.
#include "storage/placement/stored_placement.h"
#include "test/lib/base_fixture.h"

namespace sixfold::storage {
namespace {

class PartialBaseTest : public BaseStoreTest {
 protected:
  void SetUp() override {
    BaseStoreTest::SetUp();
    whole_ = Open("whole");
    Commit(Lsn(100), {{kPut, "a", "1"}, {kPut, "m", "1"}, {kPut, "x", "1"}});
  }
  void Commit(Lsn lsn, std::vector<Mutation> mutations, std::vector<Lsn> snapshots = {}) {
    Log(lsn, std::move(mutations));
    MustCheckpoint(lsn, std::move(snapshots));
    ASSERT_TRUE(Checkpoint(*whole_, lsn).ok());
  }
  void GiveUp(const KeySpan& keys) {
    ASSERT_TRUE(store_->StoreHeldRanges(store_->map().held().Without(KeySet(keys))).ok());
    ASSERT_TRUE(store_->InstallMap().ok());
    for (std::optional<std::string> from = ""; from.has_value();)
      from = store_->DeleteLeftovers(*from, 1).value();
  }
  void Import(const KeySpan& keys) {
    const std::string chunk = whole_->Export().value()->ChunkOf(keys.begin, keys.end).value();
    ASSERT_TRUE(store_->ImportRange(keys, chunk).ok());
    ASSERT_TRUE(store_->InstallMap().ok());
  }

  static constexpr std::string_view kRefused = "this storage nod";
  std::unique_ptr<BaseStore> whole_;
};

TEST_F(PartialBaseTest, KeysOfOtherNodesAreRefusedAndNotStored) {
  GiveUp({"k", "p"});
  Commit(Lsn(200), {{kPut, "a", "2"}, {kPut, "n", "2"}});
  store_.reset();
  store_ = Open("a");
  EXPECT_EQ(Get(Lsn(200), "a"), "2");
  EXPECT_EQ(Get(Lsn(200), "b"), "none");
  EXPECT_EQ(Get(Lsn(200), "l"), kRefused);
  EXPECT_FALSE(store_->OpenGroup(0).value()->HasRows("k", "p").value());
  EXPECT_TRUE(IsNotHeld(store_->Export().value()->ChunkOf("a", "l").status()));
  EXPECT_TRUE(IsNotHeld(store_->RangeHash(Lsn(200)).status()));
}

TEST_F(PartialBaseTest, ReaderWithAnOldManifestNoticesChanges) {
  BaseView view(BaseReader::Open(store_->directory()).value(), registry_);
  GiveUp({"k", "p"});
  view.Renew(Lsn(100), Lsn(0));
  BaseCursor cursor(view);
  EXPECT_TRUE(IsNotHeld(cursor.SeekForward("b")));
  cursor.set_used_keys("p", "");
  ASSERT_TRUE(cursor.SeekForward("p").ok());
  EXPECT_EQ(cursor.key(), "x");
  Import({"k", "p"});
  EXPECT_TRUE(view.RequireHeld("m").ok());
  StoredVersion version;
  EXPECT_TRUE(view.Get("m", &version).value());
}

TEST_F(PartialBaseTest, ImportSparesOlderSnapshotsOfOtherKeys) {
  GiveUp({"k", "p"});
  registry_.held = {Lsn(100)};
  Commit(Lsn(200), {{kPut, "a", "2"}, {kPut, "m", "2"}}, {Lsn(100)});
  Import({"k", "p"});
  EXPECT_EQ(Get(Lsn(100), "a"), "1");
  EXPECT_EQ(Get(Lsn(100), "m"), kRefused);
  EXPECT_EQ(Get(Lsn(200), "m"), "2");
  Commit(Lsn(300), {{kDelete, "m", ""}, {kPut, "n", "3"}});
  EXPECT_EQ(store_->RangeHash(Lsn(300)).value(), whole_->RangeHash(Lsn(300)).value());
}

TEST_F(PartialBaseTest, StoredPlacementRequiresTheOwnedKeysAndDividesThem) {
  GiveUp({"p", ""});
  EXPECT_TRUE(IsNotHeld(ReadStoredPlacement(*store_, Uuid(), "a").status()));
  Placement placement{.version = 3};
  placement.nodes = {
      {{"a", 0, true}}, {{"b", 1, true}}, {{"c", 2, true}}, {{"a2", 0}}, {{"b2", 1}}};
  placement.ranges[0] = {{{"", "p"}, "a"}, {{"p", ""}, "a2"}};
  placement.ranges[1] = {{{"", "k"}, "b"}, {{"k", ""}, "b2"}};
  placement.ranges[2] = {{{"", ""}, "c"}};
  ASSERT_TRUE(store_->SetLocalRow(kPlacementKey, placement.Encode()).ok());
  store_.reset();
  store_ = Open("a");
  EXPECT_EQ(ReadStoredPlacement(*store_, Uuid(), "a").value(), placement);
  EXPECT_TRUE(IsNotHeld(ReadStoredPlacement(*store_, Uuid(), "a2").status()));
  EXPECT_EQ(ComparedRanges(placement, "b2"),
            (std::vector<KeySpan>{{"", "\1"}, {"k", "p"}, {"p", ""}}));
  const uint64_t hash = store_->RangeHash(Lsn(100), {"k", "p"}).value();
  EXPECT_EQ(hash, whole_->RangeHash(Lsn(100), {"k", "p"}).value());
  EXPECT_NE(hash, whole_->RangeHash(Lsn(100), {"k", ""}).value());
}

TEST_F(PartialBaseTest, ImageKeepsTheHeldRanges) {
  GiveUp({"k", ""});
  const auto rebuilt = Rebuild("rebuilt", *BaseImage::Of(*store_).value());
  ASSERT_TRUE(rebuilt.ok()) << rebuilt.status();
  EXPECT_EQ((*rebuilt)->map().held().keys(), KeySet({"", "k"}));
}

TEST_F(PartialBaseTest, LocalSplitsNeverReuseAnId) {
  GiveUp({"y", ""});
  const auto split = [this](std::vector<GroupChange> changes) {
    ASSERT_TRUE(store_->AddLocalGroupChanges(std::move(changes)).ok());
    while (store_->can_advance_split()) {
      ASSERT_TRUE(store_->SplitStep(1 << 20).ok());
      if (store_->has_new_map()) {
        ASSERT_TRUE(store_->InstallMap().ok());
      }
    }
  };
  split({{.group = GroupId(7), .key = "z"}, {.group = GroupId(1), .key = "p"}});
  split({{.group = GroupId(1), .key = "k"}});
  ASSERT_EQ(store_->map().size(), 3u);
  EXPECT_NE(store_->map().group(1).id, store_->map().group(2).id);
  EXPECT_EQ(Get(Lsn(100), "m"), "1");
  EXPECT_EQ(Get(Lsn(100), "y"), kRefused);
}

TEST(KeySetTest, JoinsAndSubtractsSpans) {
  KeySet keys({"m", "p"});
  keys.Add({"x", ""});
  keys.Add({"a", "c"});
  keys.Add({"c", "n"});
  EXPECT_EQ(keys.spans(), (std::vector<KeySpan>{{"a", "p"}, {"x", ""}}));
  EXPECT_EQ(keys.Complement().spans(), (std::vector<KeySpan>{{"", "a"}, {"p", "x"}}));
  EXPECT_EQ(keys.Without(KeySet({"b", "y"})).spans(),
            (std::vector<KeySpan>{{"a", "b"}, {"y", ""}}));
  EXPECT_TRUE(keys.Covers({"y", ""}));
  EXPECT_FALSE(keys.Covers({"a", "q"}));
  EXPECT_FALSE(keys.Contains("p"));
}

}  // namespace
}  // namespace sixfold::storage
