#include "storage/copy/split/regrouping.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <map>
#include <optional>

#include "core/base/random.h"
#include "storage/copy/group/free_pages.h"
#include "storage/copy/group/group_drain.h"
#include "storage/copy/split/group_cuts.h"
#include "test/lib/regrouping_fixture.h"

namespace sixfold::storage {
namespace {

TEST_F(RegroupingTest, EverySnapshotIsThereWhileGroupsAreSplit) {
  for (int i = 0; i < 20; ++i) {
    ChangeSome(30);
    DrainAll();
  }
  HoldNow();
  DrainAll();
  const auto old_view = NewView();  // This view uses the map with one group.
  ExpectAll(*old_view);
  const std::vector<std::string> cuts = {"100", std::string(245, 'k') + "050",
                                         std::string(490, 'k'), "050", "150"};
  for (const std::string& cut : cuts) {
    LogSplit(store_->map().group(store_->map().IndexOf(cut)).id, cut);
    ChangeSome(20);
    DrainAll();
    ASSERT_TRUE(store_->regrouping());
    for (int i = 0; i < 10'000 && store_->regrouping(); ++i) {
      Step(400);
      if (i % 5 != 0) continue;
      ChangeSome(10);
      DrainAll();
      if (i % 50 == 0) ExpectAll(*NewView());
    }
    ASSERT_FALSE(store_->regrouping());
    ExpectAll(*old_view);
    ChangeSome(20);
    HoldNow();
    DrainAll();
    ExpectAll(*old_view);
    ExpectAll(*NewView());
  }
  EXPECT_EQ(store_->map().size(), cuts.size() + 1);
  // The rows equal those of a base store that was never split.
  const auto never_split = Open("whole");
  ASSERT_TRUE(never_split->ReplaceRows("", "", *(*store_->Export())->ChunkOf("", "")).ok());
  RecordStretch nothing;
  ASSERT_TRUE(never_split->Drain(nothing, Lsn(lsn_), {}).ok());
  EXPECT_EQ(never_split->map().size(), 1u);
  EXPECT_EQ(*never_split->RangeHash(Lsn(lsn_)), *store_->RangeHash(Lsn(lsn_)));
}

TEST_F(RegroupingTest, ItBeginsAnewAfterACrashAndIsRememberedUntilDone) {
  for (int i = 0; i < 5; ++i) ChangeSome(100);
  HoldNow();
  LogSplit(GroupId(1), "100");
  DrainAll();
  for (int i = 0; i < 3; ++i) EXPECT_FALSE(Step(200));
  store_.reset();
  store_ = Open("a");
  ASSERT_TRUE(store_->regrouping());
  ChangeSome(50);
  DrainAll();
  FinishRegrouping();
  store_.reset();
  store_ = Open("a");
  EXPECT_FALSE(store_->regrouping());
  EXPECT_EQ(store_->map().size(), 2u);
  ExpectAll(*NewView());
}

TEST_F(RegroupingTest, DyingBetweenTheMapAndItsInstallationIsNoHarm) {
  ChangeSome(200);
  HoldNow();
  LogSplit(GroupId(1), "100");
  DrainAll();
  while (!store_->has_new_map()) ASSERT_TRUE(store_->RegroupStep(500).ok());
  store_.reset();
  store_ = Open("a");
  EXPECT_EQ(store_->map().size(), 2u);
  EXPECT_TRUE(store_->group_changes().empty());
  ExpectAll(*NewView());
  FinishRegrouping();  // The moved rows still have to be removed from the source group.
  ExpectAll(*NewView());
}

TEST_F(RegroupingTest, OneThatLiesOutsideItsGroupHasNoEffect) {
  ChangeSome(100);
  HoldNow();
  LogSplit(GroupId(1), "100");
  LogSplit(GroupId(1), "150");  // By then this key belongs to the new group.
  LogSplit(GroupId(9), "050");  // This group does not exist.
  DrainAll();
  FinishRegrouping();
  EXPECT_EQ(store_->map().size(), 2u);
  ExpectAll(*NewView());
}

TEST_F(RegroupingTest, WhatWentToTheOtherGroupIsRemoved) {
  for (int i = 0; i < 300; ++i) {
    Log(Lsn(++lsn_), {{MutationKind::kPut, fmt::format("key-{:03}", i), "value"}});
  }
  LogSplit(GroupId(1), "key-100");
  DrainAll();
  FinishRegrouping();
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

TEST_F(RegroupingTest, ARebuiltBaseHasTheGroupsAndGoesOnSplitting) {
  for (int i = 0; i < 5; ++i) ChangeSome(100);
  LogSplit(GroupId(1), "100");
  DrainAll();
  FinishRegrouping();
  LogSplit(GroupId(1), "050");
  DrainAll();
  HoldNow();
  auto image = *BaseImage::Of(*store_);
  auto rebuilt = Rebuild("b", *image);
  ASSERT_TRUE(rebuilt.ok()) << rebuilt.status();
  const uint64_t hash = *store_->RangeHash(Lsn(lsn_));
  image.reset();
  store_ = std::move(*rebuilt);
  EXPECT_EQ(store_->map().size(), 2u);
  ASSERT_TRUE(store_->regrouping());
  FinishRegrouping();
  EXPECT_EQ(store_->map().size(), 3u);
  EXPECT_EQ(*store_->RangeHash(Lsn(lsn_)), hash);
}

TEST_F(RegroupingTest, EverySnapshotIsThereWhileGroupsAreMerged) {
  const std::vector<std::string> cuts = {"050", "100", "150", std::string(245, 'k') + "050",
                                         std::string(490, 'k')};
  for (const std::string& cut : cuts) {
    ChangeSome(50);
    LogSplit(store_->map().group(store_->map().size() - 1).id, cut);
    DrainAll();
    FinishRegrouping();
  }
  HoldNow();
  const auto old_view = NewView();  // This view has opened six groups.
  ExpectAll(*old_view);
  const auto unused_view = NewView();  // This view has opened none of them.
  while (store_->map().size() > 1) {
    const size_t index = 1 + random_.Uniform(store_->map().size() - 1);
    const GroupId merged = store_->map().group(index).id;
    LogMerge(merged);
    ChangeSome(20);
    DrainAll();
    for (int i = 0; i < 10'000 && store_->regrouping(); ++i) {
      Step(400);
      if (i % 5 != 0) continue;
      ChangeSome(10);
      DrainAll();
      if (i % 20 == 0) ExpectAll(*NewView());
    }
    ASSERT_FALSE(store_->regrouping());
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
TEST_F(RegroupingTest, AViewMeetsAMergeAmidItsReads) {
  for (int i = 0; i < 200; ++i)
    Log(Lsn(++lsn_), {{MutationKind::kPut, fmt::format("{:03}", i), fmt::format("value {}", i)}});
  LogSplit(GroupId(1), "100");
  DrainAll();
  FinishRegrouping();
  const auto view = NewView();
  view->Renew(store_->applied_lsn(), store_->applied_lsn());
  BaseCursor behind(*view);
  ASSERT_TRUE(behind.SeekForward("150").ok());
  registry_.held.insert(Lsn(lsn_));
  LogMerge(store_->map().group(1).id);
  DrainAll();
  FinishRegrouping();
  Log(Lsn(++lsn_), {{MutationKind::kPut, "001", "new"}, {MutationKind::kPut, "151", "new"}});
  DrainAll();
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

TEST_F(RegroupingTest, AMergeBeginsAnewAfterACrashOrWhenItIsGivenUp) {
  for (int i = 0; i < 5; ++i) ChangeSome(100);
  HoldNow();
  LogSplit(GroupId(1), "100");
  DrainAll();
  FinishRegrouping();
  const GroupId merged = store_->map().group(1).id;
  LogMerge(merged);
  DrainAll();
  for (int i = 0; i < 3; ++i) EXPECT_FALSE(Step(200));
  store_.reset();
  store_ = Open("a");
  ASSERT_TRUE(store_->regrouping());
  ExpectAll(*NewView());
  ChangeSome(50);
  DrainAll();
  for (int i = 0; i < 3; ++i) EXPECT_FALSE(Step(200));
  // A repair aborts the merge, because the rows copied so far may be wrong.
  const std::string chunk = *(*store_->Export())->ChunkOf("120", "140");
  ASSERT_TRUE(store_->ReplaceRows("120", "140", chunk).ok());
  const uint64_t hash = *store_->RangeHash(Lsn(lsn_));
  ASSERT_TRUE(HasDirectory(merged));
  FinishRegrouping();
  EXPECT_EQ(store_->map().size(), 1u);
  EXPECT_FALSE(HasDirectory(merged));
  EXPECT_EQ(*store_->RangeHash(Lsn(lsn_)), hash);
}

/// The split must not be repeated after a restart, although it and the merge were pending together.
TEST_F(RegroupingTest, AGroupThatWasMadeAndMergedStaysAway) {
  ChangeSome(200);
  HoldNow();
  LogSplit(GroupId(1), "100");
  const GroupId made(lsn_);
  LogMerge(made);
  DrainAll();
  while (!Step(500)) {
  }
  EXPECT_EQ(store_->map().size(), 2u);
  while (!store_->has_new_map()) ASSERT_TRUE(store_->RegroupStep(500).ok());
  store_.reset();  // The new map is on disk but has not been installed.
  store_ = Open("a");
  EXPECT_EQ(store_->map().size(), 1u);
  EXPECT_TRUE(store_->group_changes().empty());
  FinishRegrouping();
  EXPECT_EQ(store_->map().size(), 1u);
  EXPECT_FALSE(HasDirectory(made));
  ExpectAll(*NewView());
}

TEST_F(RegroupingTest, TheFirstGroupIsNotMerged) {
  ChangeSome(100);
  HoldNow();
  LogMerge(GroupId(1));
  LogMerge(GroupId(7));  // This group does not exist.
  DrainAll();
  FinishRegrouping();
  EXPECT_EQ(store_->map().size(), 1u);
  ExpectAll(*NewView());
}

/// A new group forgets a dropped prefix as soon as it has removed the rows copied so far.
TEST_F(RegroupingTest, RowsOfADroppedTableAreNotCopied) {
  std::vector<Mutation> rows;
  std::vector<std::string> keys;
  for (size_t i = 0; i < GroupDrain::kDeadRows * 5 / 4; ++i)
    keys.push_back(fmt::format("dropped/{:06}", i));
  for (const std::string& key : keys) rows.push_back({MutationKind::kPut, key, "value"});
  rows.push_back({MutationKind::kPut, "kept", "value"});
  Log(Lsn(++lsn_), rows);
  LogSplit(GroupId(1), "dropped/");
  DrainAll();
  EXPECT_FALSE(Step(100'000));
  RecordStretch drop;
  drop.AddDropped("dropped/", Lsn(++lsn_));
  ASSERT_TRUE(store_->Drain(drop, Lsn(lsn_), {}).ok());
  EXPECT_TRUE(store_->HasUntrimmed({}));
  FinishRegrouping();
  ASSERT_EQ(store_->map().size(), 2u);
  const auto view = NewView();
  view->Renew(Lsn(lsn_), Lsn(lsn_));
  EXPECT_EQ(Scan(*view, true).size(), 1u);
}

/// Covers both the pages of a dropped table and those of deleted rows.
TEST_F(RegroupingTest, FreedPagesAreGivenBackAndUsedAgain) {
  constexpr size_t kKeptAhead = 4 << 20;
  const auto fill = [&](const std::string& table) {
    for (int i = 0; i < 4'000; ++i) {
      const std::string key = fmt::format("{}/{:04}", table, i);
      Log(Lsn(++lsn_), {{MutationKind::kPut, key, std::string(2'000, 'v')}});
    }
    DrainAll();
    Tidy();
  };
  const auto allocated = [&] { return *AllocatedBytes(**store_->group(0).Env()); };
  fill("kept");
  const size_t one_table = allocated();
  fill("dropped");
  EXPECT_GT(allocated(), one_table * 3 / 2);
  const size_t file_bytes = (*store_->group(0).Env())->used_bytes();
  RecordStretch drop;
  drop.AddDropped("dropped/", Lsn(++lsn_));
  ASSERT_TRUE(store_->Drain(drop, Lsn(lsn_), {}).ok());
  ASSERT_TRUE(store_->has_spare());
  Tidy();
  EXPECT_LT(allocated(), one_table + kKeptAhead);
  fill("other");
  EXPECT_LT((*store_->group(0).Env())->used_bytes(), file_bytes * 5 / 4);
  for (int i = 0; i < 4'000; ++i)
    Log(Lsn(++lsn_), {{MutationKind::kDelete, fmt::format("other/{:04}", i), ""}});
  {
    const auto reader = store_->group(0).BeginRead();
    ASSERT_TRUE(reader.ok());
    DrainAll();
    for (int i = 0; i < 5; ++i) EXPECT_FALSE(Step(1000));
    EXPECT_TRUE(store_->has_spare());  // The reader still sees the deleted rows.
  }
  Tidy();
  EXPECT_LT(allocated(), one_table + kKeptAhead);
  const auto view = NewView();
  view->Renew(Lsn(lsn_), Lsn(lsn_));
  EXPECT_EQ(Scan(*view, true).size(), 4'000u);
  EXPECT_TRUE(store_->Verify().ok());
}

/// Pages that are freed after the space first became worth releasing are released too.
TEST_F(RegroupingTest, PagesFreedByManyDrainsAreAllGivenBack) {
  constexpr int kRows = 8'000, kDrains = 8;
  const auto key = [](int i) { return fmt::format("gone/{:04}", i); };
  for (int i = 0; i < kRows; ++i)
    Log(Lsn(++lsn_), {{MutationKind::kPut, key(i), std::string(2'000, 'v')}});
  DrainAll();
  for (int drain = 0; drain < kDrains; ++drain) {
    for (int i = drain; i < kRows; i += kDrains)
      Log(Lsn(++lsn_), {{MutationKind::kDelete, key(i), ""}});
    DrainAll();
  }
  ASSERT_TRUE(store_->has_spare());
  Tidy();
  constexpr size_t kKeptAhead = 6 << 20;
  EXPECT_LT(*AllocatedBytes(**store_->group(0).Env()), kKeptAhead);
  store_.reset();
  store_ = Open("a");
  Log(Lsn(++lsn_), {{MutationKind::kPut, key(0), "v"}});
  DrainAll();
  EXPECT_LT(*AllocatedBytes(**store_->group(0).Env()), kKeptAhead);  // The holes remain.
}

TEST_F(RegroupingTest, CutsHaveAsManyRowsBetweenThem) {
  for (int i = 0; i < 1000; ++i) {
    Log(Lsn(++lsn_), {{MutationKind::kPut, fmt::format("key-{:03}", i), "value"}});
  }
  DrainAll();
  EXPECT_EQ(*FindCuts(store_->group(0), 2), std::vector<std::string>{"key-500"});
  EXPECT_EQ(*FindCuts(store_->group(0), 4),
            (std::vector<std::string>{"key-250", "key-500", "key-750"}));
}

TEST_F(RegroupingTest, CutsOfAGroupOfManyPagesAreFoundFromItsBranches) {
  constexpr uint64_t kRows = 60'000;
  // Insert out of order, so that pages are not equally full.
  for (uint64_t i = 0; i < kRows; ++i) {
    const std::string key = fmt::format("key-{:05}", i * 7919 % kRows);
    Log(Lsn(++lsn_), {{MutationKind::kPut, key, "of some bytes"}});
    if (i % 20'000 == 0) DrainAll();
  }
  DrainAll();
  const std::vector<std::string> cuts = *FindCuts(store_->group(0), 3);
  ASSERT_EQ(cuts.size(), 2u);
  EXPECT_NEAR(std::stod(cuts[0].substr(4)), kRows / 3.0, kRows / 20.0);
  EXPECT_NEAR(std::stod(cuts[1].substr(4)), kRows * 2 / 3.0, kRows / 20.0);
}

TEST_F(RegroupingTest, AGroupOfOneKeyIsNotCut) {
  Log(Lsn(++lsn_), {{MutationKind::kPut, "only", "value"}});
  DrainAll();
  EXPECT_TRUE(FindCuts(store_->group(0), 2)->empty());
}

}  // namespace
}  // namespace sixfold::storage
