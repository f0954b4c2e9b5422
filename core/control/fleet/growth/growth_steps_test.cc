#include "core/control/fleet/growth/growth_steps.h"

#include <gtest/gtest.h>

namespace sixfold::control {
namespace {

TEST(GrowthSteps, MoveOneAzAtATimeAndTheWriterLast) {
  ClusterConfig cluster;
  cluster.azs = {{"a", {}, "one"}, {"b", {}, "two"}, {"c", {}, "three"}};
  cluster.instances = {{"db-1", "a"}, {"db-2", "b"}, {"db-3", "c"}};
  Growth growth{"one", {{"b", {"/b"}}, {"c", {"/c"}}}};
  EXPECT_EQ(RemainingGrowthSteps(growth), kGrowthStepsPerCluster);
  const auto expect = [&](const char* writer, GrowthStep::Action action, const Growth& next) {
    const GrowthStep step = NextGrowthStep(std::exchange(growth, next), cluster, writer);
    EXPECT_EQ(step.action, action);
    EXPECT_EQ(step.next, next);
  };
  expect("db-2", GrowthStep::kMove, {"one", {{"c", {"/c"}}}, {{"b", {"/b"}}}});
  expect("db-2", GrowthStep::kDeleteCopies, {"one", {{"c", {"/c"}}}});
  expect("db-2", GrowthStep::kMove, {"one", {}, {{"c", {"/c"}}}});
  expect("db-2", GrowthStep::kDeleteCopies, {"one"});
  expect("db-2", GrowthStep::kMove, {"one", {}, {}, {"db-3"}});
  expect("db-2", GrowthStep::kFailOver, {"one", {}, {}, {"db-3"}});
  expect("db-1", GrowthStep::kMove, {"one", {}, {}, {"db-2", "db-3"}});
  expect("db-1", GrowthStep::kMove, {});
  cluster.instances = {{"db-2", "b"}};
  growth = {"one"};
  expect("db-2", GrowthStep::kMove, {"one", {}, {}, {"db-2"}});
}

TEST(GrowthSteps, KeepFormerCopiesWhileAQuorumMayNeedThem) {
  const std::vector<uint64_t> members = {1, 2, 7, 8, 5, 6};
  const auto admitted = [&](auto change) {
    std::vector<messages::StorageStatus> azs(3, {.membership = {.version = 5, .members = members}});
    for (size_t i = 0; i < members.size(); ++i)
      azs[i / 2].copies.push_back({.id = members[i], .state = "ok", .members = 5});
    change(azs);
    return CheckCopiesAreAdmitted(azs).ok();
  };
  EXPECT_TRUE(admitted([](auto&) {}));
  EXPECT_FALSE(admitted([](auto& azs) { azs.clear(); }));
  EXPECT_FALSE(admitted([](auto& azs) { azs[1].copies[1].state = "rebuilding"; }));
  EXPECT_FALSE(admitted([](auto& azs) { azs[0].copies[1].members = 4; }));
  EXPECT_FALSE(admitted([](auto& azs) { azs[2].membership.members[3] = 4; }));
  EXPECT_FALSE(admitted([&](auto& azs) { azs[2].membership.next = members; }));
}

}  // namespace
}  // namespace sixfold::control
