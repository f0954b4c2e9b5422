#include "core/protocol/key_pair.h"

#include <fcntl.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/rsa.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <cstdio>

#include "core/base/disk/replace_file.h"
#include "core/base/unique_fd.h"
#include "core/protocol/server_tls_context.h"

namespace sixfold::protocol {
namespace {

constexpr int kKeyBits = 2048;
constexpr long kCertificateSeconds = 10L * 365 * 24 * 3600;
constexpr char kKeyFile[] = "/server-key.pem";
constexpr char kCertificateFile[] = "/server-cert.pem";
constexpr char kCaFile[] = "/ca.pem";
constexpr char kCaKeyFile[] = "/ca-key.pem";

struct BioDeleter {
  void operator()(BIO* bio) const { BIO_free(bio); }
};
struct CertificateDeleter {
  void operator()(X509* certificate) const { X509_free(certificate); }
};
struct KeyContextDeleter {
  void operator()(EVP_PKEY_CTX* context) const { EVP_PKEY_CTX_free(context); }
};
struct KeyDeleter {
  void operator()(EVP_PKEY* key) const { EVP_PKEY_free(key); }
};
using UniqueBio = std::unique_ptr<BIO, BioDeleter>;
using UniqueCertificate = std::unique_ptr<X509, CertificateDeleter>;
using UniqueKey = std::unique_ptr<EVP_PKEY, KeyDeleter>;

Status OpenSslError(std::string_view attempted) {
  char text[256] = "unknown error";
  if (const unsigned long code = ERR_get_error(); code != 0) {
    ERR_error_string_n(code, text, sizeof(text));
  }
  ERR_clear_error();
  return Internal("{}: {}", attempted, text);
}

struct Extension {
  int id;
  std::string value;  // In the syntax of x509v3_config(5).
};

/// Creates a certificate for `key`, signed by `issuer`, or self-signed if there is no issuer.
StatusOr<UniqueCertificate> Certify(const char* name, EVP_PKEY* key,
                                    const std::vector<Extension>& extensions,
                                    X509* issuer = nullptr, EVP_PKEY* issuer_key = nullptr) {
  // Browsers reject two certificates with the same issuer name and serial number.
  uint64_t serial = 0;
  if (RAND_bytes(reinterpret_cast<unsigned char*>(&serial), sizeof(serial)) != 1)
    return OpenSslError("generate a serial number");
  UniqueCertificate certificate(X509_new());
  if (issuer == nullptr) issuer = certificate.get();
  X509_set_version(certificate.get(), 2);
  ASN1_INTEGER_set_uint64(X509_get_serialNumber(certificate.get()), serial);
  X509_gmtime_adj(X509_getm_notBefore(certificate.get()), -3600);
  X509_gmtime_adj(X509_getm_notAfter(certificate.get()), kCertificateSeconds);
  X509_set_pubkey(certificate.get(), key);
  X509_NAME_add_entry_by_txt(X509_get_subject_name(certificate.get()), "CN", MBSTRING_ASC,
                             reinterpret_cast<const unsigned char*>(name), -1, -1, 0);
  X509_set_issuer_name(certificate.get(), X509_get_subject_name(issuer));
  X509V3_CTX context;
  X509V3_set_ctx(&context, issuer, certificate.get(), nullptr, nullptr, 0);
  X509V3_set_ctx_nodb(&context);
  for (const Extension& wanted : extensions) {
    X509_EXTENSION* extension =
        X509V3_EXT_conf_nid(nullptr, &context, wanted.id, wanted.value.c_str());
    const bool added = extension != nullptr && X509_add_ext(certificate.get(), extension, -1) == 1;
    X509_EXTENSION_free(extension);
    if (!added) return OpenSslError("add to a certificate: " + wanted.value);
  }
  if (X509_sign(certificate.get(), issuer_key == nullptr ? key : issuer_key, EVP_sha256()) == 0)
    return OpenSslError("sign a certificate");
  return certificate;
}

/// Returns the subject alternative names under which clients may reach this machine.
std::string SubjectAltNames() {
  char host[256] = "";
  ::gethostname(host, sizeof(host) - 1);
  const std::string names = "DNS:localhost,IP:127.0.0.1,IP:::1";
  return host[0] == '\0' ? names : fmt::format("{},DNS:{}", names, host);
}

Status WritePem(const std::string& path, const std::function<int(BIO*)>& write) {
  UniqueBio memory(BIO_new(BIO_s_mem()));
  if (write(memory.get()) != 1) return OpenSslError("encode " + path);
  char* bytes = nullptr;
  const long size = BIO_get_mem_data(memory.get(), &bytes);
  return ReplaceFile(path, {bytes, static_cast<size_t>(size)});
}

Status WriteCertificate(const std::string& path, X509* certificate) {
  return WritePem(path, [&](BIO* bio) { return PEM_write_bio_X509(bio, certificate); });
}

Status WriteKey(const std::string& path, EVP_PKEY* key) {
  return WritePem(path, [&](BIO* bio) {
    return PEM_write_bio_PrivateKey(bio, key, nullptr, nullptr, 0, nullptr, nullptr);
  });
}

/// Generates the server's key and certificate, and a CA to sign it. A ca.pem without its key was
/// supplied by the administrator to verify client certificates. It is left alone, and the server's
/// certificate is then self-signed.
Status CreateFiles(const std::string& directory) {
  const UniqueKey key(EVP_RSA_gen(kKeyBits));
  if (key == nullptr) return OpenSslError("generate an RSA key");
  const std::vector<Extension> server_extensions = {{NID_subject_key_identifier, "hash"},
                                                    {NID_subject_alt_name, SubjectAltNames()}};
  UniqueCertificate certificate;
  if (access((directory + kCaFile).c_str(), F_OK) == 0 &&
      access((directory + kCaKeyFile).c_str(), F_OK) != 0) {
    ASSIGN_OR_RETURN(certificate, Certify("sixfold-auto-generated", key.get(), server_extensions));
  } else {
    const UniqueKey ca_key(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"));
    if (ca_key == nullptr) return OpenSslError("generate an EC key");
    ASSIGN_OR_RETURN(const UniqueCertificate ca,
                     Certify("sixfold-auto-generated-ca", ca_key.get(),
                             {{NID_basic_constraints, "critical,CA:TRUE"},
                              {NID_key_usage, "critical,keyCertSign,cRLSign"},
                              {NID_subject_key_identifier, "hash"}}));
    std::vector<Extension> signed_extensions = server_extensions;
    signed_extensions.push_back({NID_authority_key_identifier, "keyid:always"});
    ASSIGN_OR_RETURN(certificate, Certify("sixfold-auto-generated", key.get(), signed_extensions,
                                          ca.get(), ca_key.get()));
    RETURN_IF_ERROR(WriteKey(directory + kCaKeyFile, ca_key.get()));
    RETURN_IF_ERROR(WriteCertificate(directory + kCaFile, ca.get()));
  }
  // The key is written last, so its presence shows that all the files exist.
  RETURN_IF_ERROR(WriteCertificate(directory + kCertificateFile, certificate.get()));
  return WriteKey(directory + kKeyFile, key.get());
}

StatusOr<std::string> PublicPem(EVP_PKEY* key) {
  UniqueBio memory(BIO_new(BIO_s_mem()));
  if (PEM_write_bio_PUBKEY(memory.get(), key) != 1) return OpenSslError("encode the public key");
  char* bytes = nullptr;
  const long size = BIO_get_mem_data(memory.get(), &bytes);
  return std::string(bytes, static_cast<size_t>(size));
}

/// Requests a certificate from clients if the CA file is readable. An invalid certificate does not
/// abort the handshake, because the account's REQUIRE clause decides whether one is needed.
Status RequestClientCertificates(SSL_CTX* context, const std::string& ca_path) {
  if (access(ca_path.c_str(), R_OK) != 0) return OkStatus();
  if (SSL_CTX_load_verify_locations(context, ca_path.c_str(), nullptr) != 1)
    return OpenSslError("load " + ca_path);
  SSL_CTX_set_client_CA_list(context, SSL_load_client_CA_file(ca_path.c_str()));
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER, [](int, X509_STORE_CTX*) { return 1; });
  constexpr unsigned char kSessions[] = "sixfold";  // Resumed sessions keep their certificate.
  SSL_CTX_set_session_id_context(context, kSessions, sizeof(kSessions) - 1);
  return OkStatus();
}

}  // namespace

StatusOr<std::unique_ptr<KeyPair>> KeyPair::LoadOrCreate(const std::string& directory) {
  const std::string key_path = directory + kKeyFile;
  const std::string certificate_path = directory + kCertificateFile;
  mkdir(directory.c_str(), 0700);
  {
    UniqueFd lock(open((directory + "/tls.lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
    if (!lock.valid()) return ErrnoStatus(errno, "create " + directory + "/tls.lock");
    if (flock(lock.get(), LOCK_EX) != 0) return ErrnoStatus(errno, "lock " + directory);
    if (access(key_path.c_str(), R_OK) != 0) {
      RETURN_IF_ERROR(CreateFiles(directory));
    }
  }
  std::unique_ptr<KeyPair> pair(new KeyPair);
  const UniqueBio file(BIO_new_file(key_path.c_str(), "r"));
  if (file == nullptr) return OpenSslError("open " + key_path);
  pair->key_ = PEM_read_bio_PrivateKey(file.get(), nullptr, nullptr, nullptr);
  if (pair->key_ == nullptr) return OpenSslError("read " + key_path);
  ASSIGN_OR_RETURN(pair->public_key_pem_, PublicPem(pair->key_));
  ASSIGN_OR_RETURN(const auto context, LoadServerTlsContext(certificate_path, key_path));
  SSL_CTX_up_ref(context.get());
  pair->tls_context_ = context.get();
  RETURN_IF_ERROR(RequestClientCertificates(pair->tls_context_, directory + kCaFile));
  return pair;
}

KeyPair::~KeyPair() {
  if (tls_context_ != nullptr) SSL_CTX_free(tls_context_);
  if (key_ != nullptr) EVP_PKEY_free(key_);
}

StatusOr<std::string> KeyPair::DecryptPassword(std::string_view encrypted,
                                               std::string_view challenge) const {
  const std::unique_ptr<EVP_PKEY_CTX, KeyContextDeleter> context(EVP_PKEY_CTX_new(key_, nullptr));
  if (context == nullptr || EVP_PKEY_decrypt_init(context.get()) != 1 ||
      EVP_PKEY_CTX_set_rsa_padding(context.get(), RSA_PKCS1_OAEP_PADDING) != 1) {
    return OpenSslError("prepare to decrypt a password");
  }
  const auto* input = reinterpret_cast<const unsigned char*>(encrypted.data());
  std::string plain(static_cast<size_t>(EVP_PKEY_get_size(key_)), '\0');
  size_t size = plain.size();
  if (EVP_PKEY_decrypt(context.get(), reinterpret_cast<unsigned char*>(plain.data()), &size, input,
                       encrypted.size()) != 1) {
    return OpenSslError("decrypt a password");
  }
  plain.resize(size);
  for (size_t i = 0; i < plain.size(); ++i) {
    plain[i] = static_cast<char>(plain[i] ^ challenge[i % challenge.size()]);
  }
  if (plain.empty() || plain.back() != '\0')
    return InvalidArgument("the password is not NUL-terminated");
  plain.pop_back();
  return plain;
}

}  // namespace sixfold::protocol
