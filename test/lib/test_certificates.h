// Generates a CA and host certificates as PEM files, for tests.
#pragma once

#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <cstdio>
#include <memory>
#include <string>

#include "core/base/check.h"
#include "core/base/net/tls_identity.h"

namespace sixfold {

/// Acts as a CA that issues certificates into one directory.
class TestCa {
 public:
  /// Creates the CA and writes its certificate to <directory>/<name>.pem.
  TestCa(std::string directory, const std::string& name)
      : directory_(std::move(directory)),
        name_(name),
        key_(NewKey()),
        certificate_(NewCertificate(name, 3600)) {
    AddExtension(NID_basic_constraints, "critical,CA:TRUE");
    X509_set_issuer_name(certificate_.get(), X509_get_subject_name(certificate_.get()));
    Sign(certificate_.get(), key_.get(), key_.get());
    ca_ = WriteCertificate(name, certificate_.get());
  }

  /// Writes a key and a certificate for `host` and returns their paths. The certificate expires in
  /// `valid_s` seconds; a negative value yields one that has already expired.
  TlsFiles Issue(const std::string& host, long valid_s = 3600) {
    const Key key(NewKey());
    const Certificate certificate(NewCertificate(host, valid_s));
    X509_set_issuer_name(certificate.get(), X509_get_subject_name(certificate_.get()));
    AddTo(certificate.get(), NID_subject_alt_name, "DNS:" + host);
    Sign(certificate.get(), key.get(), key_.get());
    const std::string name = name_ + "-" + host + "-" + std::to_string(++issued_);
    return {ca_, WriteCertificate(name, certificate.get()), WriteKey(name, key.get())};
  }

 private:
  struct Free {
    void operator()(EVP_PKEY* key) const { EVP_PKEY_free(key); }
    void operator()(X509* certificate) const { X509_free(certificate); }
  };
  using Key = std::unique_ptr<EVP_PKEY, Free>;
  using Certificate = std::unique_ptr<X509, Free>;

  static Key NewKey() { return Key(EVP_EC_gen("P-256")); }

  static Certificate NewCertificate(const std::string& name, long valid_s) {
    Certificate certificate(X509_new());
    static long serial = 0;
    X509_set_version(certificate.get(), X509_VERSION_3);
    ASN1_INTEGER_set(X509_get_serialNumber(certificate.get()), ++serial);
    X509_gmtime_adj(X509_getm_notBefore(certificate.get()), -7200);
    X509_gmtime_adj(X509_getm_notAfter(certificate.get()), valid_s);
    X509_NAME_add_entry_by_txt(X509_get_subject_name(certificate.get()), "CN", MBSTRING_UTF8,
                               reinterpret_cast<const unsigned char*>(name.c_str()), -1, -1, 0);
    return certificate;
  }
  static void AddTo(X509* certificate, int what, const std::string& value) {
    X509_EXTENSION* const extension = X509V3_EXT_conf_nid(nullptr, nullptr, what, value.c_str());
    CHECK(extension != nullptr);
    X509_add_ext(certificate, extension, -1);
    X509_EXTENSION_free(extension);
  }
  void AddExtension(int what, const std::string& value) { AddTo(certificate_.get(), what, value); }
  static void Sign(X509* certificate, EVP_PKEY* of, EVP_PKEY* by) {
    X509_set_pubkey(certificate, of);
    CHECK_GT(X509_sign(certificate, by, EVP_sha256()), 0);
  }
  std::string WriteCertificate(const std::string& name, X509* certificate) {
    const std::string path = directory_ + "/" + name + ".pem";
    std::FILE* const file = std::fopen(path.c_str(), "w");
    CHECK(file != nullptr);
    CHECK_EQ(PEM_write_X509(file, certificate), 1);
    std::fclose(file);
    return path;
  }
  std::string WriteKey(const std::string& name, EVP_PKEY* key) {
    const std::string path = directory_ + "/" + name + ".key";
    std::FILE* const file = std::fopen(path.c_str(), "w");
    CHECK(file != nullptr);
    CHECK_EQ(PEM_write_PrivateKey(file, key, nullptr, nullptr, 0, nullptr, nullptr), 1);
    std::fclose(file);
    return path;
  }

  const std::string directory_;
  const std::string name_;
  Key key_;
  Certificate certificate_;
  std::string ca_;
  int issued_ = 0;
};

}  // namespace sixfold
