#include "storage/client/writer/deferred_az.h"

#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

TEST(DeferredAz, DefersNothingWithoutCandidates) {
  DeferredAz policy;
  EXPECT_EQ(policy.Choose(1), std::nullopt);
  policy.set_candidates({2});
  EXPECT_EQ(policy.Choose(1), 2u);
  policy.set_candidates({});
  EXPECT_EQ(policy.Choose(1), std::nullopt);
}

TEST(DeferredAz, KeepsItsChoiceUntilThatAzIsNeededForAQuorum) {
  DeferredAz policy;
  policy.set_candidates({1, 2});
  policy.OnDurable(/*needed=*/false, /*latency_us=*/500, 10);
  EXPECT_EQ(policy.Choose(10), 1u);
  policy.OnDurable(/*needed=*/true, /*latency_us=*/500, 20);
  EXPECT_EQ(policy.Choose(20), 2u);
}

TEST(DeferredAz, IsSuspendedOnlyByConsecutiveMisses) {
  DeferredAz policy;
  policy.set_candidates({1, 2});
  for (int i = 0; i < 10; ++i) policy.OnDurable(/*needed=*/i % 2 == 0, /*latency_us=*/500, 100);
  EXPECT_TRUE(policy.Choose(100).has_value());
  for (int i = 0; i < DeferredAz::kMaxConsecutiveMisses; ++i)
    policy.OnDurable(true, /*latency_us=*/500, 100);
  EXPECT_EQ(policy.Choose(100 + DeferredAz::kSuspensionUs - 1), std::nullopt);
  EXPECT_TRUE(policy.Choose(100 + DeferredAz::kSuspensionUs).has_value());
}

TEST(DeferredAz, OnlyAnUnusualLatencyIsLate) {
  DeferredAz deferred;
  for (int i = 0; i < 100; ++i) deferred.OnDurable(/*needed=*/false, /*latency_us=*/3'000, 0);
  EXPECT_FALSE(deferred.IsLate(4'000));
  // The waits for a stalled AZ must not become the new standard.
  for (int i = 0; i < 100; ++i) deferred.OnDurable(/*needed=*/true, /*latency_us=*/12'000, 0);
  EXPECT_TRUE(deferred.IsLate(10'000));
}

}  // namespace
}  // namespace sixfold::storage
