#include "storage/copy/split/group_split.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <map>
#include <optional>

#include "core/base/random.h"
#include "storage/copy/group/free_pages.h"
#include "storage/copy/group/group_checkpoint.h"
#include "storage/copy/split/split_keys.h"
#include "test/lib/group_split_fixture.h"

namespace sixfold::storage {
namespace {

TEST_F(GroupSplitTest, SnapshotsStayReadableDuringSplits) {
  for (int i = 0; i < 20; ++i) {
    ChangeSome(30);
    CheckpointAll();
  }
  HoldSnapshot();
  CheckpointAll();
  const auto old_view = NewView();  // This view uses the map with one group.
  ExpectAll(*old_view);
  const std::vector<std::string> cuts = {"100", std::string(245, 'k') + "050",
                                         std::string(490, 'k'), "050", "150"};
  for (const std::string& cut : cuts) {
    LogSplit(store_->map().group(store_->map().IndexOf(cut)).id, cut);
    ChangeSome(20);
    CheckpointAll();
    ASSERT_TRUE(store_->has_pending_splits());
    for (int i = 0; i < 10'000 && store_->has_pending_splits(); ++i) {
      Step(400);
      if (i % 5 != 0) continue;
      ChangeSome(10);
      CheckpointAll();
      if (i % 50 == 0) ExpectAll(*NewView());
    }
    ASSERT_FALSE(store_->has_pending_splits());
    ExpectAll(*old_view);
    ChangeSome(20);
    HoldSnapshot();
    CheckpointAll();
    ExpectAll(*old_view);
    ExpectAll(*NewView());
  }
  EXPECT_EQ(store_->map().size(), cuts.size() + 1);
  // The rows equal those of a base store that was never split.
  const auto never_split = Open("whole");
  ASSERT_TRUE(never_split->ReplaceRows("", "", *(*store_->Export())->ChunkOf("", "")).ok());
  LogCheckpointBatch nothing;
  ASSERT_TRUE(never_split->Checkpoint(nothing, Lsn(lsn_), {}).ok());
  EXPECT_EQ(never_split->map().size(), 1u);
  EXPECT_EQ(*never_split->RangeHash(Lsn(lsn_)), *store_->RangeHash(Lsn(lsn_)));
}

TEST_F(GroupSplitTest, ASplitRestartsAfterACrash) {
  for (int i = 0; i < 5; ++i) ChangeSome(100);
  HoldSnapshot();
  LogSplit(GroupId(1), "100");
  CheckpointAll();
  for (int i = 0; i < 3; ++i) EXPECT_FALSE(Step(200));
  store_.reset();
  store_ = Open("a");
  ASSERT_TRUE(store_->has_pending_splits());
  ChangeSome(50);
  CheckpointAll();
  FinishSplit();
  store_.reset();
  store_ = Open("a");
  EXPECT_FALSE(store_->has_pending_splits());
  EXPECT_EQ(store_->map().size(), 2u);
  ExpectAll(*NewView());
}

TEST_F(GroupSplitTest, ACrashBeforeInstallingTheMapIsHarmless) {
  ChangeSome(200);
  HoldSnapshot();
  LogSplit(GroupId(1), "100");
  CheckpointAll();
  while (!store_->has_new_map()) ASSERT_TRUE(store_->SplitStep(500).ok());
  store_.reset();
  store_ = Open("a");
  EXPECT_EQ(store_->map().size(), 2u);
  EXPECT_TRUE(store_->group_changes().empty());
  ExpectAll(*NewView());
  FinishSplit();  // The moved rows still have to be removed from the source group.
  ExpectAll(*NewView());
}

TEST_F(GroupSplitTest, ASplitKeyOutsideItsGroupHasNoEffect) {
  ChangeSome(100);
  HoldSnapshot();
  LogSplit(GroupId(1), "100");
  LogSplit(GroupId(1), "150");  // By then this key belongs to the new group.
  LogSplit(GroupId(9), "050");  // This group does not exist.
  CheckpointAll();
  FinishSplit();
  EXPECT_EQ(store_->map().size(), 2u);
  ExpectAll(*NewView());
}

TEST_F(GroupSplitTest, MovedRowsAreRemovedFromTheSourceGroup) {
  for (int i = 0; i < 300; ++i) {
    Log(Lsn(++lsn_), {{MutationKind::kPut, fmt::format("key-{:03}", i), "value"}});
  }
  LogSplit(GroupId(1), "key-100");
  CheckpointAll();
  FinishSplit();
  auto env = *LmdbEnv::Open(GroupDirectory(store_->directory(), GroupId(1)), {});
  auto txn = *LmdbReadTxn::Begin(env);
  const GroupTables tables = *GroupTables::Open(*env);
  int rows = 0;
  const Status visited =
      VisitRows(txn->get(), tables, "", "",
                [&](std::string_view, std::string_view, Lsn) -> StatusOr<bool> { return ++rows; });
  ASSERT_TRUE(visited.ok()) << visited;
  EXPECT_EQ(rows, 100);
}

TEST_F(GroupSplitTest, ARebuiltBaseStoreKeepsItsGroupsAndPendingSplits) {
  for (int i = 0; i < 5; ++i) ChangeSome(100);
  LogSplit(GroupId(1), "100");
  CheckpointAll();
  FinishSplit();
  LogSplit(GroupId(1), "050");
  CheckpointAll();
  HoldSnapshot();
  auto image = *BaseImage::Of(*store_);
  auto rebuilt = Rebuild("b", *image);
  ASSERT_TRUE(rebuilt.ok()) << rebuilt.status();
  const uint64_t hash = *store_->RangeHash(Lsn(lsn_));
  image.reset();
  store_ = std::move(*rebuilt);
  EXPECT_EQ(store_->map().size(), 2u);
  ASSERT_TRUE(store_->has_pending_splits());
  FinishSplit();
  EXPECT_EQ(store_->map().size(), 3u);
  EXPECT_EQ(*store_->RangeHash(Lsn(lsn_)), hash);
}

TEST_F(GroupSplitTest, SnapshotsStayReadableDuringMerges) {
  const std::vector<std::string> cuts = {"050", "100", "150", std::string(245, 'k') + "050",
                                         std::string(490, 'k')};
  for (const std::string& cut : cuts) {
    ChangeSome(50);
    LogSplit(store_->map().group(store_->map().size() - 1).id, cut);
    CheckpointAll();
    FinishSplit();
  }
  HoldSnapshot();
  const auto old_view = NewView();  // This view has opened six groups.
  ExpectAll(*old_view);
  const auto unused_view = NewView();  // This view has opened none of them.
  while (store_->map().size() > 1) {
    const size_t index = 1 + random_.Uniform(store_->map().size() - 1);
    const GroupId merged = store_->map().group(index).id;
    LogMerge(merged);
    ChangeSome(20);
    CheckpointAll();
    for (int i = 0; i < 10'000 && store_->has_pending_splits(); ++i) {
      Step(400);
      if (i % 5 != 0) continue;
      ChangeSome(10);
      CheckpointAll();
      if (i % 20 == 0) ExpectAll(*NewView());
    }
    ASSERT_FALSE(store_->has_pending_splits());
    EXPECT_FALSE(store_->map().Has(merged));
    EXPECT_FALSE(HasDirectory(merged));
    ExpectAll(*old_view);
    ExpectAll(*NewView());
  }
  ExpectAll(*unused_view);
  const uint64_t hash = *store_->RangeHash(Lsn(lsn_));
  store_.reset();
  store_ = Open("a");
  EXPECT_EQ(store_->map().size(), 1u);
  EXPECT_EQ(*store_->RangeHash(Lsn(lsn_)), hash);
}

/// A view's transaction on a merged group stays valid until the view is renewed.
TEST_F(GroupSplitTest, AViewSurvivesAMergeDuringItsReads) {
  for (int i = 0; i < 200; ++i)
    Log(Lsn(++lsn_), {{MutationKind::kPut, fmt::format("{:03}", i), fmt::format("value {}", i)}});
  LogSplit(GroupId(1), "100");
  CheckpointAll();
  FinishSplit();
  const auto view = NewView();
  view->Renew(store_->applied_lsn(), store_->applied_lsn());
  BaseCursor behind(*view);
  ASSERT_TRUE(behind.SeekForward("150").ok());
  registry_.held.insert(Lsn(lsn_));
  LogMerge(store_->map().group(1).id);
  CheckpointAll();
  FinishSplit();
  Log(Lsn(++lsn_), {{MutationKind::kPut, "001", "new"}, {MutationKind::kPut, "151", "new"}});
  CheckpointAll();
  StoredVersion version;
  ASSERT_TRUE(*view->Get("001", &version));  // This group reports that the map has changed.
  EXPECT_EQ(version.value, "value 1");
  EXPECT_EQ(behind.key(), "150");
  EXPECT_EQ(behind.version().value, "value 150");
  ASSERT_TRUE(behind.Next().ok());
  EXPECT_EQ(behind.version().value, "value 151");
  view->Renew(Lsn(lsn_), Lsn(lsn_));
  ASSERT_TRUE(behind.SeekForward("151").ok());
  EXPECT_EQ(behind.version().value, "new");
}

TEST_F(GroupSplitTest, AMergeRestartsAfterACrashOrAbort) {
  for (int i = 0; i < 5; ++i) ChangeSome(100);
  HoldSnapshot();
  LogSplit(GroupId(1), "100");
  CheckpointAll();
  FinishSplit();
  const GroupId merged = store_->map().group(1).id;
  LogMerge(merged);
  CheckpointAll();
  for (int i = 0; i < 3; ++i) EXPECT_FALSE(Step(200));
  store_.reset();
  store_ = Open("a");
  ASSERT_TRUE(store_->has_pending_splits());
  ExpectAll(*NewView());
  ChangeSome(50);
  CheckpointAll();
  for (int i = 0; i < 3; ++i) EXPECT_FALSE(Step(200));
  // A repair aborts the merge, because the rows copied so far may be wrong.
  const std::string chunk = *(*store_->Export())->ChunkOf("120", "140");
  ASSERT_TRUE(store_->ReplaceRows("120", "140", chunk).ok());
  const uint64_t hash = *store_->RangeHash(Lsn(lsn_));
  ASSERT_TRUE(HasDirectory(merged));
  FinishSplit();
  EXPECT_EQ(store_->map().size(), 1u);
  EXPECT_FALSE(HasDirectory(merged));
  EXPECT_EQ(*store_->RangeHash(Lsn(lsn_)), hash);
}

/// The split must not be repeated after a restart, although it and the merge were pending together.
TEST_F(GroupSplitTest, AMergedGroupIsNotCreatedAgain) {
  ChangeSome(200);
  HoldSnapshot();
  LogSplit(GroupId(1), "100");
  const GroupId made(lsn_);
  LogMerge(made);
  CheckpointAll();
  while (!Step(500)) {
  }
  EXPECT_EQ(store_->map().size(), 2u);
  while (!store_->has_new_map()) ASSERT_TRUE(store_->SplitStep(500).ok());
  store_.reset();  // The new map is on disk but has not been installed.
  store_ = Open("a");
  EXPECT_EQ(store_->map().size(), 1u);
  EXPECT_TRUE(store_->group_changes().empty());
  FinishSplit();
  EXPECT_EQ(store_->map().size(), 1u);
  EXPECT_FALSE(HasDirectory(made));
  ExpectAll(*NewView());
}

TEST_F(GroupSplitTest, TheFirstGroupIsNotMerged) {
  ChangeSome(100);
  HoldSnapshot();
  LogMerge(GroupId(1));
  LogMerge(GroupId(7));  // This group does not exist.
  CheckpointAll();
  FinishSplit();
  EXPECT_EQ(store_->map().size(), 1u);
  ExpectAll(*NewView());
}

/// A new group forgets a dropped prefix as soon as it has removed the rows copied so far.
TEST_F(GroupSplitTest, RowsOfADroppedTableAreNotCopied) {
  std::vector<Mutation> rows;
  std::vector<std::string> keys;
  for (size_t i = 0; i < GroupCheckpoint::kDeadRows * 5 / 4; ++i)
    keys.push_back(fmt::format("dropped/{:06}", i));
  for (const std::string& key : keys) rows.push_back({MutationKind::kPut, key, "value"});
  rows.push_back({MutationKind::kPut, "kept", "value"});
  Log(Lsn(++lsn_), rows);
  LogSplit(GroupId(1), "dropped/");
  CheckpointAll();
  EXPECT_FALSE(Step(100'000));
  LogCheckpointBatch drop;
  drop.AddDropped("dropped/", Lsn(++lsn_));
  ASSERT_TRUE(store_->Checkpoint(drop, Lsn(lsn_), {}).ok());
  EXPECT_TRUE(store_->HasUntrimmed({}));
  FinishSplit();
  ASSERT_EQ(store_->map().size(), 2u);
  const auto view = NewView();
  view->Renew(Lsn(lsn_), Lsn(lsn_));
  EXPECT_EQ(Scan(*view, true).size(), 1u);
}

/// Covers both the pages of a dropped table and those of deleted rows.
TEST_F(GroupSplitTest, FreedPagesAreReleasedAndReused) {
  constexpr size_t kPreallocatedBytes = 4 << 20;
  const auto fill = [&](const std::string& table) {
    for (int i = 0; i < 4'000; ++i) {
      const std::string key = fmt::format("{}/{:04}", table, i);
      Log(Lsn(++lsn_), {{MutationKind::kPut, key, std::string(2'000, 'v')}});
    }
    CheckpointAll();
    ReclaimSpace();
  };
  const auto allocated = [&] { return *AllocatedBytes(**(*store_->OpenGroup(0))->Env()); };
  fill("kept");
  const size_t one_table = allocated();
  fill("dropped");
  EXPECT_GT(allocated(), one_table * 3 / 2);
  const size_t file_bytes = (*(*store_->OpenGroup(0))->Env())->used_bytes();
  LogCheckpointBatch drop;
  drop.AddDropped("dropped/", Lsn(++lsn_));
  ASSERT_TRUE(store_->Checkpoint(drop, Lsn(lsn_), {}).ok());
  ASSERT_TRUE(store_->has_reclaimable_space());
  ReclaimSpace();
  EXPECT_LT(allocated(), one_table + kPreallocatedBytes);
  fill("other");
  EXPECT_LT((*(*store_->OpenGroup(0))->Env())->used_bytes(), file_bytes * 5 / 4);
  for (int i = 0; i < 4'000; ++i)
    Log(Lsn(++lsn_), {{MutationKind::kDelete, fmt::format("other/{:04}", i), ""}});
  {
    const auto reader = (*store_->OpenGroup(0))->BeginRead();
    ASSERT_TRUE(reader.ok());
    CheckpointAll();
    for (int i = 0; i < 5; ++i) EXPECT_FALSE(Step(1000));
    EXPECT_TRUE(store_->has_reclaimable_space());  // The reader still sees the deleted rows.
  }
  ReclaimSpace();
  EXPECT_LT(allocated(), one_table + kPreallocatedBytes);
  const auto view = NewView();
  view->Renew(Lsn(lsn_), Lsn(lsn_));
  EXPECT_EQ(Scan(*view, true).size(), 4'000u);
  EXPECT_TRUE(store_->Verify().ok());
}

/// Pages that are freed after the space first became worth releasing are released too.
TEST_F(GroupSplitTest, PagesFreedByManyCheckpointsAreAllReleased) {
  constexpr int kRows = 8'000, kCheckpoints = 8;
  const auto key = [](int i) { return fmt::format("gone/{:04}", i); };
  for (int i = 0; i < kRows; ++i)
    Log(Lsn(++lsn_), {{MutationKind::kPut, key(i), std::string(2'000, 'v')}});
  CheckpointAll();
  for (int checkpoint = 0; checkpoint < kCheckpoints; ++checkpoint) {
    for (int i = checkpoint; i < kRows; i += kCheckpoints)
      Log(Lsn(++lsn_), {{MutationKind::kDelete, key(i), ""}});
    CheckpointAll();
  }
  ASSERT_TRUE(store_->has_reclaimable_space());
  ReclaimSpace();
  constexpr size_t kPreallocatedBytes = 6 << 20;
  EXPECT_LT(*AllocatedBytes(**(*store_->OpenGroup(0))->Env()), kPreallocatedBytes);
  store_.reset();
  store_ = Open("a");
  Log(Lsn(++lsn_), {{MutationKind::kPut, key(0), "v"}});
  CheckpointAll();
  EXPECT_LT(*AllocatedBytes(**(*store_->OpenGroup(0))->Env()),
            kPreallocatedBytes);  // The holes remain.
}

TEST_F(GroupSplitTest, SplitKeysDivideRowsEvenly) {
  for (int i = 0; i < 1000; ++i) {
    Log(Lsn(++lsn_), {{MutationKind::kPut, fmt::format("key-{:03}", i), "value"}});
  }
  CheckpointAll();
  EXPECT_EQ(*FindSplitKeys(**store_->OpenGroup(0), 2), std::vector<std::string>{"key-500"});
  EXPECT_EQ(*FindSplitKeys(**store_->OpenGroup(0), 4),
            (std::vector<std::string>{"key-250", "key-500", "key-750"}));
}

TEST_F(GroupSplitTest, SplitKeysOfALargeGroupComeFromBranchPages) {
  constexpr uint64_t kRows = 60'000;
  // Insert out of order, so that pages are not equally full.
  for (uint64_t i = 0; i < kRows; ++i) {
    const std::string key = fmt::format("key-{:05}", i * 7919 % kRows);
    Log(Lsn(++lsn_), {{MutationKind::kPut, key, "of some bytes"}});
    if (i % 20'000 == 0) CheckpointAll();
  }
  CheckpointAll();
  const std::vector<std::string> cuts = *FindSplitKeys(**store_->OpenGroup(0), 3);
  ASSERT_EQ(cuts.size(), 2u);
  EXPECT_NEAR(std::stod(cuts[0].substr(4)), kRows / 3.0, kRows / 20.0);
  EXPECT_NEAR(std::stod(cuts[1].substr(4)), kRows * 2 / 3.0, kRows / 20.0);
}

TEST_F(GroupSplitTest, AGroupOfOneKeyIsNotSplit) {
  Log(Lsn(++lsn_), {{MutationKind::kPut, "only", "value"}});
  CheckpointAll();
  EXPECT_TRUE(FindSplitKeys(**store_->OpenGroup(0), 2)->empty());
}

}  // namespace
}  // namespace sixfold::storage
