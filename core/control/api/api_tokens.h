// Bearer tokens for the API over TCP. A token carries its role, its expiry and an id, and is signed
// with a key that only this sixfoldd has:
//
//   sixfold-<role>-<expiry, seconds since 1970>-<id, 16 hex digits>-<HMAC-SHA-256, 64 hex digits>
//
// A token is valid while its id is in the list of issued tokens. The control state holds the key
// (`api/key`) and the list (`api/tokens`), but not the tokens themselves.
//
// Changes are durable when a call returns. All methods run on the loop's thread.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"

namespace sixfold::control {

class ControlState;

/// Each role includes the permissions of the roles before it.
enum class ApiRole : uint8_t { kUnauthenticated, kViewer, kOperator, kAdmin };
/// Returns the name of the role as the API spells it.
std::string_view NameOf(ApiRole role);
/// Parses "viewer", "operator" or "admin". Returns nothing for any other name.
std::optional<ApiRole> ParseApiRole(std::string_view name);

/// Returns the id in a valid token.
std::string TokenIdOf(std::string_view token);

/// Issues, verifies and revokes tokens.
class ApiTokens {
 public:
  struct Entry {
    std::string id;
    ApiRole role = ApiRole::kUnauthenticated;
    /// The expiry, in Unix seconds.
    int64_t until_s = 0;
  };
  struct Issued {
    std::string id;
    std::string token;
  };

  /// Creates the key at the first start. `state` must outlive the result.
  static StatusOr<std::unique_ptr<ApiTokens>> Open(ControlState& state);

  /// Issues a token that expires at the Unix time `until_s`. Returns FailedPrecondition if 10,000
  /// tokens are valid already.
  StatusOr<Issued> Issue(ApiRole role, int64_t until_s, int64_t now_s);
  /// Returns the token's role, or kUnauthenticated if it is forged, expired or revoked. Compares
  /// the signature in constant time.
  ApiRole Check(std::string_view token, int64_t now_s) const;
  /// Returns the valid tokens, oldest first.
  std::vector<Entry> List(int64_t now_s) const;
  /// Revokes one token. Returns NotFound if no valid token has this id.
  Status Revoke(std::string_view id, int64_t now_s);
  /// Revokes all tokens and replaces the signing key.
  Status RevokeAll();

 private:
  explicit ApiTokens(ControlState& state) : state_(state) {}
  std::string Signature(std::string_view text) const;
  Status ReplaceKey();
  Status Store(std::vector<Entry> entries);

  ControlState& state_;
  std::string key_;
  std::vector<Entry> entries_;
};

/// Counts invalid tokens by client address. After ten within ten seconds, further invalid ones are
/// answered with HTTP status 429. Valid tokens are never refused: all local users, and all clients
/// of a reverse proxy, share one address.
class InvalidTokenLimiter {
 public:
  /// Returns true if `address` has reached the limit in the current ten-second window, or if too
  /// many addresses are being tracked.
  bool Exceeded(const std::string& address, uint64_t now_ms);
  /// Records one invalid token from `address`.
  void Count(const std::string& address) { ++invalid_tokens_[address]; }

 private:
  std::map<std::string, uint32_t> invalid_tokens_;  // Counts by address in the current window.
  uint64_t since_ms_ = 0;
};

}  // namespace sixfold::control
