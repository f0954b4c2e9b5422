#include "core/cloud/aws_signature.h"

#include <openssl/hmac.h>
#include <openssl/sha.h>

#include <ctime>

#include "core/base/check.h"

namespace sixfold::cloud {
namespace {

constexpr std::string_view kSignatureAlgorithm = "AWS4-HMAC-SHA256";

const unsigned char* DigestInput(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

std::string DigestToHex(std::string_view digest) {
  std::string hex;
  for (const unsigned char byte : digest) hex += fmt::format("{:02x}", byte);
  return hex;
}

std::string Sha256Hex(std::string_view bytes) {
  std::string digest(SHA256_DIGEST_LENGTH, '\0');
  CHECK(SHA256(DigestInput(bytes), bytes.size(), reinterpret_cast<unsigned char*>(digest.data())));
  return DigestToHex(digest);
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

std::string SignedHeaderNames(const HttpRequest& request) {
  std::string names;
  for (const auto& [name, value] : request.headers) names += (names.empty() ? "" : ";") + name;
  return names;
}

std::string CanonicalRequest(const HttpRequest& request) {
  std::string headers;
  for (const auto& [name, value] : request.headers) headers += fmt::format("{}:{}\n", name, value);
  return fmt::format("{}\n{}\n{}\n{}\n{}\n{}", request.method, request.path, request.query, headers,
                     SignedHeaderNames(request), request.headers.at("x-amz-content-sha256"));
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

void SignAwsRequest(const AwsSettings& settings, std::string_view service, int64_t now_s,
                    HttpRequest* request) {
  const AwsCredentials& credentials = settings.credentials;
  const std::string timestamp = SignatureTimestamp(now_s);
  const std::string date = timestamp.substr(0, timestamp.find('T'));
  request->headers["host"] = request->origin.substr(request->origin.rfind('/') + 1);
  request->headers["x-amz-date"] = timestamp;
  request->headers["x-amz-content-sha256"] = Sha256Hex(request->body);
  if (!credentials.session_token.empty())
    request->headers["x-amz-security-token"] = credentials.session_token;

  const std::string scope = fmt::format("{}/{}/{}/aws4_request", date, settings.region, service);
  std::string key = "AWS4" + credentials.secret_key;
  for (const std::string_view part : {std::string_view(date), std::string_view(settings.region),
                                      service, std::string_view("aws4_request")})
    key = HmacSha256(key, part);
  const std::string text = fmt::format("{}\n{}\n{}\n{}", kSignatureAlgorithm, timestamp, scope,
                                       Sha256Hex(CanonicalRequest(*request)));
  std::string authorization =
      fmt::format("{} Credential={}/{},SignedHeaders={},Signature={}", kSignatureAlgorithm,
                  credentials.access_key, scope, SignedHeaderNames(*request),
                  DigestToHex(HmacSha256(key, text)));
  request->headers["authorization"] = std::move(authorization);
}

}  // namespace sixfold::cloud
