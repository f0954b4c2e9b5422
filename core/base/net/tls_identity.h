// Provides mutual TLS between the hosts of a cluster.
//
// Only TLS 1.3 is accepted. Each side must present a certificate that is signed by the cluster's CA
// and names one of the cluster's hosts.
//
// Replaced certificate files take effect for the next connection. An established connection
// continues after its certificate expires, but the peer refuses new connections.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"

struct ssl_st;
struct ssl_ctx_st;

namespace sixfold {

class TlsRenewal;

/// Holds the paths of the PEM files with the CA certificate, this host's certificate and its key.
struct TlsFiles {
  std::string ca;
  std::string cert;
  std::string key;

  bool operator==(const TlsFiles&) const = default;
};

/// Holds this host's certificate and key, the cluster's CA, and the names of the trusted hosts.
class TlsIdentity {
 public:
  /// Loads the files. `peers` lists the host names that a certificate may have, including this
  /// host's. Returns FailedPrecondition if a file cannot be loaded or the key does not match the
  /// certificate.
  static StatusOr<std::unique_ptr<TlsIdentity>> Load(const TlsFiles& files,
                                                     std::vector<std::string> peers);
  ~TlsIdentity();
  TlsIdentity(const TlsIdentity&) = delete;
  TlsIdentity& operator=(const TlsIdentity&) = delete;

  /// Verifies that other hosts will accept this host's certificate: it is signed by the CA, is
  /// currently valid and names `host`. Returns FailedPrecondition otherwise. Replacement files must
  /// pass the same check from then on. Call it before sharing the identity with other threads.
  Status CheckOwnCertificate(const std::string& host);

  const std::vector<std::string>& peers() const { return peers_; }
  /// Returns the OpenSSL context for a new connection, reloading files that have changed.
  /// Thread-safe.
  std::shared_ptr<ssl_ctx_st> context() const;

 private:
  TlsIdentity(TlsFiles files, std::vector<std::string> peers);
  StatusOr<std::shared_ptr<ssl_ctx_st>> Reload() const;

  const TlsFiles files_;
  const std::vector<std::string> peers_;
  std::string own_name_;                 // Empty until CheckOwnCertificate() is called.
  std::shared_ptr<ssl_ctx_st> context_;  // The context of the initially loaded files.
  std::unique_ptr<TlsRenewal> renewal_;
};

/// Encrypts and decrypts the bytes of one connection. It does no I/O: the owner moves ciphertext
/// between the stream and the socket. Not thread-safe.
class TlsStream {
 public:
  /// Creates the accepting side of a connection. The peer may be any of the cluster's hosts.
  static std::unique_ptr<TlsStream> Accept(const TlsIdentity& identity);
  /// Creates the connecting side of a connection. The peer's certificate must name `host`.
  static std::unique_ptr<TlsStream> Connect(const TlsIdentity& identity, const std::string& host);
  ~TlsStream();
  TlsStream(const TlsStream&) = delete;
  TlsStream& operator=(const TlsStream&) = delete;

  /// Supplies ciphertext that was received from the peer.
  void Received(std::string_view cipher);
  /// Advances the handshake. Returns true once the peer is authenticated, false if more input is
  /// needed, and FailedPrecondition with the reason if the handshake fails.
  StatusOr<bool> Handshake();
  /// Decrypts at most `room` bytes into `to` and returns their number, or 0 if none are available.
  /// The handshake must be complete.
  StatusOr<size_t> Read(char* to, size_t room);
  /// Encrypts `plain` for TakeCiphertext(). The handshake must be complete.
  Status Write(std::string_view plain);
  /// Appends the ciphertext that must be sent to `out`. Call it after each Handshake(), Read() and
  /// Write(), even a failed one.
  void TakeCiphertext(std::string* out);

 private:
  TlsStream(const TlsIdentity& identity, bool connects, std::string host);
  Status CheckPeer() const;
  Status Failure(std::string_view attempted);

  const TlsIdentity& identity_;
  const std::string host_;  // The required peer name; empty to accept any of the cluster's hosts.
  ssl_st* ssl_;
  bool established_ = false;
};

}  // namespace sixfold
