#include "storage/node/checkpoint/checkpoint_pacer.h"

#include <gtest/gtest.h>

#include <thread>

#include "storage/node/checkpoint/checkpoint_turn.h"

namespace sixfold::storage {
namespace {

TEST(CheckpointPacerTest, ACopyPausesOnlyWhileItIsAheadOfItsPart) {
  const SystemClock clock;
  CheckpointPacer pacer(clock, 2);
  pacer.SetTurnUsed(0.25);
  EXPECT_EQ(pacer.PauseMicros(0, 0.4, 1'000), 0u);
  EXPECT_EQ(pacer.PauseMicros(0, 0.8, 1'000), 7'000u);
  EXPECT_EQ(pacer.PauseMicros(1, 0.1, 1'000), 7'000u);
  pacer.Hurry();
  pacer.SetTurnUsed(0.3);
  EXPECT_EQ(pacer.PauseMicros(1, 1.5, 1'000), 0u);
}

TEST(CheckpointPacerTest, TheSecondCopyBeginsAfterTheFirstOrHalfwayThroughTheTurn) {
  const SystemClock clock;
  for (const bool first_finishes : {true, false}) {
    CheckpointPacer pacer(clock, 2);
    pacer.AwaitPart(0);
    std::atomic<bool> released = false;
    std::thread second([&] {
      pacer.AwaitPart(1);
      EXPECT_TRUE(released);
    });
    pacer.SetTurnUsed(0.4);
    released = true;
    first_finishes ? pacer.FinishPart() : pacer.SetTurnUsed(0.5);
    second.join();
  }
}

TEST(CheckpointTurnTest, TheScarcestResourceSetsThePace) {
  CheckpointTurn turn({1'000, Lsn(500), 0.5}, /*length_ms=*/10'000, /*length_bytes=*/1'000);
  EXPECT_DOUBLE_EQ(turn.Used({2'000, Lsn(510), 0.5}), 0.1);
  EXPECT_DOUBLE_EQ(turn.Used({2'100, Lsn(800), 0.5}), 0.3);
  EXPECT_NEAR(turn.Used({2'200, Lsn(810), 0.7}), 0.5, 1e-9);
}

TEST(CheckpointTurnTest, EndsWhenCommitsStopOrTheLayerIsNearlyFull) {
  CheckpointTurn turn({1'000, Lsn(500), 0.5}, 10'000, 1'000);
  EXPECT_LT(turn.Used({1'400, Lsn(500), 0.5}), 1);
  EXPECT_EQ(turn.Used({1'500, Lsn(500), 0.5}), 1);
  EXPECT_EQ(CheckpointTurn({1'000, Lsn(500), 1}, 10'000, 1'000).Used({1'000, Lsn(500), 1}), 1);
}

TEST(CheckpointTurnTest, LastsWithoutCommitsOnAnIdleVolume) {
  auto turn = CheckpointTurn::WhileIdle({1'000, Lsn(500), 0.5}, 10'000, 1'000);
  EXPECT_EQ(turn.Used({6'000, Lsn(500), 0.5}), 0.5);
  EXPECT_EQ(turn.Used({11'000, Lsn(500), 0.5}), 1);
}

}  // namespace
}  // namespace sixfold::storage
