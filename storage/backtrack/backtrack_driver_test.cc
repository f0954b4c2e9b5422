// Tests the situations that the simulator's cases (test/sim/backtrack_cases.h) do not produce.
#include "storage/backtrack/backtrack_driver.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <future>

#include "storage/client/in_process_volume.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

/// Treats "new/" as created after every destination, and "building/" as unfinished there.
class FixedRules final : public RewindRules {
 public:
  StatusOr<std::vector<std::string>> Load(ReadView&) override {
    return std::vector<std::string>{"building/"};
  }
  bool IsPreserved(std::string_view key) const override { return key == "sequence"; }
  std::string_view PrefixCreatedLater(std::string_view key) const override {
    return key.starts_with("new/") ? "new/" : "";
  }
};

/// Runs ahead of the clock from which the volume takes its commit times.
class AdvancedClock final : public Clock {
 public:
  uint64_t MonotonicNanos() const override { return system_.MonotonicNanos() + ahead_us * 1000; }
  int64_t WallMicros() const override { return system_.WallMicros() + ahead_us; }

  int64_t ahead_us = 0;

 private:
  SystemClock system_;
};

class BacktrackDriverTest : public testing::Test {
 protected:
  static constexpr int64_t kHourUs = 3'600'000'000;

  /// Replaces the driver and the DeferringWriter, as a failover does.
  void Promote(uint64_t window_us) {
    driver_.reset();
    transactions_.emplace(*volume_);
    driver_.emplace(
        BacktrackDriver::Dependencies{clock_, *volume_, *volume_, *transactions_, rules_},
        WindowOptions{window_us, UINT64_MAX, [this] { return room_bytes_; }},
        RewindLimits{.keys = 16});
  }
  /// Steps the driver until it has nothing to do for a while.
  void Settle() {
    while (driver_->Step() <= 200'000 && driver_->error().ok()) ::usleep(200);
    ASSERT_TRUE(driver_->error().ok()) << driver_->error();
  }
  CommitOutcome Commit(const CommitRequest& request) {
    std::promise<CommitOutcome> outcome;
    transactions_->Commit(request, [&](CommitOutcome result, Lsn) { outcome.set_value(result); });
    return outcome.get_future().get();
  }
  CommitOutcome Put(std::string_view key, std::string_view value) {
    return Commit({.mutations = {{MutationKind::kPut, key, value}}});
  }
  /// Returns a time after all commits so far and before all later ones.
  int64_t Instant() {
    const int64_t time_us = clock_.WallMicros();
    ::usleep(10);
    return time_us;
  }
  Status Backtrack(const std::string& id, int64_t target_us) {
    Status answer = Internal("no answer");
    driver_->Start(id, target_us, [&](const Status& status) { answer = status; });
    Settle();
    return answer;
  }
  std::unique_ptr<ReadView> View() { return volume_->OpenView(volume_->durable()).value(); }
  std::string Get(std::string_view key) {
    const auto view = View();
    RowView row;
    return view->Get(key, &row).value() ? std::string(row.value) : "absent";
  }
  std::vector<std::string> DeferredPrefixes() {
    std::vector<std::string> prefixes;
    const auto drops = ReadDeferredDrops(*View()).value();
    for (const DeferredDrop& drop : drops) prefixes.push_back(drop.prefix);
    return prefixes;
  }
  /// Starts a window, drops a table in it, and returns a time at which the table existed.
  int64_t DropTableInWindow(int large_rows = 0) {
    Promote(kHourUs);
    Settle();
    Put("table/1", "row");
    for (int n = 0; n < large_rows; ++n)
      Put(fmt::format("table/large/{}", n), std::string(10'000, 'x'));
    const int64_t time_us = Instant();
    Commit({.dropped_prefixes = {"table/"}});
    Settle();
    EXPECT_THAT(DeferredPrefixes(), ElementsAre("table/"));
    return time_us;
  }

  AdvancedClock clock_;
  FixedRules rules_;
  uint64_t room_bytes_ = UINT64_MAX;
  std::unique_ptr<InProcessVolume> volume_ = InProcessVolume::Create().value();
  std::optional<DeferringWriter> transactions_;
  std::optional<BacktrackDriver> driver_;
};

TEST_F(BacktrackDriverTest, UnusedPrefixesAreDeferredAndNotRewound) {
  Promote(kHourUs);
  Settle();
  Put("row", "old");
  const int64_t time_us = Instant();
  Put("row", "new");
  Put("sequence", "7");
  for (int n = 0; n < 40; ++n) {
    Put(fmt::format("building/{}", n), "x");
    Put(fmt::format("new/{}", n), "x");
  }
  ASSERT_TRUE(Backtrack("a", time_us).ok());
  EXPECT_EQ(Get("row"), "old");
  EXPECT_EQ(Get("sequence"), "7");
  EXPECT_THAT(DeferredPrefixes(), ElementsAre("building/", "new/"));
  EXPECT_EQ(ReadBacktrackHistory(*View())->Find("a")->keys, 3u);
  EXPECT_EQ(Put("row", "too late"), CommitOutcome::kRefused);
}

TEST_F(BacktrackDriverTest, RepeatedRequestDoesNotBacktrackAgain) {
  const int64_t time_us = DropTableInWindow();
  ASSERT_TRUE(Backtrack("a", time_us).ok());
  Promote(kHourUs);
  Put("table/1", "changed");
  EXPECT_TRUE(Backtrack("a", time_us).ok());
  EXPECT_EQ(Get("table/1"), "changed");
}

TEST_F(BacktrackDriverTest, PurgeInFlightRefusesABacktrackThatNeedsTheRows) {
  const int64_t time_us = DropTableInWindow();
  clock_.ahead_us = 2 * kHourUs;
  volume_->Pause(true);
  driver_->Step();
  Status answer;
  driver_->Start("a", time_us, [&](const Status& status) { answer = status; });
  driver_->Step();
  volume_->Pause(false);
  Settle();
  EXPECT_EQ(answer.code(), StatusCode::kInvalidArgument);
  EXPECT_THAT(DeferredPrefixes(), IsEmpty());
  EXPECT_EQ(Put("row", "x"), CommitOutcome::kDurable);
}

TEST_F(BacktrackDriverTest, MarkerPinsTheWindowForTheNextWriter) {
  const int64_t time_us = DropTableInWindow();
  driver_->Start("a", time_us, [](const Status&) {});
  driver_->Step();
  while (!ReadBacktrackMarker(*View())->has_value()) ::usleep(200);
  clock_.ahead_us = 2 * kHourUs;
  Promote(/*window_us=*/0);
  Settle();
  volume_->Checkpoint();
  EXPECT_EQ(Get("table/1"), "row");
  EXPECT_THAT(DeferredPrefixes(), IsEmpty());
}

TEST_F(BacktrackDriverTest, RefusedMarkerLetsTransactionsContinue) {
  const int64_t time_us = DropTableInWindow();
  volume_->SetOutcome(CommitOutcome::kRefused);
  std::optional<Status> answer;
  driver_->Start("a", time_us, [&](const Status& status) { answer = status; });
  while (!answer.has_value()) driver_->Step();
  EXPECT_EQ(answer->code(), StatusCode::kUnavailable);
  volume_->SetOutcome(CommitOutcome::kDurable);
  EXPECT_EQ(Put("row", "x"), CommitOutcome::kDurable);
}

TEST_F(BacktrackDriverTest, LowDiskKeepsAWindowThatHoldsLittleSpace) {
  DropTableInWindow();
  for (const uint64_t room_bytes : {100 << 20, 0}) {
    room_bytes_ = room_bytes;
    clock_.ahead_us += 10'000'000;
    Settle();
    EXPECT_THAT(DeferredPrefixes(), ElementsAre("table/"));
    EXPECT_FALSE(WasWindowShortened(*View()).value());
  }
}

TEST_F(BacktrackDriverTest, LowDiskShortensTheWindowUntilTheDropIsPurged) {
  DropTableInWindow(/*large_rows=*/120);
  room_bytes_ = 1 << 20;
  clock_.ahead_us = 10'000'000;
  Settle();
  EXPECT_THAT(DeferredPrefixes(), IsEmpty());
  EXPECT_TRUE(WasWindowShortened(*View()).value());
}

TEST_F(BacktrackDriverTest, BacktrackThatDoesNotFitIsRefused) {
  Promote(kHourUs);
  Settle();
  Put("row", std::string(10'000, 'x'));
  const int64_t time_us = Instant();
  Put("row", "short");
  room_bytes_ = 15'000;
  Status answer = Internal("no answer");
  driver_->Start("first", time_us, [&](const Status& status) { answer = status; });
  while (absl::IsInternal(answer)) driver_->Step();
  EXPECT_TRUE(absl::IsResourceExhausted(answer)) << answer;
  EXPECT_EQ(Get("row"), "short");
  EXPECT_EQ(Put("other", "value"), CommitOutcome::kDurable);
  room_bytes_ = 200 << 20;
  EXPECT_EQ(Backtrack("second", time_us), OkStatus());
  EXPECT_EQ(Get("row").size(), 10'000u);
}

TEST_F(BacktrackDriverTest, DropsAreImmediateWithoutAWindow) {
  DropTableInWindow();
  Promote(/*window_us=*/0);
  Settle();
  EXPECT_EQ(Get(kWindowFloorKey), "absent");
  EXPECT_THAT(DeferredPrefixes(), IsEmpty());
  Commit({.dropped_prefixes = {"other/"}});
  EXPECT_THAT(DeferredPrefixes(), IsEmpty());
}

TEST_F(BacktrackDriverTest, DropsInheritedByARestoredVolumeArePurgedAtOnce) {
  Promote(kHourUs);
  Put(DeferredDropKey("table/"), "");
  Promote(kHourUs);
  Settle();
  EXPECT_NE(Get(kWindowFloorKey), "absent");
  EXPECT_THAT(DeferredPrefixes(), IsEmpty());
}

}  // namespace
}  // namespace sixfold::storage
