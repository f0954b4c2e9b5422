#include "core/aws/cloud/aws_settings.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "core/aws/cloud/aws_signature.h"
#include "core/aws/signature/signature_v4.h"
#include "core/base/disk/temporary_directory.h"

namespace sixfold::cloud {
namespace {

class AwsSettingsTest : public ::testing::Test {
 protected:
  AwsSettingsTest() { std::filesystem::create_directory(home_ / ".aws"); }

  std::string Resolve(const AwsConfig& config = {}) {
    const auto found = ResolveAwsSettings(config, [&](const char* name) { return env_[name]; });
    if (!found.ok()) return ToString(found.status());
    return fmt::format("{} {} {} {} {}", found->endpoint, found->region,
                       found->credentials.access_key, found->credentials.secret_key,
                       found->credentials.session_token);
  }

  TemporaryDirectory home_{"aws"};
  std::map<std::string, std::string> env_ = {{"HOME", home_.path()}};
};

TEST_F(AwsSettingsTest, PrefersTheEndpointOfS3) {
  EXPECT_EQ(Resolve({"http://all", "r", "A", "a", {{"kms", "http://kms"}, {"s3", "http://s3/"}}}),
            "http://s3 r A a ");
}

TEST_F(AwsSettingsTest, PrefersTheConfigurationThenTheEnvironmentThenTheFiles) {
  EXPECT_THAT(Resolve(), ::testing::StartsWith("PERMISSION_DENIED: there are no AWS credentials"));
  std::ofstream(home_ / ".aws/credentials")
      << "# Comment\n[default]\naws_access_key_id = A\r\naws_secret_access_key=a=\n"
         "[ other ]\naws_access_key_id=B\naws_secret_access_key=b\naws_session_token=t==\n";
  std::ofstream(home_ / ".aws/config") << "[profile other]\nsts =\n  endpoint_url = http://sts\n"
                                          "region = eu-west-1\n";
  EXPECT_EQ(Resolve(), " us-east-1 A a= ");
  env_["AWS_PROFILE"] = "other";
  EXPECT_EQ(Resolve(), " eu-west-1 B b t==");
  env_["AWS_ACCESS_KEY_ID"] = "C";
  env_["AWS_SECRET_ACCESS_KEY"] = "c";
  env_["AWS_SESSION_TOKEN"] = "u";
  env_["AWS_REGION"] = "r";
  env_["AWS_ENDPOINT_URL"] = "http://e/";
  EXPECT_EQ(Resolve(), "http://e r C c u");
  EXPECT_EQ(Resolve({"https://f", "s", "D", "d"}), "https://f s D d ");
}

TEST_F(AwsSettingsTest, RejectsMalformedValuesWithoutRepeatingThem) {
  for (const AwsConfig& config :
       {AwsConfig{"http://u:hush@h", "", "A", "a"}, AwsConfig{"ftp://hush", "", "A", "a"},
        AwsConfig{"", "hush/x", "A", "a"}, AwsConfig{"", "", "hush\r\nx: y", "a"}})
    EXPECT_THAT(Resolve(config), ::testing::Not(::testing::HasSubstr("hush")));
}

// The expected signature is that of the example "GET Bucket (List Objects)" in Amazon's manual.
TEST(AwsSignatureTest, MatchesThePublishedExample) {
  HttpRequest request{.method = "GET",
                      .origin = "https://examplebucket.s3.amazonaws.com",
                      .path = "/",
                      .query = signature::CanonicalQuery({{"prefix", "J"}, {"max-keys", "2"}})};
  SignAwsRequest({"", "us-east-1", {"EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"}}, "s3",
                 1369353600, &request);
  EXPECT_EQ(request.headers["authorization"],
            "AWS4-HMAC-SHA256 Credential=EXAMPLE/20130524/us-east-1/s3/aws4_request,"
            "SignedHeaders=host;x-amz-content-sha256;x-amz-date,"
            "Signature=34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7");
}

}  // namespace
}  // namespace sixfold::cloud
