#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/cluster/config/cluster_config.h"

namespace sixfold {
namespace {

constexpr std::string_view kOneHostForBackups = R"(
    azs: [{name: a, mounts: [/a]}, {name: b, mounts: [/b]}, {name: c, mounts: [/c]}])";
constexpr std::string_view kTwoHostsForBackups = R"(
    hosts: [{name: h1, address: 10.0.0.1}, {name: h2, address: 10.0.0.2}]
    tls: {ca: /ca, cert: /cert, key: /key}
    etcd: {endpoints: ["http://127.0.0.1:2379"]}
    azs: [{name: a, host: h1, mounts: [/a]}, {name: b, host: h2, mounts: [/b]},
          {name: c, host: h2, mounts: [/c]}])";

StatusOr<ClusterConfig> ParseWithSection(std::string_view section,
                                         std::string_view hosts = kOneHostForBackups) {
  const std::string text = fmt::format(R"(clusters:
  - id: demo
    master_user: admin
    master_password: sixfold
    data_dir: /data
    instances: [{{id: db-1, az: a}}]
    endpoints: [{{name: demo, type: cluster, listen: "127.0.0.1:3306"}}]{}
    {}
)",
                                       hosts, section);
  ASSIGN_OR_RETURN(const Config config, ParseConfig(text, "c.yaml", "/base"));
  return config.clusters[0];
}

BackupConfig BackupOf(std::string_view section) { return ParseWithSection(section).value().backup; }

TEST(BackupConfig, OneHostDefaultsToATenthOfTheDataDisk) {
  EXPECT_EQ(BackupOf(""), (BackupConfig{"file:///data/backup", 1, 10, 0}));
  EXPECT_EQ(BackupOf("backup: {retention_days: 35, verify_interval_s: 60}"),
            (BackupConfig{"file:///data/backup", 35, 10, 60}));
  EXPECT_FALSE(BackupOf("backup: {enabled: false, url: /x}").enabled());
}

TEST(BackupConfig, AChosenLocationIsNormalizedAndUnlimited) {
  EXPECT_EQ(BackupOf("backup: {url: 's3://b/p/'}"), (BackupConfig{"s3://b/p", 1, 0, 0}));
  EXPECT_EQ(BackupOf("backup: {url: /mnt/b/}"), (BackupConfig{"file:///mnt/b", 1, 0, 0}));
  EXPECT_EQ(BackupOf("backup: {url: 'file:///b', max_disk_percent: 80}"),
            (BackupConfig{"file:///b", 1, 80, 0}));
}

TEST(BackupConfig, SeveralHostsHaveNoDefaultLocation) {
  EXPECT_FALSE(ParseWithSection("", kTwoHostsForBackups).value().backup.enabled());
  EXPECT_TRUE(ParseWithSection("backup: {enabled: false}", kTwoHostsForBackups).ok());
  EXPECT_THAT(
      ToString(ParseWithSection("backup: {retention_days: 7}", kTwoHostsForBackups).status()),
      testing::HasSubstr("a backup location that all hosts can reach"));
}

TEST(BackupConfig, ErrorsNameTheKeyAndRepeatNoSecret) {
  const std::pair<const char*, const char*> cases[] = {
      {"backup: {retention_days: 0}", "retention_days"},
      {"backup: {retention_days: 36}", "retention_days"},
      {"backup: {max_disk_percent: 101}", "max_disk_percent"},
      {"backup: {url: 's3://b', max_disk_percent: 5}", "applies only to a directory"},
      {"backup: {url: relative}", "s3://bucket/prefix"},
      {"backup: {url: /}", "s3://bucket/prefix"},
      {"backup: {url: 's3://'}", "s3://bucket/prefix"},
      {"backup: {url: 's3:///p'}", "s3://bucket/prefix"},
      {"backup: {url: 's3://key:hush@b'}", "must not contain credentials"},
      {"backup: {days: 1}", "days"}};
  for (const auto& [section, expected] : cases) {
    const std::string error = ToString(ParseWithSection(section).status());
    EXPECT_THAT(error, testing::HasSubstr(expected)) << section;
    EXPECT_THAT(error, testing::Not(testing::HasSubstr("hush"))) << section;
  }
}

}  // namespace
}  // namespace sixfold
