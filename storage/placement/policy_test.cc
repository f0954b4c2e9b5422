// Tests the placement policy against model nodes that copy and release ranges at once.
#include "storage/placement/policy.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

constexpr uint64_t kUnitBytes = 10 << 20;
constexpr int kUnits = 60;
constexpr uint64_t kDiskBytes = 100 * kUnitBytes;

KeySpan Unit(int i) {
  return {fmt::format("k{:02}", i), i + 1 < kUnits ? fmt::format("k{:02}", i + 1) : ""};
}

class PolicyTest : public testing::Test {
 protected:
  PolicyTest() {
    options_.movable = {"k00", ""};
    for (const char* name : {"a", "b", "c"}) Start(name);
  }

  /// Starts a node in the AZ that the first letter of its name gives.
  void Start(const std::string& name, uint64_t disk_bytes = kDiskBytes) {
    disk_bytes_[name] = disk_bytes;
    nodes_[name] = {.silent_ms = 0};
    NodeReport& report = nodes_[name].report;
    report.id = {name, static_cast<uint32_t>(name[0] - 'a'), name.size() == 1};
    report.serving = report.healthy = true;
    report.devices = {name};
    Conform(name);
  }
  void Stop(const std::string& name, uint64_t for_ms) {
    nodes_[name].silent_ms = nodes_[name].out_of_service_ms = nodes_[name].unhealthy_ms = for_ms;
  }
  /// Makes a node hold what is assigned to it.
  void Conform(const std::string& name) {
    NodeReport& report = nodes_[name].report;
    report.placement_version = placement_.version;
    report.held = report.complete =
        placement_.version == 0 && report.id.first ? KeySet::All() : placement_.AssignedTo(name);
    report.sizes.clear();
    for (int i = 0; i < kUnits; ++i) {
      if (report.held.Covers(Unit(i))) report.sizes.push_back({Unit(i), kUnitBytes});
    }
    report.bytes = report.sizes.size() * kUnitBytes;
    report.available_bytes = disk_bytes_[name] - std::min(disk_bytes_[name], report.bytes);
  }
  /// Runs the policy once, and returns true if it has changed the placement.
  bool Step() {
    decision_ = NextPlacement(placement_, nodes_, options_);
    if (decision_.placement.version != 0) {
      EXPECT_EQ(*Placement::Decode(decision_.placement.Encode()), decision_.placement);
    }
    return std::exchange(placement_, decision_.placement) != decision_.placement;
  }
  void Settle() {
    for (int round = 0; round < 50; ++round) {
      for (const auto& [name, seen] : nodes_) {
        if (seen.reachable()) Conform(name);
      }
      if (!Step()) return;
    }
    FAIL() << "the placement keeps changing";
  }
  int UnitsOf(const std::string& name) const {
    int units = 0;
    for (int i = 0; i < kUnits; ++i) units += placement_.OwnedBy(name).Covers(Unit(i));
    return units;
  }

  PolicyOptions options_;
  NodeObservations nodes_;
  std::map<std::string, uint64_t> disk_bytes_;
  Placement placement_;
  PolicyDecision decision_;
};

TEST_F(PolicyTest, VolumeWithoutAdditionalNodesGetsNoPlacement) { EXPECT_FALSE(Step()); }

TEST_F(PolicyTest, FirstPlacementNeedsAllFirstNodes) {
  Start("a2");
  Stop("c", 5'000);
  EXPECT_FALSE(Step());
}

TEST_F(PolicyTest, NodesGetSharesByCapacity) {
  Start("a2");
  Start("a3", 2 * kDiskBytes);
  Settle();
  EXPECT_NEAR(UnitsOf("a"), 15, 2);
  EXPECT_NEAR(UnitsOf("a2"), 15, 2);
  EXPECT_NEAR(UnitsOf("a3"), 30, 2);
  EXPECT_EQ(UnitsOf("b"), kUnits);
  EXPECT_LE(placement_.ranges[0].size(), 4u);
  EXPECT_EQ(placement_.RangeOf(0, "catalog").owner, "a");
}

TEST_F(PolicyTest, OwnerChangesOnlyAfterACurrentReportOfAllCopies) {
  Start("a2");
  ASSERT_TRUE(Step());
  EXPECT_EQ(decision_.outlooks[0].pending_bytes, 30 * kUnitBytes);
  EXPECT_FALSE(Step());
  Conform("a2");
  nodes_["a2"].report.placement_version = 0;
  EXPECT_FALSE(Step());
  Conform("a2");
  nodes_["a2"].report.complete = {};
  EXPECT_FALSE(Step());
  Conform("a2");
  EXPECT_TRUE(Step());
  EXPECT_EQ(UnitsOf("a2"), 30);
}

TEST_F(PolicyTest, MoveToAnAbsentNodeIsCancelled) {
  Start("a2");
  ASSERT_TRUE(Step());
  Stop("a2", options_.cancel_after_ms);
  Settle();
  EXPECT_EQ(placement_.ranges[0], std::vector<PlacedRange>{{.owner = "a"}});
}

TEST_F(PolicyTest, LostNodeIsRebuiltOnAllRemainingNodesAtOnce) {
  Start("a2");
  Start("a3");
  Settle();
  Stop("a2", options_.lost_after_ms - 1);
  EXPECT_FALSE(Step());
  Stop("a2", options_.lost_after_ms);
  nodes_["a2"].report = {};  // The other AZs know the sizes too.
  ASSERT_TRUE(Step());
  EXPECT_TRUE(placement_.Find("a2")->lost);
  for (const char* name : {"a", "a3"})
    EXPECT_FALSE(placement_.AssignedTo(name)
                     .Intersect(placement_.OwnedBy("a2"))
                     .Without(KeySet({"", "k"}))
                     .empty());
  Settle();
  EXPECT_EQ(UnitsOf("a") + UnitsOf("a3"), kUnits);
  Start("a2");
  Settle();
  EXPECT_NEAR(UnitsOf("a2"), 20, 2);
}

TEST_F(PolicyTest, LastCurrentReplicaIsNeverGivenUp) {
  for (const char* name : {"a2", "b2", "c2"}) Start(name);
  Settle();
  nodes_["a2"].lag_bytes = options_.lag_bytes_max + 1;
  Stop("b2", options_.lost_after_ms);
  ASSERT_TRUE(Step());
  Stop("c2", options_.lost_after_ms);
  Step();
  EXPECT_TRUE(placement_.Find("a2")->lost);
  EXPECT_TRUE(placement_.Find("b2")->lost);
  EXPECT_FALSE(placement_.Find("c2")->lost);
}

TEST_F(PolicyTest, DrainedNodeLeavesOnceItHasStopped) {
  Start("a2");
  Settle();
  nodes_["a"].report.roster = NodeRoster();
  Settle();
  EXPECT_EQ(UnitsOf("a"), kUnits);
  EXPECT_TRUE(placement_.HasAdditionalNodes());
  Stop("a2", NodeObservation::kSilenceMs);
  Settle();
  EXPECT_FALSE(placement_.HasAdditionalNodes());
}

TEST_F(PolicyTest, NodeKeepsRangesThatFitNowhereElse) {
  Start("a2");
  Settle();
  disk_bytes_["a"] = 40 * kUnitBytes;
  nodes_["a"].report.roster = NodeRoster{{"a2", true}};
  Settle();
  EXPECT_EQ(UnitsOf("a"), 36);
  EXPECT_EQ(UnitsOf("a2"), kUnits - 36);
  EXPECT_THAT(decision_.outlooks[0].obstacle, testing::HasSubstr("no room"));
}

TEST_F(PolicyTest, SharedDeviceIsUsedOnlyWhenSpaceIsShort) {
  Start("a2");
  nodes_["a2"].report.devices = {"b"};
  Settle();
  EXPECT_EQ(UnitsOf("a2"), 0);
  disk_bytes_["a"] = 70 * kUnitBytes;
  Settle();
  EXPECT_GT(UnitsOf("a2"), 0);
}

TEST_F(PolicyTest, TruncatedRowsAndReportsAreRejected) {
  Start("a2");
  Settle();
  nodes_["a"].report.roster = NodeRoster{{"a2", false}};
  const std::string row = placement_.Encode(), report = nodes_["a"].report.Encode();
  EXPECT_EQ(*NodeReport::Decode(report), nodes_["a"].report);
  for (size_t n = 0; n < row.size(); ++n) EXPECT_FALSE(Placement::Decode(row.substr(0, n)).ok());
  for (size_t n = 0; n < report.size(); ++n)
    EXPECT_FALSE(NodeReport::Decode(report.substr(0, n)).ok());
}

}  // namespace
}  // namespace sixfold::storage
