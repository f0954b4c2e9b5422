#include "storage/copy/history/past_view.h"

#include <gtest/gtest.h>
#include <lmdb.h>

#include <fstream>

#include "test/lib/regrouping_fixture.h"

namespace sixfold::storage {
namespace {

/// The clock of these tests advances by one for each restore point.
class PastViewTest : public RegroupingTest {
 protected:
  void NoteMoment() {
    coming_.push_back({++now_, Lsn(++lsn_)});
    past_[now_] = rows_;
  }
  void DrainKeeping(int64_t moments) {
    DrainAll({.window_start_us = now_ - moments, .moments = std::exchange(coming_, {})});
    past_.erase(past_.begin(), past_.lower_bound(now_ - moments));
  }
  void Change(MutationKind kind, const std::string& key, const std::string& value = "") {
    Log(Lsn(++lsn_), {{kind, key, value}});
    NoteMoment();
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
  void ExpectAllMoments() {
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
  std::vector<Moment> coming_;
  std::map<int64_t, Rows> past_;
};

TEST_F(PastViewTest, EachLifeOfAKeyIsFoundThoughRowsHasNone) {
  for (const char* value : {"first", "second"}) {
    Change(kPut, "k", value);
    Change(kDelete, "k");
    DrainKeeping(10);
  }
  EXPECT_EQ(EntriesOf(&GroupTables::rows), 0u);
  EXPECT_EQ(ReadAt(0).status().code(), StatusCode::kOutOfRange);
  EXPECT_EQ(*ReadAt(1), (Rows{{"k", "first"}}));
  EXPECT_EQ(*ReadAt(2), Rows());
  EXPECT_EQ(*ReadAt(3), (Rows{{"k", "second"}}));
  EXPECT_EQ(*ReadAt(4), Rows());
}

TEST_F(PastViewTest, AMomentThatLeftTheWindowIsRefusedThoughAnOlderSnapshotLives) {
  Change(kPut, "k", "held");
  HoldNow();
  Change(kPut, "k", "then");
  DrainKeeping(10);
  const auto view = *PastView::Open(store_->directory(), now_);
  EXPECT_EQ(*Read(*view), (Rows{{"k", "then"}}));
  Change(kPut, "k", "now");
  DrainKeeping(0);
  EXPECT_EQ(Read(*view).status().code(), StatusCode::kOutOfRange);
}

TEST_F(PastViewTest, ADroppedTableStaysUntilTheWindowHasPassed) {
  Change(kPut, "t/1", "row");
  DrainKeeping(10);
  RecordStretch drop;
  drop.AddDropped("t/", Lsn(++lsn_));
  NoteMoment();
  ASSERT_TRUE(store_->Drain(drop, Lsn(lsn_), {.window_start_us = 0, .moments = coming_}).ok());
  EXPECT_EQ(*ReadAt(1), (Rows{{"t/1", "row"}}));
  EXPECT_EQ(*ReadAt(2), Rows());
  EXPECT_FALSE(store_->HasUntrimmed({.window_start_us = 1}));
  EXPECT_TRUE(store_->HasUntrimmed({.window_start_us = 2}));
}

TEST_F(PastViewTest, AMomentThatComesAfterItsDrainIsNotListed) {
  Change(kPut, "k", "first");
  Change(kPut, "k", "second");
  DrainAll();
  Change(kPut, "k", "third");
  DrainKeeping(10);
  EXPECT_EQ(ReadAt(1).status().code(), StatusCode::kOutOfRange);
  EXPECT_EQ(*ReadAt(2), (Rows{{"k", "second"}}));
}

TEST_F(PastViewTest, ADamagedListCostsTheWindowAlone) {
  Change(kPut, "k", "first");
  DrainKeeping(10);
  std::ofstream(store_->directory() + "/moments") << "noise, and more of it";
  EXPECT_EQ(ReadAt(1).status().code(), StatusCode::kDataLoss);
  Restart();
  Change(kPut, "l", "second");
  DrainKeeping(10);
  EXPECT_EQ(ReadAt(2)->size(), 2u);
}

TEST_F(PastViewTest, EveryMomentIsThereAmidSplitsMergesSnapshotsAndRestarts) {
  for (int round = 1; round <= 150 && !HasFailure(); ++round) {
    ChangeSome(40);
    NoteMoment();
    if (!store_->regrouping()) SplitOrMergeAny();
    ChangeSome(20);
    for (; seen_.size() > 2; seen_.erase(seen_.begin())) registry_.held.erase(seen_.begin()->first);
    DrainKeeping(15);
    Step(random_.Uniform(2) == 0 ? 2'000 : 50'000);
    if (round % 17 == 0) Restart();
    if (round % 5 != 0) continue;
    ExpectAllMoments();
    ExpectAll(*NewView());
  }
  EXPECT_GT(store_->map().changes(), 10u);
  registry_.held.clear();
  ++lsn_;
  DrainAll();
  EXPECT_EQ(EntriesOf(&GroupTables::history), 0u);
  // Only each group's state remains.
  EXPECT_EQ(EntriesOf(&GroupTables::meta), store_->map().size());
}

}  // namespace
}  // namespace sixfold::storage
