#include "core/control/host/enrollment/join_protocol.h"

#include <absl/strings/escaping.h>
#include <absl/strings/str_split.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <sys/socket.h>

#include <chrono>
#include <memory>
#include <thread>
#include <vector>

#include "core/aws/encryption/aead.h"
#include "core/base/bytes.h"
#include "core/cluster/config/services/managed_etcd.h"
#include "core/cluster/messages/json_struct.h"
#include "core/control/host/enrollment/host_certificates.h"
#include "core/control/host/peers/etcd_client.h"

namespace sixfold::control {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(JoinRequest, host, secret, step, public_key)

namespace {

constexpr std::string_view kJoinTokenPrefix = "sixfold-join-1.";

std::string JoinLineOf(const nlohmann::json& json) { return FormatJsonLossy(json) + "\n"; }

/// The issuer opens its port up to a second after the token was created.
constexpr int kJoinConnectAttempts = 15;
constexpr auto kJoinConnectDelay = std::chrono::milliseconds(200);
constexpr int kJoinConnectTimeoutS = 10;
constexpr timeval kJoinIoTimeout{.tv_sec = 30};
constexpr size_t kMaxJoinReplyBytes = 16 << 20;

using IssuerSocket = std::unique_ptr<BIO, decltype(&BIO_free_all)>;

/// Verifies the issuer's certificate with the CA of the token as the only trust anchor. The issuer
/// sends that CA's certificate as a part of its chain.
int VerifyWithPinnedCa(X509_STORE_CTX* verification, void* fingerprint) {
  STACK_OF(X509)* const chain = X509_STORE_CTX_get0_untrusted(verification);
  for (int i = 0; i < sk_X509_num(chain); ++i)
    if (FingerprintOf(sk_X509_value(chain, i)) == *static_cast<const std::string*>(fingerprint))
      X509_STORE_add_cert(X509_STORE_CTX_get0_store(verification), sk_X509_value(chain, i));
  return X509_verify_cert(verification) == 1;
}

StatusOr<IssuerSocket> ConnectToIssuer(const JoinToken& token) {
  const auto deadline =
      std::chrono::steady_clock::now() + std::chrono::seconds(kJoinConnectTimeoutS);
  for (int i = 0; i < kJoinConnectAttempts && std::chrono::steady_clock::now() < deadline; ++i) {
    IssuerSocket socket(BIO_new_connect(token.issuer_address.c_str()), BIO_free_all);
    if (socket != nullptr && BIO_do_connect_retry(socket.get(), /*timeout=*/1, /*nap=*/100) == 1) {
      const auto fd = static_cast<int>(BIO_get_fd(socket.get(), nullptr));
      BIO_socket_nbio(fd, 0);
      for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO})
        ::setsockopt(fd, SOL_SOCKET, option, &kJoinIoTimeout, sizeof(kJoinIoTimeout));
      return socket;
    }
    std::this_thread::sleep_for(kJoinConnectDelay);
  }
  return Unavailable(
      "cannot connect to host {} at {}. It listens there only while a token is valid: if this one "
      "has expired or was used, get another with `sixfoldctl host add`. Otherwise check the "
      "firewall",
      token.issuer, token.issuer_address);
}

Status ExplainRefusedIssuer(const JoinToken& token, long verdict) {
  if (verdict == X509_V_ERR_CERT_NOT_YET_VALID || verdict == X509_V_ERR_CERT_HAS_EXPIRED)
    return FailedPrecondition(
        "the certificate of host {} is not valid by the clock of this host; synchronize the clocks",
        token.issuer);
  return FailedPrecondition(
      "the peer at {} did not prove that it is host {} of the cluster that issued the token; the "
      "token was not sent",
      token.issuer_address, token.issuer);
}

StatusOr<JoinReply> ExchangeJoinMessages(SSL* ssl, const std::string& request) {
  size_t count = 0;
  std::string reply;
  char buffer[4096];
  if (SSL_write_ex(ssl, request.data(), request.size(), &count) == 1) {
    while (!reply.ends_with('\n') && reply.size() < kMaxJoinReplyBytes &&
           SSL_read_ex(ssl, buffer, sizeof(buffer), &count) == 1)
      reply.append(buffer, count);
  }
  return JoinReply::Parse(reply);
}

}  // namespace

JoinToken JoinToken::Generate(const std::string& host, HostConfig issuer,
                              const std::string& ca_fingerprint) {
  constexpr size_t kSecretBytes = 16;
  issuer.port += kJoinPortOffset;
  return {host, issuer.name, HostAddress(issuer), ca_fingerprint,
          ToHex(encryption::RandomBytes(kSecretBytes))};
}

std::string JoinToken::Encode() const {
  const std::string fields =
      fmt::format("{} {} {} {} {}", host, issuer, issuer_address, ca_fingerprint, secret);
  return fmt::format("{}{}", kJoinTokenPrefix, absl::WebSafeBase64Escape(fields));
}

StatusOr<JoinToken> JoinToken::Parse(const std::string& text) {
  std::string decoded;
  const bool is_token = text.starts_with(kJoinTokenPrefix) &&
                        absl::WebSafeBase64Unescape(text.substr(kJoinTokenPrefix.size()), &decoded);
  const std::vector<std::string> fields = absl::StrSplit(decoded, ' ');
  if (!is_token || fields.size() != 5)
    return InvalidArgument(
        "the token is malformed; copy all of it from the output of `sixfoldctl host add`");
  return JoinToken{fields[0], fields[1], fields[2], fields[3], fields[4]};
}

StatusOr<JoinToken> JoinToken::ParseEquivalent(const std::string& text) const {
  ASSIGN_OR_RETURN(JoinToken other, Parse(text));
  if (other.secret.size() >= secret.size() &&
      other == JoinToken{host, issuer, issuer_address, ca_fingerprint, other.secret})
    return other;
  return InvalidArgument(
      "the token was not prepared for host {}, with this CA and with host {} at {} as its issuer; "
      "run `sixfoldctl init --prepare` with a new directory",
      host, issuer, issuer_address);
}

std::string JoinRequest::Encode() const { return JoinLineOf(*this); }

StatusOr<JoinRequest> JoinRequest::Parse(const std::string& text) {
  return ParseStruct<JoinRequest>(text, "the request to join");
}

std::string JoinReply::Encode(const StatusOr<JoinReply>& reply) {
  if (!reply.ok()) return JoinLineOf({{"error", MessageOf(reply.status())}});
  TextMap secrets = reply->secrets;
  for (auto& [purpose, bytes] : secrets) bytes = EncodeBase64(bytes);
  return JoinLineOf({{"configuration", EncodeBase64(reply->configuration)},
                     {"time_us", reply->time_us},
                     {"ca", reply->ca},
                     {"certificate", reply->certificate},
                     {"secrets", secrets},
                     {"growth", reply->growth},
                     {"volume", reply->volume}});
}

StatusOr<JoinReply> JoinReply::Parse(const std::string& text) try {
  const auto json = ParseJsonText(text);
  if (json.contains("error")) return FailedPrecondition("{}", json.at("error").get<std::string>());
  ASSIGN_OR_RETURN(std::string configuration,
                   DecodeBase64(json.at("configuration").get<std::string>()));
  TextMap secrets = json.at("secrets");
  for (auto& [purpose, bytes] : secrets) {
    ASSIGN_OR_RETURN(bytes, DecodeBase64(bytes));
  }
  return JoinReply{std::move(configuration), json.at("time_us"), json.at("ca"),
                   json.at("certificate"),   std::move(secrets), json.value("growth", Growth()),
                   json.value("volume", "")};
} catch (const nlohmann::json::exception&) {
  return Unavailable("the reply is incomplete; get a new token with `sixfoldctl host add`");
}

TextMap SharedSecretFiles(const Config& file, const std::string& host) {
  const ClusterConfig& cluster = file.clusters.front();
  TextMap paths{
      {"master_password", DocumentOf(file)["clusters"][0].value("master_password_file", "")},
      {"master_key", cluster.encryption.key_file},
      {"vault_token", cluster.encryption.vault_token_file},
      {"ca_key", RunsEtcdMember(cluster, host) ? CaKeyFile(cluster.tls) : ""}};
  std::erase_if(paths, [](const auto& entry) { return entry.second.empty(); });
  return paths;
}

StatusOr<JoinReply> RequestToJoin(const JoinToken& token, JoinStep step,
                                  const std::string& public_key) {
  ASSIGN_OR_RETURN(const IssuerSocket socket, ConnectToIssuer(token));
  std::string fingerprint = token.ca_fingerprint;
  const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context(SSL_CTX_new(TLS_client_method()),
                                                                  SSL_CTX_free);
  SSL_CTX_set_min_proto_version(context.get(), TLS1_3_VERSION);
  SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER, nullptr);
  SSL_CTX_set_cert_verify_callback(context.get(), VerifyWithPinnedCa, &fingerprint);
  const std::unique_ptr<SSL, decltype(&SSL_free)> ssl(SSL_new(context.get()), SSL_free);
  SSL_set_fd(ssl.get(), static_cast<int>(BIO_get_fd(socket.get(), nullptr)));
  if (token.issuer.empty() || SSL_set1_host(ssl.get(), token.issuer.c_str()) != 1 ||
      SSL_connect(ssl.get()) != 1)
    return ExplainRefusedIssuer(token, SSL_get_verify_result(ssl.get()));
  return ExchangeJoinMessages(ssl.get(),
                              JoinRequest{token.host, token.secret, step, public_key}.Encode());
}

}  // namespace sixfold::control
