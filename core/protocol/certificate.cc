#include "core/protocol/certificate.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <ctime>
#include <functional>

#include "core/base/check.h"
#include "core/base/random.h"

namespace sixfold::protocol {
namespace {

using UniqueBio = std::unique_ptr<BIO, decltype(&BIO_free)>;
using UniqueExtension = std::unique_ptr<X509_EXTENSION, decltype(&X509_EXTENSION_free)>;

/// Keeps OpenSSL from asking for a passphrase on the terminal.
int RefusePassphrase(char*, int, int, void*) { return -1; }

/// Returns `result`. An error that stayed in the thread's queue would fail its next TLS call.
template <typename T>
T ClearingErrors(T result) {
  ERR_clear_error();
  return result;
}

UniqueBio ReaderOf(std::string_view text) {
  return {BIO_new_mem_buf(text.empty() ? "" : text.data(), static_cast<int>(text.size())),
          BIO_free};
}

std::string WrittenText(const std::function<int(BIO*)>& write) {
  const UniqueBio memory(BIO_new(BIO_s_mem()), BIO_free);
  CHECK_EQ(write(memory.get()), 1);
  char* bytes = nullptr;
  const long size = BIO_get_mem_data(memory.get(), &bytes);
  return std::string(bytes, static_cast<size_t>(size));
}

std::string CommonName(X509_NAME* name) {
  char text[256] = "";
  X509_NAME_get_text_by_NID(name, NID_commonName, text, sizeof(text));
  return text;
}

int64_t UnixSeconds(const ASN1_TIME* time) {
  std::tm parts{};
  return ASN1_TIME_to_tm(time, &parts) == 1 ? ::timegm(&parts) : 0;
}

/// Returns null if `value`, in the syntax of x509v3_config(5), is invalid.
UniqueExtension MakeExtension(X509V3_CTX* context, int id, const std::string& value) {
  return {ClearingErrors(X509V3_EXT_conf_nid(nullptr, context, id, value.c_str())),
          X509_EXTENSION_free};
}

std::string AlternativeNames(const std::set<std::string>& names) {
  std::string list;
  for (const std::string& name : names) {
    ASN1_OCTET_STRING* const address = a2i_IPADDRESS(name.c_str());
    list += fmt::format("{}{}:{}", list.empty() ? "" : ",", address ? "IP" : "DNS", name);
    ASN1_OCTET_STRING_free(address);
  }
  return list;
}

bool AddExtensions(const CertificateRequest& request, X509* issuer, X509* certificate) {
  X509V3_CTX context;
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  X509V3_set_ctx_nodb(&context);
  const auto add = [&](int id, const std::string& value) {
    const UniqueExtension extension = MakeExtension(&context, id, value);
    return extension != nullptr && X509_add_ext(certificate, extension.get(), -1) == 1;
  };
  if (!add(NID_subject_key_identifier, "hash")) return false;
  if (issuer != certificate && !add(NID_authority_key_identifier, "keyid,issuer")) return false;
  if (request.is_ca)
    return add(NID_basic_constraints, "critical,CA:TRUE") &&
           add(NID_key_usage, "critical,keyCertSign,cRLSign");
  return add(NID_ext_key_usage, request.is_also_client ? "serverAuth,clientAuth" : "serverAuth") &&
         add(NID_subject_alt_name, AlternativeNames(request.names));
}

}  // namespace

PrivateKey::PrivateKey(EVP_PKEY* owned) : key_(owned, EVP_PKEY_free) {}

StatusOr<PrivateKey> PrivateKey::GenerateRsa() {
  if (EVP_PKEY* const key = ClearingErrors(EVP_RSA_gen(2048))) return PrivateKey(key);
  return Internal("cannot generate an RSA key");
}

StatusOr<PrivateKey> PrivateKey::GenerateEc() {
  if (EVP_PKEY* const key = ClearingErrors(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256")))
    return PrivateKey(key);
  return Internal("cannot generate an EC key");
}

StatusOr<PrivateKey> PrivateKey::Parse(std::string_view pem) {
  EVP_PKEY* const key = ClearingErrors(
      PEM_read_bio_PrivateKey(ReaderOf(pem).get(), nullptr, RefusePassphrase, nullptr));
  if (key == nullptr) return InvalidArgument("expected an unencrypted private key in PEM format");
  return PrivateKey(key);
}

std::string PrivateKey::ToPem() const {
  return WrittenText([this](BIO* out) {
    return PEM_write_bio_PrivateKey(out, get(), nullptr, nullptr, 0, nullptr, nullptr);
  });
}

std::string PrivateKey::PublicPem() const {
  return WrittenText([this](BIO* out) { return PEM_write_bio_PUBKEY(out, get()); });
}

Certificate::Certificate(X509* owned) : x509_(owned, X509_free) {}

std::vector<Certificate> Certificate::ParseAll(std::string_view pem) {
  std::vector<Certificate> all;
  const UniqueBio reader = ReaderOf(pem);
  while (X509* const next =
             ClearingErrors(PEM_read_bio_X509(reader.get(), nullptr, RefusePassphrase, nullptr)))
    all.push_back(Certificate(next));
  return all;
}

StatusOr<Certificate> Certificate::Issue(const CertificateRequest& request, const PrivateKey& key,
                                         const Signer* signer) {
  return Certify(request, key.get(), signer);
}

StatusOr<Certificate> Certificate::IssueForPublicKey(const CertificateRequest& request,
                                                     std::string_view pem, const Signer& signer) {
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
      ClearingErrors(PEM_read_bio_PUBKEY(ReaderOf(pem).get(), nullptr, RefusePassphrase, nullptr)),
      EVP_PKEY_free);
  if (key == nullptr) return InvalidArgument("expected a public key in PEM format");
  return Certify(request, key.get(), &signer);
}

StatusOr<Certificate> Certificate::Extend(int64_t expires_s, const Signer& signer) const {
  Certificate extended(X509_dup(get()));
  ASN1_TIME_set(X509_getm_notAfter(extended.get()), expires_s);
  if (ClearingErrors(X509_sign(extended.get(), signer.key.get(), EVP_sha256())) == 0)
    return Internal("cannot extend the certificate {}", subject());
  return extended;
}

StatusOr<Certificate> Certificate::Certify(const CertificateRequest& request, EVP_PKEY* key,
                                           const Signer* signer) {
  Certificate issued(X509_new());
  X509* const x509 = issued.x509_.get();
  X509* const issuer = signer != nullptr ? signer->certificate.x509_.get() : x509;
  X509_set_version(x509, X509_VERSION_3);
  // Browsers reject two certificates with the same issuer name and serial number.
  ASN1_INTEGER_set_uint64(X509_get_serialNumber(x509),
                          request.serial != 0 ? request.serial : SystemRandom().Next64());
  ASN1_TIME_set(X509_getm_notBefore(x509), request.valid_from_s);
  ASN1_TIME_set(X509_getm_notAfter(x509), request.expires_s);
  X509_set_pubkey(x509, key);
  X509_NAME_add_entry_by_txt(X509_get_subject_name(x509), "CN", MBSTRING_ASC,
                             reinterpret_cast<const unsigned char*>(request.common_name.c_str()),
                             -1, -1, 0);
  X509_set_issuer_name(x509, X509_get_subject_name(issuer));
  if (!AddExtensions(request, issuer, x509) ||
      ClearingErrors(X509_sign(x509, signer != nullptr ? signer->key.get() : key, EVP_sha256())) ==
          0)
    return Internal("cannot create the certificate {}", request.common_name);
  return issued;
}

std::string Certificate::ToPem() const {
  return WrittenText([this](BIO* out) { return PEM_write_bio_X509(out, x509_.get()); });
}

std::string Certificate::subject() const { return CommonName(X509_get_subject_name(x509_.get())); }
std::string Certificate::issuer() const { return CommonName(X509_get_issuer_name(x509_.get())); }
int64_t Certificate::valid_from_s() const { return UnixSeconds(X509_get0_notBefore(x509_.get())); }
int64_t Certificate::expires_s() const { return UnixSeconds(X509_get0_notAfter(x509_.get())); }

bool Certificate::HasNames(const std::set<std::string>& names) const {
  const UniqueExtension wanted =
      MakeExtension(nullptr, NID_subject_alt_name, AlternativeNames(names));
  X509_EXTENSION* const own =
      X509_get_ext(x509_.get(), X509_get_ext_by_NID(x509_.get(), NID_subject_alt_name, -1));
  return wanted != nullptr && own != nullptr &&
         ASN1_OCTET_STRING_cmp(X509_EXTENSION_get_data(wanted.get()),
                               X509_EXTENSION_get_data(own)) == 0;
}

bool Certificate::IsValidFor(const std::string& address) const {
  return X509_check_ip_asc(get(), address.c_str(), 0) == 1 ||
         X509_check_host(get(), address.data(), address.size(), 0, nullptr) == 1;
}

bool Certificate::HasKey(const PrivateKey& key) const {
  return ClearingErrors(X509_check_private_key(x509_.get(), key.get())) == 1;
}

bool Certificate::IsSignedBy(const Certificate& ca) const {
  return ClearingErrors(X509_verify(x509_.get(), X509_get0_pubkey(ca.x509_.get()))) == 1;
}

std::string RevocationList(const std::set<uint64_t>& serials, const PrivateKey& signer) {
  const std::unique_ptr<X509_CRL, decltype(&X509_CRL_free)> list(X509_CRL_new(), X509_CRL_free);
  const std::unique_ptr<ASN1_TIME, decltype(&ASN1_TIME_free)> since(ASN1_TIME_set(nullptr, 0),
                                                                    ASN1_TIME_free);
  const std::unique_ptr<ASN1_INTEGER, decltype(&ASN1_INTEGER_free)> number(ASN1_INTEGER_new(),
                                                                           ASN1_INTEGER_free);
  X509_CRL_set1_lastUpdate(list.get(), since.get());
  for (const uint64_t serial : serials) {
    X509_REVOKED* const entry = X509_REVOKED_new();
    ASN1_INTEGER_set_uint64(number.get(), serial);
    X509_REVOKED_set_serialNumber(entry, number.get());
    X509_REVOKED_set_revocationDate(entry, since.get());
    X509_CRL_add0_revoked(list.get(), entry);
  }
  CHECK_GT(X509_CRL_sign(list.get(), signer.get(), EVP_sha256()), 0);
  return WrittenText([&](BIO* out) { return PEM_write_bio_X509_CRL(out, list.get()); });
}

}  // namespace sixfold::protocol
