#include "core/control/hosts/etcd_client.h"

#include <absl/strings/escaping.h>
#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/bufferevent_ssl.h>
#include <event2/http.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <charconv>

#include "core/base/check.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kEtcdTimeoutUs = 1'000'000;
/// A timeout closes the connection. If the next handshake had no more time than that, the hosts
/// would keep a busy etcd busy with handshakes that they abandon.
constexpr uint64_t kEtcdHandshakeTimeoutUs = 4'000'000;

constexpr std::string_view kHttpsPrefix = "https://";

bool UsesHttps(const std::string& endpoint) { return endpoint.starts_with(kHttpsPrefix); }

std::string WithoutScheme(const std::string& endpoint) {
  return endpoint.substr(UsesHttps(endpoint) ? kHttpsPrefix.size() : 0);
}

/// Returns an unconnected TLS transport that accepts only a certificate for `host`.
bufferevent* NewEtcdTransport(EventLoop& loop, const TlsIdentity& identity,
                              const std::string& host) {
  SSL* const ssl = SSL_new(identity.context().get());
  CHECK(ssl != nullptr);
  SSL_set_min_proto_version(ssl, TLS1_2_VERSION);  // etcd 3.4 does not offer TLS 1.3.
  X509_VERIFY_PARAM* const checks = SSL_get0_param(ssl);
  if (X509_VERIFY_PARAM_set1_ip_asc(checks, host.c_str()) != 1)
    X509_VERIFY_PARAM_set1_host(checks, host.c_str(), host.size());
  bufferevent* const transport =
      bufferevent_openssl_socket_new(loop.base(), -1, ssl, BUFFEREVENT_SSL_CONNECTING,
                                     BEV_OPT_CLOSE_ON_FREE | BEV_OPT_DEFER_CALLBACKS);
  CHECK(transport != nullptr);
  bufferevent_openssl_set_allow_dirty_shutdown(transport, 1);
  return transport;
}

/// Splits "host:port" or "[::1]:port" into the host and the port.
std::pair<std::string, uint16_t> SplitAddress(const std::string& address) {
  const size_t colon = address.rfind(':');
  std::string host = address.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  uint16_t port = 0;
  std::from_chars(address.data() + colon + 1, address.data() + address.size(), port);
  return {std::move(host), port};
}

std::string BodyOf(evhttp_request* request) {
  evbuffer* const input = evhttp_request_get_input_buffer(request);
  std::string body(evbuffer_get_length(input), '\0');
  evbuffer_remove(input, body.data(), body.size());
  return body;
}

}  // namespace

EtcdClient::EtcdClient(EventLoop& loop, std::vector<std::string> endpoints)
    : loop_(loop), endpoints_(std::move(endpoints)) {
  CHECK(!endpoints_.empty());
}

EtcdClient::EtcdClient(EventLoop& loop, const ClusterConfig& cluster)
    : EtcdClient(loop, cluster.etcd.endpoints) {
  if (std::ranges::any_of(endpoints_, UsesHttps)) tls_ = TlsIdentity::Load(cluster.tls, {});
  const HostConfig* const self = cluster.FindHost(cluster.this_host);
  for (size_t i = 0; self != nullptr && i < endpoints_.size(); ++i)
    if (SplitAddress(WithoutScheme(endpoints_[i])).first == self->address) current_ = i;
}

EtcdClient::~EtcdClient() { Disconnect(); }

Status EtcdClient::Connect() {
  if (connection_ != nullptr) return OkStatus();
  const auto [host, port] = SplitAddress(WithoutScheme(endpoint()));
  bufferevent* transport = nullptr;
  if (UsesHttps(endpoint())) {
    RETURN_IF_ERROR(tls_.status());
    transport = NewEtcdTransport(loop_, **tls_, host);
  }
  connection_ =
      evhttp_connection_base_bufferevent_new(loop_.base(), nullptr, transport, host.c_str(), port);
  CHECK(connection_ != nullptr);
  return OkStatus();
}

/// Closes the connection and cancels a pending request without running its callback.
void EtcdClient::Disconnect() {
  if (request_ != nullptr) evhttp_cancel_request(std::exchange(request_, nullptr));
  if (connection_ != nullptr) evhttp_connection_free(std::exchange(connection_, nullptr));
}

void EtcdClient::Post(const std::string& path, const std::string& json, Done done) {
  CHECK(!busy());
  done_ = std::move(done);
  const uint64_t timeout_us =
      connection_ == nullptr && UsesHttps(endpoint()) ? kEtcdHandshakeTimeoutUs : kEtcdTimeoutUs;
  if (const Status connected = Connect(); !connected.ok()) return Finish(connected);
  request_ = evhttp_request_new(OnResponse, this);
  CHECK(request_ != nullptr);
  evkeyvalq* const headers = evhttp_request_get_output_headers(request_);
  evhttp_add_header(headers, "Host", WithoutScheme(endpoint()).c_str());
  evhttp_add_header(headers, "Content-Type", "application/json");
  evbuffer_add(evhttp_request_get_output_buffer(request_), json.data(), json.size());
  // evhttp may call OnResponse() before it returns, so Finish() defers the callback to the loop.
  if (evhttp_make_request(connection_, request_, EVHTTP_REQ_POST, path.c_str()) != 0) {
    request_ = nullptr;  // evhttp has already freed it.
    return Finish(Unavailable("cannot connect"));
  }
  timeout_ = loop_.After(timeout_us, [this, timeout_us] {
    Finish(DeadlineExceeded("no response within {} ms", timeout_us / 1000));
  });
}

void EtcdClient::OnResponse(evhttp_request* request, void* self) {
  auto* const client = static_cast<EtcdClient*>(self);
  client->request_ = nullptr;  // evhttp frees it after this callback.
  const int code = request == nullptr ? 0 : evhttp_request_get_response_code(request);
  if (code == 0 && UsesHttps(client->endpoint()))
    return client->Finish(Unavailable(
        "connection failed; etcd must be running, with a certificate of the cluster's CA that "
        "names this address"));
  if (code == 0) return client->Finish(Unavailable("connection failed"));
  std::string body = BodyOf(request);
  if (code != 200) return client->Finish(Unavailable("HTTP status {}: {}", code, body));
  client->Finish(std::move(body));
}

/// Runs the callback from the event loop, because an evhttp connection must not be freed inside its
/// own callback.
void EtcdClient::Finish(StatusOr<std::string> answer) {
  timeout_.Cancel();
  finishing_ = loop_.After(0, [this, answer = std::move(answer)] {
    if (!answer.ok()) Disconnect();
    const Done done = std::exchange(done_, nullptr);
    if (answer.ok()) return done(answer);
    const Status why = WithContext(answer.status(), "etcd at " + endpoints_[current_]);
    current_ = (current_ + 1) % endpoints_.size();
    done(why);
  });
}

uint64_t EtcdReadIntervalMs(const ClusterConfig& cluster) {
  return std::clamp<uint64_t>(50 * cluster.hosts.size(), 200, 1'000);
}

std::string EncodeBase64(std::string_view bytes) {
  return absl::Base64Escape({bytes.data(), bytes.size()});
}

StatusOr<std::string> DecodeBase64(std::string_view text) {
  std::string bytes;
  if (!absl::Base64Unescape({text.data(), text.size()}, &bytes))
    return InvalidArgument("invalid base64: \"{}\"", text);
  return bytes;
}

}  // namespace sixfold::control
