#include "core/control/host/enrollment/host_certificates.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <unistd.h>

#include <filesystem>
#include <functional>

#include "core/base/bytes.h"
#include "core/base/random.h"

namespace sixfold::control {
namespace {

constexpr int kHostCertificateDays = 825;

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

/// Fills in everything but the key, the issuer and the signature.
bool DescribeHostIn(X509* certificate, const HostConfig& host, time_t valid_from_s) {
  X509_set_version(certificate, X509_VERSION_3);
  ASN1_INTEGER_set_uint64(X509_get_serialNumber(certificate), SystemRandom().Next64());
  X509_time_adj_ex(X509_getm_notBefore(certificate), 0, 0, &valid_from_s);
  X509_time_adj_ex(X509_getm_notAfter(certificate), kHostCertificateDays, 0, &valid_from_s);
  X509_NAME_add_entry_by_txt(X509_get_subject_name(certificate), "CN", MBSTRING_ASC,
                             reinterpret_cast<const unsigned char*>(host.name.c_str()), -1, -1, 0);
  // A DNS address is left out, because it could be the name of another host.
  const std::string address = NetworkRange::Parse(host.address) ? ",IP:" + host.address : "";
  return AddExtension(certificate, NID_subject_alt_name, "DNS:" + host.name + address) &&
         AddExtension(certificate, NID_ext_key_usage, "serverAuth,clientAuth");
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
  const OwnedBio key_file = OpenPemFile(CaKeyFile(files));
  const OwnedKey ca_key(
      key_file ? PEM_read_bio_PrivateKey(key_file.get(), nullptr, NoPassphrase, nullptr) : nullptr,
      EVP_PKEY_free);
  const OwnedCertificate ca = FindCertificate(files.ca, [&](X509* candidate) {
    return ca_key != nullptr && X509_check_private_key(candidate, ca_key.get()) == 1;
  });
  if (ca == nullptr)
    return FailedPrecondition("{} is not the unencrypted key of a certificate in {}",
                              CaKeyFile(files), files.ca);
  const OwnedBio text(BIO_new_mem_buf(public_key.data(), static_cast<int>(public_key.size())),
                      BIO_free);
  const OwnedKey key(PEM_read_bio_PUBKEY(text.get(), nullptr, NoPassphrase, nullptr),
                     EVP_PKEY_free);
  const OwnedCertificate certificate(X509_new(), X509_free);
  const bool is_signed =
      key != nullptr && DescribeHostIn(certificate.get(), host, valid_from_s) &&
      X509_set_pubkey(certificate.get(), key.get()) == 1 &&
      X509_set_issuer_name(certificate.get(), X509_get_subject_name(ca.get())) == 1 &&
      X509_sign(certificate.get(), ca_key.get(), EVP_sha256()) > 0;
  ERR_clear_error();
  if (!is_signed) return InvalidArgument("cannot certify the public key of host {}", host.name);
  return PemTextOf([&](BIO* out) { return PEM_write_bio_X509(out, certificate.get()); });
}

}  // namespace sixfold::control
