// Parses and verifies IAM authentication tokens, which `aws rds generate-db-auth-token` creates.
// A token is a presigned URL for the service "rds-db", without its scheme:
//
//   <host>:<port>/?Action=connect&DBUser=<user>&X-Amz-Algorithm=AWS4-HMAC-SHA256
//       &X-Amz-Credential=<access key>/<date>/<region>/rds-db/aws4_request&X-Amz-Date=<time>
//       &X-Amz-Expires=<seconds>&X-Amz-SignedHeaders=host&X-Amz-Signature=<signature>
//
// A token is a credential. No error message contains its signature, or any part of a token whose
// signature has not been verified.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "core/aws/signature/signature_v4.h"
#include "core/base/status.h"
#include "core/cluster/config/rds_api_config.h"

namespace sixfold::signature {

inline constexpr int64_t kMaxIamTokenLifetimeS = 900;
/// A token may be dated this far in the future, because the client's clock may be ahead.
inline constexpr int64_t kIamTokenClockSkewS = 60;

/// Holds the claims of a token, none of which has been verified.
struct IamToken {
  std::string address;  // "<host>:<port>".
  std::string user;
  std::string access_key;
  int64_t issued_s = 0;  // Unix time.
  int64_t lifetime_s = 0;
  SignedContent content;
  std::string signature;
};

/// Returns InvalidArgument unless `text` has the form of a token.
StatusOr<IamToken> ParseIamToken(std::string_view text);

/// Describes the login for which a token is presented.
struct IamLogin {
  std::string_view user;
  std::span<const std::string> addresses;  // The cluster's "<host>:<port>" names, in lower case.
  std::string_view region;                 // If it is empty, any region is accepted.
  std::span<const AccessKey> keys;         // The valid keys.
  int64_t now_s = 0;                       // Unix time.
};

/// Returns the ID of the key that signed the token, if the token authorizes the login. Otherwise
/// the error gives the reason, which is meant for the server's log and not for the client.
StatusOr<std::string> VerifyIamToken(std::string_view text, const IamLogin& login);

/// Returns true if the key may act as this database user. The name is case-sensitive.
bool MayLogInAs(const AccessKey& key, std::string_view user);

}  // namespace sixfold::signature
