#include "core/server/dispatch/commit_gate.h"

#include <gtest/gtest.h>

#include <thread>
#include <vector>

namespace sixfold::server {
namespace {

class CommitGateTest : public testing::Test {
 protected:
  uint64_t In(uint64_t ms) const { return clock_.MonotonicMillis() + ms; }

  SystemClock clock_;
  CommitGate gate_{clock_};
};

TEST_F(CommitGateTest, AdmitsOnlyTheChangesOfItsRole) {
  EXPECT_NE(gate_.Enter(ChangeKind::kUnlogged), nullptr);
  gate_.Open(BlueGreenRole::kProduction);
  EXPECT_NE(gate_.Enter(ChangeKind::kLogged), nullptr);
  EXPECT_EQ(gate_.Enter(ChangeKind::kUnlogged), nullptr);
  EXPECT_EQ(gate_.Enter(ChangeKind::kStandbySchema), nullptr);
  gate_.Open(BlueGreenRole::kRetiring);
  EXPECT_EQ(gate_.Enter(ChangeKind::kStandbySchema), nullptr);
  gate_.Open(BlueGreenRole::kStandby);
  EXPECT_EQ(gate_.Enter(ChangeKind::kLogged), nullptr);
  EXPECT_NE(gate_.Enter(ChangeKind::kReplicated), nullptr);
  EXPECT_TRUE(gate_.Pause(In(60'000))) << "a refused commit is not in flight";
}

TEST_F(CommitGateTest, APauseFailsIfACommitOutlastsIt) {
  const CommitGate::Pass pass = gate_.Enter(ChangeKind::kLogged);
  EXPECT_FALSE(gate_.Pause(In(20)));
  EXPECT_FALSE(gate_.paused());
}

TEST_F(CommitGateTest, APauseEndsByItself) {
  const uint64_t end_ms = In(50);
  gate_.Pause(end_ms);
  EXPECT_NE(gate_.Enter(ChangeKind::kLogged), nullptr);
  EXPECT_GE(clock_.MonotonicMillis(), end_ms);
  EXPECT_FALSE(gate_.CloseIfPaused());
  EXPECT_EQ(gate_.role(), BlueGreenRole::kIndependent);
}

TEST_F(CommitGateTest, NothingCommitsFromThePauseOnIfItEndsInRetirement) {
  gate_.Open(BlueGreenRole::kProduction);
  std::atomic<uint64_t> commits{0};
  std::vector<std::jthread> clients;
  for (int i = 0; i < 4; ++i) {
    clients.emplace_back([&] {
      while (const CommitGate::Pass pass = gate_.Enter(ChangeKind::kLogged)) ++commits;
    });
  }
  while (commits < 1'000) std::this_thread::yield();
  EXPECT_TRUE(gate_.Pause(In(60'000)));
  const uint64_t at_pause = commits;
  EXPECT_TRUE(gate_.CloseIfPaused());
  clients.clear();
  EXPECT_EQ(commits, at_pause);
}

}  // namespace
}  // namespace sixfold::server
