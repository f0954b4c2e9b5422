#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/cluster/config/cluster_config.h"

namespace sixfold {
namespace {

StatusOr<Config> ParseWithRdsApi(std::string_view section) {
  return ParseConfig(fmt::format(R"(rds_api: {}
clusters:
  - {{id: c, master_user: admin, master_password: p, data_dir: var, instances: [], endpoints: [],
     azs: [{{name: a, mounts: [a]}}, {{name: b, mounts: [b]}}, {{name: c, mounts: [c]}}]}})",
                                 section),
                     "c.yaml", "/base");
}

TEST(RdsApiConfig, ReadsKeysAndCertificates) {
  const auto config = ParseWithRdsApi(
      "{listen: '0.0.0.0:8307', tls: {cert: c.pem, key: /k.pem}, credentials: [{access_key: a, "
      "secret_key: 12345678, role: admin}, {access_key: b, secret_key: 12345678, role: viewer, "
      "db_users: []}]}");
  ASSERT_TRUE(config.ok()) << ToString(config.status());
  EXPECT_EQ(config->rds_api->tls_cert, "/base/c.pem");
  EXPECT_EQ(config->rds_api->credentials.at(0).db_users, std::nullopt);
  EXPECT_EQ(config->rds_api->credentials.at(1).db_users, std::vector<std::string>());
}

TEST(RdsApiConfig, RefusesUnsafeOrMalformedValues) {
  const std::string local = "listen: '127.0.0.1:0', ";
  const std::string key = "{access_key: a, secret_key: 12345678, role: admin}";
  const std::pair<std::string, std::string> cases[] = {
      {"listen: '10.0.0.1:8307'", "rds_api.tls: missing"},
      {"listen: '127.example.com:8307'", "rds_api.tls: missing"},
      {"listen: 'unix:/s'", "expected \"host:port\""},
      {local + "account_id: 12", "expected 12 digits"},
      {local + "credentials: [" + key + ", " + key + "]", "expected a unique ID"},
      {local + "credentials: [{access_key: a, secret_key: s, role: admin}]", "at least 8"},
      {local + "credentials: [{access_key: a, secret_key: 12345678, role: root}]", "or admin"}};
  for (const auto& [section, error] : cases)
    EXPECT_THAT(std::string(MessageOf(ParseWithRdsApi("{" + section + "}").status())),
                testing::HasSubstr(error));
}

}  // namespace
}  // namespace sixfold
