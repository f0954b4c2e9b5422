#include "core/aws/signature/iam_token.h"

#include <gtest/gtest.h>

namespace sixfold::signature {
namespace {

// botocore created this token at kIssuedS.
constexpr std::string_view kToken =
    "db.example:3306/?Action=connect&DBUser=jane&X-Amz-Algorithm=AWS4-HMAC-SHA256"
    "&X-Amz-Credential=key%2F20260101%2Fus-east-1%2Frds-db%2Faws4_request"
    "&X-Amz-Date=20260101T000000Z&X-Amz-Expires=900&X-Amz-SignedHeaders=host"
    "&X-Amz-Signature=9237d61d73d42d12e5e4a3ea954f47d853d12b139aa076061e549b3ef8e4e768";
constexpr int64_t kIssuedS = 1'767'225'600;

bool Accepts(std::string_view token, int64_t now_s) {
  const std::string addresses[] = {"db.example:3306"};
  const AccessKey keys[] = {{"key", "the secret", "admin"}};
  return VerifyIamToken(token, {"jane", addresses, "", keys, now_s}).ok();
}

TEST(IamToken, IsValidForItsLifetime) {
  EXPECT_FALSE(Accepts(kToken, kIssuedS - kIamTokenClockSkewS - 1));
  EXPECT_TRUE(Accepts(kToken, kIssuedS - kIamTokenClockSkewS));
  EXPECT_TRUE(Accepts(kToken, kIssuedS + 900));
  EXPECT_FALSE(Accepts(kToken, kIssuedS + 901));
}

TEST(IamToken, EveryCharacterMatters) {
  for (size_t i = 0; i < kToken.size(); ++i) {
    std::string altered(kToken);
    altered[i] ^= 1;
    EXPECT_FALSE(Accepts(altered, kIssuedS)) << altered;
    EXPECT_FALSE(Accepts(kToken.substr(0, i), kIssuedS)) << i;
  }
}

}  // namespace
}  // namespace sixfold::signature
