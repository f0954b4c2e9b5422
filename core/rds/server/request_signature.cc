#include "core/rds/server/request_signature.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <vector>

#include "core/aws/signature/signature_v4.h"
#include "core/base/utc_time.h"
#include "core/rds/protocol/aws_error.h"
#include "core/rds/protocol/query_string.h"

namespace sixfold::rds {
namespace {

constexpr ErrorCode kIncompleteSignature{"IncompleteSignature"};
constexpr ErrorCode kInvalidClientTokenId{"InvalidClientTokenId", 403};
constexpr ErrorCode kMissingAuthenticationToken{"MissingAuthenticationToken", 403};
constexpr ErrorCode kSignatureDoesNotMatch{"SignatureDoesNotMatch", 403};
constexpr int64_t kMaxClockSkewSeconds = 15 * 60;
constexpr size_t kMaxRegionBytes = 32;

struct Authorization {
  std::string access_key;
  std::string date;
  std::string region;
  std::string service;
  std::vector<std::string> signed_headers;
  std::string signature;
};

bool IsRegionName(const std::string& name) {
  const auto belongs = [](char c) { return absl::ascii_isalnum(c) || c == '-' || c == '_'; };
  return !name.empty() && name.size() <= kMaxRegionBytes && std::ranges::all_of(name, belongs);
}

/// Parses "AWS4-HMAC-SHA256 Credential=..., SignedHeaders=..., Signature=...".
Authorization ParseAuthorization(const std::string& header) {
  const std::string prefix = fmt::format("{} ", signature::kSignatureAlgorithm);
  if (!header.starts_with(prefix))
    throw AwsError(kIncompleteSignature, "The request must be signed with {}.",
                   signature::kSignatureAlgorithm);
  std::map<std::string, std::string> fields;
  const std::string list = header.substr(prefix.size());
  for (const auto field : absl::StrSplit(list, absl::ByAnyChar(", "), absl::SkipEmpty()))
    fields.insert(
        std::pair<std::string, std::string>(absl::StrSplit(field, absl::MaxSplits('=', 1))));
  const std::vector<std::string> scope = absl::StrSplit(fields["Credential"], '/');
  if (scope.size() != 5 || scope[4] != "aws4_request" || !IsRegionName(scope[2]) ||
      fields["Signature"].empty())
    throw AwsError(kIncompleteSignature,
                   "The Authorization header requires Credential=KEY/DATE/REGION/SERVICE/"
                   "aws4_request, SignedHeaders and Signature.");
  return {.access_key = scope[0],
          .date = scope[1],
          .region = scope[2],
          .service = scope[3],
          .signed_headers = absl::StrSplit(fields["SignedHeaders"], ';'),
          .signature = fields["Signature"]};
}

/// Returns the signed headers with their canonical values. A header that selects the action or
/// limits the lifetime of the request must be among them.
std::map<std::string, std::string> CanonicalHeaders(const control::ApiRequest& request,
                                                    const std::vector<std::string>& names) {
  std::map<std::string, std::string> headers;
  for (const std::string& name : names) {
    const auto header = request.headers.find(name);
    if (header == request.headers.end())
      throw AwsError(kIncompleteSignature, "The request lacks a header that SignedHeaders lists.");
    absl::RemoveExtraAsciiWhitespace(&(headers[name] = header->second));
  }
  if (!headers.contains("host") || !headers.contains("x-amz-date") ||
      headers.contains("x-amz-target") != request.headers.contains("x-amz-target"))
    throw AwsError(kIncompleteSignature,
                   "SignedHeaders must include Host, X-Amz-Date and, if it is sent, X-Amz-Target.");
  return headers;
}

void CheckSignatureTime(const std::string& timestamp, const std::string& date, int64_t now_s) {
  const auto signed_s = signature::ParseSignatureTimestamp(timestamp);
  if (!signed_s || !timestamp.starts_with(date + "T"))
    throw AwsError(
        kIncompleteSignature,
        "X-Amz-Date must have the form 20260301T143000Z and the date of the Credential.");
  if (std::abs(*signed_s - now_s) <= kMaxClockSkewSeconds) return;
  throw AwsError(
      kSignatureDoesNotMatch,
      "Signature {}: it was made at {}, more than 15 minutes from the server's time, {}. "
      "Check the clocks of the client and the server.",
      *signed_s < now_s ? "expired" : "not yet current", timestamp,
      FormatUtcTime(now_s * 1'000'000));
}

}  // namespace

Signer VerifySignature(const control::ApiRequest& request, const KeySource& keys, int64_t now_s) {
  const auto header = request.headers.find("authorization");
  if (header == request.headers.end())
    throw AwsError(kMissingAuthenticationToken,
                   "The request is not signed. Send it with an AWS SDK or the aws command.");
  const Authorization authorization = ParseAuthorization(header->second);
  signature::SignedContent content{
      .region = authorization.region,
      .service = authorization.service,
      .method = request.method,
      .path = request.path,
      .query = signature::CanonicalQuery(DecodeForm(request.query_text)),
      .headers = CanonicalHeaders(request, authorization.signed_headers),
      .body_sha256 = signature::Sha256Hex(request.body)};
  content.timestamp = content.headers.at("x-amz-date");
  CheckSignatureTime(content.timestamp, authorization.date, now_s);
  std::optional<AccessKey> key = keys(authorization.access_key);
  if (!key)
    throw AwsError(kInvalidClientTokenId, "The access key does not exist or has been revoked.");
  if (!signature::SignatureMatches(key->secret_key, content, authorization.signature))
    throw AwsError(kSignatureDoesNotMatch,
                   "The signature does not match the request. Check the secret access key.");
  return {*std::move(key), authorization.region, authorization.service};
}

}  // namespace sixfold::rds
