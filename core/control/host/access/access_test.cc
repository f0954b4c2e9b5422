#include <gtest/gtest.h>
#include <openssl/hmac.h>

#include <cerrno>

#include "core/base/bytes.h"
#include "core/base/disk/temporary_directory.h"
#include "core/control/api/api_server.h"
#include "core/control/api/api_tokens.h"
#include "core/control/store/state/control_state.h"

namespace sixfold::control {
namespace {

TEST(HttpStatusOf, DistinguishesServerFailuresFromConflicts) {
  EXPECT_EQ(HttpStatusOf(InvalidArgument("x")), 400);
  EXPECT_EQ(HttpStatusOf(NotFound("x")), 404);
  EXPECT_EQ(HttpStatusOf(FailedPrecondition("x")), 409);
  EXPECT_EQ(HttpStatusOf(AlreadyExists("x")), 409);
  EXPECT_EQ(HttpStatusOf(Aborted("x")), 409);
  EXPECT_EQ(HttpStatusOf(Internal("x")), 500);
  EXPECT_EQ(HttpStatusOf(ErrnoStatus(EIO, "x")), 500);
  EXPECT_EQ(HttpStatusOf(ErrnoStatus(EROFS, "x")), 500);
  EXPECT_EQ(HttpStatusOf(ErrnoStatus(ENOSPC, "x")), 503);
  EXPECT_EQ(HttpStatusOf(Unavailable("x")), 503);
}

class ApiTokensTest : public testing::Test {
 protected:
  const TemporaryDirectory directory_{"tokens"};
  const std::unique_ptr<ControlState> state_ = *ControlState::Open(directory_ / "state");
  const std::unique_ptr<ApiTokens> tokens_ = *ApiTokens::Open(*state_);
};

TEST_F(ApiTokensTest, RevokesOneOfTwoTokensWithTheSameRoleAndExpiry) {
  const ApiTokens::Issued first = *tokens_->Issue(ApiRole::kAdmin, 100, 0);
  const ApiTokens::Issued second = *tokens_->Issue(ApiRole::kAdmin, 100, 0);
  ASSERT_TRUE(tokens_->Revoke(first.id, 1).ok());
  const auto reopened = *ApiTokens::Open(*state_);
  EXPECT_EQ(reopened->Check(first.token, 1), ApiRole::kUnauthenticated);
  EXPECT_EQ(reopened->Check(second.token, 1), ApiRole::kAdmin);
  EXPECT_EQ(reopened->Check(second.token, 100), ApiRole::kUnauthenticated);
  EXPECT_TRUE(reopened->List(100).empty());
}

TEST_F(ApiTokensTest, RefusesSignedTokensWithoutAnId) {
  const std::string key = **state_->Get("api/key"), text = "sixfold-viewer-100-";
  unsigned char digest[32];
  HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
       reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest, nullptr);
  const std::string token = text + ToHex({reinterpret_cast<const char*>(digest), sizeof(digest)});
  EXPECT_EQ(tokens_->Check(token, 1), ApiRole::kUnauthenticated);
}

}  // namespace
}  // namespace sixfold::control
