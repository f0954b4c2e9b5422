// Signs and verifies HTTP requests with AWS Signature Version 4. libcurl has a signer of its own,
// but its results for S3 depend on the libcurl version.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/cloud/aws_settings.h"
#include "core/cloud/http_client.h"

namespace sixfold::cloud {

/// Returns a query string in the canonical form that a signature requires: sorted and encoded.
std::string CanonicalQuery(const std::map<std::string, std::string>& parameters);

/// The name of the signature algorithm, as requests spell it.
inline constexpr std::string_view kSignatureAlgorithm = "AWS4-HMAC-SHA256";

/// Holds everything that a signature covers, in canonical form.
struct SignedContent {
  std::string timestamp;  // For example "20130524T000000Z".
  std::string region;
  std::string service;
  std::string method;
  std::string path;
  std::string query;                           // See CanonicalQuery().
  std::map<std::string, std::string> headers;  // The signed headers, by lowercase name.
  std::string body_sha256;                     // In lowercase hexadecimal digits.
};

/// Returns the signature in lowercase hexadecimal digits.
std::string ComputeSignature(std::string_view secret_key, const SignedContent& content);
/// Returns true if `signature` is that of `content`. Compares in constant time.
bool SignatureMatches(std::string_view secret_key, const SignedContent& content,
                      std::string_view signature);
/// Converts a timestamp such as "20130524T000000Z" to Unix seconds. Returns nothing if it is
/// malformed.
std::optional<int64_t> ParseSignatureTimestamp(std::string_view timestamp);
/// Returns the SHA-256 digest in lowercase hexadecimal digits.
std::string Sha256Hex(std::string_view bytes);

/// Adds the headers that authenticate `request` at the Unix time `now_s`. The signature covers the
/// body and all headers of the request, whose query must come from CanonicalQuery().
void SignAwsRequest(const AwsSettings& settings, std::string_view service, int64_t now_s,
                    HttpRequest* request);

}  // namespace sixfold::cloud
