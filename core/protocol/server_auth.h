// Authenticates a client, in the initial handshake and for COM_CHANGE_USER.
//
// ServerAuth is a state machine without I/O. Start() and Continue() return kAllowed, kDenied or
// kWrotePacket. After kWrotePacket, the caller sends the packet and passes the client's reply to
// Continue(). The states in between are:
//
//   kScramble   Waiting for the scramble, after a switch to the account's plugin.
//   kFull       Full caching_sha2_password exchange. Waiting for the cleartext password (TLS or
//               Unix socket), a request for the public key, or the encrypted password.
//   kEncrypted  Waiting for the RSA-encrypted password.
//   kToken      Waiting for an IAM authentication token, after a switch to mysql_clear_password.
//
// An unknown user goes through a caching_sha2_password exchange and fails only at its end, so that
// the exchange does not reveal that the user is unknown.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "core/base/mutex.h"
#include "core/protocol/password.h"

namespace sixfold::protocol {

class KeyPair;
class OutputBuffer;

/// Caches SHA256(SHA256(password)) for accounts that have passed a full exchange. An entry matches
/// only the authentication_string that it was stored with, so a password change invalidates it.
/// Thread-safe.
class Sha2Cache {
 public:
  /// Returns the cached digest, or nullopt if there is none for this account and
  /// authentication_string.
  std::optional<Sha256Digest> Find(std::string_view account, std::string_view stored) const;
  void Insert(std::string_view account, std::string_view stored, const Sha256Digest& digest);

 private:
  struct Entry {
    std::string stored;
    Sha256Digest digest;
  };
  mutable Mutex mutex_;
  std::unordered_map<std::string, Entry> entries_ ABSL_GUARDED_BY(mutex_);
};

/// Returns true if an IAM authentication token authorizes the login.
using TokenCheck = std::function<bool(std::string_view token)>;

/// Holds an account's credentials from the catalog. `exists` is false for an unknown user.
struct AuthAccount {
  bool exists = false;
  std::string name;  // The account as "user@host", which is the cache key.
  std::string plugin;
  std::string stored;  // The authentication_string.
  std::string second;  // The hash of the retained secondary password, or empty.
  /// Used for kIamPlugin. If it is empty, the login fails without a request for the token.
  TokenCheck check_token;
};

/// Runs one authentication exchange.
class ServerAuth {
 public:
  enum class Step { kWrotePacket, kAllowed, kDenied };

  /// Prepares the exchange. `secure` is true for TLS and Unix sockets, over which a password may be
  /// sent in cleartext. If `keys` is null, the RSA exchange fails.
  ServerAuth(AuthAccount account, std::string challenge, bool secure, const KeyPair* keys,
             Sha2Cache* cache);

  /// Processes the client's first response, which it computed with `client_plugin`. If the account
  /// uses another plugin, asks the client to switch.
  Step Start(std::string_view client_plugin, std::string_view response, OutputBuffer* out);
  /// Processes a later packet from the client.
  Step Continue(std::string_view payload, OutputBuffer* out);
  /// Returns true if the client supplied a non-empty password.
  bool used_password() const { return used_password_; }

 private:
  enum class State { kStart, kScramble, kFull, kEncrypted, kToken, kDone };

  Step StartTokenExchange(std::string_view client_plugin, std::string_view response,
                          OutputBuffer* out);
  Step CheckScramble(std::string_view response, OutputBuffer* out);
  Step CheckCachedDigests(std::string_view response, OutputBuffer* out);
  /// Returns the cache key for the account's secondary password.
  std::string SecondName() const { return account_.name + " second"; }
  Step CheckClearPassword(std::string_view password);
  Step Finish(bool allowed);

  AuthAccount account_;
  std::string challenge_;
  bool secure_;
  const KeyPair* keys_;
  Sha2Cache* cache_;
  State state_ = State::kStart;
  bool used_password_ = false;
};

}  // namespace sixfold::protocol
