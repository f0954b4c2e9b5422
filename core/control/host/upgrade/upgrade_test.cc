#include <gtest/gtest.h>

#include <functional>
#include <random>

#include "core/control/host/upgrade/host_upgrade.h"
#include "core/control/host/upgrade/storage_replacement.h"

namespace sixfold::control {
namespace {

TEST(HostTurn, WaitsForReportsThatFollowItsClaim) {
  HostTurn turn("b");
  EXPECT_NE(turn.Acquire({{"a", true, false, 10}}, 10), "");
  EXPECT_NE(turn.Acquire({{"a", false, false, 11}}, 12), "");
  EXPECT_EQ(turn.Acquire({{"a", true, false, 11}}, 13), "");
  EXPECT_EQ(HostTurn("alone").Acquire({}, 1), "");
}

TEST(HostTurn, WaitsWhileTheUpgradeOfAnotherHostHasFailed) {
  HostTurn turn("a");
  PeerClaim peer{.host = "b", .reachable = true, .requested_ms = 100, .has_failed = true};
  EXPECT_TRUE(turn.Acquire({peer}, 1).starts_with("waiting for host b, whose upgrade has failed"));
  EXPECT_FALSE(turn.claims());
  peer.has_failed = false;
  EXPECT_EQ(turn.Acquire({peer}, 2), "");
}

// Hosts act and fetch each other's reports in random order, so that reports are arbitrarily old.
TEST(HostTurn, IsExclusiveAndReachesEveryHost) {
  const std::string names[] = {"a", "b", "c"};
  for (unsigned seed = 0; seed < 200; ++seed) {
    std::mt19937 random(seed);
    HostTurn turns[] = {HostTurn("a"), HostTurn("b"), HostTurn("c")};
    std::vector<PeerClaim> seen[3];
    for (size_t i = 0; i < 3; ++i) seen[i] = {{names[(i + 1) % 3]}, {names[(i + 2) % 3]}};
    int work_left[] = {5, 5, 5};
    std::optional<size_t> working;
    for (uint64_t now = 1; now < 2'000; ++now) {
      const size_t host = random() % 3, action = random() % 3, peer = (host + 1 + action) % 3;
      if (action < 2) {
        seen[host][action] = {names[peer], true, turns[peer].claims(), now};
      } else if (work_left[host] > 0 && turns[host].Acquire(seen[host], now).empty()) {
        ASSERT_EQ(working.value_or(host), host) << "seed " << seed;
        working = host;
        if (--work_left[host] > 0) continue;
        turns[host].Release();
        working.reset();
      }
    }
    EXPECT_EQ(work_left[0] + work_left[1] + work_left[2], 0) << "seed " << seed;
  }
}

AzStatuses AzsAtLsn(uint64_t lsn) {
  StorageStatus az;
  az.copies.assign(2, CopyStatus{.state = "ok", .durable_lsn = lsn});
  return AzStatuses(3, az);
}

TEST(StorageReplacement, NeedsAllCopiesOfTheOtherAzs) {
  EXPECT_TRUE(HasQuorumWithoutAz(AzsAtLsn(100), 0, 100));
  const std::function<void(std::optional<StorageStatus>&)> faults[] = {
      [](auto& az) { az.reset(); }, [](auto& az) { az->copies[0].durable_lsn = 99; },
      [](auto& az) { az->copies[0].state = "detached"; },
      [](auto& az) { az->copies[1].member = false; }, [](auto& az) { az->apply_lag_ms = 5'000; }};
  for (const auto& fault : faults) {
    AzStatuses azs = AzsAtLsn(100);
    fault(azs[1]);
    EXPECT_FALSE(HasQuorumWithoutAz(azs, 0, 100));
    EXPECT_TRUE(HasQuorumWithoutAz(azs, 1, 100));
  }
}

TEST(StorageReplacement, WaitsOnlyForCopiesInService) {
  StorageStatus az = *AzsAtLsn(100)[0];
  az.copies[0] = {.state = "behind", .durable_lsn = 50};
  EXPECT_FALSE(IsAzCaughtUp(az, 100));
  az.copies[0].state = "detached";
  EXPECT_TRUE(IsAzCaughtUp(az, 100));
}

}  // namespace
}  // namespace sixfold::control
