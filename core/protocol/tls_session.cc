#include "core/protocol/tls_session.h"

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include "core/base/check.h"
#include "core/base/net/tls_output.h"
#include "core/protocol/packet_stream.h"

namespace sixfold::protocol {
namespace {

constexpr size_t kRecordBytes = 16 * 1024;

Status TlsError(std::string_view attempted) {
  char text[256] = "connection closed";
  if (const unsigned long code = ERR_get_error(); code != 0) {
    ERR_error_string_n(code, text, sizeof(text));
  }
  ERR_clear_error();
  return InvalidArgument("{}: {}", attempted, text);
}

}  // namespace

std::unique_ptr<TlsSession> TlsSession::Make(ssl_ctx_st* context, bool server) {
  std::unique_ptr<TlsSession> session(new TlsSession);
  session->ssl_ = SSL_new(context);
  CHECK(session->ssl_ != nullptr);
  SSL_set_bio(session->ssl_, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  if (server) {
    SSL_set_accept_state(session->ssl_);
  } else {
    SSL_set_connect_state(session->ssl_);
  }
  return session;
}

std::unique_ptr<TlsSession> TlsSession::Accept(ssl_ctx_st* context) { return Make(context, true); }
std::unique_ptr<TlsSession> TlsSession::Connect(ssl_ctx_st* context) {
  return Make(context, false);
}

TlsSession::~TlsSession() {
  if (ssl_ != nullptr) SSL_free(ssl_);
}

Status TlsSession::Receive(std::string_view cipher_in, PacketStream* plain,
                           std::string* cipher_out) {
  ERR_clear_error();
  if (!cipher_in.empty() &&
      BIO_write(SSL_get_rbio(ssl_), cipher_in.data(), static_cast<int>(cipher_in.size())) !=
          static_cast<int>(cipher_in.size())) {
    return TlsError("buffer TLS bytes");
  }
  if (!established_) {
    const int done = SSL_do_handshake(ssl_);
    TakeTlsOutput(ssl_, cipher_out);
    if (done != 1) {
      const int error = SSL_get_error(ssl_, done);
      if (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE) return OkStatus();
      return TlsError("TLS handshake");
    }
    established_ = true;
  }
  for (;;) {
    size_t room;
    char* to = plain->PrepareWrite(kRecordBytes, &room);
    const int count = SSL_read(ssl_, to, static_cast<int>(std::min<size_t>(room, 1 << 30)));
    if (count > 0) {
      plain->CommitWrite(static_cast<size_t>(count));
      continue;
    }
    TakeTlsOutput(ssl_, cipher_out);
    const int error = SSL_get_error(ssl_, count);
    if (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE) return OkStatus();
    return TlsError("TLS read");
  }
}

bool TlsSession::resumed() const { return SSL_session_reused(ssl_) == 1; }

TlsStatistics StatisticsOf(ssl_ctx_st* context) {
  return {.accepts = SSL_CTX_sess_accept(context),
          .finished_accepts = SSL_CTX_sess_accept_good(context),
          .cache_hits = SSL_CTX_sess_hits(context),
          .cache_misses = SSL_CTX_sess_misses(context),
          .cache_overflows = SSL_CTX_sess_cache_full(context),
          .cache_timeouts = SSL_CTX_sess_timeouts(context),
          .cache_entries = SSL_CTX_sess_number(context)};
}

Status TlsSession::Send(std::string_view plain, std::string* cipher_out) {
  CHECK(established_);
  ERR_clear_error();
  while (!plain.empty()) {
    const int piece = static_cast<int>(std::min<size_t>(plain.size(), 1 << 20));
    const int count = SSL_write(ssl_, plain.data(), piece);
    if (count <= 0) return TlsError("TLS write");
    plain.remove_prefix(static_cast<size_t>(count));
    TakeTlsOutput(ssl_, cipher_out);
  }
  return OkStatus();
}

std::string_view TlsSession::version() const { return SSL_get_version(ssl_); }
std::string_view TlsSession::cipher() const { return SSL_get_cipher(ssl_); }

PeerCertificate TlsSession::peer() const {
  const X509* certificate = SSL_get0_peer_certificate(ssl_);
  if (certificate == nullptr || SSL_get_verify_result(ssl_) != X509_V_OK) return {};
  const auto text = [](const X509_NAME* name) {
    char* line = X509_NAME_oneline(name, nullptr, 0);
    std::string copy = line == nullptr ? "" : line;
    OPENSSL_free(line);
    return copy;
  };
  return {true, text(X509_get_subject_name(certificate)), text(X509_get_issuer_name(certificate))};
}

bool TlsSession::PeerHasName(std::string_view host) const {
  X509* const certificate = SSL_get0_peer_certificate(ssl_);
  return certificate != nullptr && SSL_get_verify_result(ssl_) == X509_V_OK &&
         X509_check_host(certificate, host.data(), host.size(), X509_CHECK_FLAG_NEVER_CHECK_SUBJECT,
                         nullptr) == 1;
}

}  // namespace sixfold::protocol
