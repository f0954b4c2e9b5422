// Computes and verifies signatures with AWS Signature Version 4.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace sixfold::signature {

/// Percent-encodes every byte that RFC 3986 reserves, except "/" if `keep_slashes` is true.
std::string PercentEncode(std::string_view text, bool keep_slashes);
/// Decodes a name or value of a query string, in which "+" stands for a space. Returns nothing if a
/// percent sign is not followed by two hexadecimal digits.
std::optional<std::string> PercentDecode(std::string_view text);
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
/// Returns the value of the header Authorization.
std::string AuthorizationHeader(std::string_view access_key, std::string_view secret_key,
                                const SignedContent& content);
/// Returns true if `signature` is that of `content`. Compares in constant time.
bool SignatureMatches(std::string_view secret_key, const SignedContent& content,
                      std::string_view signature);
/// Returns a Unix time in the form "20130524T000000Z".
std::string SignatureTimestamp(int64_t time_s);
/// Converts a timestamp such as "20130524T000000Z" to Unix seconds. Returns nothing if it is
/// malformed.
std::optional<int64_t> ParseSignatureTimestamp(std::string_view timestamp);
/// Returns the SHA-256 digest in lowercase hexadecimal digits.
std::string Sha256Hex(std::string_view bytes);

}  // namespace sixfold::signature
