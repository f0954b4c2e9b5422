// Hashes and verifies passwords in MySQL's formats.
//
// An account's authentication_string is empty for an empty password. Otherwise it is:
//
//   mysql_native_password   "*" + 40 uppercase hex digits of SHA1(SHA1(password))
//   caching_sha2_password   "$A$005$" + 20 bytes of salt + 43 characters: the SHA-crypt digest
//                           (SHA-256, 5000 rounds) of the password, in crypt's base 64
//
// A client proves that it knows the password by sending a scramble:
//
//   native  SHA1(pw) XOR SHA1(challenge + SHA1(SHA1(pw)))
//   sha2    SHA256(pw) XOR SHA256(SHA256(SHA256(pw)) + challenge)     (fast path)
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold {
class Random;
}

namespace sixfold::protocol {

inline constexpr std::string_view kNativePlugin = "mysql_native_password";
inline constexpr std::string_view kCachingSha2Plugin = "caching_sha2_password";
/// An account with this plugin has no password. Its clients send IAM authentication tokens.
inline constexpr std::string_view kIamPlugin = "AWSAuthenticationPlugin";
/// The client-side plugin that sends a token.
inline constexpr std::string_view kClearPasswordPlugin = "mysql_clear_password";

/// The maximum password length for caching_sha2_password, as in MySQL. The cost of hashing grows
/// with the square of the length.
inline constexpr size_t kMaxSha2PasswordBytes = 256;

using Sha256Digest = std::array<uint8_t, 32>;

/// Returns true if `plugin` is mysql_native_password or caching_sha2_password.
bool KnownAuthPlugin(std::string_view plugin);

/// Returns the authentication_string for a password. `plugin` must be a known plugin. For
/// caching_sha2_password, `random` supplies the salt and the call takes milliseconds.
std::string HashPassword(std::string_view plugin, std::string_view password, Random* random);
/// Returns true if `stored`, as given in IDENTIFIED WITH ... AS, has the plugin's format.
bool ValidAuthenticationString(std::string_view plugin, std::string_view stored);

/// Returns true if `stored` is the hash of `password`. Takes milliseconds for
/// caching_sha2_password.
bool PasswordMatches(std::string_view plugin, std::string_view password, std::string_view stored);

/// Returns true if `response` is the correct mysql_native_password scramble for the stored hash.
bool CheckNativeScramble(std::string_view response, std::string_view challenge,
                         std::string_view stored);
/// Returns true if a cleartext password matches a caching_sha2_password hash. Takes milliseconds.
bool CheckSha2Password(std::string_view password, std::string_view stored);
/// Returns SHA256(SHA256(password)), the digest that is cached for the fast path.
Sha256Digest FastPathDigest(std::string_view password);
/// Returns true if `response` is the correct caching_sha2_password scramble for the cached digest.
bool CheckSha2Scramble(std::string_view response, std::string_view challenge,
                       const Sha256Digest& digest);

/// Returns the scramble that a mysql_native_password client sends, for health probes and tests.
std::string NativeScramble(std::string_view password, std::string_view challenge);
/// Returns the scramble that a caching_sha2_password client sends.
std::string Sha2Scramble(std::string_view password, std::string_view challenge);

/// Returns kScrambleBytes random bytes without NUL, as clients require of a challenge.
std::string NewChallenge(Random* random);

}  // namespace sixfold::protocol
