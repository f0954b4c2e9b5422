#include "core/postgres/roles/replay_lag.h"

#include <gtest/gtest.h>

#include "core/postgres/roles/wal_range.h"

namespace sixfold::postgres {
namespace {

TEST(ReplayLag, IsTheAgeOfTheOldestPositionThatWasNotReplayed) {
  ReplayLag lag(/*initial_end=*/10);
  EXPECT_EQ(lag.Observe(100, 20, {.replayed = 10, .received = 20, .is_streaming = true}), 0u);
  EXPECT_EQ(lag.Observe(200, 30, {.replayed = 10, .received = 30, .is_streaming = true}), 100u);
  EXPECT_EQ(lag.Observe(350, 30, {.replayed = 20, .received = 30, .is_streaming = true}), 150u);
  EXPECT_EQ(lag.Observe(400, 30, {.replayed = 30, .received = 30, .is_streaming = true}), 0u);
}

TEST(ReplayLag, IgnoresWalThatCannotBeReplayed) {
  ReplayLag lag(/*initial_end=*/9'000);
  const ReplayState state{
      .replayed = 8'000, .received = 16'384, .is_streaming = true, .awaits_wal = true};
  for (const uint64_t now_us : {100, 200}) EXPECT_EQ(lag.Observe(now_us, 9'000, {8'000}), 0u);
  for (const uint64_t now_us : {300, 400}) EXPECT_EQ(lag.Observe(now_us, 17'000, state), 0u);
}

TEST(ReplayLag, GrowsIfTheReplayHangsWhileItWaits) {
  ReplayLag lag(/*initial_end=*/10);
  const ReplayState state{.replayed = 10, .received = 90, .is_streaming = true, .awaits_wal = true};
  EXPECT_EQ(lag.Observe(100, 90, state), 0u);
  EXPECT_EQ(lag.Observe(600, 90, state), 500u);
  const ReplayState at_page_end{10, 16'384, /*is_streaming=*/true, /*awaits_wal=*/true};
  EXPECT_EQ(lag.Observe(900, 16'384, at_page_end), 800u);
}

TEST(ReplayLag, GrowsIfTheVolumeHasWalThatDoesNotArrive) {
  for (const bool is_streaming : {false, true}) {
    ReplayLag lag(/*initial_end=*/10);
    const ReplayState state{10, 10, is_streaming, /*awaits_wal=*/true};
    const uint64_t volume_end = is_streaming ? 8'192 : 11;
    EXPECT_EQ(lag.Observe(100, volume_end, state), 0u);
    EXPECT_EQ(lag.Observe(600, volume_end, state), 500u);
  }
}

TEST(WalRange, CoversTheSegmentsInAnyOrder) {
  const storage::files::LogEnd files[] = {{"0000000100000000000000FF", 16 << 20},
                                          {"000000010000000100000000", 40},
                                          {"000000010000000100000005.00000028.backup", 300}};
  const WalRange range = WalRangeOf(files);
  EXPECT_EQ(range.begin, 0xFF000000u);
  EXPECT_EQ(range.end, 0x100000028u);
}

}  // namespace
}  // namespace sixfold::postgres
