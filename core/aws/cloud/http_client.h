// Sends HTTP requests with libcurl. It is Sixfold's only HTTP client.
//
// 1. Every attempt is bounded: it ends when the connection cannot be established in time, when the
//    transfer stalls, or at a deadline. The caller of SendOnSocket() supplies that bound.
// 2. Retries are bounded in number and in time, and are spread out by random delays.
// 3. Redirects are not followed, so a signed request reaches only the host that it names.
// 4. An error message contains no path, header or body, because they may hold credentials.
// 5. The size of a response is bounded. Of an error's body, only the first 64 KiB are returned.
// 6. Only the protocols HTTP and HTTPS are used.
// 7. An HTML page never counts as the successful result of a request other than GET.
//
// The client is thread-safe. Each call blocks its thread, and reuses an idle connection if there is
// one. TLS certificates are verified, and the proxy variables of the environment apply to external
// servers.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/status.h"

namespace sixfold {
class TlsIdentity;
}

namespace sixfold::cloud {

/// Limits one request together with its retries.
struct HttpLimits {
  uint64_t started_ms = 0;  // The start of `timeout_ms`, on the monotonic clock.
  uint64_t timeout_ms = 0;  // 0 means that HttpOptions::attempt_timeout_ms applies to each attempt.
  size_t max_response_bytes = size_t{1} << 30;
  /// If set, it is polled at least every 50 ms. Once it is true, the request fails with Cancelled.
  std::function<bool()> cancelled;
};

struct HttpRequest {
  std::string method;
  std::string origin;  // The scheme, host and port, such as "https://example.com:8443".
  std::string path;    // It starts with "/" and is percent-encoded.
  std::string query;   // It is percent-encoded, and has no leading "?".
  std::map<std::string, std::string> headers;  // The names are in lower case.
  std::string_view body;
  bool idempotent = true;  // If false, the request is not repeated after a lost response.
  HttpLimits limits;
};

struct HttpResponse {
  int code = 0;
  std::string body;
  std::map<std::string, std::string> headers;  // The names are in lower case.
  bool retried = false;  // True if an earlier attempt may also have reached the server.

  bool succeeded() const { return code / 100 == 2; }
};

struct HttpOptions {
  int64_t connect_timeout_ms = 5'000;
  int64_t stall_timeout_s = 10;          // An attempt ends after this long below 1 KiB/s, unless 0.
  int64_t attempt_timeout_ms = 600'000;  // An attempt that makes progress ends after this long.
  int max_attempts = 6;
  int64_t retry_period_ms = 15'000;  // No attempt starts later than this after the first.
  int64_t first_delay_ms = 100;      // The limit of the random delay doubles with each attempt.
  std::string ca_file;               // Empty means the system's certificate authorities.
  /// True for a server of the cluster itself, which is reached with HTTP/1.1 and without a proxy.
  bool is_internal = false;
  /// If set, the client presents this certificate, and trusts only its CA. It must outlive the
  /// client.
  const TlsIdentity* identity = nullptr;
  std::string unix_socket;  // If set, requests go to this path instead of their origin.
};

class HttpClient {
 public:
  /// Builds the request for one attempt, so that each attempt can have a fresh signature.
  using RequestBuilder = std::function<StatusOr<HttpRequest>()>;
  /// Returns true if a response reports a temporary failure.
  using RetryCondition = std::function<bool(const HttpResponse&)>;

  explicit HttpClient(HttpOptions options);
  ~HttpClient();

  /// Sends a request once and returns the response, whatever its code. Fails with Unavailable if no
  /// complete response arrives or it violates rule 7, in which case the request may have taken
  /// effect. Fails with InvalidArgument if a header contains a control character or the response is
  /// too large.
  StatusOr<HttpResponse> Send(const HttpRequest& request);

  /// Sends a request until a response does not satisfy `is_temporary` or the retries
  /// are exhausted. Returns the outcome of the last attempt.
  StatusOr<HttpResponse> SendWithRetries(const RequestBuilder& build,
                                         const RetryCondition& is_temporary);

  /// Makes current and future calls fail with Cancelled within about 50 ms.
  void Cancel() { cancelled_ = true; }

 private:
  class Connection;

  std::unique_ptr<Connection> TakeConnection();
  void ReturnConnection(std::unique_ptr<Connection> connection);
  bool IsCancelled(const HttpRequest& request) const;
  void SleepUnlessCancelled(const HttpRequest& request, uint64_t delay_ms) const;

  const HttpOptions options_;
  std::atomic<bool> cancelled_ = false;
  Mutex mutex_;
  std::vector<std::unique_ptr<Connection>> idle_ ABSL_GUARDED_BY(mutex_);
};

/// Sends one request to the Unix socket at `path`, which may have any length. The origin of the
/// request is ignored. Only its limits bound the time. Fails like HttpClient::Send().
StatusOr<HttpResponse> SendOnSocket(const std::string& path, HttpRequest request);

}  // namespace sixfold::cloud
