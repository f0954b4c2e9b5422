// Manages the server's RSA key and TLS certificate for client connections.
//
// The first start generates the key, the certificate and a CA (ca.pem) that signs it. The key is
// used for TLS and, on unencrypted connections, for caching_sha2_password: the client XORs its
// password with the challenge and encrypts it to this key with RSA-OAEP.
//
// Clients may present a certificate too. It is ignored unless ca.pem signed it. If the server's
// certificate is replaced in the directory, new connections get the new one without a restart.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "core/base/status.h"

struct ssl_ctx_st;
struct evp_pkey_st;

namespace sixfold::protocol {

/// Holds the server's private key and the OpenSSL context for client connections.
class KeyPair {
 public:
  /// Loads server-key.pem and server-cert.pem from `directory`. If the key is absent, creates the
  /// files atomically with mode 0600. Several processes may call it concurrently: the first one
  /// creates the files, and the others load them.
  static StatusOr<std::unique_ptr<KeyPair>> LoadOrCreate(const std::string& directory);
  ~KeyPair();
  KeyPair(const KeyPair&) = delete;
  KeyPair& operator=(const KeyPair&) = delete;

  const std::string& public_key_pem() const { return public_key_pem_; }
  /// Returns the password that a client sent in the RSA exchange, or an error if the data was not
  /// encrypted to this key. Thread-safe.
  StatusOr<std::string> DecryptPassword(std::string_view encrypted,
                                        std::string_view challenge) const;
  /// Returns the server context for TLS 1.2 and 1.3.
  ssl_ctx_st* tls_context() const { return tls_context_; }

 private:
  KeyPair() = default;

  evp_pkey_st* key_ = nullptr;
  ssl_ctx_st* tls_context_ = nullptr;
  std::string public_key_pem_;
};

}  // namespace sixfold::protocol
