#include "core/cloud/aws_signature.h"

#include <openssl/crypto.h>
#include <openssl/hmac.h>
#include <openssl/sha.h>

#include <ctime>

#include "core/base/check.h"

namespace sixfold::cloud {
namespace {

constexpr size_t kDateCharacters = 8;

const unsigned char* DigestInput(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

std::string DigestToHex(std::string_view digest) {
  std::string hex;
  for (const unsigned char byte : digest) hex += fmt::format("{:02x}", byte);
  return hex;
}

std::string HmacSha256(std::string_view key, std::string_view bytes) {
  std::string digest(SHA256_DIGEST_LENGTH, '\0');
  CHECK(HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), DigestInput(bytes),
             bytes.size(), reinterpret_cast<unsigned char*>(digest.data()), nullptr));
  return digest;
}

/// Returns a time in the form "20130524T000000Z".
std::string SignatureTimestamp(time_t time_s) {
  std::tm utc;
  char text[32];
  return {text, std::strftime(text, sizeof(text), "%Y%m%dT%H%M%SZ", gmtime_r(&time_s, &utc))};
}

std::string SignedHeaderNames(const SignedContent& content) {
  std::string names;
  for (const auto& [name, value] : content.headers) names += (names.empty() ? "" : ";") + name;
  return names;
}

std::string CanonicalRequest(const SignedContent& content) {
  std::string headers;
  for (const auto& [name, value] : content.headers) headers += fmt::format("{}:{}\n", name, value);
  return fmt::format("{}\n{}\n{}\n{}\n{}\n{}", content.method, content.path, content.query, headers,
                     SignedHeaderNames(content), content.body_sha256);
}

std::string CredentialScope(const SignedContent& content) {
  return fmt::format("{}/{}/{}/aws4_request", content.timestamp.substr(0, kDateCharacters),
                     content.region, content.service);
}

}  // namespace

std::string CanonicalQuery(const std::map<std::string, std::string>& parameters) {
  std::string query;
  for (const auto& [name, value] : parameters) {
    query += fmt::format("{}{}={}", query.empty() ? "" : "&", PercentEncode(name, false),
                         PercentEncode(value, false));
  }
  return query;
}

std::string Sha256Hex(std::string_view bytes) {
  std::string digest(SHA256_DIGEST_LENGTH, '\0');
  CHECK(SHA256(DigestInput(bytes), bytes.size(), reinterpret_cast<unsigned char*>(digest.data())));
  return DigestToHex(digest);
}

std::string ComputeSignature(std::string_view secret_key, const SignedContent& content) {
  std::string key = fmt::format("AWS4{}", secret_key);
  for (const std::string& part : {content.timestamp.substr(0, kDateCharacters), content.region,
                                  content.service, std::string("aws4_request")})
    key = HmacSha256(key, part);
  const std::string text =
      fmt::format("{}\n{}\n{}\n{}", kSignatureAlgorithm, content.timestamp,
                  CredentialScope(content), Sha256Hex(CanonicalRequest(content)));
  return DigestToHex(HmacSha256(key, text));
}

bool SignatureMatches(std::string_view secret_key, const SignedContent& content,
                      std::string_view signature) {
  const std::string expected = ComputeSignature(secret_key, content);
  return signature.size() == expected.size() &&
         CRYPTO_memcmp(signature.data(), expected.data(), expected.size()) == 0;
}

std::optional<int64_t> ParseSignatureTimestamp(std::string_view timestamp) {
  std::tm utc{};
  if (::strptime(std::string(timestamp).c_str(), "%Y%m%dT%H%M%SZ", &utc) == nullptr)
    return std::nullopt;
  const time_t time_s = ::timegm(&utc);
  // strptime() accepts short fields, trailing text and days that a month does not have.
  if (SignatureTimestamp(time_s) != timestamp) return std::nullopt;
  return time_s;
}

void SignAwsRequest(const AwsSettings& settings, std::string_view service, int64_t now_s,
                    HttpRequest* request) {
  const AwsCredentials& credentials = settings.credentials;
  SignedContent content{.timestamp = SignatureTimestamp(now_s),
                        .region = settings.region,
                        .service = std::string(service),
                        .method = request->method,
                        .path = request->path,
                        .query = request->query,
                        .body_sha256 = Sha256Hex(request->body)};
  request->headers["host"] = request->origin.substr(request->origin.rfind('/') + 1);
  request->headers["x-amz-date"] = content.timestamp;
  request->headers["x-amz-content-sha256"] = content.body_sha256;
  if (!credentials.session_token.empty())
    request->headers["x-amz-security-token"] = credentials.session_token;
  content.headers = request->headers;
  request->headers["authorization"] =
      fmt::format("{} Credential={}/{},SignedHeaders={},Signature={}", kSignatureAlgorithm,
                  credentials.access_key, CredentialScope(content), SignedHeaderNames(content),
                  ComputeSignature(credentials.secret_key, content));
}

}  // namespace sixfold::cloud
