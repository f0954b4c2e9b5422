#include "core/base/net/tls_identity.h"

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "core/base/check.h"
#include "core/base/net/tls_output.h"
#include "core/base/net/tls_renewal.h"
#include "core/base/net/trusted_hosts.h"

namespace sixfold {

namespace {

constexpr size_t kWritePieceBytes = 1 << 20;

/// Returns the description of OpenSSL's last error and clears the error queue.
std::string LastTlsError() {
  const unsigned long code = ERR_peek_last_error();
  const char* reason = code == 0 ? nullptr : ERR_reason_error_string(code);
  std::string text = reason == nullptr ? "no reason given" : reason;
  ERR_clear_error();
  return text;
}

Status FileProblem(std::string_view what, const std::string& path) {
  std::string reason = LastTlsError();
  if (::access(path.c_str(), R_OK) != 0) reason = std::strerror(errno);
  return FailedPrecondition("cannot load tls.{} {}: {}", what, path, reason);
}

bool NamesHost(X509* certificate, const std::string& host) {
  return X509_check_host(certificate, host.c_str(), host.size(),
                         X509_CHECK_FLAG_NEVER_CHECK_SUBJECT, nullptr) == 1;
}

Status CheckIsTrusted(X509* certificate, const std::vector<TrustedHost>& hosts) {
  for (const TrustedHost& host : hosts) {
    if (!NamesHost(certificate, host.name)) continue;
    if (ASN1_TIME_cmp_time_t(X509_get0_notBefore(certificate), host.valid_from_s) >= 0)
      return OkStatus();
    return FailedPrecondition(
        "TLS: the peer's certificate is refused: it was issued before host {} was removed",
        host.name);
  }
  return FailedPrecondition(
      "TLS: the peer's certificate is refused: it names no host of this cluster");
}

StatusOr<TlsRenewal::Context> ReadIdentity(const TlsFiles& files) {
  ERR_clear_error();
  TlsRenewal::Context read(SSL_CTX_new(TLS_method()), SSL_CTX_free);
  SSL_CTX* const context = read.get();
  CHECK(context != nullptr);
  SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  // Connections are long-lived, so session resumption is not needed, and a ticket could outlive its
  // certificate.
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_mode(context, SSL_MODE_NO_AUTO_CHAIN);  // The peer already has the CA certificate.
  if (SSL_CTX_load_verify_file(context, files.ca.c_str()) != 1) return FileProblem("ca", files.ca);
  if (SSL_CTX_use_certificate_chain_file(context, files.cert.c_str()) != 1)
    return FileProblem("cert", files.cert);
  if (SSL_CTX_use_PrivateKey_file(context, files.key.c_str(), SSL_FILETYPE_PEM) != 1)
    return FileProblem("key", files.key);
  if (SSL_CTX_check_private_key(context) != 1)
    return FailedPrecondition("tls.key {}: does not match the certificate {}", files.key,
                              files.cert);
  return read;
}

Status CheckCertificate(SSL_CTX* context, const std::string& file, const std::string& host) {
  ERR_clear_error();
  X509* const own = SSL_CTX_get0_certificate(context);
  CHECK(own != nullptr);
  if (!NamesHost(own, host))
    return FailedPrecondition("tls.cert {}: does not name host {} (subjectAltName DNS:{})", file,
                              host, host);
  const std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)> check(X509_STORE_CTX_new(),
                                                                              X509_STORE_CTX_free);
  CHECK(check != nullptr);
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(context, &chain);
  CHECK_EQ(X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(context), own, chain), 1);
  if (X509_verify_cert(check.get()) == 1) return OkStatus();
  if (X509_STORE_CTX_get_error(check.get()) == X509_V_ERR_CERT_NOT_YET_VALID)
    return FailedPrecondition("tls.cert {}: it is not yet valid; check the clock of this host",
                              file);
  return FailedPrecondition("tls.cert {}: other hosts will refuse it: {}", file,
                            X509_verify_cert_error_string(X509_STORE_CTX_get_error(check.get())));
}

}  // namespace

TlsIdentity::TlsIdentity(TlsFiles files, std::vector<std::string> peers)
    : files_(std::move(files)),
      peers_(std::move(peers)),
      renewal_(
          std::make_unique<TlsRenewal>(std::vector<std::string>{files_.ca, files_.cert, files_.key},
                                       files_.cert, "other hosts", [this] { return Reload(); })) {}

TlsIdentity::~TlsIdentity() = default;

StatusOr<std::unique_ptr<TlsIdentity>> TlsIdentity::Load(const TlsFiles& files,
                                                         std::vector<std::string> peers) {
  std::unique_ptr<TlsIdentity> identity(new TlsIdentity(files, std::move(peers)));
  ASSIGN_OR_RETURN(identity->context_, ReadIdentity(files));
  return identity;
}

Status TlsIdentity::CheckOwnCertificate(const std::string& host) {
  own_name_ = host;
  return CheckCertificate(context_.get(), files_.cert, host);
}

StatusOr<std::shared_ptr<ssl_ctx_st>> TlsIdentity::Reload() const {
  ASSIGN_OR_RETURN(TlsRenewal::Context read, ReadIdentity(files_));
  if (!own_name_.empty()) RETURN_IF_ERROR(CheckCertificate(read.get(), files_.cert, own_name_));
  if (auto hosts = TrustedHosts::Of(context_.get()))
    TrustedHosts::Attach(std::move(hosts), read.get());
  return read;
}

std::shared_ptr<ssl_ctx_st> TlsIdentity::context() const {
  auto newest = renewal_->Newest();
  return newest != nullptr ? newest : context_;
}

TlsStream::TlsStream(const TlsIdentity& identity, bool connects, std::string host)
    : identity_(identity), host_(std::move(host)), ssl_(SSL_new(identity.context().get())) {
  CHECK(ssl_ != nullptr);
  SSL_set_bio(ssl_, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  connects ? SSL_set_connect_state(ssl_) : SSL_set_accept_state(ssl_);
}

std::unique_ptr<TlsStream> TlsStream::Accept(const TlsIdentity& identity) {
  return std::unique_ptr<TlsStream>(new TlsStream(identity, false, ""));
}

std::unique_ptr<TlsStream> TlsStream::Connect(const TlsIdentity& identity,
                                              const std::string& host) {
  return std::unique_ptr<TlsStream>(new TlsStream(identity, true, host));
}

TlsStream::~TlsStream() { SSL_free(ssl_); }

void TlsStream::Received(std::string_view cipher) {
  if (cipher.empty()) return;
  const int size = static_cast<int>(cipher.size());
  CHECK_EQ(BIO_write(SSL_get_rbio(ssl_), cipher.data(), size), size);
}

StatusOr<bool> TlsStream::Handshake() {
  ERR_clear_error();
  const int done = SSL_do_handshake(ssl_);
  if (done == 1) {
    RETURN_IF_ERROR(CheckPeer());
    established_ = true;
    return true;
  }
  if (SSL_get_error(ssl_, done) == SSL_ERROR_WANT_READ) return false;
  if (const long verdict = SSL_get_verify_result(ssl_); verdict != X509_V_OK) {
    ERR_clear_error();
    return FailedPrecondition("TLS: the peer's certificate is refused: {}",
                              X509_verify_cert_error_string(verdict));
  }
  return Failure("TLS handshake");
}

Status TlsStream::CheckPeer() const {
  const std::unique_ptr<X509, decltype(&X509_free)> peer(SSL_get1_peer_certificate(ssl_),
                                                         X509_free);
  CHECK(peer != nullptr);  // Guaranteed by SSL_VERIFY_FAIL_IF_NO_PEER_CERT.
  if (!host_.empty() && !NamesHost(peer.get(), host_))
    return FailedPrecondition("TLS: the peer's certificate is refused: it does not name {}", host_);
  if (const auto hosts = TrustedHosts::Of(SSL_get_SSL_CTX(ssl_)))
    return CheckIsTrusted(peer.get(), *hosts->Current());
  if (!host_.empty()) return OkStatus();
  std::vector<TrustedHost> fixed;
  for (const std::string& name : identity_.peers()) fixed.push_back({name});
  return CheckIsTrusted(peer.get(), fixed);
}

StatusOr<size_t> TlsStream::Read(char* to, size_t room) {
  CHECK(established_);
  ERR_clear_error();
  size_t count = 0;
  if (SSL_read_ex(ssl_, to, room, &count) == 1) return count;
  if (SSL_get_error(ssl_, 0) == SSL_ERROR_WANT_READ) return size_t{0};
  return Failure("TLS read");
}

Status TlsStream::Write(std::string_view plain) {
  CHECK(established_);
  ERR_clear_error();
  while (!plain.empty()) {
    size_t count = 0;
    if (SSL_write_ex(ssl_, plain.data(), std::min(plain.size(), kWritePieceBytes), &count) != 1)
      return Failure("TLS write");
    plain.remove_prefix(count);
  }
  return OkStatus();
}

void TlsStream::TakeCiphertext(std::string* out) { TakeTlsOutput(ssl_, out); }

Status TlsStream::Failure(std::string_view attempted) {
  return FailedPrecondition("{}: {}", attempted, LastTlsError());
}

}  // namespace sixfold
