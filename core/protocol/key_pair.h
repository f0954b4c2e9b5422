// Manages the server's RSA key and TLS certificate for client connections.
//
// The key is used for TLS and, on unencrypted connections, for caching_sha2_password: the client
// XORs its password with the challenge and encrypts it to this key with RSA-OAEP. A new key has a
// provisional certificate until sixfoldd issues one (core/control/host/certificates).
//
// Clients may present a certificate too. It is ignored unless ca.pem signed it. Files that are
// replaced in the directory apply to new connections without a restart.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "core/base/status.h"
#include "core/protocol/certificate.h"

struct ssl_ctx_st;

namespace sixfold::protocol {

/// The files in the directory of a KeyPair.
inline constexpr char kServerKeyFile[] = "/server-key.pem";
inline constexpr char kServerCertificateFile[] = "/server-cert.pem";
inline constexpr char kCaFile[] = "/ca.pem";
/// The common name of the self-signed certificate of a new key.
inline constexpr char kProvisionalName[] = "sixfold-provisional";

/// Returns the server's key in `directory`. If it is absent, creates it and a provisional
/// certificate with mode 0600. Several processes may call it concurrently, and all get the same
/// key.
StatusOr<PrivateKey> LoadOrCreateServerKey(const std::string& directory);

/// Holds the server's private key and the OpenSSL context for client connections.
class KeyPair {
 public:
  /// Loads the files in `directory`, after LoadOrCreateServerKey().
  static StatusOr<std::unique_ptr<KeyPair>> LoadOrCreate(const std::string& directory);

  const std::string& public_key_pem() const { return public_key_pem_; }
  /// Returns the password that a client sent in the RSA exchange, or an error if the data was not
  /// encrypted to this key. Thread-safe.
  StatusOr<std::string> DecryptPassword(std::string_view encrypted,
                                        std::string_view challenge) const;
  /// Returns the server context for TLS 1.2 and 1.3.
  ssl_ctx_st* tls_context() const { return tls_context_.get(); }

 private:
  KeyPair(const PrivateKey& key, std::shared_ptr<ssl_ctx_st> tls_context)
      : key_(key), tls_context_(std::move(tls_context)), public_key_pem_(key.PublicPem()) {}

  const PrivateKey key_;
  const std::shared_ptr<ssl_ctx_st> tls_context_;
  const std::string public_key_pem_;
};

}  // namespace sixfold::protocol
