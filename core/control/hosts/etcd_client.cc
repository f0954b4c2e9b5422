#include "core/control/hosts/etcd_client.h"

#include <absl/strings/escaping.h>
#include <event2/buffer.h>
#include <event2/http.h>

#include <charconv>

#include "core/base/check.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kEtcdTimeoutUs = 1'000'000;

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

EtcdClient::~EtcdClient() { Disconnect(); }

void EtcdClient::Connect() {
  if (connection_ != nullptr) return;
  const auto [host, port] = SplitAddress(endpoints_[current_]);
  connection_ = evhttp_connection_base_new(loop_.base(), nullptr, host.c_str(), port);
  CHECK(connection_ != nullptr);
}

/// Closes the connection and cancels a pending request without running its callback.
void EtcdClient::Disconnect() {
  if (request_ != nullptr) evhttp_cancel_request(std::exchange(request_, nullptr));
  if (connection_ != nullptr) evhttp_connection_free(std::exchange(connection_, nullptr));
}

void EtcdClient::Post(const std::string& path, const std::string& json, Done done) {
  CHECK(!busy());
  Connect();
  done_ = std::move(done);
  request_ = evhttp_request_new(OnResponse, this);
  CHECK(request_ != nullptr);
  evkeyvalq* const headers = evhttp_request_get_output_headers(request_);
  evhttp_add_header(headers, "Host", endpoints_[current_].c_str());
  evhttp_add_header(headers, "Content-Type", "application/json");
  evbuffer_add(evhttp_request_get_output_buffer(request_), json.data(), json.size());
  // evhttp may call OnResponse() before it returns, so Finish() defers the callback to the loop.
  if (evhttp_make_request(connection_, request_, EVHTTP_REQ_POST, path.c_str()) != 0) {
    request_ = nullptr;  // evhttp has already freed it.
    return Finish(Unavailable("cannot connect"));
  }
  timeout_ = loop_.After(kEtcdTimeoutUs, [this] {
    Finish(DeadlineExceeded("no response within {} ms", kEtcdTimeoutUs / 1000));
  });
}

void EtcdClient::OnResponse(evhttp_request* request, void* self) {
  auto* const client = static_cast<EtcdClient*>(self);
  client->request_ = nullptr;  // evhttp frees it after this callback.
  const int code = request == nullptr ? 0 : evhttp_request_get_response_code(request);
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
