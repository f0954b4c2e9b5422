#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/cluster/config/cluster_config.h"

namespace sixfold {
namespace {

StatusOr<ClusterConfig> ParseWithServices(std::string_view section) {
  const std::string text = fmt::format(R"(clusters:
  - id: demo
    master_user: admin
    master_password: sixfold
    data_dir: /data
    instances: [{{id: db-1, az: a}}]
    endpoints: [{{name: demo, type: cluster, listen: "127.0.0.1:3306"}}]
    azs: [{{name: a, mounts: [/a]}}, {{name: b, mounts: [/b]}}, {{name: c, mounts: [/c]}}]
    {}
)",
                                       section);
  ASSIGN_OR_RETURN(const Config config, ParseConfig(text, "c.yaml", "/base"));
  return config.clusters[0];
}

TEST(ServicesConfig, ReadsTheAwsSection) {
  const AwsConfig expected{.endpoint = "http://h:9",
                           .region = "r",
                           .access_key = "A",
                           .secret_key = "s",
                           .endpoints = {{"s3", "https://s3.example/base"}},
                           .allowed_buckets = std::vector<std::string>{"a", "b.c"},
                           .allowed_functions = std::vector<std::string>{},
                           .function_urls = {{"f", "http://h/a@b?token=1"}},
                           .timeout_ms = 5};
  EXPECT_EQ(ParseWithServices(
                "aws: {endpoint: 'http://h:9', region: r, access_key: A, secret_key: s, "
                "endpoints: {s3: 'https://s3.example/base'}, allowed_buckets: [a, b.c], "
                "allowed_functions: [], function_urls: {f: 'http://h/a@b?token=1'}, timeout_ms: 5}")
                .value()
                .aws,
            expected);
  EXPECT_EQ(ParseWithServices("aws: {}").value().aws, AwsConfig());
}

TEST(ServicesConfig, MakesThePathsOfKeysAbsolute) {
  EXPECT_EQ(ParseWithServices("encryption: {key_file: keys/k}").value().encryption,
            EncryptionConfig{.key_file = "/base/keys/k"});
  EXPECT_EQ(ParseWithServices("encryption: {vault_key: k, vault_address: 'https://v', "
                              "vault_token_file: ../t, vault_mount: a/b}")
                .value()
                .encryption,
            (EncryptionConfig{"", "", "k", "https://v", "/t", "a/b"}));
  EXPECT_EQ(ParseWithServices("encryption: {kms_key: alias/db}").value().encryption.kms_key,
            "alias/db");
  EXPECT_FALSE(ParseWithServices("").value().encryption.enabled());
}

TEST(ServicesConfig, ReadsThePublishingSections) {
  EXPECT_EQ(ParseWithServices("aws: {region: r}\n    "
                              "cloudwatch: {logs: [audit, error, audit], os_metrics: true, "
                              "metrics: true, metrics_namespace: My/DB, interval_ms: 100}")
                .value()
                .cloudwatch,
            (CloudWatchConfig{{"audit", "error"}, true, true, "My/DB", 100}));
  EXPECT_THAT(
      ParseWithServices("event_subscriptions: [{name: a, function: f, enabled: false}, "
                        "{name: b, url: 'https://h/x', categories: [configuration change]}]")
          .value()
          .event_subscriptions,
      testing::ElementsAre(
          EventSubscriptionConfig{"a", "f", "", {}, false},
          EventSubscriptionConfig{"b", "", "https://h/x", {"configuration change"}, true}));
}

TEST(ServicesConfig, PublishingNeedsOnlyTheEndpointsThatItUses) {
  EXPECT_EQ(
      ParseWithServices("aws: {endpoints: {logs: 'http://h'}, function_urls: {f: 'http://h'}}\n"
                        "    cloudwatch: {logs: [error]}\n"
                        "    event_subscriptions: [{name: a, function: 'f:live'}]")
          .status(),
      OkStatus());
}

TEST(ServicesConfig, ErrorsNameTheKeyAndRepeatNoSecret) {
  const std::pair<const char*, const char*> cases[] = {
      {"aws: {endpoint: 'h:9000'}", "http://"},
      {"aws: {endpoint: 'https://user:hush@h'}", "must not contain credentials"},
      {"aws: {endpoint: 'https://h/?hush'}", "must not contain a query"},
      {"aws: {endpoint: 'https:///hush'}", "no host name"},
      {"aws: {region: a/b}", "aws.region"},
      {"aws: {access_key: A, secret_key:hush}", "aws.secret_key: expected a colon and a space"},
      {"aws: {secret_key: hush}", "must be set together"},
      {"aws: {access_key: A, secret_key: [hush]}", "secret_key"},
      {"aws: {endpoints: {sqs: 'http://h'}}", "aws.endpoints.sqs: unknown key"},
      {"aws: {endpoints: {s3: }}", "aws.endpoints.s3: expected a URL"},
      {"aws: {allowed_buckets: b}", "a list of names"},
      {"aws: {allowed_buckets: ['s3://b']}", "allowed_buckets[0]: expected the name of a bucket"},
      {"aws: {function_urls: 'http://h/hush'}", "a mapping of functions to URLs"},
      {"aws: {function_urls: {f:http://h/hush}}", "a colon and a space"},
      {"aws: {function_urls: {f: 'file:///hush'}}", "function_urls.f: expected a URL"},
      {"aws: {function_urls: {f: 'http://h/hush x'}}", "percent-encode"},
      {"aws: {function_urls: {f: 'http://a', f: 'http://b'}}", "duplicate key"},
      {"aws: {timeout_ms: 0}", "aws.timeout_ms"},
      {"encryption: {}", "exactly one of key_file, kms_key and vault_key, found 0"},
      {"encryption: {key_file: k, kms_key: k}", "found 2"},
      {"encryption: {vault_key: a/b}", "encryption.vault_key"},
      {"encryption: {vault_key: k, vault_token: hush}", "vault_token: unknown key"},
      {"cloudwatch: {logs: [slow]}", "one of error, slowquery, general, audit"},
      {"cloudwatch: {interval_ms: 1}", "cloudwatch.interval_ms"},
      {"cloudwatch: {logs: [error]}", "cloudwatch: no endpoint is configured for CloudWatch Logs"},
      {"cloudwatch: {os_metrics: true}", "aws.endpoints.logs"},
      {"cloudwatch: {metrics: true}", "aws.endpoints.cloudwatch"},
      {"event_subscriptions: [{name: a, function: f}]", "aws.endpoints.lambda"},
      {"event_subscriptions: 'http://h/hush'", "expected a list"},
      {"event_subscriptions: ['http://h/hush']", "expected a mapping"},
      {"event_subscriptions: [{name: a}]", "found neither"},
      {"event_subscriptions: [{name: a, function: f, url: 'http://h/hush'}]", "found both"},
      {"event_subscriptions: [{name: a, function: 'http://h/hush'}]", "found a URL"},
      {"event_subscriptions: [{name: a, function: f, categories: [x]}]", "one of availability"},
      {"event_subscriptions: [{name: a, function: f}, {name: a, function: g}]", "unique"}};
  for (const auto& [section, expected] : cases) {
    const std::string error = ToString(ParseWithServices(section).status());
    EXPECT_THAT(error, testing::HasSubstr(expected)) << section;
    EXPECT_THAT(error, testing::Not(testing::HasSubstr("hush"))) << section;
  }
}

}  // namespace
}  // namespace sixfold
