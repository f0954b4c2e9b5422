// Who this host is to the other hosts of its cluster, and whom it believes: a certificate and key
// of its own, the cluster's certificate authority, and the names of the hosts. TLS 1.3 only; both
// sides show a certificate that the authority signed and that names one of the hosts.
//
// Files that are replaced count from the next connection on. One whose certificate ran out
// meanwhile goes on; new ones are refused by the other side.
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

/// PEM files.
struct TlsFiles {
  std::string ca;
  std::string cert;
  std::string key;

  bool operator==(const TlsFiles&) const = default;
};

class TlsIdentity {
 public:
  /// `peers`: the names a certificate may have, one of them this host's.
  static StatusOr<std::unique_ptr<TlsIdentity>> Load(const TlsFiles& files,
                                                     std::vector<std::string> peers);
  ~TlsIdentity();
  TlsIdentity(const TlsIdentity&) = delete;
  TlsIdentity& operator=(const TlsIdentity&) = delete;

  /// Would the others believe it? Signed by the authority, valid now, names this host. From then on
  /// files that are replaced have to stand it, too. Before other threads have the identity.
  Status CheckOwn(const std::string& host);

  const std::vector<std::string>& peers() const { return peers_; }
  /// For one new connection. Any thread.
  std::shared_ptr<ssl_ctx_st> context() const;

 private:
  TlsIdentity(TlsFiles files, std::vector<std::string> peers);
  StatusOr<std::shared_ptr<ssl_ctx_st>> ReadAgain() const;

  const TlsFiles files_;
  const std::vector<std::string> peers_;
  std::string own_name_;                 // empty: not checked
  std::shared_ptr<ssl_ctx_st> context_;  // of the files as they were at first
  std::unique_ptr<TlsRenewal> renewal_;
};

/// TLS of one connection as a transformer of bytes: cipher text in, plain text out, and back. Its
/// owner moves the bytes. One thread.
class TlsStream {
 public:
  /// The listening side: the peer may be any of the hosts.
  static std::unique_ptr<TlsStream> Accept(const TlsIdentity& identity);
  /// The connecting side: the peer must be `host`.
  static std::unique_ptr<TlsStream> Connect(const TlsIdentity& identity, const std::string& host);
  ~TlsStream();
  TlsStream(const TlsStream&) = delete;
  TlsStream& operator=(const TlsStream&) = delete;

  /// Cipher text that came.
  void Received(std::string_view cipher);
  /// Goes on with the handshake. True once the peer is known to be who it should be; an error says
  /// why it is refused.
  StatusOr<bool> Handshake();
  /// Plain text that came, at most `room` bytes; 0: none now. Once the handshake is over.
  StatusOr<size_t> Read(char* to, size_t room);
  /// Once the handshake is over.
  Status Write(std::string_view plain);
  /// Appends to `out` what must be sent; after every call above, also a failed one.
  void TakeCipher(std::string* out);

 private:
  TlsStream(const TlsIdentity& identity, bool connects, std::string host);
  Status CheckPeer() const;
  Status Failure(std::string_view attempted);

  const TlsIdentity& identity_;
  const std::string host_;  // empty: any
  ssl_st* ssl_;
  bool established_ = false;
};

}  // namespace sixfold
