#include "core/control/host/peers/etcd_client.h"

#include <absl/strings/escaping.h>

#include <algorithm>

#include "core/base/check.h"
#include "core/base/clock.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/config/services/managed_etcd.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kEtcdTimeoutMs = 1'000;
/// A timeout closes the connection. If the next handshake had no more time than that, the hosts
/// would keep a busy etcd busy with handshakes that they abandon.
constexpr uint64_t kEtcdHandshakeTimeoutMs = 4'000;

constexpr std::string_view kHttpsPrefix = "https://";

bool UsesHttps(const std::string& endpoint) { return endpoint.starts_with(kHttpsPrefix); }

/// Returns the host of an endpoint, without the brackets of an IPv6 address.
std::string HostOfEndpoint(const std::string& endpoint) {
  const size_t start = UsesHttps(endpoint) ? kHttpsPrefix.size() : 0;
  const std::string host = endpoint.substr(start, endpoint.rfind(':') - start);
  return host.starts_with('[') ? host.substr(1, host.size() - 2) : host;
}

nlohmann::json EtcdCondition(const std::string& key, const std::string& value) {
  if (value.empty()) return {{"key", EncodeBase64(key)}, {"target", "MOD"}, {"mod_revision", "0"}};
  return {{"key", EncodeBase64(key)}, {"target", "VALUE"}, {"value", EncodeBase64(value)}};
}

StatusOr<EtcdResult> ParseEtcdResult(const std::string& response) try {
  nlohmann::json json = ParseJsonText(response);
  if (!json.contains("header")) return Unavailable("etcd sent a response without a header");
  EtcdResult result{.succeeded = json.value("succeeded", false)};
  for (nlohmann::json& part : json["responses"]) {
    for (const nlohmann::json& entry : part["response_range"]["kvs"]) {
      const auto key = DecodeBase64(entry.value("key", ""));
      const auto value = DecodeBase64(entry.value("value", ""));
      if (!key.ok() || !value.ok()) return Unavailable("etcd sent malformed base64");
      result.values[*key] = *value;
    }
  }
  return result;
} catch (const nlohmann::json::exception& error) {
  return Unavailable("etcd sent a malformed response: {}", error.what());
}

}  // namespace

EtcdClient::EtcdClient(EventLoop& loop, std::vector<std::string> endpoints, const TlsFiles& tls)
    : endpoints_(std::move(endpoints)),
      tls_(std::ranges::any_of(endpoints_, UsesHttps) ? TlsIdentity::Load(tls, {})
                                                      : std::unique_ptr<TlsIdentity>()),
      http_({.is_internal = true, .identity = tls_.ok() ? tls_->get() : nullptr}),
      worker_(loop) {
  CHECK(!endpoints_.empty());
}

EtcdClient::EtcdClient(EventLoop& loop, const ClusterConfig& cluster)
    : EtcdClient(loop, EtcdEndpoints(cluster), cluster.tls) {
  const HostConfig* const self = cluster.FindHost(cluster.this_host);
  for (size_t i = 0; self != nullptr && i < endpoints_.size(); ++i)
    if (HostOfEndpoint(endpoints_[i]) == self->address) current_ = i;
}

EtcdClient::~EtcdClient() { http_.Cancel(); }

void EtcdClient::Post(const std::string& path, const std::string& json, Done done) {
  CHECK(!busy());
  done_ = std::move(done);
  const bool uses_https = UsesHttps(endpoint());
  cloud::HttpRequest request{
      .method = "POST",
      .origin = (uses_https ? "" : "http://") + endpoint(),
      .path = path,
      .headers = {{"content-type", "application/json"}},
      .idempotent = false,
      .limits = {SystemClock().MonotonicMillis(),
                 uses_https && !connected_ ? kEtcdHandshakeTimeoutMs : kEtcdTimeoutMs}};
  worker_.Run(
      [this, request, json]() mutable {
        request.body = json;
        *answer_ = Exchange(request);
      },
      [this, answer = std::weak_ptr(answer_)] {
        if (!answer.expired()) Finish(std::move(*answer_));
      });
}

StatusOr<std::string> EtcdClient::Exchange(const cloud::HttpRequest& request) {
  if (UsesHttps(request.origin)) RETURN_IF_ERROR(tls_.status());
  auto response = http_.Send(request);
  if (!response.ok()) {
    const std::string_view error = MessageOf(response.status());
    return Unavailable("{}{}", error,
                       error.find("peer certificate") == error.npos
                           ? ""
                           : "; etcd needs a certificate of the host CA that names this address");
  }
  if (response->code != 200)
    return Unavailable("HTTP status {}: {}", response->code, response->body);
  return std::move(response->body);
}

void EtcdClient::Finish(StatusOr<std::string> answer) {
  connected_ = answer.ok();
  if (!connected_) {
    answer = WithContext(answer.status(), "etcd at " + endpoint());
    current_ = (current_ + 1) % endpoints_.size();
  }
  std::exchange(done_, nullptr)(std::move(answer));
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

void RunEtcdTransaction(EtcdApi& client, const EtcdTransaction& transaction,
                        ResultCallback<EtcdResult> done) {
  client.Post("/v3/kv/txn", FormatJson(EtcdRequest(transaction)),
              [done = std::move(done)](const StatusOr<std::string>& response) {
                done(response.ok() ? ParseEtcdResult(*response) : response.status());
              });
}

nlohmann::json EtcdRange(std::string key) {
  nlohmann::json range{{"key", EncodeBase64(key)}};
  if (key.ends_with('/')) {
    ++key.back();
    range["range_end"] = EncodeBase64(key);
  }
  return range;
}

nlohmann::json EtcdRequest(const EtcdTransaction& transaction) {
  auto json = nlohmann::json::object();
  for (const auto& [key, value] : transaction.expected)
    json["compare"].push_back(EtcdCondition(key, value));
  for (const auto& [key, value] : transaction.puts) {
    nlohmann::json put{{"key", EncodeBase64(key)}, {"value", EncodeBase64(value)}};
    if (!transaction.lease.empty()) put["lease"] = transaction.lease;
    json["success"].push_back({{"request_put", put}});
  }
  for (const std::string& key : transaction.deletes)
    json["success"].push_back({{"request_delete_range", EtcdRange(key)}});
  for (const std::string& key : transaction.otherwise_read)
    json["failure"].push_back({{"request_range", EtcdRange(key)}});
  return json;
}

}  // namespace sixfold::control
