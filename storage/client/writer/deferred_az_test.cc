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
  policy.OnDurable(/*needed=*/false, 10);
  EXPECT_EQ(policy.Choose(10), 1u);
  policy.OnDurable(/*needed=*/true, 20);
  EXPECT_EQ(policy.Choose(20), 2u);
}

TEST(DeferredAz, IsSuspendedOnlyByConsecutiveMisses) {
  DeferredAz policy;
  policy.set_candidates({1, 2});
  for (int i = 0; i < 10; ++i) policy.OnDurable(/*needed=*/i % 2 == 0, 100);
  EXPECT_TRUE(policy.Choose(100).has_value());
  for (int i = 0; i < DeferredAz::kMaxConsecutiveMisses; ++i) policy.OnDurable(true, 100);
  EXPECT_EQ(policy.Choose(100 + DeferredAz::kSuspensionUs - 1), std::nullopt);
  EXPECT_TRUE(policy.Choose(100 + DeferredAz::kSuspensionUs).has_value());
}

}  // namespace
}  // namespace sixfold::storage
