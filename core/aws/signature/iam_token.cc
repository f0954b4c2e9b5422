#include "core/aws/signature/iam_token.h"

#include <absl/strings/ascii.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_split.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <vector>

namespace sixfold::signature {
namespace {

constexpr size_t kMaxTokenBytes = 4096;
constexpr size_t kMaxAddressBytes = 261;  // The longest DNS name, a colon and a port.
constexpr std::string_view kIamService = "rds-db";

using QueryParameters = std::map<std::string, std::string>;

Status MalformedToken(std::string_view problem) {
  return InvalidArgument("the password is not an IAM authentication token: {}", problem);
}

bool IsGraphic(std::string_view text) { return std::ranges::all_of(text, absl::ascii_isgraph); }

StatusOr<QueryParameters> ParseTokenQuery(const std::string& query) {
  QueryParameters parameters;
  for (const auto item : absl::StrSplit(query, '&')) {
    const std::pair<std::string, std::string> pair = absl::StrSplit(item, absl::MaxSplits('=', 1));
    const auto name = PercentDecode(pair.first), value = PercentDecode(pair.second);
    if (!name || !value) return MalformedToken("its percent-encoding is invalid");
    if (!parameters.emplace(*name, *value).second) return MalformedToken("it repeats a parameter");
  }
  return parameters;
}

Status CheckFixedParameters(const QueryParameters& parameters) {
  for (const char* name : {"Action", "DBUser", "X-Amz-Algorithm", "X-Amz-Credential", "X-Amz-Date",
                           "X-Amz-Expires", "X-Amz-SignedHeaders", "X-Amz-Signature"})
    if (!parameters.contains(name)) return MalformedToken(fmt::format("it lacks {}", name));
  if (parameters.at("Action") != "connect") return MalformedToken("its action is not connect");
  if (parameters.at("X-Amz-Algorithm") != kSignatureAlgorithm ||
      parameters.at("X-Amz-SignedHeaders") != "host")
    return MalformedToken("it is signed in an unsupported way");
  return OkStatus();
}

Status ParseTimeAndScope(const QueryParameters& parameters, IamToken* token) {
  token->content.timestamp = parameters.at("X-Amz-Date");
  const auto issued_s = ParseSignatureTimestamp(token->content.timestamp);
  if (!issued_s) return MalformedToken("X-Amz-Date is invalid");
  token->issued_s = *issued_s;
  if (!absl::SimpleAtoi(parameters.at("X-Amz-Expires"), &token->lifetime_s) ||
      token->lifetime_s < 0)
    return MalformedToken("X-Amz-Expires is invalid");
  const std::string& credential = parameters.at("X-Amz-Credential");
  const std::vector<std::string> scope = absl::StrSplit(credential, '/');
  if (!IsGraphic(credential) || scope.size() != 5 || scope[4] != "aws4_request" ||
      scope[1] != token->content.timestamp.substr(0, token->content.timestamp.find('T')))
    return MalformedToken("X-Amz-Credential is invalid");
  token->access_key = scope[0];
  token->content.region = scope[2];
  token->content.service = scope[3];
  return OkStatus();
}

/// Some SDKs sign the address as it is written, and others the Host header of an HTTPS request.
bool IsSignedBy(const AccessKey& key, const IamToken& token) {
  if (SignatureMatches(key.secret_key, token.content, token.signature)) return true;
  SignedContent content = token.content;
  std::string& host = content.headers["host"];
  absl::AsciiStrToLower(&host);
  if (host.ends_with(":443")) host.erase(host.rfind(':'));
  return SignatureMatches(key.secret_key, content, token.signature);
}

Status CheckTokenTime(const IamToken& token, int64_t now_s) {
  if (token.lifetime_s > kMaxIamTokenLifetimeS)
    return FailedPrecondition("the token's lifetime is longer than {} seconds",
                              kMaxIamTokenLifetimeS);
  if (token.issued_s > now_s + kIamTokenClockSkewS)
    return FailedPrecondition("the token is dated {} seconds in the future; check the clocks",
                              token.issued_s - now_s);
  if (now_s > token.issued_s + token.lifetime_s)
    return FailedPrecondition("the token expired {} seconds ago",
                              now_s - token.issued_s - token.lifetime_s);
  return OkStatus();
}

Status CheckTokenAudience(const IamToken& token, const IamLogin& login) {
  if (token.content.service != kIamService)
    return FailedPrecondition("the token is for a service other than {}", kIamService);
  if (!login.region.empty() && token.content.region != login.region)
    return FailedPrecondition("the token is for a region other than {}", login.region);
  if (token.user != login.user) return FailedPrecondition("the token is for another user");
  if (!std::ranges::contains(login.addresses, absl::AsciiStrToLower(token.address)))
    return FailedPrecondition("the token is for {}, but the addresses of this cluster are {}",
                              token.address, fmt::join(login.addresses, ", "));
  return OkStatus();
}

}  // namespace

StatusOr<IamToken> ParseIamToken(std::string_view text) {
  if (text.size() > kMaxTokenBytes) return MalformedToken("it is too long");
  const size_t question_mark = text.find('?');
  if (question_mark == std::string_view::npos) return MalformedToken("it has no parameters");
  IamToken token{.address = std::string(text.substr(0, question_mark))};
  if (token.address.ends_with('/')) token.address.pop_back();  // Some SDKs omit the path.
  if (token.address.size() > kMaxAddressBytes || !IsGraphic(token.address))
    return MalformedToken("its address is invalid");
  ASSIGN_OR_RETURN(QueryParameters parameters,
                   ParseTokenQuery(std::string(text.substr(question_mark + 1))));
  RETURN_IF_ERROR(CheckFixedParameters(parameters));
  RETURN_IF_ERROR(ParseTimeAndScope(parameters, &token));
  token.user = parameters.at("DBUser");
  token.signature = parameters.extract("X-Amz-Signature").mapped();
  token.content.method = "GET";
  token.content.path = "/";
  token.content.query = CanonicalQuery(parameters);
  token.content.headers["host"] = token.address;
  token.content.body_sha256 = Sha256Hex("");
  return token;
}

StatusOr<std::string> VerifyIamToken(std::string_view text, const IamLogin& login) {
  ASSIGN_OR_RETURN(const IamToken token, ParseIamToken(text));
  const auto key = std::ranges::find(login.keys, token.access_key, &AccessKey::access_key);
  if (key == login.keys.end())
    return FailedPrecondition("the token's access key does not exist or has been revoked");
  if (!IsSignedBy(*key, token))
    return FailedPrecondition("the token was altered, or was not signed with the secret of key {}",
                              key->access_key);
  RETURN_IF_ERROR(CheckTokenTime(token, login.now_s));
  RETURN_IF_ERROR(CheckTokenAudience(token, login));
  if (!MayLogInAs(*key, login.user))
    return FailedPrecondition("key {} may not log in as this user; add the user to its db_users",
                              key->access_key);
  return key->access_key;
}

bool MayLogInAs(const AccessKey& key, std::string_view user) {
  if (!key.db_users) return key.role == "admin";
  return std::ranges::contains(*key.db_users, user);
}

}  // namespace sixfold::signature
