// Creates the key and the certificate of a host that joins. They are equivalent to those of
// packaging/make_certificates.sh. All keys and certificates are passed as PEM text.
#pragma once

#include <cstdint>
#include <string>

#include "core/cluster/config/cluster_config.h"

struct x509_st;

namespace sixfold::control {

/// Returns the path of the CA's private key: the file `ca.key` next to `tls.ca`.
std::string CaKeyFile(const TlsFiles& files);

/// Returns true if this host can read the CA's private key.
bool HasCaKey(const TlsFiles& files);

/// Returns the SHA-256 digest of a certificate in hexadecimal digits.
std::string FingerprintOf(const x509_st* certificate);

/// Returns the fingerprint of the CA certificate that signed this host's certificate.
StatusOr<std::string> CaFingerprint(const TlsFiles& files);

struct HostKeyPair {
  std::string private_key;
  std::string public_key;
};

StatusOr<HostKeyPair> GenerateHostKey();

/// Returns a certificate for the name and the address of `host`, which is valid for 825 days from
/// the Unix time `valid_from_s`. Returns FailedPrecondition if the CA's key is missing or wrong.
StatusOr<std::string> IssueHostCertificate(const TlsFiles& files, const HostConfig& host,
                                           const std::string& public_key, int64_t valid_from_s);

}  // namespace sixfold::control
