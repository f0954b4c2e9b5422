#include "core/cluster/config/cluster_config.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include "core/base/disk/temporary_directory.h"

namespace sixfold {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::SizeIs;

constexpr std::string_view kSample = R"(clusters:
  - id: demo
    master_user: admin
    master_password: sixfold
    data_dir: ./var
    azs:
      - {name: az-a, mounts: [./var/az-a/disk1, ./var/az-a/disk2]}
      - {name: az-b, mounts: [./var/az-b/disk1, ./var/az-b/disk2]}
      - {name: az-c, mounts: [./var/az-c/disk1, ./var/az-c/disk2]}
    instances:
      - {id: db-1, az: az-a, tier: 0}
      - {id: db-2, az: az-b, tier: 1}
      - {id: db-3, az: az-c, tier: 1}
    endpoints:
      - {name: demo,      type: cluster,  listen: "127.0.0.1:3306"}
      - {name: demo-ro,   type: reader,   listen: "127.0.0.1:3307"}
      - {name: analytics, type: custom,   listen: "127.0.0.1:0", members: [db-3]}
      - {name: db-1,      type: instance, listen: "127.0.0.1:0", instance: db-1}
    settings: {segment_bytes: 1048576, kill_old_writer: false}
)";

/// Returns the sample with the first occurrence of `from` replaced by `to`.
std::string With(std::string_view from, std::string_view to) {
  std::string text(kSample);
  const size_t at = text.find(from);
  EXPECT_NE(at, std::string::npos) << from;
  return text.replace(at, from.size(), to);
}

std::string ErrorOf(const std::string& text) {
  const auto config = ParseConfig(text, "c.yaml", "/base");
  EXPECT_FALSE(config.ok()) << text;
  return config.ok() ? "" : std::string(MessageOf(config.status()));
}

TEST(ClusterConfig, ReadsTheSample) {
  const auto config = ParseConfig(kSample, "c.yaml", "/base");
  ASSERT_TRUE(config.ok()) << ToString(config.status());
  EXPECT_THAT(config->warnings, IsEmpty());
  const auto cluster = config->Cluster("");
  ASSERT_TRUE(cluster.ok());
  EXPECT_EQ(cluster->id, "demo");
  EXPECT_EQ(cluster->data_dir, "/base/var");
  ASSERT_THAT(cluster->azs, SizeIs(3));
  EXPECT_EQ(cluster->CopyDir(cluster->azs[1], 1), "/base/var/az-b/disk2/sixfold-demo/copy-1");
  EXPECT_EQ(cluster->instances[1].tier, 1u);
  EXPECT_EQ(cluster->endpoints[2].members, std::vector<std::string>{"db-3"});
  EXPECT_EQ(cluster->endpoints[2].listen.port, 0);
  EXPECT_EQ(cluster->endpoints[0].listen.ToString(), "127.0.0.1:3306");
  EXPECT_EQ(cluster->settings.segment_bytes, 1048576u);
  EXPECT_FALSE(cluster->settings.kill_old_writer);
  EXPECT_EQ(cluster->HandoffSocket("db-1"), "/base/var/run/db-1.handoff.sock");
}

TEST(ClusterConfig, NamesFileLineKeyAndExpectation) {
  EXPECT_EQ(ErrorOf(With("tier: 0", "tier: 16")),
            "c.yaml:11: clusters[0].instances[0].tier: expected a whole number from 0 to 15, found "
            "\"16\"");
  EXPECT_THAT(ErrorOf(With("az: az-b", "az: az-x")),
              HasSubstr("c.yaml:12: clusters[0].instances[1].az: expected the name of an AZ"));
  EXPECT_THAT(ErrorOf(With("type: reader", "type: readre")),
              HasSubstr("c.yaml:16: clusters[0].endpoints[1].type: expected cluster, reader, "
                        "custom or instance"));
  EXPECT_THAT(ErrorOf(With("127.0.0.1:3307", "127.0.0.1:70000")),
              HasSubstr("c.yaml:16: clusters[0].endpoints[1].listen"));
  EXPECT_THAT(ErrorOf(With("127.0.0.1:3307", "127.0.0.1:3306")),
              HasSubstr("already used by endpoint demo"));
  EXPECT_THAT(ErrorOf(With("    master_user: admin\n", "")),
              HasSubstr("clusters[0].master_user: missing"));
  EXPECT_THAT(ErrorOf(With("    master_user: admin\n",
                           "    master_user: admin\n    master_auth_plugin: sha256_password\n")),
              HasSubstr("c.yaml:4: clusters[0].master_auth_plugin: expected mysql_native_password "
                        "or caching_sha2_password"));
}

TEST(ClusterConfig, RefusesUnknownAndRepeatedKeys) {
  EXPECT_THAT(
      ErrorOf(With("tier: 0", "teir: 0")),
      HasSubstr(
          "c.yaml:11: clusters[0].instances[0].teir: unknown key; expected one of id, az, tier"));
  EXPECT_THAT(ErrorOf(With("segment_bytes", "segmnt_bytes")),
              HasSubstr("settings.segmnt_bytes: unknown key"));
  EXPECT_THAT(ErrorOf(With("tier: 0", "tier: 0, tier: 1")), HasSubstr("duplicate key"));
  EXPECT_THAT(
      ErrorOf(With("kill_old_writer: false", "kill_old_writer: false, segment_bytes: 1048576")),
      HasSubstr("settings.segment_bytes: duplicate key"));
}

TEST(ClusterConfig, OsMetricsComeInAurorasIntervals) {
  const auto with = [](std::string_view interval) {
    return With("kill_old_writer: false", fmt::format("os_metrics_interval_s: {}", interval));
  };
  for (const uint64_t interval : {0, 1, 5, 10, 15, 30, 60}) {
    const auto config = ParseConfig(with(fmt::format("{}", interval)), "c.yaml", "/base");
    ASSERT_TRUE(config.ok()) << ToString(config.status());
    EXPECT_EQ(config->clusters[0].settings.os_metrics_interval_s, interval);
  }
  for (const char* interval : {"2", "61"})
    EXPECT_THAT(ErrorOf(with(interval)),
                HasSubstr("settings.os_metrics_interval_s: expected 0, 1, 5, 10, 15, 30 or 60"));
}

TEST(ClusterConfig, ChecksEndpointRules) {
  EXPECT_THAT(ErrorOf(With("members: [db-3]", "members: [db-9]")),
              HasSubstr("members[0]: expected the id of an instance"));
  EXPECT_THAT(ErrorOf(With("members: [db-3]", "members: [db-3], exclude: [db-1]")),
              HasSubstr("found both"));
  EXPECT_THAT(ErrorOf(With(", members: [db-3]", "")), HasSubstr("found neither"));
  EXPECT_THAT(ErrorOf(With(", instance: db-1", "")), HasSubstr("endpoints[3].instance: missing"));
  EXPECT_THAT(ErrorOf(With("members: [db-3]", "members: [db-3], role: writer")),
              HasSubstr("c.yaml:17: clusters[0].endpoints[2].role: expected reader or any, found "
                        "\"writer\""));
  EXPECT_THAT(ErrorOf(With("type: reader", "type: reader, role: reader")),
              HasSubstr("endpoints[1].role: allowed only for an endpoint of type custom"));
  const auto config =
      ParseConfig(With("members: [db-3]", "members: [db-3], role: reader"), "c.yaml", "/base");
  ASSERT_TRUE(config.ok()) << ToString(config.status());
  EXPECT_EQ(config->clusters[0].endpoints[2].role, EndpointRole::kReader);
}

TEST(ClusterConfig, LimitsCustomEndpoints) {
  std::string more;  // In addition to the one in the sample.
  for (int i = 2; i <= 6; ++i)
    more += fmt::format(
        "      - {{name: custom-{}, type: custom, listen: \"127.0.0.1:0\", exclude: []}}\n", i);
  const std::string place = "    settings: {";
  EXPECT_THAT(ErrorOf(With(place, more + place)),
              HasSubstr("c.yaml:23: clusters[0].endpoints[8]: expected at most 5 endpoints of type "
                        "custom, but custom-6 exceeds that limit; to allow more, raise "
                        "settings.max_custom_endpoints"));
  const auto raised =
      ParseConfig(With(place, more + place + "max_custom_endpoints: 6, "), "c.yaml", "/base");
  EXPECT_TRUE(raised.ok()) << ToString(raised.status());
  EXPECT_THAT(ErrorOf(With(place, place + "max_custom_endpoints: 0, ")),
              HasSubstr("expected at most 0 endpoints of type custom"));
}

TEST(ClusterConfig, ReadsParametersClassesAndTags) {
  const auto config = ParseConfig(
      With("      - {id: db-1, az: az-a, tier: 0}\n",
           "      - {id: db-1, az: az-a, tier: 0, class: db.t.medium, tags: {team: shop},\n"
           "         parameters: {long_query_time: 0.5, init_connect: \"\"}}\n") +
          "    parameters:\n      slow_query_log: ON  # as they say\n    tags:\n",
      "c.yaml", "/base");
  ASSERT_TRUE(config.ok()) << ToString(config.status());
  const ClusterConfig& cluster = config->clusters[0];
  EXPECT_EQ(cluster.parameters, (TextMap{{"slow_query_log", "ON"}}));
  EXPECT_THAT(cluster.tags, IsEmpty());
  const InstanceConfig& instance = cluster.instances[0];
  EXPECT_EQ(instance.parameters, (TextMap{{"init_connect", ""}, {"long_query_time", "0.5"}}));
  EXPECT_EQ(instance.tags, (TextMap{{"team", "shop"}}));
  EXPECT_EQ(cluster.SettingsOf(instance).max_connections, 90u);
  EXPECT_EQ(cluster.SettingsOf(instance).memory_bytes, 4ull << 30);
  EXPECT_EQ(cluster.SettingsOf(cluster.instances[1]).max_connections, 2000u);
}

TEST(ClusterConfig, RefusesParametersAndClassesOfAWrongForm) {
  const auto error = [](std::string_view keys) {
    return ErrorOf(With("tier: 0", fmt::format("tier: 0, {}", keys)));
  };
  EXPECT_THAT(error("parameters: [back_log]"), HasSubstr("expected a mapping of names to values"));
  EXPECT_THAT(
      error("parameters: {back_log: [1]}"),
      HasSubstr("c.yaml:11: clusters[0].instances[0].parameters.back_log: expected a value"));
  EXPECT_THAT(error("parameters: {back_log: }"), HasSubstr("found nothing"));
  EXPECT_THAT(error("parameters: {back_log: 1, back_log: 2}"), HasSubstr("duplicate key"));
  EXPECT_THAT(error("parameters: {Back-Log: 1}"), HasSubstr("found \"Back-Log\""));
  EXPECT_THAT(error("class: db.huge"),
              HasSubstr("expected db.serverless, or a class from db.t3.small"));
  EXPECT_THAT(error("class: [db.t.small]"), HasSubstr("found a list"));
  EXPECT_THAT(error("tags: {team: {a: b}}"), HasSubstr("tags.team: expected a value"));
}

TEST(ClusterConfig, ReadsAutoScalingAndMaintenanceWindow) {
  const auto config =
      ParseConfig(fmt::format("{}    auto_scaling: {{max: 5, metric: connections, target: 200}}\n"
                              "    maintenance_window: \"sun:03:00-sun:04:00\"\n",
                              kSample),
                  "c.yaml", "/base");
  ASSERT_TRUE(config.ok()) << ToString(config.status());
  const ClusterConfig& cluster = config->clusters[0];
  EXPECT_EQ(cluster.auto_scaling,
            (AutoScalingConfig{
                .min = 1, .max = 5, .metric = ScalingMetric::kConnections, .target = 200}));
  EXPECT_EQ(cluster.auto_scaling->scale_in_cooldown_s, 300u);
  EXPECT_EQ(cluster.maintenance_window->ToString(), "sun:03:00-sun:04:00");
  EXPECT_TRUE(cluster.settings.api_writes_config);
}

TEST(ClusterConfig, RejectsInvalidAutoScalingAndMaintenanceWindow) {
  const auto error = [](std::string_view lines) {
    return ErrorOf(fmt::format("{}    {}\n", kSample, lines));
  };
  EXPECT_EQ(error("auto_scaling: {max: 16, metric: cpu, target: 60}"),
            "c.yaml:20: clusters[0].auto_scaling.max: expected a whole number from 1 to 15, found "
            "\"16\"");
  EXPECT_THAT(error("auto_scaling: {max: 5, metric: cpu, target: 101}"),
              HasSubstr("target: expected a whole number from 1 to 100"));
  EXPECT_THAT(error("auto_scaling: {max: 5, metric: load, target: 60}"),
              HasSubstr("metric: expected cpu or connections, found \"load\""));
  EXPECT_THAT(error("auto_scaling: {max: 5, metric: cpu}"), HasSubstr("target: missing"));
  EXPECT_THAT(error("auto_scaling: {min: 3, max: 2, metric: cpu, target: 60}"),
              HasSubstr("max: expected at least the value of min (3), found 2"));
  EXPECT_THAT(error("auto_scaling: {max: 2, metric: cpu, target: 60, class: db.huge}"),
              HasSubstr("class: expected db.serverless"));
  EXPECT_THAT(error("auto_scaling: on"), HasSubstr("expected a mapping, found \"on\""));
  EXPECT_THAT(
      error("maintenance_window: sun:03:00-sun:03:10"),
      HasSubstr("c.yaml:20: clusters[0].maintenance_window: expected a weekly UTC time range of "
                "at least 30 minutes, such as \"sun:03:00-sun:04:00\", found"));
  EXPECT_THAT(error("maintenance_window: [sun]"), HasSubstr("found a list"));
}

TEST(ClusterConfig, AcceptsUnitsAndSuggestsKeys) {
  const auto parse = [](const char* setting) {
    return ParseConfig(With("kill_old_writer: false", setting), "c.yaml", "/base");
  };
  EXPECT_EQ(parse("backtrack_window_s: 2h").value().clusters[0].settings.backtrack_window_s, 7200u);
  for (const char* setting : {"backtrack_window_s: 4d", "backtrack_window_s: 1KiB", "workers: 1s"})
    EXPECT_FALSE(parse(setting).ok()) << setting;
  EXPECT_THAT(parse("wokers: 1").status().ToString(), HasSubstr("Did you mean workers?"));
}

TEST(ClusterConfig, HistorySecondsIsADeprecatedNameOfTheBacktrackWindow) {
  const auto config =
      ParseConfig(With("kill_old_writer: false", "history_seconds: 60"), "c.yaml", "/base");
  ASSERT_TRUE(config.ok());
  EXPECT_EQ(config->clusters[0].settings.backtrack_window_s, 60u);
  ASSERT_THAT(config->warnings, SizeIs(1));
  EXPECT_THAT(config->warnings[0], HasSubstr("history_seconds is deprecated"));
}

TEST(ClusterConfig, WarnsOfOneMountAndRequiresThreeAzs) {
  const auto config = ParseConfig(
      With("[./var/az-b/disk1, ./var/az-b/disk2]", "[./var/az-b/disk1]"), "c.yaml", "/base");
  ASSERT_TRUE(config.ok());
  ASSERT_THAT(config->warnings, SizeIs(1));
  EXPECT_THAT(config->warnings[0], HasSubstr("az-b has only one mount"));
  EXPECT_EQ(config->clusters[0].CopyDir(config->clusters[0].azs[1], 1),
            "/base/var/az-b/disk1/sixfold-demo/copy-1");
  EXPECT_THAT(
      ErrorOf(With("      - {name: az-b, mounts: [./var/az-b/disk1, ./var/az-b/disk2]}\n", "")),
      HasSubstr("expected exactly 3 AZs"));
  EXPECT_THAT(ErrorOf(With("az-b/disk2", "az-b/disk1")),
              HasSubstr("a directory that is not already used as a mount"));
}

TEST(ClusterConfig, GeneratesAMissingPasswordOnce) {
  const TemporaryDirectory directory("config");
  const std::string text =
      With("master_password: sixfold", "master_password_file: " + directory / "password");
  EXPECT_THAT(ErrorOf(text), HasSubstr("c.yaml:4: "));
  EXPECT_TRUE(ParseConfig(text, "c.yaml", "/base", MissingPassword::kIgnore).ok());
  const auto first = ParseConfig(text, "c.yaml", "/base", MissingPassword::kCreate);
  ASSERT_TRUE(first.ok()) << ToString(first.status());
  ASSERT_THAT(first->warnings, SizeIs(1));
  EXPECT_THAT(first->warnings[0], HasSubstr("wrote it to " + directory / "password"));
  const std::string password = first->clusters[0].master_password;
  EXPECT_THAT(password, SizeIs(24));
  EXPECT_THAT(first->warnings[0], Not(HasSubstr(password)));
  struct stat info {};
  ASSERT_EQ(::stat((directory / "password").c_str(), &info), 0);
  EXPECT_EQ(info.st_mode & 0777, 0600u);
  for (const auto missing : {MissingPassword::kCreate, MissingPassword::kRefuse}) {
    const auto again = ParseConfig(text, "c.yaml", "/base", missing);
    ASSERT_TRUE(again.ok());
    EXPECT_EQ(again->clusters[0].master_password, password);
    EXPECT_THAT(again->warnings, IsEmpty());
  }
}

TEST(ClusterConfig, HonorsLogDir) {
  EXPECT_EQ(ParseConfig(kSample, "c.yaml", "/base")->clusters[0].LogFile("compute", "db-1"),
            "/base/var/log/compute-db-1.log");
  const auto config = ParseConfig(
      With("data_dir: ./var\n", "data_dir: ./var\n    log_dir: /logs\n"), "c.yaml", "/base");
  ASSERT_TRUE(config.ok()) << ToString(config.status());
  EXPECT_EQ(config->clusters[0].LogFile("proxy", ""), "/logs/proxy.log");
}

constexpr std::string_view kThreeHosts = R"(clusters:
  - id: demo
    master_user: admin
    master_password: sixfold
    data_dir: ./var
    hosts:
      - {name: host-a, address: 10.77.0.1}
      - {name: host-b, address: 10.77.0.2, port: 7500}
      - {name: host-c, address: "fd00::3"}
    tls: {ca: tls/ca.pem, cert: tls/host.pem, key: tls/host.key}
    etcd: {endpoints: ["http://127.0.0.1:2379"], lease_s: 3}
    azs:
      - {name: az-a, host: host-a, mounts: [./az/disk1, ./az/disk2]}
      - {name: az-b, host: host-b, mounts: [./az/disk1, ./az/disk2]}
      - {name: az-c, host: host-c, mounts: [./az/disk1, ./az/disk2], port: 9000}
    instances:
      - {id: db-1, az: az-a, tier: 0}
      - {id: db-2, az: az-b, tier: 1, port: 9001}
      - {id: db-3, az: az-c, tier: 1}
    endpoints:
      - {name: demo, type: cluster, listen: "0.0.0.0:3306"}
)";

/// Returns the three-host sample with the first occurrence of `from` replaced by `to`.
std::string Hosts(std::string_view from, std::string_view to) {
  std::string text(kThreeHosts);
  const size_t at = text.find(from);
  EXPECT_NE(at, std::string::npos) << from;
  return text.replace(at, from.size(), to);
}

TEST(ClusterConfig, ReadsSeveralHosts) {
  const auto config = ParseConfig(kThreeHosts, "c.yaml", "/base");
  ASSERT_TRUE(config.ok()) << ToString(config.status());
  ClusterConfig cluster = config->clusters[0];
  ASSERT_TRUE(cluster.SelectHost("host-b").ok());
  EXPECT_TRUE(cluster.is_multi_host());
  EXPECT_EQ(cluster.tls.ca, "/base/tls/ca.pem");
  EXPECT_EQ(cluster.etcd.endpoints, std::vector<std::string>{"127.0.0.1:2379"});
  EXPECT_EQ(cluster.etcd.lease_s, 3u);
  EXPECT_EQ(cluster.FindHost("host-a")->port, 7400);
  EXPECT_EQ(cluster.FindHost("host-b")->port, 7500);
  EXPECT_FALSE(cluster.IsLocal(cluster.azs[0]));
  EXPECT_TRUE(cluster.IsLocal(cluster.azs[1]));
  EXPECT_TRUE(cluster.IsLocal(cluster.instances[1]));
  EXPECT_EQ(cluster.StorageAddress(cluster.azs[0]), "tls:host-a@10.77.0.1:7401");
  EXPECT_EQ(cluster.StorageAddress(cluster.azs[1]), "unix:/base/var/run/storage-az-b.sock");
  EXPECT_EQ(cluster.StorageAddress(cluster.azs[2]), "tls:host-c@[fd00::3]:9000");
  EXPECT_EQ(cluster.StorageTlsAddress(cluster.azs[1]), "tls:10.77.0.2:7402");
  EXPECT_EQ(cluster.RelayAddress(cluster.instances[0]), "10.77.0.1:7411");
  EXPECT_EQ(cluster.RelayAddress(cluster.instances[1]), "10.77.0.2:9001");
  EXPECT_THAT(std::string(MessageOf(cluster.SelectHost("host-x"))),
              HasSubstr("its hosts are host-a, host-b, host-c"));
  ClusterConfig one_machine = ParseConfig(kSample, "c.yaml", "/base")->clusters[0];
  EXPECT_TRUE(one_machine.SelectHost("").ok());
  EXPECT_FALSE(one_machine.SelectHost("host-a").ok());
  EXPECT_EQ(one_machine.StorageAddress(one_machine.azs[1]), "unix:/base/var/run/storage-az-b.sock");
  EXPECT_EQ(one_machine.StorageTlsAddress(one_machine.azs[1]), "");
}

TEST(ClusterConfig, ValidatesMultiHostKeys) {
  EXPECT_THAT(
      ErrorOf(Hosts("host: host-b", "host: host-x")),
      HasSubstr(
          "c.yaml:14: clusters[0].azs[1].host: expected the name of a host listed under hosts"));
  EXPECT_THAT(ErrorOf(Hosts("host: host-b, ", "")),
              HasSubstr("c.yaml:14: clusters[0].azs[1].host: missing"));
  EXPECT_THAT(ErrorOf(Hosts(", key: tls/host.key", "")),
              HasSubstr("c.yaml:10: clusters[0].tls.key: missing; expected a PEM file"));
  EXPECT_THAT(ErrorOf(Hosts("http://127.0.0.1:2379", "ftp://127.0.0.1:2379")),
              HasSubstr("http://host:port or https://host:port"));
  EXPECT_THAT(ErrorOf(Hosts("port: 9000", "port: 7400")),
              HasSubstr("c.yaml:15: clusters[0].azs[2]: port 7400 is already used by sixfoldd on "
                        "host host-c"));
  EXPECT_THAT(ErrorOf(Hosts("10.77.0.2, port: 7500", "10.77.0.2, port: 0")),
              HasSubstr("c.yaml:8: clusters[0].hosts[1].port"));
  EXPECT_THAT(ErrorOf(Hosts("name: host-b", "name: host-a")), HasSubstr("a unique host name"));
  EXPECT_THAT(
      ErrorOf(Hosts("    tls: {ca: tls/ca.pem, cert: tls/host.pem, key: tls/host.key}\n", "")),
      HasSubstr("clusters[0].tls: missing"));
  EXPECT_THAT(ErrorOf(With("    azs:\n", "    tls: {ca: a, cert: b, key: c}\n    azs:\n")),
              HasSubstr("clusters[0].tls: allowed only in a multi-host cluster"));
  EXPECT_THAT(ErrorOf(With("tier: 0", "tier: 0, port: 1")),
              HasSubstr("allowed only in a multi-host cluster"));
}

TEST(ClusterConfig, ReportsDocumentErrors) {
  EXPECT_THAT(ErrorOf(With("[db-3]", "[db-3")), HasSubstr("c.yaml:"));
  EXPECT_THAT(ErrorOf(""), HasSubstr("expected a mapping with the key clusters"));
}

}  // namespace
}  // namespace sixfold
