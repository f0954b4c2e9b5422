// Wraps OpenSSL's AES-256-GCM, HKDF and random generator. Keys and messages are binary strings.
//
// A sealed message is: nonce (12 random bytes) | ciphertext | tag (16 bytes). Because the nonce is
// random, one key may seal at most 2^32 messages. Use DeriveKey() to get a key for each object.
//
// All functions are thread-safe.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold::encryption {

inline constexpr size_t kKeyBytes = 32;
inline constexpr size_t kNonceBytes = 12;
inline constexpr size_t kTagBytes = 16;
/// The number of bytes by which a sealed message is longer than its plaintext.
inline constexpr size_t kSealOverheadBytes = kNonceBytes + kTagBytes;

/// Returns `count` bytes from a cryptographically secure generator.
std::string RandomBytes(size_t count);

enum class KeyDerivationHash { kSha256, kSha512 };

/// Derives a key of `bytes` bytes with HKDF (RFC 5869). `key` must not be empty; `salt` may be.
std::string DeriveKey(std::string_view key, std::string_view salt, std::string_view info,
                      size_t bytes = kKeyBytes,
                      KeyDerivationHash hash = KeyDerivationHash::kSha256);

/// Encrypts `plaintext` with a key of kKeyBytes. `associated` is authenticated but not stored.
std::string Seal(std::string_view key, std::string_view plaintext, std::string_view associated);

/// Returns the plaintext of a result of Seal(). Fails with DataLoss if the message was altered, or
/// if `key` or `associated` differs.
StatusOr<std::string> Unseal(std::string_view key, std::string_view sealed,
                             std::string_view associated);

}  // namespace sixfold::encryption
