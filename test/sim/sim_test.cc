// Tests the simulator itself. It must be deterministic, detect every canary, and know its marks.
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <functional>

#include "test/sim/canaries.h"
#include "test/sim/cases/cases.h"
#include "test/sim/harness.h"
#include "test/sim/scenario.h"

namespace sixfold::sim {
namespace {

Outcome RunSeed(uint64_t seed) {
  Scenario scenario(seed, false);
  return scenario.Run();
}

TEST(Simulator, SameSeedGivesSameHistory) {
  for (const uint64_t seed : {3, 68, 363}) {
    const Outcome first = RunSeed(seed);
    const Outcome second = RunSeed(seed);
    EXPECT_EQ(first.failure, "");
    EXPECT_GT(first.commits, 0u);
    EXPECT_EQ(first.hash, second.hash);
    EXPECT_EQ(first.steps, second.steps);
  }
}

TEST(Simulator, DifferentSeedsGiveDifferentHistories) {
  EXPECT_NE(RunSeed(1).hash, RunSeed(2).hash);
}

Outcome RunCase(const Case& each, uint64_t seed) {
  Harness harness(seed, false, each.adjust);
  return harness.RunHistory([&] { each.script(harness); });
}

TEST(Simulator, ASearchOfTheLogSurvivesTheRecyclingOfItsStart) {
  for (const uint64_t seed : {16, 22})
    EXPECT_EQ(RunCase(*FindCase("global-failovers"), seed).failure, "") << "seed " << seed;
}

/// Runs `fails` with a canary enabled. Returns true if it reports a failure or crashes. It runs in
/// a child process, because a CHECK in the code under test may detect the canary first.
bool IsDetected(Canary detected_canary, const std::function<bool()>& fails) {
  const pid_t child = ::fork();
  if (child == 0) {
    (void)!std::freopen("/dev/null", "w", stderr);
    canary = detected_canary;
    ::_exit(fails() ? 1 : 0);
  }
  int status = 0;
  EXPECT_EQ(::waitpid(child, &status, 0), child);
  SimCluster::RemoveLeftovers(Harness::RootOf(child));
  return !WIFEXITED(status) || WEXITSTATUS(status) != 0;
}

bool HasScriptedCase(Canary detected_canary) {
  return std::ranges::contains(AllCases(), detected_canary, &Case::detected_canary);
}

/// A case sets up a race, and the seed decides it. The least reliable case detects its canary with
/// about a third of the seeds. Every seed that is tried must pass without the canary.
bool CaseDetectsItsCanary(const Case& each) {
  constexpr uint64_t kCaseSeeds = 20;
  for (uint64_t seed = 1; seed <= kCaseSeeds; ++seed) {
    EXPECT_EQ(RunCase(each, seed).failure, "") << each.name << " with seed " << seed;
    if (IsDetected(each.detected_canary, [&] { return !RunCase(each, seed).failure.empty(); }))
      return true;
  }
  return false;
}

TEST(Simulator, SlowCasesDetectTheirCanaries) {
  for (const Case& each : AllCases()) {
    if (each.detected_canary == Canary::kNone) continue;
    EXPECT_TRUE(CaseDetectsItsCanary(each))
        << each.name << " does not detect " << NameOf(each.detected_canary);
  }
}

TEST(Simulator, SlowSeedsDetectRemainingCanaries) {
  constexpr uint64_t kSeeds = 500;  // Enough for the rarest canary; most need only a few.
  const auto some_seed_fails = [] {
    for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
      if (!RunSeed(seed).failure.empty()) return true;
    }
    return false;
  };
  for (const Canary each : AllCanaries())
    EXPECT_TRUE(HasScriptedCase(each) || IsDetected(each, some_seed_fails)) << NameOf(each);
}

TEST(Simulator, MarksAreRegistered) {
  EXPECT_GT(MarksNotReached().size() + MarksReached().size(), 0u);
}

}  // namespace
}  // namespace sixfold::sim
