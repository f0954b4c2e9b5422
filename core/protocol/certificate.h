// Provides private keys and X.509 certificates as immutable values, which threads may share. The
// functions access neither files nor the clock. Times are Unix times in seconds.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"

struct evp_pkey_st;
struct x509_st;

namespace sixfold::protocol {

class PrivateKey {
 public:
  /// Generates an RSA key of 2,048 bits, which can take a second.
  static StatusOr<PrivateKey> GenerateRsa();
  /// Generates a key on the curve P-256.
  static StatusOr<PrivateKey> GenerateEc();
  /// Returns the first key in PEM text, or InvalidArgument if it has no unencrypted one.
  static StatusOr<PrivateKey> Parse(std::string_view pem);

  std::string ToPem() const;
  std::string PublicPem() const;
  evp_pkey_st* get() const { return key_.get(); }

 private:
  explicit PrivateKey(evp_pkey_st* owned);

  std::shared_ptr<evp_pkey_st> key_;
};

/// Describes a certificate that is to be issued.
struct CertificateRequest {
  std::string common_name;
  bool is_ca = false;                // If false, the certificate identifies a server.
  std::set<std::string> names = {};  // The DNS names and IP addresses of the server.
  int64_t valid_from_s = 0;
  int64_t expires_s = 0;
  bool is_also_client = false;
  uint64_t serial = 0;  // 0 selects a random serial number.
};

struct Signer;

class Certificate {
 public:
  /// Returns the certificates in PEM text, up to the first malformed one.
  static std::vector<Certificate> ParseAll(std::string_view pem);
  /// Returns a certificate for `key`. It is self-signed if `signer` is null.
  static StatusOr<Certificate> Issue(const CertificateRequest& request, const PrivateKey& key,
                                     const Signer* signer = nullptr);
  /// Does the same for a public key in PEM text. Returns InvalidArgument if that is malformed.
  static StatusOr<Certificate> IssueForPublicKey(const CertificateRequest& request,
                                                 std::string_view pem, const Signer& signer);
  /// Returns a certificate that differs only in its expiry.
  StatusOr<Certificate> Extend(int64_t expires_s, const Signer& signer) const;

  std::string ToPem() const;
  /// These two functions return the common names of the subject and of the issuer.
  std::string subject() const;
  std::string issuer() const;
  int64_t valid_from_s() const;
  int64_t expires_s() const;

  /// Returns true if it is valid for exactly these DNS names and IP addresses, in this order.
  bool HasNames(const std::set<std::string>& names) const;
  /// Returns true if a client that connects to this DNS name or IP address would accept its names.
  bool IsValidFor(const std::string& address) const;
  bool HasKey(const PrivateKey& key) const;
  bool IsSignedBy(const Certificate& ca) const;
  x509_st* get() const { return x509_.get(); }

 private:
  explicit Certificate(x509_st* owned);
  static StatusOr<Certificate> Certify(const CertificateRequest& request, evp_pkey_st* key,
                                       const Signer* signer);

  std::shared_ptr<x509_st> x509_;
};

/// Holds a certificate authority (CA) with its key.
struct Signer {
  Certificate certificate;
  PrivateKey key;
};

/// Returns a certificate revocation list in PEM text, which names no issuer and has no expiry.
std::string RevocationList(const std::set<uint64_t>& serials, const PrivateKey& signer);

}  // namespace sixfold::protocol
