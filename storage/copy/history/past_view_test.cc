#include "storage/copy/history/past_view.h"

#include <gtest/gtest.h>
#include <lmdb.h>

#include <fstream>

#include "test/lib/group_split_fixture.h"

namespace sixfold::storage {
namespace {

/// The clock of these tests advances by one for each restore point.
class PastViewTest : public GroupSplitTest {
 protected:
  void AddRestorePoint() {
    new_points_.push_back({++now_, Lsn(++lsn_)});
    past_[now_] = rows_;
  }
  void CheckpointWithWindow(int64_t restore_points) {
    CheckpointAll({.window_start_us = now_ - restore_points,
                   .restore_points = std::exchange(new_points_, {})});
    past_.erase(past_.begin(), past_.lower_bound(now_ - restore_points));
  }
  void Change(MutationKind kind, const std::string& key, const std::string& value = "") {
    Log(Lsn(++lsn_), {{kind, key, value}});
    AddRestorePoint();
  }
  static StatusOr<Rows> Read(PastView& view, std::string_view begin = "") {
    Rows rows;
    const auto take = [&](std::string_view key, std::string_view value, Lsn) -> StatusOr<bool> {
      EXPECT_TRUE(rows.empty() || rows.rbegin()->first < key);
      return rows.emplace(key, value).second;
    };
    RETURN_IF_ERROR(view.Visit(begin, take));
    return rows;
  }
  StatusOr<Rows> ReadAt(int64_t time, std::string_view begin = "") {
    ASSIGN_OR_RETURN(const auto view, PastView::Open(store_->directory(), time));
    return Read(*view, begin);
  }
  void ExpectAllRestorePoints() {
    for (const auto& [time, rows] : past_) {
      const std::string begin = time % 2 == 0 ? "" : AnyKey(random_);
      const auto read = ReadAt(time, begin);
      ASSERT_TRUE(read.ok()) << time << ": " << read.status();
      ASSERT_EQ(*read, Rows(rows.lower_bound(begin), rows.end())) << time;
    }
  }
  void SplitOrMergeAny() {
    const std::string cut = AnyKey(random_).substr(0, kMaxPlainKeyBytes);
    LogSplit(store_->map().group(store_->map().IndexOf(cut)).id,
             random_.Uniform(2) == 0 ? "" : cut);
  }
  size_t EntriesOf(unsigned GroupTables::*table) {
    size_t entries = 0;
    for (size_t i = 0; i < store_->map().size(); ++i) {
      MDB_stat stat;
      mdb_stat((*store_->group(i).BeginRead())->get(), store_->group(i).tables().*table, &stat);
      entries += stat.ms_entries;
    }
    return entries;
  }
  void Restart() {
    store_.reset();
    store_ = Open("a");
  }

  int64_t now_ = 0;
  std::vector<RestorePoint> new_points_;
  std::map<int64_t, Rows> past_;
};

TEST_F(PastViewTest, EachIncarnationOfADeletedKeyIsFound) {
  for (const char* value : {"first", "second"}) {
    Change(kPut, "k", value);
    Change(kDelete, "k");
    CheckpointWithWindow(10);
  }
  EXPECT_EQ(EntriesOf(&GroupTables::rows), 0u);
  EXPECT_EQ(ReadAt(0).status().code(), StatusCode::kOutOfRange);
  EXPECT_EQ(*ReadAt(1), (Rows{{"k", "first"}}));
  EXPECT_EQ(*ReadAt(2), Rows());
  EXPECT_EQ(*ReadAt(3), (Rows{{"k", "second"}}));
  EXPECT_EQ(*ReadAt(4), Rows());
}

TEST_F(PastViewTest, AnExpiredRestorePointIsRefusedDespiteAnOlderSnapshot) {
  Change(kPut, "k", "held");
  HoldSnapshot();
  Change(kPut, "k", "then");
  CheckpointWithWindow(10);
  const auto view = *PastView::Open(store_->directory(), now_);
  EXPECT_EQ(*Read(*view), (Rows{{"k", "then"}}));
  Change(kPut, "k", "now");
  CheckpointWithWindow(0);
  EXPECT_EQ(Read(*view).status().code(), StatusCode::kOutOfRange);
}

TEST_F(PastViewTest, ADroppedTableStaysUntilTheWindowHasPassed) {
  Change(kPut, "t/1", "row");
  CheckpointWithWindow(10);
  LogCheckpointBatch drop;
  drop.AddDropped("t/", Lsn(++lsn_));
  AddRestorePoint();
  ASSERT_TRUE(
      store_->Checkpoint(drop, Lsn(lsn_), {.window_start_us = 0, .restore_points = new_points_})
          .ok());
  EXPECT_EQ(*ReadAt(1), (Rows{{"t/1", "row"}}));
  EXPECT_EQ(*ReadAt(2), Rows());
  EXPECT_FALSE(store_->HasUntrimmed({.window_start_us = 1}));
  EXPECT_TRUE(store_->HasUntrimmed({.window_start_us = 2}));
}

TEST_F(PastViewTest, ARestorePointAddedAfterItsCheckpointIsNotListed) {
  Change(kPut, "k", "first");
  Change(kPut, "k", "second");
  CheckpointAll();
  Change(kPut, "k", "third");
  CheckpointWithWindow(10);
  EXPECT_EQ(ReadAt(1).status().code(), StatusCode::kOutOfRange);
  EXPECT_EQ(*ReadAt(2), (Rows{{"k", "second"}}));
}

TEST_F(PastViewTest, ACorruptListLosesOnlyTheHistoryWindow) {
  Change(kPut, "k", "first");
  CheckpointWithWindow(10);
  std::ofstream(store_->directory() + "/moments") << "noise, and more of it";
  EXPECT_EQ(ReadAt(1).status().code(), StatusCode::kDataLoss);
  Restart();
  Change(kPut, "l", "second");
  CheckpointWithWindow(10);
  EXPECT_EQ(ReadAt(2)->size(), 2u);
}

TEST_F(PastViewTest, RestorePointsSurviveSplitsMergesSnapshotsAndRestarts) {
  for (int round = 1; round <= 150 && !HasFailure(); ++round) {
    ChangeSome(40);
    AddRestorePoint();
    if (!store_->has_pending_splits()) SplitOrMergeAny();
    ChangeSome(20);
    for (; seen_.size() > 2; seen_.erase(seen_.begin())) registry_.held.erase(seen_.begin()->first);
    CheckpointWithWindow(15);
    Step(random_.Uniform(2) == 0 ? 2'000 : 50'000);
    if (round % 17 == 0) Restart();
    if (round % 5 != 0) continue;
    ExpectAllRestorePoints();
    ExpectAll(*NewView());
  }
  EXPECT_GT(store_->map().changes(), 10u);
  registry_.held.clear();
  ++lsn_;
  CheckpointAll();
  EXPECT_EQ(EntriesOf(&GroupTables::history), 0u);
  // Only each group's state remains.
  EXPECT_EQ(EntriesOf(&GroupTables::meta), store_->map().size());
}

}  // namespace
}  // namespace sixfold::storage
