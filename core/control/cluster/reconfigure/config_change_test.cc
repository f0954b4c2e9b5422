#include "core/control/cluster/reconfigure/config_change.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/control/cluster/reconfigure/instance_parameters.h"

namespace sixfold::control {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

constexpr std::string_view kSample = R"(# The shop's cluster.
clusters:
  - id: shop
    master_user: admin
    master_password: secret
    data_dir: ./var
    azs:
      - {name: az-a, mounts: [./a]}
      - {name: az-b, mounts: [./b]}
      - {name: az-c, mounts: [./c]}
    instances:
      - {id: db-1, az: az-a, tier: 0}
      # For reports.
      - id: db-2
        az: az-b      # the big machine
        tier: 3

    # Where clients come.
    endpoints:
      - {name: shop,    type: cluster, listen: "127.0.0.1:3306"}   # the writer
      - {name: reports, type: custom,  listen: "127.0.0.1:3307", members: [db-2]}
    settings: {hang_after_ms: 500}
)";

std::string With(std::string_view from, std::string_view to) {
  std::string text(kSample);
  const size_t at = text.find(from);
  EXPECT_NE(at, std::string::npos) << from;
  return text.replace(at, from.size(), to);
}

ClusterConfig Parsed(const std::string& text) {
  const auto config = ParseConfig(text, "c.yaml", "/base");
  EXPECT_TRUE(config.ok()) << ToString(config.status());
  return config->clusters[0];
}

TEST(ConfigChange, DescribesChanges) {
  const ClusterConfig running = Parsed(std::string(kSample));
  EXPECT_TRUE(CompareClusters(running, running)->empty());

  const auto added = CompareClusters(
      running, Parsed(With("{id: db-1, az: az-a, tier: 0}",
                           "{id: db-1, az: az-a, tier: 1}\n      - {id: db-3, az: az-c}")));
  ASSERT_TRUE(added.ok());
  EXPECT_THAT(added->applied,
              ElementsAre("instance db-1: tier 1", "instance db-3 added in az-c, tier 1"));
  EXPECT_EQ(added->new_instances[0].id, "db-3");
  EXPECT_FALSE(added->proxy);

  const auto moved = CompareClusters(running, Parsed(With("127.0.0.1:3306", "0.0.0.0:3306")));
  EXPECT_THAT(moved->applied, ElementsAre("endpoint shop changed"));
  EXPECT_TRUE(moved->proxy);

  const auto settings = CompareClusters(
      running, Parsed(With("hang_after_ms: 500",
                           "hang_after_ms: 600, os_metrics_interval_s: 1, max_connections: 9")));
  EXPECT_THAT(settings->applied, ElementsAre("settings.hang_after_ms changed",
                                             "settings.os_metrics_interval_s changed"));
  EXPECT_THAT(settings->pending, ElementsAre(HasSubstr("settings.max_connections")));
}

TEST(ConfigChange, ScalingAndMaintenanceApplyImmediately) {
  const ClusterConfig running = Parsed(std::string(kSample));
  const ClusterConfig wanted =
      Parsed(std::string(kSample) +
             "    auto_scaling: {min: 2, max: 5, metric: connections, target: 100}\n"
             "    maintenance_window: \"sun:03:00-sun:04:00\"\n");
  EXPECT_THAT(CompareClusters(running, wanted)->applied,
              ElementsAre("auto scaling: 2 to 5 readers with 100 connections each",
                          "maintenance window: sun:03:00-sun:04:00, UTC"));
  EXPECT_THAT(CompareClusters(wanted, running)->applied,
              ElementsAre("no auto scaling", "no maintenance window"));
  EXPECT_FALSE(CompareClusters(running, wanted)->instance_settings);
  EXPECT_TRUE(CompareClusters(running, Parsed(With("hang_after_ms: 500", "workers: 3")))
                  ->instance_settings);
  EXPECT_FALSE(
      CompareClusters(running, Parsed(With("hang_after_ms: 500", "checkpoint_bytes: 4096")))
          ->instance_settings);
}

TEST(ConfigChange, StaticParametersNeedARestart) {
  const ClusterConfig running = Parsed(With("tier: 0}", "tier: 0, parameters: {back_log: 70}}"));
  auto change = CompareClusters(
      running, Parsed(With("tier: 0}", "tier: 0, class: db.t.small, tags: {a: b}}") +
                      "    parameters: {back_log: 80, wait_timeout: 60}\n"));
  ASSERT_TRUE(change.ok());
  EXPECT_THAT(change->parameters, ElementsAre(ParameterChange{"db-1", "back_log", std::nullopt},
                                              ParameterChange{"", "back_log", "80"},
                                              ParameterChange{"", "wait_timeout", "60"}));
  change->DescribeParameters({.static_names = {"back_log"}});
  EXPECT_THAT(change->applied,
              ElementsAre("instance db-1: tags changed", "instance db-1: class db.t.small",
                          "parameter wait_timeout: 60"));
  EXPECT_THAT(
      change->pending,
      ElementsAre("instance db-1: parameter back_log: unset, effective in each instance at its "
                  "next restart",
                  "parameter back_log: 80, effective in each instance at its next restart"));
}

TEST(ConfigChange, AnInstanceMovesToAnotherAzAtItsNextStart) {
  ClusterConfig running = Parsed(std::string(kSample));
  ClusterConfig wanted = Parsed(With("{id: db-1, az: az-a", "{id: db-1, az: az-b"));
  const auto change = CompareClusters(running, wanted);
  ASSERT_TRUE(change.ok()) << ToString(change.status());
  EXPECT_THAT(change->pending,
              ElementsAre("instance db-1: az az-b, effective at its next restart"));
  EXPECT_THAT(change->removed_instances, testing::IsEmpty());
  running.hosts = wanted.hosts = {{"host-a", "10.0.0.1"}, {"host-b", "10.0.0.2"}};
  EXPECT_THAT(std::string(MessageOf(CompareClusters(running, wanted).status())),
              HasSubstr("instance db-1: its az cannot be changed in a cluster with several hosts"));
}

TEST(ConfigChange, HandlesMalformedInstanceReplies) {
  EXPECT_THAT(
      ResultOfReply<ParameterFindings>(R"({"ok": true, "static": ["back_log"]})")->static_names,
      ElementsAre("back_log"));
  EXPECT_THAT(ResultOfReply<messages::ConfigureResult>(R"({"ok": true})")->pending,
              testing::IsEmpty());
  for (const char* reply :
       {"", "[]", R"({"ok": 1})", R"({"ok": true, "pending": 7})", R"({"ok": false, "error": []})"})
    EXPECT_FALSE(ResultOfReply<messages::ConfigureResult>(reply).ok()) << reply;
  EXPECT_EQ(MessageOf(ResultOfReply<ParameterFindings>(R"({"ok": false, "error": "no"})").status()),
            "no");
}

TEST(ConfigChange, DataLocationCannotChange) {
  const ClusterConfig running = Parsed(std::string(kSample));
  const auto refusal = [&](std::string_view from, std::string_view to) {
    return std::string(MessageOf(CompareClusters(running, Parsed(With(from, to))).status()));
  };
  EXPECT_THAT(refusal("[./a]", "[./other]"),
              HasSubstr("azs cannot be changed while the cluster is running"));
}

}  // namespace
}  // namespace sixfold::control
