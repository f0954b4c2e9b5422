// Tests the auto scaling policy, the placement of scaled readers, and the order of maintenance.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/control/cluster/reconfigure/maintenance.h"
#include "core/control/cluster/scaling/scaling_policy.h"
#include "core/control/store/spec/scaled_readers.h"

namespace sixfold::control {
namespace {

using testing::ElementsAre;

/// Simulates a cluster whose readers share `load`. The policy is evaluated once a second, and its
/// decisions take effect immediately.
class ScalingPolicyTest : public testing::Test {
 protected:
  uint64_t Step(double load) {
    now_ms_ += 1'000;
    ScalingPolicy::Observation seen{now_ms_, configured_ + scaled_, scaled_,
                                    configured_ + scaled_ - starting_, load};
    const uint64_t readers = policy_.DesiredReaders(config_, seen);
    changes_ += readers != seen.readers;
    EXPECT_GE(readers, configured_);
    scaled_ = readers - configured_;
    return readers;
  }
  /// Returns the number of seconds until there are `readers` readers, or 0 if that does not happen
  /// within an hour.
  int SecondsUntil(uint64_t readers, double load) {
    for (int s = 1; s <= 3'600; ++s)
      if (Step(load) == readers) return s;
    return 0;
  }

  AutoScalingConfig config_{.min = 1, .max = 5, .target = 60};
  ScalingPolicy policy_;
  uint64_t now_ms_ = 1'000'000;
  uint64_t configured_ = 2;
  uint64_t scaled_ = 0;
  uint64_t starting_ = 0;
  int changes_ = 0;
};

TEST_F(ScalingPolicyTest, ScalesOutFullyAfterTenSecondsAboveTarget) {
  EXPECT_EQ(SecondsUntil(4, 230), 11);  // 115% per reader.
  EXPECT_EQ(changes_, 1);
}

TEST_F(ScalingPolicyTest, IgnoresShortSpikes) {
  for (int i = 0; i < 1'000; ++i) EXPECT_EQ(Step(i % 10 == 0 ? 100 : 190), 2u);
}

TEST_F(ScalingPolicyTest, ScaleOutRespectsCooldownAndMaximum) {
  EXPECT_EQ(SecondsUntil(3, 150), 11);
  EXPECT_EQ(SecondsUntil(4, 200), 300);
  EXPECT_EQ(SecondsUntil(5, 900), 300);
  EXPECT_EQ(SecondsUntil(6, 900), 0);
}

TEST_F(ScalingPolicyTest, AShortCooldownShortensTheWaitToo) {
  config_.scale_out_cooldown_s = 2;
  EXPECT_EQ(SecondsUntil(3, 150), 3);
  EXPECT_EQ(SecondsUntil(4, 200), 3);
}

TEST_F(ScalingPolicyTest, ScalesInOneReaderAtATime) {
  scaled_ = 2;
  EXPECT_EQ(SecondsUntil(3, 150), 0);  // 50% per reader is not far enough below the target.
  EXPECT_EQ(SecondsUntil(3, 140), 301);
  EXPECT_EQ(SecondsUntil(2, 90), 301);
  EXPECT_EQ(SecondsUntil(1, 0), 0);  // The remaining readers are configured by the user.
}

TEST_F(ScalingPolicyTest, SpikeRestartsScaleInCooldown) {
  scaled_ = 1;
  for (int i = 0; i < 1'000; ++i) EXPECT_EQ(Step(i % 200 == 0 ? 170 : 10), 3u);
}

TEST_F(ScalingPolicyTest, ConstantLoadNeverCausesOscillation) {
  config_.scale_out_cooldown_s = config_.scale_in_cooldown_s = 1;
  for (int load = 0; load <= 400; load += 7) {
    changes_ = 0;
    scaled_ = 0;
    for (int i = 0; i < 600; ++i) Step(load);
    EXPECT_LE(changes_, 1) << load;
  }
  for (int load = 400; load >= 0; load -= 7) {
    changes_ = 0;
    for (int i = 0; i < 600; ++i) Step(load);
    EXPECT_LE(changes_, 1) << load;
  }
}

TEST_F(ScalingPolicyTest, EnforcesMinAndMaxImmediately) {
  config_.min = 2;
  EXPECT_EQ(Step(0), 2u);
  configured_ = 1;  // The user removed a reader.
  EXPECT_EQ(Step(0), 2u);
  EXPECT_EQ(scaled_, 1u);
  EXPECT_EQ(SecondsUntil(1, 0), 0);
  configured_ = 4;
  config_.max = 4;
  EXPECT_EQ(Step(900), 4u);
  configured_ = 6;  // Configured readers stay even above the maximum.
  EXPECT_EQ(Step(900), 6u);
}

TEST_F(ScalingPolicyTest, WaitsForStartingReaders) {
  scaled_ = starting_ = 1;
  EXPECT_EQ(SecondsUntil(4, 170), 0);  // 85% per reader until the third is ready.
  EXPECT_EQ(SecondsUntil(2, 0), 0);
  starting_ = 0;
  EXPECT_EQ(SecondsUntil(2, 0), 301);
}

constexpr std::string_view kYaml = R"(clusters:
  - id: shop
    master_user: admin
    master_password: "0123"
    data_dir: ./var
    azs:
      - {name: az-a, mounts: [./a]}
      - {name: az-b, mounts: [./b]}
      - {name: az-c, mounts: [./c]}
    instances: [{id: db-1, az: az-a}, {id: db-2, az: az-c}]   # on one line
    endpoints:
      - {name: shop, type: cluster, listen: "127.0.0.1:3306"}
    tags: {use: "null", empty: "", quoted: "a: b"}
    auto_scaling: {max: 5, metric: cpu, target: 60, class: db.r.large}
)";

TEST(ScaledReaders, ArePlacedInTheAzWithFewestInstances) {
  ClusterConfig cluster = ParseConfig(kYaml, "c.yaml", "/base")->clusters[0];
  std::vector<std::string> places;
  for (int i = 0; i < 4; ++i) {
    cluster.instances.push_back(NextReader(cluster, {"scaled-2"}));
    const InstanceConfig& reader = cluster.instances.back();
    places.push_back(reader.id + " " + reader.az);
    EXPECT_EQ(reader.tier, 15u);
    EXPECT_EQ(reader.size_class, "db.r.large");
  }
  EXPECT_THAT(places,
              ElementsAre("scaled-1 az-b", "scaled-3 az-a", "scaled-4 az-b", "scaled-5 az-c"));
}

TEST(ScaledReaders, AvoidUnreachableAzsAndGetPortsOnMultipleHosts) {
  ClusterConfig cluster = ParseConfig(kYaml, "c.yaml", "/base")->clusters[0];
  cluster.hosts = {{"host-a", "10.77.0.1", 7400}};
  const InstanceConfig reader = NextReader(cluster, {"scaled-1"}, {"az-b", "az-c"});
  EXPECT_EQ(reader.az, "az-a");
  EXPECT_EQ(reader.port, 7432);
  EXPECT_EQ(NextReader(cluster, {}, {"az-a", "az-b", "az-c"}).az, "az-b");
}

TEST(ScaledReaders, DoNotExistWithoutAutoScaling) {
  EXPECT_TRUE(IsScaledName("scaled-12"));
  for (const char* name : {"scaled-", "scaled-1a", "scaled", "db-1"})
    EXPECT_FALSE(IsScaledName(name)) << name;
  ClusterConfig cluster = ParseConfig(kYaml, "c.yaml", "/base")->clusters[0];
  cluster.instances[0].id = "scaled-1";
  EXPECT_TRUE(IsScaledReader(cluster, "scaled-1"));
  cluster.auto_scaling.reset();
  EXPECT_FALSE(IsScaledReader(cluster, "scaled-1"));
}

TEST(Maintenance, RestartsEachInstanceOnceAndTheWriterLast) {
  std::vector<MaintainedInstance> instances = {{"db-1", /*writer=*/true, true, true},
                                               {"db-2", false, true, false},
                                               {"db-3", false, true, true},
                                               {"db-4", false, true, true}};
  std::vector<std::string> turns;
  while (const auto next = NextTurn(instances)) {
    turns.push_back(*next);
    for (MaintainedInstance& instance : instances) instance.had_turn |= instance.id == *next;
  }
  EXPECT_THAT(turns, ElementsAre("db-3", "db-4", "db-1"));
  instances[1] = {"db-2", false, /*ready=*/false, false};
  instances[0].had_turn = false;
  EXPECT_EQ(NextTurn(instances), std::nullopt);
}

}  // namespace
}  // namespace sixfold::control
