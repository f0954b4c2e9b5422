// Provides TLS for MySQL client connections.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "core/base/status.h"

struct ssl_st;
struct ssl_ctx_st;

namespace sixfold::protocol {

class PacketStream;

/// Describes a client's certificate. Names have the form "/C=SE/O=Example/CN=ann".
struct PeerCertificate {
  bool verified = false;  // True if the client presented a certificate signed by ca.pem.
  std::string subject, issuer;
};

/// Holds OpenSSL's statistics for a server context since its creation.
struct TlsStatistics {
  int64_t accepts = 0, finished_accepts = 0;
  int64_t cache_hits = 0, cache_misses = 0, cache_overflows = 0, cache_timeouts = 0;
  int64_t cache_entries = 0;
};
TlsStatistics StatisticsOf(ssl_ctx_st* context);

/// Encrypts and decrypts the bytes of one connection. It does no I/O: the owner moves ciphertext
/// between the session and the socket. Not thread-safe.
class TlsSession {
 public:
  /// Creates the server side of a connection.
  static std::unique_ptr<TlsSession> Accept(ssl_ctx_st* context);
  /// Creates the client side of a connection. It verifies certificates only if `context` does.
  static std::unique_ptr<TlsSession> Connect(ssl_ctx_st* context);
  ~TlsSession();
  TlsSession(const TlsSession&) = delete;
  TlsSession& operator=(const TlsSession&) = delete;

  /// Consumes received ciphertext. Appends the decrypted bytes to `plain`, and any bytes that must
  /// be sent (handshake messages, alerts) to `*cipher_out`. After an error the connection must be
  /// closed.
  Status Receive(std::string_view cipher_in, PacketStream* plain, std::string* cipher_out);
  /// Encrypts `plain` and appends the result to `*cipher_out`. The handshake must be complete.
  Status Send(std::string_view plain, std::string* cipher_out);

  bool established() const { return established_; }
  std::string_view version() const;
  std::string_view cipher() const;
  /// Returns the peer's certificate, or an empty value if it has none or it failed verification.
  PeerCertificate peer() const;
  /// Returns true if the peer has a verified certificate with the DNS name `host`.
  bool PeerHasName(std::string_view host) const;
  /// Returns true if the handshake resumed an earlier TLS session.
  bool resumed() const;

 private:
  TlsSession() = default;
  static std::unique_ptr<TlsSession> Make(ssl_ctx_st* context, bool server);

  ssl_st* ssl_ = nullptr;
  bool established_ = false;
};

}  // namespace sixfold::protocol
