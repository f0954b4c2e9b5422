// Fuzzes the parser and the verification of IAM authentication tokens. The input is the password
// that a client sends. The corpus has a valid token for the login below.
#include <algorithm>

#include "core/aws/signature/iam_token.h"
#include "core/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace sixfold;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const std::string addresses[] = {"db.example:3306"};
  const AccessKey keys[] = {{"key", "the secret", "admin"}};
  constexpr int64_t kIssuedS = 1'767'225'600;  // 2026-01-01 00:00:00 UTC.
  const auto key = signature::VerifyIamToken(text, {"jane", addresses, "", keys, kIssuedS});
  if (!key.ok()) {
    // The reason goes to the log, in which a client must not be able to forge a line.
    CHECK(std::ranges::all_of(MessageOf(key.status()), [](char c) { return c >= ' '; }));
    return 0;
  }
  // A token may be spelled in several ways, but no change to its claims may be accepted.
  const auto token = signature::ParseIamToken(text);
  CHECK(token.ok() && token->user == "jane" && token->issued_s == kIssuedS &&
        token->lifetime_s == 900 && token->content.region == "us-east-1");
  return 0;
}
