#include "storage/client/mapped_volume_history.h"

#include <gtest/gtest.h>

#include <future>
#include <map>

#include "core/base/clock.h"
#include "core/base/random.h"
#include "storage/client/in_process_volume.h"
#include "storage/log/window_rows.h"

namespace sixfold::storage {
namespace {

class VolumeHistoryTest : public testing::Test {
 protected:
  using Table = std::map<std::string, std::string>;

  Lsn Commit(MutationKind kind, std::string_view key, std::string_view value = "") {
    std::promise<Lsn> committed;
    volume_->Commit({.mutations = {{kind, key, value}}},
                    [&](CommitOutcome, Lsn lsn) { committed.set_value(lsn); });
    return committed.get_future().get();
  }
  Lsn Put(std::string_view key, std::string_view value) {
    return Commit(MutationKind::kPut, key, value);
  }
  Lsn Start() { return Put(kWindowFloorKey, EncodeWindowStart(clock_.WallMicros())); }
  /// Returns a time after all commits so far and before all later ones.
  int64_t Instant() {
    const int64_t time_us = clock_.WallMicros();
    while (clock_.WallMicros() == time_us) {
    }
    return time_us;
  }
  Lsn now() const { return volume_->durable(); }

  Table Scan(Lsn lsn, bool forward, std::string_view begin = "", std::string_view end = "") {
    const auto view = history_.OpenPastView(lsn).value();
    const auto cursor = view->NewCursor(begin, end);
    Table rows;
    Status status = forward ? cursor->SeekForward("") : cursor->SeekBackward("");
    for (; status.ok() && cursor->Valid(); status = forward ? cursor->Next() : cursor->Prev())
      EXPECT_TRUE(rows.emplace(cursor->row().key, cursor->row().value).second);
    EXPECT_TRUE(status.ok()) << status;
    return rows;
  }
  std::vector<std::string> ChangedSince(Lsn since) {
    std::vector<std::string> keys;
    const Status status =
        history_.VisitChangedKeys(since, now(), "", "", [&](std::string_view key) {
          keys.emplace_back(key);
          return true;
        });
    EXPECT_TRUE(status.ok()) << status;
    return keys;
  }

  SystemClock clock_;
  const std::unique_ptr<InProcessVolume> volume_ = InProcessVolume::Create({"k3", "k6"}).value();
  VolumeHistory& history_ = *volume_->history();
};

TEST_F(VolumeHistoryTest, EverythingFailsWithoutAWindow) {
  Put("k", "v");
  EXPECT_TRUE(absl::IsFailedPrecondition(history_.Earliest(now()).status()));
  EXPECT_TRUE(absl::IsFailedPrecondition(history_.LsnAt(Instant(), now()).status()));
  EXPECT_TRUE(absl::IsFailedPrecondition(history_.OpenPastView(now()).status()));
  EXPECT_TRUE(absl::IsFailedPrecondition(history_.Bytes().status()));
}

TEST_F(VolumeHistoryTest, TimesAreExactAndBoundedByTheFloor) {
  const int64_t before = Instant();
  const Lsn start = Start();
  std::vector<int64_t> times;
  for (int i = 0; i < 20; ++i) {
    Put("k", std::to_string(i));
    times.push_back(Instant());
    if (i % 7 == 0) volume_->Checkpoint();
  }
  const CommitPoint earliest = history_.Earliest(now()).value();
  EXPECT_EQ(earliest.lsn, start);
  EXPECT_GT(earliest.time_us, before);
  EXPECT_TRUE(absl::IsOutOfRange(history_.LsnAt(earliest.time_us - 1, now()).status()));
  EXPECT_EQ(Scan(history_.LsnAt(earliest.time_us, now()).value(), true), Table());
  for (size_t i = 0; i < times.size(); ++i)
    EXPECT_EQ(Scan(history_.LsnAt(times[i], now()).value(), true),
              (Table{{"k", std::to_string(i)}}));
  EXPECT_EQ(history_.LsnAt(INT64_MAX, now()).value(), now());

  const auto old_view = history_.OpenPastView(start).value();
  Put(kWindowFloorKey, EncodeWindowFloor(history_.LsnAt(times[9], now()).value(), times[9]));
  EXPECT_EQ(history_.Earliest(now()).value().time_us, times[9]);
  EXPECT_TRUE(absl::IsOutOfRange(history_.LsnAt(times[8], now()).status()));
  EXPECT_TRUE(absl::IsOutOfRange(old_view->Renew(start)));
}

TEST_F(VolumeHistoryTest, EveryLsnIsReadableAcrossTheRecentLayerAndCheckpoints) {
  SeededRandom random(1);
  Table rows;
  std::map<Lsn, Table> past = {{Start(), rows}};
  std::map<std::string, Lsn> changed;
  volume_->CheckpointEvery(37);
  for (int i = 0; i < 200; ++i) {
    const std::string key = fmt::format(
        "k{}{}{}", random.Uniform(9), std::string(random.Uniform(2) * 500, '-'), random.Uniform(3));
    const bool deletes = rows.contains(key) && random.Uniform(2) == 0;
    deletes ? void(rows.erase(key)) : void(rows[key] = std::to_string(i));
    changed[key] = deletes ? Commit(MutationKind::kDelete, key) : Put(key, rows[key]);
    past[changed[key]] = rows;
  }
  EXPECT_GT(history_.Bytes().value(), 0u);
  for (const auto& [lsn, then] : past) {
    ASSERT_TRUE(Scan(lsn, true) == then) << lsn.value();
    ASSERT_TRUE(Scan(lsn, false, "k2", "k7") ==
                Table(then.lower_bound("k2"), then.lower_bound("k7")));
    std::vector<std::string> expected;
    for (const auto& [key, at] : changed) {
      if (at > lsn) expected.push_back(key);
    }
    ASSERT_TRUE(ChangedSince(lsn) == expected) << lsn.value();
  }
}

TEST_F(VolumeHistoryTest, ACursorTurnsAroundOnADeletedRow) {
  Start();
  Put("k1", "a");
  Put("k4", "b");
  const Lsn then = Put("k7", "c");
  Commit(MutationKind::kDelete, "k4");
  volume_->Checkpoint();
  const auto view = history_.OpenPastView(then).value();
  RowView row;
  EXPECT_TRUE(view->Get("k4", &row).value());
  EXPECT_FALSE(view->Get(kWindowFloorKey, &row).value());
  const auto cursor = view->NewCursor("", "");
  ASSERT_TRUE(cursor->SeekForward("k2").ok());
  ASSERT_TRUE(cursor->Prev().ok());
  EXPECT_EQ(cursor->row().key, "k1");
  ASSERT_TRUE(cursor->Next().ok());
  EXPECT_EQ(cursor->row().value, "b");
}

}  // namespace
}  // namespace sixfold::storage
