#include "core/aws/signature/signature_v4.h"

#include <openssl/crypto.h>
#include <openssl/hmac.h>
#include <openssl/sha.h>

#include <cctype>
#include <charconv>
#include <ctime>

#include "core/base/check.h"

namespace sixfold::signature {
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

std::string PercentEncode(std::string_view text, bool keep_slashes) {
  const std::string_view unreserved = keep_slashes ? "-._~/" : "-._~";
  std::string encoded;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if ((byte < 0x80 && std::isalnum(byte)) || unreserved.contains(c)) {
      encoded += c;
    } else {
      encoded += fmt::format("%{:02X}", byte);
    }
  }
  return encoded;
}

std::optional<std::string> PercentDecode(std::string_view text) {
  std::string bytes;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      bytes += text[i] == '+' ? ' ' : text[i];
      continue;
    }
    const std::string_view digits = text.substr(i + 1, 2);
    unsigned char byte = 0;
    if (digits.size() != 2 ||
        std::from_chars(digits.begin(), digits.end(), byte, 16).ptr != digits.end())
      return std::nullopt;
    bytes += static_cast<char>(byte);
    i += digits.size();
  }
  return bytes;
}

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

std::string AuthorizationHeader(std::string_view access_key, std::string_view secret_key,
                                const SignedContent& content) {
  return fmt::format("{} Credential={}/{},SignedHeaders={},Signature={}", kSignatureAlgorithm,
                     access_key, CredentialScope(content), SignedHeaderNames(content),
                     ComputeSignature(secret_key, content));
}

bool SignatureMatches(std::string_view secret_key, const SignedContent& content,
                      std::string_view signature) {
  const std::string expected = ComputeSignature(secret_key, content);
  return signature.size() == expected.size() &&
         CRYPTO_memcmp(signature.data(), expected.data(), expected.size()) == 0;
}

std::string SignatureTimestamp(int64_t time_s) {
  const time_t time = time_s;
  std::tm utc;
  char text[32];
  return {text, std::strftime(text, sizeof(text), "%Y%m%dT%H%M%SZ", gmtime_r(&time, &utc))};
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

}  // namespace sixfold::signature
