// Creates the CA of the hosts, and their keys and certificates. They are equivalent to those of
// packaging/make_certificates.sh. All keys and certificates are passed as PEM text.
#pragma once

#include <cstdint>
#include <string>

#include "core/cluster/config/cluster_config.h"

struct x509_st;

namespace sixfold::control {

/// A certificate is backdated by this much, for hosts whose clocks are behind. That covers a
/// hardware clock in any local time zone.
inline constexpr int64_t kCertificateBackdatingS = 86'400;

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
                                           const std::string& public_key, int64_t valid_from_s,
                                           uint64_t serial);

/// Returns the certificate of a new CA with this private key. It is valid for 30 years.
StatusOr<std::string> CreateHostCa(const std::string& private_key, int64_t valid_from_s);

/// Returns true if a certificate expires before the Unix time `time_s`.
bool ExpiresBefore(const std::string& certificate, int64_t time_s);

/// Returns a certificate of this CA with a new expiry, 825 days after `now_s`. Its key, its names,
/// its serial number and the start of its validity stay the same. It is therefore of no use to
/// another host or to one that was removed, and a clock that is ahead cannot make it invalid.
StatusOr<std::string> ExtendHostCertificate(const TlsFiles& files, const std::string& certificate,
                                            int64_t now_s);

/// Returns the host that `tls.cert` names, or an empty string unless there is exactly one.
std::string HostOfCertificate(const ClusterConfig& cluster);

}  // namespace sixfold::control
