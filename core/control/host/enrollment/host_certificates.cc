#include "core/control/host/enrollment/host_certificates.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <unistd.h>

#include <filesystem>
#include <functional>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/random.h"

namespace sixfold::control {
namespace {

constexpr int kHostCertificateDays = 825;
constexpr int kHostCaDays = 30 * 365;

using OwnedBio = std::unique_ptr<BIO, decltype(&BIO_free)>;
using OwnedKey = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;
using OwnedCertificate = std::unique_ptr<X509, decltype(&X509_free)>;

/// Keeps OpenSSL from asking for a passphrase on the terminal.
int NoPassphrase(char*, int, int, void*) { return -1; }

OwnedBio OpenPemFile(const std::string& path) {
  return {BIO_new_file(path.c_str(), "r"), BIO_free};
}

/// Returns the first certificate in a file for which `matches` is true, or null.
OwnedCertificate FindCertificate(const std::string& path,
                                 const std::function<bool(X509*)>& matches) {
  const OwnedBio file = OpenPemFile(path);
  OwnedCertificate found(nullptr, X509_free);
  do {
    found.reset(file ? PEM_read_bio_X509(file.get(), nullptr, NoPassphrase, nullptr) : nullptr);
  } while (found != nullptr && !matches(found.get()));
  ERR_clear_error();
  return found;
}

StatusOr<std::string> PemTextOf(const std::function<int(BIO*)>& write) {
  const OwnedBio memory(BIO_new(BIO_s_mem()), BIO_free);
  if (write(memory.get()) != 1) return Internal("cannot encode a key or a certificate");
  char* bytes = nullptr;
  const long size = BIO_get_mem_data(memory.get(), &bytes);
  return std::string(bytes, static_cast<size_t>(size));
}

bool AddExtension(X509* certificate, int id, const std::string& value) {
  X509_EXTENSION* const extension = X509V3_EXT_conf_nid(nullptr, nullptr, id, value.c_str());
  const bool added = extension != nullptr && X509_add_ext(certificate, extension, -1) == 1;
  X509_EXTENSION_free(extension);
  return added;
}

OwnedBio OpenPemText(const std::string& text) {
  return {BIO_new_mem_buf(text.data(), static_cast<int>(text.size())), BIO_free};
}

OwnedKey ReadPrivateKey(const OwnedBio& pem) {
  return {pem ? PEM_read_bio_PrivateKey(pem.get(), nullptr, NoPassphrase, nullptr) : nullptr,
          EVP_PKEY_free};
}

OwnedCertificate ParseCertificate(const std::string& text) {
  OwnedCertificate parsed(
      PEM_read_bio_X509(OpenPemText(text).get(), nullptr, NoPassphrase, nullptr), X509_free);
  ERR_clear_error();
  return parsed;
}

/// Returns a certificate without extensions, an issuer or a signature.
OwnedCertificate NewCertificate(const std::string& name, EVP_PKEY* key, time_t valid_from_s,
                                int days) {
  OwnedCertificate certificate(X509_new(), X509_free);
  X509_set_version(certificate.get(), X509_VERSION_3);
  X509_set_pubkey(certificate.get(), key);
  X509_time_adj_ex(X509_getm_notBefore(certificate.get()), 0, 0, &valid_from_s);
  X509_time_adj_ex(X509_getm_notAfter(certificate.get()), days, 0, &valid_from_s);
  X509_NAME_add_entry_by_txt(X509_get_subject_name(certificate.get()), "CN", MBSTRING_ASC,
                             reinterpret_cast<const unsigned char*>(name.c_str()), -1, -1, 0);
  return certificate;
}

std::string AlternativeNamesOf(const HostConfig& host) {
  if (NetworkRange::Parse(host.address)) return "DNS:" + host.name + ",IP:" + host.address;
  // An address without a dot is left out, because it could be the name of another host.
  return "DNS:" + host.name +
         (host.address.find('.') != std::string::npos ? ",DNS:" + host.address : "");
}

struct HostCa {
  OwnedKey key;
  OwnedCertificate certificate;

  StatusOr<std::string> Sign(X509* subject) const {
    ASN1_INTEGER_set_uint64(X509_get_serialNumber(subject), SystemRandom().Next64());
    const bool is_signed =
        X509_set_issuer_name(subject, X509_get_subject_name(certificate.get())) == 1 &&
        X509_sign(subject, key.get(), EVP_sha256()) > 0;
    ERR_clear_error();
    if (!is_signed) return Internal("cannot sign a certificate");
    return PemTextOf([&](BIO* out) { return PEM_write_bio_X509(out, subject); });
  }
};

StatusOr<HostCa> LoadHostCa(const TlsFiles& files) {
  OwnedKey key = ReadPrivateKey(OpenPemFile(CaKeyFile(files)));
  OwnedCertificate certificate = FindCertificate(files.ca, [&](X509* candidate) {
    return key != nullptr && X509_check_private_key(candidate, key.get()) == 1;
  });
  if (certificate == nullptr)
    return FailedPrecondition("{} is not the unencrypted key of a certificate in {}",
                              CaKeyFile(files), files.ca);
  return HostCa{std::move(key), std::move(certificate)};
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
  const OwnedCertificate own = FindCertificate(files.cert, [](X509*) { return true; });
  const OwnedCertificate ca = FindCertificate(files.ca, [&](X509* candidate) {
    return own != nullptr && X509_verify(own.get(), X509_get0_pubkey(candidate)) == 1;
  });
  if (ca == nullptr)
    return FailedPrecondition("{} is not signed by a certificate in {}", files.cert, files.ca);
  return FingerprintOf(ca.get());
}

StatusOr<HostKeyPair> GenerateHostKey() {
  const OwnedKey key(EVP_EC_gen("P-256"), EVP_PKEY_free);
  if (key == nullptr) return Internal("cannot generate a key");
  HostKeyPair pair;
  ASSIGN_OR_RETURN(pair.private_key, PemTextOf([&](BIO* out) {
                     return PEM_write_bio_PrivateKey(out, key.get(), nullptr, nullptr, 0, nullptr,
                                                     nullptr);
                   }));
  ASSIGN_OR_RETURN(pair.public_key,
                   PemTextOf([&](BIO* out) { return PEM_write_bio_PUBKEY(out, key.get()); }));
  return pair;
}

StatusOr<std::string> IssueHostCertificate(const TlsFiles& files, const HostConfig& host,
                                           const std::string& public_key, int64_t valid_from_s) {
  ASSIGN_OR_RETURN(const HostCa ca, LoadHostCa(files));
  const OwnedKey key(
      PEM_read_bio_PUBKEY(OpenPemText(public_key).get(), nullptr, NoPassphrase, nullptr),
      EVP_PKEY_free);
  const OwnedCertificate certificate =
      NewCertificate(host.name, key.get(), valid_from_s, kHostCertificateDays);
  const bool is_complete =
      key != nullptr &&
      AddExtension(certificate.get(), NID_subject_alt_name, AlternativeNamesOf(host)) &&
      AddExtension(certificate.get(), NID_ext_key_usage, "serverAuth,clientAuth");
  ERR_clear_error();
  if (!is_complete) return InvalidArgument("cannot certify the public key of host {}", host.name);
  return ca.Sign(certificate.get());
}

StatusOr<std::string> CreateHostCa(const std::string& private_key, int64_t valid_from_s) {
  OwnedKey key = ReadPrivateKey(OpenPemText(private_key));
  OwnedCertificate certificate =
      NewCertificate("Sixfold cluster", key.get(), valid_from_s, kHostCaDays);
  CHECK(AddExtension(certificate.get(), NID_basic_constraints, "critical,CA:TRUE"));
  CHECK(AddExtension(certificate.get(), NID_key_usage, "critical,keyCertSign,cRLSign"));
  const HostCa ca{std::move(key), std::move(certificate)};
  return ca.Sign(ca.certificate.get());
}

bool ExpiresBefore(const std::string& certificate, int64_t time_s) {
  const OwnedCertificate parsed = ParseCertificate(certificate);
  return parsed != nullptr && ASN1_TIME_cmp_time_t(X509_get0_notAfter(parsed.get()), time_s) < 0;
}

StatusOr<std::string> ExtendHostCertificate(const TlsFiles& files, const std::string& certificate,
                                            int64_t now_s) {
  ASSIGN_OR_RETURN(const HostCa ca, LoadHostCa(files));
  const OwnedCertificate parsed = ParseCertificate(certificate);
  const bool is_own = parsed != nullptr && X509_verify(parsed.get(), ca.key.get()) == 1;
  ERR_clear_error();
  if (!is_own)
    return FailedPrecondition("the certificate was not signed with {}", CaKeyFile(files));
  time_t now = now_s;
  X509_time_adj_ex(X509_getm_notAfter(parsed.get()), kHostCertificateDays, 0, &now);
  return ca.Sign(parsed.get());
}

std::string HostOfCertificate(const ClusterConfig& cluster) {
  const OwnedCertificate own = FindCertificate(cluster.tls.cert, [](X509*) { return true; });
  std::vector<std::string> names = cluster.HostNames();
  std::erase_if(names, [&](const std::string& name) {
    return own == nullptr || X509_check_host(own.get(), name.data(), name.size(),
                                             X509_CHECK_FLAG_NEVER_CHECK_SUBJECT, nullptr) != 1;
  });
  return names.size() == 1 ? names.front() : "";
}

}  // namespace sixfold::control
