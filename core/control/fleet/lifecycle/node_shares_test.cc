#include "core/control/fleet/lifecycle/node_shares.h"

#include <gtest/gtest.h>

namespace sixfold::control {
namespace {

ClusterConfig SourceWithThreeNodesInOneAz() {
  ClusterConfig source;
  source.azs = {{.name = "a"}, {.name = "b"}, {.name = "c"}};
  source.azs[0].nodes = {{.name = "a2", .az = "a"}, {.name = "a3", .az = "a"}};
  return source;
}

NodeDescription ObservedNode(const std::string& name, const std::string& state, uint64_t free_tib) {
  return {
      .name = name, .first = name.size() == 1, .state = state, .available_bytes = free_tib << 40};
}

TEST(NodeShares, FollowTheFreeSpace) {
  const NodeShares shares =
      ChooseNodeShares(SourceWithThreeNodesInOneAz(),
                       {ObservedNode("a", "active", 10), ObservedNode("a2", "active", 60),
                        ObservedNode("a3", "active", 30)});
  EXPECT_EQ(shares, (NodeShares{{"a", 100}, {"a2", 600}, {"a3", 300}, {"b", 1000}, {"c", 1000}}));
  EXPECT_EQ(BytesOnNode(shares, "a2", 5'000), 3'000u);
}

TEST(NodeShares, AreEqualIfTheSourceIsNotRunning) {
  EXPECT_EQ(ChooseNodeShares(SourceWithThreeNodesInOneAz(), {}),
            (NodeShares{{"a", 333}, {"a2", 333}, {"a3", 333}, {"b", 1000}, {"c", 1000}}));
}

TEST(NodeShares, OmitAdditionalNodesThatAreAbsentOrLeaving) {
  const ClusterConfig source = SourceWithThreeNodesInOneAz();
  EXPECT_EQ(
      ChooseNodeShares(source, {ObservedNode("a", "unreachable", 0), ObservedNode("a2", "lost", 9),
                                ObservedNode("a3", "active", 9)}),
      (NodeShares{{"a", 500}, {"a3", 500}, {"b", 1000}, {"c", 1000}}));
  const NodeShares none = ChooseNodeShares(
      source, {ObservedNode("a2", "draining", 9), ObservedNode("a3", "unreachable", 9)});
  EXPECT_TRUE(none.empty());
  EXPECT_EQ(BytesOnNode(none, "a", 5'000), 5'000u);
}

}  // namespace
}  // namespace sixfold::control
