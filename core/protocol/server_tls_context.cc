#include "core/protocol/server_tls_context.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <unistd.h>

#include <filesystem>

#include "core/base/net/tls_renewal.h"

namespace sixfold::protocol {
namespace {

/// Requests a certificate from clients if the CA file is readable. An invalid certificate does not
/// abort the handshake, because the account's REQUIRE clause decides whether one is needed.
Status RequestClientCertificates(SSL_CTX* context, const std::string& ca_file) {
  if (access(ca_file.c_str(), R_OK) != 0) return OkStatus();
  if (SSL_CTX_load_verify_locations(context, ca_file.c_str(), nullptr) != 1) {
    ERR_clear_error();
    return InvalidArgument("cannot load {}: expected certificates in PEM format", ca_file);
  }
  SSL_CTX_set_client_CA_list(context, SSL_load_client_CA_file(ca_file.c_str()));
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER, [](int, X509_STORE_CTX*) { return 1; });
  return OkStatus();
}

/// Loads the server's certificate, its intermediate certificates and its key into a new context.
StatusOr<TlsRenewal::Context> ReadCertificate(const std::string& certificate_file,
                                              const std::string& key_file,
                                              const std::string& ca_file) {
  TlsRenewal::Context read(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
  if (read == nullptr) return Internal("cannot create a TLS context");
  if (SSL_CTX_use_certificate_chain_file(read.get(), certificate_file.c_str()) != 1 ||
      SSL_CTX_use_PrivateKey_file(read.get(), key_file.c_str(), SSL_FILETYPE_PEM) != 1 ||
      SSL_CTX_check_private_key(read.get()) != 1) {
    const char* const reason = ERR_reason_error_string(ERR_get_error());
    ERR_clear_error();
    return InvalidArgument("cannot load {} and {}: {}", certificate_file, key_file,
                           reason != nullptr ? reason : "a file is missing or unreadable");
  }
  RETURN_IF_ERROR(RequestClientCertificates(read.get(), ca_file));
  return read;
}

/// Makes a handshake use the newest valid certificate. As SSL_CTX_set_cert_cb(3) specifies, it
/// returns 1 to continue the handshake and 0 to abort it.
int UseNewestCertificate(SSL* session, void* renewal) {
  const TlsRenewal::Context newest = static_cast<TlsRenewal*>(renewal)->Newest();
  if (newest == nullptr) return 1;  // The context's own certificate is current.
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(newest.get(), &chain);
  SSL_certs_clear(session);
  SSL_set_verify(session, SSL_CTX_get_verify_mode(newest.get()),
                 SSL_CTX_get_verify_callback(newest.get()));
  SSL_set_client_CA_list(session, SSL_dup_CA_list(SSL_CTX_get_client_CA_list(newest.get())));
  return SSL_set1_verify_cert_store(session, SSL_CTX_get_cert_store(newest.get())) == 1 &&
         SSL_use_certificate(session, SSL_CTX_get0_certificate(newest.get())) == 1 &&
         SSL_use_PrivateKey(session, SSL_CTX_get0_privatekey(newest.get())) == 1 &&
         (chain == nullptr || SSL_set1_chain(session, chain) == 1);
}

/// Makes `context` reload the certificate when it is replaced. The context owns the TlsRenewal.
void EnableRenewal(SSL_CTX* context, std::unique_ptr<TlsRenewal> renewal) {
  static const int kExDataIndex = SSL_CTX_get_ex_new_index(
      0, nullptr, nullptr, nullptr, [](void*, void* owned, CRYPTO_EX_DATA*, int, long, void*) {
        delete static_cast<TlsRenewal*>(owned);
      });
  SSL_CTX_set_cert_cb(context, UseNewestCertificate, renewal.get());
  SSL_CTX_set_ex_data(context, kExDataIndex, renewal.release());
}

}  // namespace

StatusOr<std::shared_ptr<ssl_ctx_st>> LoadServerTlsContext(const std::string& certificate_file,
                                                           const std::string& key_file,
                                                           const std::string& ca_file) {
  const auto read = [=] { return ReadCertificate(certificate_file, key_file, ca_file); };
  // This precedes the first read, so that no change of the files is missed.
  auto renewal = std::make_unique<TlsRenewal>(
      std::vector{certificate_file, key_file, ca_file},
      std::filesystem::path(certificate_file).parent_path().string(), "clients", read);
  ASSIGN_OR_RETURN(TlsRenewal::Context context, read());
  SSL_CTX_set_min_proto_version(context.get(), TLS1_2_VERSION);
  SSL_CTX_set_mode(context.get(), SSL_MODE_RELEASE_BUFFERS);
  constexpr unsigned char kSessions[] = "sixfold";  // Resumed sessions keep their certificate.
  SSL_CTX_set_session_id_context(context.get(), kSessions, sizeof(kSessions) - 1);
  EnableRenewal(context.get(), std::move(renewal));
  return context;
}

}  // namespace sixfold::protocol
