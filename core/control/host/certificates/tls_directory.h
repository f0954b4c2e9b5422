// TlsDirectory maintains the files with which a cluster's instances on this host serve TLS.
//
//   server-key.pem, server-cert.pem   the server's key, which never leaves the host, and
//   certificate ca.pem                            the CA against which the certificates of clients
//   are verified ca-key.pem                        the key of the generated CA; only in the
//   deployment's directory
//
// Invariants
// 1. Only generated files are replaced. Their common names tell them from the administrator's.
// 2. A renewal keeps the key, so it replaces one file, and no crash leaves a mismatched pair.
//
// All methods block on the disk.
#pragma once

#include "core/cluster/config/cluster_config.h"
#include "core/protocol/certificate.h"

namespace sixfold::control {

inline constexpr int64_t kCertificateDayS = 86'400;

/// Returns a CA with this key that is valid for ten years. All CAs with one key are
/// interchangeable.
StatusOr<protocol::Signer> MakeClientCa(const protocol::PrivateKey& key, int64_t now_s);

/// Returns the certificates in a PEM file, or none if it is unreadable.
std::vector<protocol::Certificate> ReadCertificates(const std::string& file);

class TlsDirectory {
 public:
  explicit TlsDirectory(const ClusterConfig& cluster) : path_(cluster.ControlDir() + "-tls") {}

  std::string certificate_file() const;
  std::string ca_file() const;

  /// Returns the generated CA whose key is in this directory, or NotFound.
  StatusOr<protocol::Signer> ReadCa(int64_t now_s) const;
  /// Stores the CA's certificate, and its key if `with_key` is true (invariant 1).
  Status WriteCa(const protocol::Signer& ca, bool with_key) const;
  /// Issues the server's certificate for a year, unless `ca` has issued one for `names` that has
  /// half of that time left (invariant 1). Returns an error if the instances cannot use the files.
  Status Renew(const protocol::Signer& ca, const std::set<std::string>& names, int64_t now_s) const;

 private:
  std::string ca_key_file() const { return path_ + "/ca-key.pem"; }

  std::string path_;
};

}  // namespace sixfold::control
