#include "core/control/host/enrollment/host_certificates.h"

#include <openssl/x509v3.h>
#include <unistd.h>

#include <filesystem>

#include "core/base/bytes.h"
#include "core/base/disk/text_file.h"
#include "core/protocol/certificate.h"

namespace sixfold::control {
namespace {

constexpr int64_t kHostCertificateValidityS = 825 * 86'400;
constexpr int64_t kHostCaValidityS = 30 * 365 * 86'400;

std::vector<protocol::Certificate> HostCertificatesIn(const std::string& path) {
  return protocol::Certificate::ParseAll(ReadTextFile(path).value_or(""));
}

StatusOr<protocol::Signer> LoadHostCa(const TlsFiles& files) {
  const auto key = protocol::PrivateKey::Parse(ReadTextFile(CaKeyFile(files)).value_or(""));
  for (const protocol::Certificate& ca : HostCertificatesIn(files.ca))
    if (key.ok() && ca.HasKey(*key)) return protocol::Signer{ca, *key};
  return FailedPrecondition("{} is not the unencrypted key of a certificate in {}",
                            CaKeyFile(files), files.ca);
}

}  // namespace

std::string CaKeyFile(const TlsFiles& files) {
  return std::filesystem::path(files.ca).replace_filename("ca.key");
}

bool HasCaKey(const TlsFiles& files) { return ::access(CaKeyFile(files).c_str(), R_OK) == 0; }

std::string FingerprintOf(const X509* certificate) {
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  X509_digest(certificate, EVP_sha256(), digest, &size);
  return ToHex({reinterpret_cast<const char*>(digest), size});
}

StatusOr<std::string> CaFingerprint(const TlsFiles& files) {
  const auto own = HostCertificatesIn(files.cert);
  for (const protocol::Certificate& ca : HostCertificatesIn(files.ca))
    if (!own.empty() && own.front().IsSignedBy(ca)) return FingerprintOf(ca.get());
  return FailedPrecondition("{} is not signed by a certificate in {}", files.cert, files.ca);
}

StatusOr<HostKeyPair> GenerateHostKey() {
  ASSIGN_OR_RETURN(const auto key, protocol::PrivateKey::GenerateEc());
  return HostKeyPair{key.ToPem(), key.PublicPem()};
}

StatusOr<std::string> IssueHostCertificate(const TlsFiles& files, const HostConfig& host,
                                           const std::string& public_key, int64_t valid_from_s,
                                           uint64_t serial) {
  protocol::CertificateRequest request{.common_name = host.name,
                                       .names = {host.name},
                                       .valid_from_s = valid_from_s,
                                       .expires_s = valid_from_s + kHostCertificateValidityS,
                                       .is_also_client = true,
                                       .serial = serial};
  // An unqualified DNS name is left out, because it could be the name of another host.
  if (host.address.find_first_of(".:") != std::string::npos) request.names.insert(host.address);
  ASSIGN_OR_RETURN(const protocol::Signer ca, LoadHostCa(files));
  ASSIGN_OR_RETURN(const auto issued,
                   protocol::Certificate::IssueForPublicKey(request, public_key, ca));
  return issued.ToPem();
}

StatusOr<std::string> CreateHostCa(const std::string& private_key, int64_t valid_from_s) {
  const protocol::CertificateRequest request{.common_name = "Sixfold cluster",
                                             .is_ca = true,
                                             .valid_from_s = valid_from_s,
                                             .expires_s = valid_from_s + kHostCaValidityS};
  ASSIGN_OR_RETURN(const auto key, protocol::PrivateKey::Parse(private_key));
  ASSIGN_OR_RETURN(const auto ca, protocol::Certificate::Issue(request, key));
  return ca.ToPem();
}

bool ExpiresBefore(const std::string& certificate, int64_t time_s) {
  const auto chain = protocol::Certificate::ParseAll(certificate);
  return !chain.empty() && chain.front().expires_s() < time_s;
}

StatusOr<std::string> ExtendHostCertificate(const TlsFiles& files, const std::string& certificate,
                                            int64_t now_s) {
  ASSIGN_OR_RETURN(const protocol::Signer ca, LoadHostCa(files));
  const auto chain = protocol::Certificate::ParseAll(certificate);
  if (chain.empty() || !chain.front().IsSignedBy(ca.certificate))
    return FailedPrecondition("the certificate was not signed with {}", CaKeyFile(files));
  ASSIGN_OR_RETURN(const auto extended,
                   chain.front().Extend(now_s + kHostCertificateValidityS, ca));
  return extended.ToPem();
}

std::string HostOfCertificate(const ClusterConfig& cluster) {
  const auto own = HostCertificatesIn(cluster.tls.cert);
  std::vector<std::string> names = cluster.HostNames();
  std::erase_if(names, [&](const std::string& name) {
    return own.empty() || X509_check_host(own.front().get(), name.data(), name.size(),
                                          X509_CHECK_FLAG_NEVER_CHECK_SUBJECT, nullptr) != 1;
  });
  return names.size() == 1 ? names.front() : "";
}

}  // namespace sixfold::control
