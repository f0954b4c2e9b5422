#include "storage/copy/history/past_view.h"

#include <gtest/gtest.h>
#include <lmdb.h>

#include "storage/copy/history/changed_keys.h"
#include "storage/copy/history/history_scrubber.h"
#include "storage/copy/transfer/range_history.h"
#include "storage/log/window_rows.h"
#include "test/lib/group_split_fixture.h"

namespace sixfold::storage {
namespace {

using Keys = std::set<std::string>;

class PastViewTest : public GroupSplitTest {
 protected:
  Lsn Remember() {
    past_[Lsn(lsn_)] = rows_;
    return Lsn(lsn_);
  }
  Lsn Change(MutationKind kind, const std::string& key, const std::string& value = "") {
    Log(Lsn(++lsn_), {{kind, key, value}});
    kind == kPut ? void(rows_[key] = value) : void(rows_.erase(key));
    return Remember();
  }
  Lsn StartWindow() {
    Log(Lsn(++lsn_), {{kPut, kWindowFloorKey, EncodeWindowStart(0)}});
    return Remember();
  }
  void AdvanceFloor(Lsn to) {
    Log(Lsn(++lsn_), {{kPut, kWindowFloorKey, EncodeWindowFloor(to, 0)}});
    past_.erase(past_.begin(), past_.lower_bound(to));
  }
  void EndWindow() { Log(Lsn(++lsn_), {{kDelete, kWindowFloorKey, ""}}); }

  std::unique_ptr<BaseView> ViewAt(Lsn lsn) {
    auto view = NewView();
    view->Renew(lsn, Lsn());
    view->set_reads_window(true);
    return view;
  }
  /// Reads the rows from `target` on, or those before it.
  StatusOr<Rows> ReadAt(Lsn lsn, bool forward = true, const std::string& target = "") {
    const auto view = ViewAt(lsn);
    PastCursor cursor(*view, "", "");
    RETURN_IF_ERROR(forward ? cursor.SeekForward(target) : cursor.SeekBackward(target));
    Rows rows;
    while (cursor.valid()) {
      const auto [row, added] = rows.emplace(cursor.key(), cursor.version().value);
      EXPECT_TRUE(added && row == (forward ? std::prev(rows.end()) : rows.begin()));
      RETURN_IF_ERROR(forward ? cursor.Next() : cursor.Prev());
    }
    return rows;
  }
  Keys ChangedSince(Lsn since, size_t keys_max = 7) {
    const auto view = ViewAt(Lsn(lsn_));
    Keys keys;
    for (std::optional<std::string> begin(kLocalKeysEnd); begin.has_value();) {
      auto slice = ReadChangedKeys(*view, since, *begin, "", keys_max);
      EXPECT_TRUE(slice.ok()) << slice.status();
      if (!slice.ok()) break;
      keys.insert(slice->keys.begin(), slice->keys.end());
      begin = slice->resume;
    }
    return keys;
  }

  void ExpectPast(Lsn lsn, const Rows& rows) {
    const std::string key = AnyKey(random_);
    const auto forward = ReadAt(lsn, true, key), backward = ReadAt(lsn, false, key);
    ASSERT_TRUE(forward.ok() && backward.ok()) << forward.status() << backward.status();
    EXPECT_TRUE(*forward == Rows(rows.lower_bound(key), rows.end()));
    EXPECT_TRUE(*backward == Rows(rows.begin(), rows.lower_bound(key)));
    const auto view = ViewAt(lsn);
    for (int i = 0; i < 20; ++i) {
      const std::string wanted = AnyKey(random_);
      StoredVersion version;
      ASSERT_EQ(PastView(*view).Get(wanted, &version).value(), rows.contains(wanted));
      EXPECT_TRUE(!rows.contains(wanted) || version.value == rows.at(wanted));
    }
    const Keys changed = ChangedSince(lsn, 50);
    std::vector<std::pair<std::string, std::string>> differing;
    std::ranges::set_symmetric_difference(rows, rows_, std::back_inserter(differing));
    for (const auto& row : differing) ASSERT_TRUE(changed.contains(row.first)) << row.second;
  }
  void ExpectWholeWindow() {
    for (const auto& [lsn, rows] : past_) {
      SCOPED_TRACE(lsn.value());
      ExpectPast(lsn, rows);
    }
  }
  void SplitOrMergeAny() {
    const std::string cut = AnyKey(random_).substr(0, kMaxPlainKeyBytes);
    LogSplit(store_->map().group(store_->map().IndexOf(cut)).id,
             random_.Uniform(2) == 0 ? "" : cut);
  }
  size_t EntriesOf(unsigned GroupTables::*table) {
    const auto view = ViewAt(kMaxLsn);
    size_t entries = 0;
    for (size_t i = 0; i < store_->map().size(); ++i) {
      const auto group = PastView(*view).Enter(store_->map().group(i).begin, kMaxLsn).value();
      MDB_stat stat;
      mdb_stat(group.txn, group.tables.*table, &stat);
      entries += stat.ms_entries;
    }
    return entries;
  }

  std::map<Lsn, Rows> past_;
};

class MovedWindowTest : public PastViewTest {
 protected:
  void Hold(KeySet keys) {
    ASSERT_TRUE(store_->StoreHeldRanges(HeldRanges(std::move(keys))).ok());
    ASSERT_TRUE(store_->InstallMap().ok());
  }
  /// Moves all keys to the base store `name`, which may have held them before.
  void MoveTo(const std::string& name, const HistoryLimits& limits = {.bytes = 2'000}) {
    const auto source = std::exchange(store_, Open(name));
    const auto exported = source->Export().value();
    Hold({});
    CheckpointAll();
    KeySpan keys;
    do {
      const ExportedHistory history = ExportHistory(*exported, {keys.end, ""}, limits).value();
      keys = {keys.end, history.end};
      const Status imported =
          store_->ImportRange(keys, exported->ChunkOf(keys.begin, keys.end).value(),
                              DecodeRangeHistory(history.encoded).value());
      ASSERT_TRUE(imported.ok()) << imported;
      ASSERT_TRUE(store_->InstallMap().ok());
    } while (!keys.end.empty());
  }
};

/// Runs a test with and without sorted runs.
class ChangingWindowTest : public MovedWindowTest, public testing::WithParamInterface<bool> {
  void SetUp() override { GetParam() ? UseTinyRuns() : Restart(); }
};
INSTANTIATE_TEST_SUITE_P(SortedRuns, ChangingWindowTest, testing::Bool());

TEST_P(ChangingWindowTest, TheWindowMovesBackAndForthAndIsTrimmed) {
  ChangeSome(200);
  StartWindow();
  for (int round = 0; round < 6; ++round) {
    for (int step = 0; step < 4; ++step) {
      ChangeSome(80);
      Remember();
      if (step == 2) SplitOrMergeAny();
      if (step % 2 == 1) CheckpointAll();
    }
    FinishSplit();
    MergeRuns(1);
    EXPECT_EQ(store_->totals().runs > 0, GetParam());
    MoveTo(round % 2 == 0 ? "b" : "a");
    EXPECT_EQ(store_->window_floor(), past_.begin()->first);
    ExpectWholeWindow();
    AdvanceFloor(std::next(past_.begin(), 2)->first);
  }
  registry_.held.clear();
  EndWindow();
  CheckpointAll();
  EXPECT_EQ(EntriesOf(&GroupTables::history), 0u);
}

TEST_F(MovedWindowTest, ADroppedTableMovesAndStaysDropped) {
  StartWindow();
  const Lsn before = Change(kPut, "t/1", "row");
  CheckpointAll();
  LogCheckpointBatch drop;
  drop.AddDropped("t/", Lsn(++lsn_));
  ASSERT_TRUE(store_->Checkpoint(drop, Lsn(lsn_), {}).ok());
  const uint64_t hash = store_->RangeHash(Lsn(lsn_)).value();
  MoveTo("b");
  EXPECT_EQ(ReadAt(before).value(), (Rows{{"t/1", "row"}}));
  EXPECT_EQ(store_->RangeHash(Lsn(lsn_)).value(), hash);
}

TEST_F(MovedWindowTest, HistoryThatWasNotSentIsRefused) {
  StartWindow();
  for (int i = 0; i < 8; ++i) {
    Change(kPut, "k", std::string(1'000, static_cast<char>('a' + i)));
    CheckpointAll();
  }
  MoveTo("b", {.bytes_max = 2'500});
  MoveTo("c");
  const Lsn floor(lsn_ - 3);
  EXPECT_EQ(store_->window_floor(), floor);
  EXPECT_EQ(ReadAt(floor).value(), past_.at(floor));
  EXPECT_TRUE(absl::IsOutOfRange(ReadAt(floor - 1).status()));

  std::string encoded = ExportHistory(*store_->Export().value(), {}, {}).value().encoded;
  EXPECT_TRUE(DecodeRangeHistory(encoded).value().shortened);
  encoded[100] ^= 1;
  EXPECT_TRUE(absl::IsDataLoss(DecodeRangeHistory(encoded).status()));
}

TEST_F(MovedWindowTest, ThePastOfAnotherNodesKeysIsRefused) {
  const Lsn start = StartWindow();
  Change(kPut, "a", "1");
  const Lsn then = Change(kPut, "x", "1");
  CheckpointAll();
  const auto scan = ViewAt(then), changes = ViewAt(then);  // Their manifest has all keys.
  Hold(KeySet({"", "m"}));
  ASSERT_TRUE(store_->DeleteLeftovers("", 1'000).ok());
  EXPECT_TRUE(IsNotHeld(PastCursor(*scan, "a", "").SeekForward("a")));
  EXPECT_TRUE(IsNotHeld(ReadChangedKeys(*changes, start, "a", "", 10).status()));
  EXPECT_EQ(ReadChangedKeys(*changes, start, "a", "m", 10).value().keys.size(), 1u);
  StoredVersion version;
  EXPECT_TRUE(IsNotHeld(PastView(*scan).Get("x", &version).status()));
  EXPECT_TRUE(PastView(*scan).Get("a", &version).value());
}

TEST_F(PastViewTest, EachIncarnationOfADeletedKeyIsFound) {
  Change(kPut, "j", "old");
  past_.clear();
  const Lsn start = StartWindow();
  for (const char* value : {"first", "second"}) {
    Change(kPut, "k", value);
    Change(kDelete, "k");
    CheckpointAll();
  }
  EXPECT_EQ(EntriesOf(&GroupTables::rows), 2u);  // The floor and "j"; scans skip no tombstone.
  EXPECT_TRUE(absl::IsOutOfRange(ReadAt(start - 1).status()));
  for (const auto& [lsn, rows] : past_) EXPECT_EQ(ReadAt(lsn).value(), rows);
  EXPECT_EQ(ChangedSince(start), Keys{"k"});
  EXPECT_EQ(ChangedSince(Lsn(lsn_)), Keys());
}

TEST_F(PastViewTest, AnExpiredLsnIsRefusedDespiteAnOlderSnapshot) {
  StartWindow();
  Change(kPut, "k", "held");
  HoldSnapshot();
  const Lsn then = Change(kPut, "k", "then");
  CheckpointAll();
  AdvanceFloor(Change(kPut, "k", "now"));
  EXPECT_EQ(ReadAt(then).value(), (Rows{{"k", "then"}}));
  CheckpointAll();
  EXPECT_TRUE(absl::IsOutOfRange(ReadAt(then).status()));
}

TEST_F(PastViewTest, OneCheckpointEndsAWindowAndStartsAnother) {
  StartWindow();
  const Lsn first = Change(kPut, "k", "first");
  CheckpointAll();
  EndWindow();
  Change(kPut, "k", "between");
  const Lsn start = StartWindow();
  Change(kPut, "k", "last");
  CheckpointAll();
  EXPECT_TRUE(absl::IsOutOfRange(ReadAt(first).status()));
  EXPECT_EQ(ReadAt(start).value(), (Rows{{"k", "between"}}));
}

TEST_F(PastViewTest, ADroppedTableStaysUntilTheWindowHasPassed) {
  StartWindow();
  const Lsn before = Change(kPut, "t/1", "row");
  Log(Lsn(++lsn_), {{kPut, CommitTimeKey(1), ""}});
  CheckpointAll();
  LogCheckpointBatch drop;
  drop.AddDropped("t/", Lsn(++lsn_));
  drop.AddDropped(ExpiredCommitTimePrefixes(0, 1 << 24).at(0), Lsn(lsn_));
  ASSERT_TRUE(store_->Checkpoint(drop, Lsn(lsn_), {}).ok());
  EXPECT_EQ(ReadAt(before).value(), (Rows{{"t/1", "row"}}));
  EXPECT_EQ(EntriesOf(&GroupTables::rows), 2u);  // The index row is gone already.
  EXPECT_FALSE(store_->HasUntrimmed({}));
  AdvanceFloor(Lsn(lsn_));
  CheckpointAll();
  EXPECT_EQ(EntriesOf(&GroupTables::rows), 1u);
}

TEST_F(PastViewTest, ABulkLoadAddsAlmostNothingToTheHistory) {
  const Lsn start = StartWindow();
  for (int i = 0; i < 10'000; ++i) Log(Lsn(++lsn_), {{kPut, fmt::format("t/{:05}", i), "row"}});
  CheckpointAll();
  const Lsn loaded(lsn_);
  Change(kPut, "t/00042", "changed");
  CheckpointAll();
  EXPECT_LE(PastView(*ViewAt(loaded)).Bytes().value(), 4096u);
  EXPECT_EQ(ChangedSince(start, 3'000).size(), 10'000u);
  // One slice is enough, so the loaded rows were not read.
  const auto slice = ReadChangedKeys(*ViewAt(Lsn(lsn_)), loaded, "t", "", 1).value();
  EXPECT_EQ(slice.keys, std::vector<std::string>{"t/00042"});
  EXPECT_FALSE(slice.resume.has_value());
}

TEST_F(PastViewTest, UnchangedGroupsAreSkipped) {
  StartWindow();
  LogSplit(store_->map().group(0).id, "m");
  LogSplit(store_->map().group(0).id, "f");
  const Lsn since = Change(kPut, "g", "old");
  CheckpointAll();
  FinishSplit();
  Change(kPut, "x", "new");
  CheckpointAll();
  EXPECT_EQ(ReadChangedKeys(*ViewAt(Lsn(lsn_)), since, "a", "", 1).value().resume, "m");
  EXPECT_EQ(ChangedSince(since), Keys{"x"});
}

TEST_F(PastViewTest, ARepairInAnyGroupIsVisibleToReaders) {
  const Lsn start = StartWindow();
  LogSplit(store_->map().group(0).id, "m");
  Change(kPut, "x", "first");
  Change(kPut, "x", "second");
  CheckpointAll();
  FinishSplit();
  EXPECT_EQ(PastView(*ViewAt(start)).ReadableFrom().value(), start);
  const std::string chunk = store_->Export().value()->ChunkOf("x", "").value();
  ASSERT_TRUE(store_->ReplaceRows("x", "", chunk).ok());
  EXPECT_EQ(PastView(*ViewAt(start)).ReadableFrom().value(), Lsn(lsn_));
  EXPECT_TRUE(absl::IsOutOfRange(ReadAt(start, true, "x").status()));
}

TEST_F(PastViewTest, AScrubDiscardsCorruptHistory) {
  const auto corruptions_in_pass = [this] {
    HistoryScrubber scrubber;
    for (int found = 0;;) {
      const auto step = scrubber.Advance(*store_, 200).value();
      found += step.corruption.ok() ? 0 : 1;
      if (step.ends_pass) return found;
    }
  };
  StartWindow();
  for (const std::string_view prefix : {"keys", "grave"}) {
    const Lsn before = store_->applied_lsn();
    ChangeSome(100);
    CheckpointAll();
    EXPECT_EQ(corruptions_in_pass(), 0);
    EXPECT_LE(store_->window_floor(), before + 1);
    auto group = store_->OpenGroup(0).value();
    auto txn = group->BeginWrite().value();
    std::string name = std::string(prefix) + "\x7f-no-such-key", noise = "noise";
    MDB_val key{name.size(), name.data()}, value{noise.size(), noise.data()};
    ASSERT_EQ(mdb_put(txn.get(), group->tables().meta, &key, &value, 0), MDB_SUCCESS);
    ASSERT_TRUE(txn.Commit().ok());
    EXPECT_EQ(corruptions_in_pass(), 1);
    EXPECT_EQ(store_->window_floor(), Lsn(lsn_));
    EXPECT_EQ(corruptions_in_pass(), 0);
    EXPECT_EQ(ReadAt(Lsn(lsn_)).value(), rows_);
  }
}

TEST_F(PastViewTest, HistoryOfAnEarlierReleaseIsRefusedAndTrimmed) {
  const Lsn start = StartWindow();
  Change(kPut, "k", "first");
  Change(kDelete, "k");
  CheckpointAll();
  {
    auto group = store_->OpenGroup(0).value();
    auto txn = group->BeginWrite().value();
    std::string name = "window", old_format = EncodeRowValue(name, {.lsn = start});
    MDB_val key{name.size(), name.data()}, value{old_format.size(), old_format.data()};
    ASSERT_EQ(mdb_put(txn.get(), group->tables().meta, &key, &value, 0), MDB_SUCCESS);
    ASSERT_TRUE(txn.Commit().ok());
  }
  Restart();
  EXPECT_TRUE(absl::IsOutOfRange(ReadAt(start).status()));
  Change(kPut, "l", "later");
  CheckpointAll();
  EXPECT_EQ(EntriesOf(&GroupTables::history), 0u);
  EXPECT_EQ(EntriesOf(&GroupTables::meta), 3u);  // The state, the window floor and the key "l".
}

TEST_F(PastViewTest, ARebuiltCopyHasTheWholeWindow) {
  StartWindow();
  for (int round = 0; round < 3; ++round) {
    ChangeSome(50);
    Remember();
    CheckpointAll();
  }
  auto rebuilt = Rebuild("b", *BaseImage::Of(*store_).value());
  store_ = std::move(rebuilt).value();
  ExpectWholeWindow();
}

TEST_P(ChangingWindowTest, TheWindowSurvivesSplitsMergesSnapshotsAndRestarts) {
  StartWindow();
  for (int round = 1; round <= 100 && !HasFailure(); ++round) {
    ChangeSome(40);
    Remember();
    if (!store_->has_pending_splits()) SplitOrMergeAny();
    ChangeSome(20);
    if (past_.size() > 12) AdvanceFloor(std::next(past_.begin())->first);
    for (; seen_.size() > 2; seen_.erase(seen_.begin())) registry_.held.erase(seen_.begin()->first);
    if (round % 20 >= 14) seen_.clear(), registry_.held.clear();
    CheckpointAll();
    Step(random_.Uniform(2) == 0 ? 20'000 : 500'000);
    MergeRuns(round % 4);
    if (round % 17 == 0) Restart();
    if (round % 7 == 0) ExpectWholeWindow();
  }
  EXPECT_GT(store_->map().changes(), 10u);
  MergeRuns(1'000);
  registry_.held.clear();
  FinishSplit();
  EndWindow();
  CheckpointAll();
  EXPECT_EQ(EntriesOf(&GroupTables::history), 0u);
  EXPECT_EQ(PastView(*ViewAt(kMaxLsn)).Bytes().value(), 0u);
}

}  // namespace
}  // namespace sixfold::storage
