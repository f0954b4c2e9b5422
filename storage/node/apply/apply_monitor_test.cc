#include "storage/node/apply/apply_monitor.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "core/base/log.h"

namespace sixfold::storage {
namespace {

class ApplyMonitorTest : public testing::Test {
 protected:
  struct SteppedClock final : Clock {
    uint64_t MonotonicNanos() const override { return now_ns; }
    int64_t WallMicros() const override { return 0; }
    uint64_t now_ns = 1'000'000'000;
  };

  void Sleep(uint64_t ms) { clock_.now_ns += ms * 1'000'000; }
  void Hear(uint64_t vdl) { monitor_.RecordWriter(Lsn(vdl), clock_.now_ns); }
  uint64_t LagMs(uint64_t applied) { return monitor_.Update(Lsn(applied), false) / 1000; }

  SteppedClock clock_;
  ApplyMonitor monitor_{clock_};
};

TEST_F(ApplyMonitorTest, LagIsTheAgeOfTheOldestUnappliedBatchDespiteHeartbeats) {
  Hear(10);
  EXPECT_EQ(LagMs(10), 0u);
  for (const uint64_t vdl : {20, 30, 30}) {
    Hear(vdl);
    Sleep(1000);
  }
  EXPECT_EQ(LagMs(10), 3000u);
  EXPECT_EQ(monitor_.status().stalled_ms, 3000u);
  EXPECT_EQ(LagMs(20), 2000u);
  EXPECT_EQ(monitor_.status().stalled_ms, 0u);
  Hear(30);
  Sleep(2);
  EXPECT_EQ(LagMs(30), 2u);
  EXPECT_EQ(monitor_.status().lag_ms, 0u);
}

TEST_F(ApplyMonitorTest, AnIdleVolumeDoesNotStall) {
  Hear(10);
  LagMs(10);
  Sleep(60'000);
  Hear(20);
  Sleep(5);
  EXPECT_EQ(monitor_.status().stalled_ms, 5u);
}

TEST_F(ApplyMonitorTest, SlicesOfALargeTransactionAreProgress) {
  Hear(10);
  Sleep(5000);
  monitor_.RecordAttempt(true);
  EXPECT_EQ(LagMs(0), 5000u);
  EXPECT_EQ(monitor_.status().stalled_ms, 0u);
}

TEST_F(ApplyMonitorTest, MeasuresEachBackpressurePeriodSeparately) {
  for (int round = 0; round < 2; ++round) {
    monitor_.Update(Lsn(), /*held_back=*/true);
    Sleep(700);
    monitor_.Update(Lsn(), /*held_back=*/true);
    EXPECT_EQ(monitor_.status().backpressure_ms, 700u);
    monitor_.Update(Lsn(), /*held_back=*/false);
    EXPECT_EQ(monitor_.status().backpressure_ms, 0u);
  }
}

TEST_F(ApplyMonitorTest, WaitingForACheckpointPostponesAFailover) {
  Hear(10);
  monitor_.Update(Lsn(), /*held_back=*/true);
  Sleep(5000);
  EXPECT_EQ(monitor_.status().FailoverStallMs(), 500u);
  monitor_.Update(Lsn(), /*held_back=*/false);
  EXPECT_EQ(monitor_.status().FailoverStallMs(), 5000u);
}

TEST_F(ApplyMonitorTest, ReportsErrorsAndLogsThemRarely) {
  log::KeepRecent(100);
  Hear(10);
  for (int attempt = 0; attempt < 300; ++attempt) {
    monitor_.RecordAttempt(Unavailable("shared memory of this test is full"));
    Sleep(50);
  }
  const auto is_ours = [](const log::Line& line) {
    return line.text.contains("shared memory of this test");
  };
  EXPECT_EQ(std::ranges::count_if(log::Recent(), is_ours), 2);
  EXPECT_EQ(monitor_.status().error, "shared memory of this test is full");
  monitor_.RecordAttempt(false);
  EXPECT_EQ(monitor_.status().error, "");
}

}  // namespace
}  // namespace sixfold::storage
