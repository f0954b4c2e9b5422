#include "core/aws/cloud/http_client.h"

#include <absl/strings/ascii.h>
#include <curl/curl.h>
#include <fcntl.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstring>
#include <exception>
#include <thread>

#include "core/base/check.h"
#include "core/base/clock.h"
#include "core/base/net/tls_identity.h"
#include "core/base/random.h"
#include "core/base/unique_fd.h"
#include "core/base/version.h"

namespace sixfold::cloud {
namespace {

constexpr int kCancelCheckMs = 50;
constexpr long kStallBytesPerSecond = 1024;
constexpr long kTransferBufferBytes = 512 << 10;
constexpr size_t kMinBytesForExpect = 1 << 20;
constexpr size_t kMaxIdleConnections = 16;
constexpr size_t kMaxResponseHeaderBytes = 64 << 10;
constexpr size_t kMaxErrorBodyBytes = 64 << 10;

/// Holds the data that libcurl's callbacks use during one attempt.
struct HttpTransfer {
  const HttpRequest& request;
  size_t uploaded_bytes = 0;
  HttpResponse response;
  size_t header_bytes = 0;
  bool truncated = false;  // True if the transfer was ended because the body exceeds its limit.
  std::exception_ptr refused_allocation;  // It is rethrown after libcurl has returned.
};

size_t ReadUpload(char* buffer, size_t size, size_t count, void* argument) {
  auto* transfer = static_cast<HttpTransfer*>(argument);
  const size_t copied = transfer->request.body.copy(buffer, size * count, transfer->uploaded_bytes);
  transfer->uploaded_bytes += copied;
  return copied;
}

/// Rewinds the upload, which libcurl requests when it finds that a reused connection is closed.
int SeekUpload(void* argument, curl_off_t offset, int origin) {
  auto* transfer = static_cast<HttpTransfer*>(argument);
  if (origin != SEEK_SET || static_cast<size_t>(offset) > transfer->request.body.size() ||
      !transfer->request.idempotent)
    return CURL_SEEKFUNC_FAIL;
  transfer->uploaded_bytes = static_cast<size_t>(offset);
  return CURL_SEEKFUNC_OK;
}

size_t WriteDownload(char* bytes, size_t size, size_t count, void* argument) {
  auto* transfer = static_cast<HttpTransfer*>(argument);
  std::string& body = transfer->response.body;
  const size_t limit = transfer->response.succeeded() ? transfer->request.limits.max_response_bytes
                                                      : kMaxErrorBodyBytes;
  const size_t room = limit - std::min(limit, body.size());
  try {
    body.append(bytes, std::min(size * count, room));
  } catch (const std::bad_alloc&) {
    // libcurl never closes the handles and sockets of a callback that did not return.
    transfer->refused_allocation = std::current_exception();
    return 0;
  }
  transfer->truncated = size * count > room;
  return transfer->truncated ? 0 : size * count;
}

/// Receives a status line or a header. An interim response may precede the final one.
size_t WriteResponseHeader(char* bytes, size_t size, size_t count, void* argument) {
  auto* transfer = static_cast<HttpTransfer*>(argument);
  const std::string line(bytes, size * count);
  transfer->header_bytes += line.size();
  if (transfer->header_bytes > kMaxResponseHeaderBytes) return 0;
  HttpResponse& response = transfer->response;
  if (int code = 0; std::sscanf(line.c_str(), "HTTP/%*s %3d", &code) == 1) {
    response.code = code;
    response.headers.clear();
  } else if (const size_t colon = line.find(':'); colon != line.npos) {
    response.headers[absl::AsciiStrToLower(line.substr(0, colon))] =
        std::string(absl::StripAsciiWhitespace(line.substr(colon + 1)));
  }
  return line.size();
}

/// Gives a new connection the current certificate, key and CA of a TlsIdentity.
CURLcode UseTlsIdentity(CURL*, void* context, void* identity) {
  auto* const to = static_cast<SSL_CTX*>(context);
  const std::shared_ptr<SSL_CTX> from = static_cast<const TlsIdentity*>(identity)->context();
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(from.get(), &chain);
  const bool copied =
      SSL_CTX_use_cert_and_key(to, SSL_CTX_get0_certificate(from.get()),
                               SSL_CTX_get0_privatekey(from.get()), chain, /*override=*/1) == 1 &&
      SSL_CTX_set1_verify_cert_store(to, SSL_CTX_get_cert_store(from.get())) == 1;
  return copied ? CURLE_OK : CURLE_SSL_CERTPROBLEM;
}

/// Refuses a header that could end its line, and so add other headers to the request.
Status CheckRequestHeaders(const HttpRequest& request) {
  for (const auto& [name, value] : request.headers) {
    if (std::ranges::any_of(value, absl::ascii_iscntrl))
      return InvalidArgument("the header {} contains a control character", name);
  }
  return OkStatus();
}

/// Returns the time that remains for a request and its retries.
int64_t RemainingMillis(const HttpLimits& limits) {
  if (limits.timeout_ms == 0) return INT64_MAX;
  return static_cast<int64_t>(limits.started_ms + limits.timeout_ms) -
         static_cast<int64_t>(SystemClock().MonotonicMillis());
}

using CurlHeaders = std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)>;

CurlHeaders MakeCurlHeaders(const HttpRequest& request) {
  curl_slist* list = nullptr;
  for (const auto& [name, value] : request.headers) {
    list = curl_slist_append(list, fmt::format("{}: {}", name, value).c_str());
    CHECK(list != nullptr);
  }
  // Asking the server's permission to send costs a round trip, which only a large object justifies.
  if (request.body.size() < kMinBytesForExpect || request.method != "PUT")
    list = curl_slist_append(list, "Expect:");
  return {list, curl_slist_free_all};
}

Status RequestCancelled() { return MakeStatus(StatusCode::kCancelled, "the call was cancelled"); }

/// Returns true if `body` starts like an HTML document. The header Content-Type does not tell,
/// because web frameworks label any text as HTML by default.
bool LooksLikeHtml(const std::string& body) {
  constexpr size_t kInspectedBytes = 1024;
  const std::string start = absl::AsciiStrToLower(body.substr(0, kInspectedBytes));
  const size_t first = start.find_first_not_of(" \t\r\n\xEF\xBB\xBF");  // With a byte order mark.
  if (first == start.npos || start[first] != '<') return false;
  constexpr std::string_view kTags[] = {"<!doctype html", "<html",   "<head>", "<body", "<meta ",
                                        "<script",        "<title>", "<h1",    "<div",  "<p>"};
  return std::ranges::any_of(kTags, [&](auto tag) { return start.find(tag) != start.npos; });
}

/// Returns true if a request for an action received a web page with a successful code, as login
/// pages and catch-all routes send. A GET may fetch any content, and so may a request that asks for
/// the type that it receives.
bool IsUnexpectedWebPage(const HttpRequest& request, const HttpResponse& response) {
  if (request.method == "GET" || !response.succeeded()) return false;
  const auto accepted = request.headers.find("accept");
  const auto received = response.headers.find("content-type");
  if (accepted != request.headers.end() && received != response.headers.end() &&
      received->second.starts_with(accepted->second))
    return false;
  return LooksLikeHtml(response.body);
}

}  // namespace

/// Owns the libcurl handles that keep one connection open. One thread uses it at a time.
class HttpClient::Connection {
 public:
  Connection() : multi_(curl_multi_init()), easy_(curl_easy_init()) {
    CHECK(multi_ != nullptr && easy_ != nullptr);
  }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  ~Connection() {
    curl_easy_cleanup(easy_);
    curl_multi_cleanup(multi_);
  }

  StatusOr<HttpResponse> Send(const HttpRequest& request, const HttpOptions& options,
                              const std::function<bool()>& cancelled) {
    HttpTransfer transfer{.request = request};
    const CurlHeaders headers = MakeCurlHeaders(request);
    curl_easy_reset(easy_);
    error_[0] = '\0';
    SetLimits(request.limits, options);
    SetTransport(options);
    SetRequest(request, headers.get());
    SetCallbacks(&transfer);
    const CURLcode result = Perform(cancelled);
    if (transfer.refused_allocation) std::rethrow_exception(transfer.refused_allocation);
    if (result == CURLE_OK || (transfer.truncated && !transfer.response.succeeded()))
      return std::move(transfer.response);
    return StatusOf(result, transfer, options);
  }

 private:
  Status StatusOf(CURLcode result, const HttpTransfer& transfer, const HttpOptions& options) const {
    const std::string& origin = transfer.request.origin;
    if (result == CURLE_ABORTED_BY_CALLBACK) return RequestCancelled();
    if (transfer.truncated)
      return InvalidArgument("the response of {} is too large; the limit is {} bytes", origin,
                             transfer.request.limits.max_response_bytes);
    if (result == CURLE_WRITE_ERROR)
      return InvalidArgument("the response headers of {} are too large", origin);
    if (result == CURLE_SEND_FAIL_REWIND)
      return Unavailable("the request to {} failed: the server closed the connection", origin);
    // The detailed text has durations, which would make a repeated error look like a new one.
    if (options.is_internal) return Unavailable("{}", curl_easy_strerror(result));
    return Unavailable("the request to {} failed: {}{}", origin,
                       error_[0] != '\0' ? error_ : curl_easy_strerror(result),
                       result == CURLE_PEER_FAILED_VERIFICATION
                           ? "; to trust a private certificate authority, set AWS_CA_BUNDLE"
                           : "");
  }

  void SetLimits(const HttpLimits& limits, const HttpOptions& options) {
    const int64_t timeout_ms = limits.timeout_ms == 0
                                   ? options.attempt_timeout_ms
                                   : std::max<int64_t>(RemainingMillis(limits), 1);
#if LIBCURL_VERSION_NUM >= 0x075700
    curl_easy_setopt(easy_, CURLOPT_PROTOCOLS_STR, "http,https");
    curl_easy_setopt(easy_, CURLOPT_QUICK_EXIT, 1L);  // A cancellation does not wait for DNS.
#else
    curl_easy_setopt(easy_, CURLOPT_PROTOCOLS, long{CURLPROTO_HTTP | CURLPROTO_HTTPS});
#endif
    curl_easy_setopt(easy_, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(easy_, CURLOPT_TCP_KEEPALIVE, 1L);
    curl_easy_setopt(easy_, CURLOPT_CONNECTTIMEOUT_MS, long{options.connect_timeout_ms});
    curl_easy_setopt(easy_, CURLOPT_TIMEOUT_MS, long{timeout_ms});
    curl_easy_setopt(easy_, CURLOPT_LOW_SPEED_LIMIT, kStallBytesPerSecond);
    curl_easy_setopt(easy_, CURLOPT_LOW_SPEED_TIME, long{options.stall_timeout_s});
    curl_easy_setopt(easy_, CURLOPT_BUFFERSIZE, kTransferBufferBytes);
  }

  void SetTransport(const HttpOptions& options) {
    if (!options.ca_file.empty()) curl_easy_setopt(easy_, CURLOPT_CAINFO, options.ca_file.c_str());
    if (options.is_internal) {
      curl_easy_setopt(easy_, CURLOPT_PROXY, "");
      curl_easy_setopt(easy_, CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
    }
    if (options.identity != nullptr) {
      curl_easy_setopt(easy_, CURLOPT_CAINFO, nullptr);
      curl_easy_setopt(easy_, CURLOPT_CAPATH, nullptr);
      curl_easy_setopt(easy_, CURLOPT_SSLVERSION, long{CURL_SSLVERSION_TLSv1_2});  // For etcd 3.4.
      curl_easy_setopt(easy_, CURLOPT_SSL_SESSIONID_CACHE, 0L);
      curl_easy_setopt(easy_, CURLOPT_SSL_CTX_FUNCTION, UseTlsIdentity);
      curl_easy_setopt(easy_, CURLOPT_SSL_CTX_DATA, options.identity);
    }
    if (!options.unix_socket.empty())
      curl_easy_setopt(easy_, CURLOPT_UNIX_SOCKET_PATH, options.unix_socket.c_str());
  }

  void SetRequest(const HttpRequest& request, curl_slist* headers) {
    const std::string url =
        request.origin + request.path + (request.query.empty() ? "" : "?" + request.query);
    curl_easy_setopt(easy_, CURLOPT_URL, url.c_str());
    curl_easy_setopt(easy_, CURLOPT_PATH_AS_IS, 1L);
    curl_easy_setopt(easy_, CURLOPT_USERAGENT, fmt::format("sixfold/{}", kVersion).c_str());
    curl_easy_setopt(easy_, CURLOPT_HTTPHEADER, headers);
    if (request.method == "PUT" || request.method == "POST" || !request.body.empty()) {
      curl_easy_setopt(easy_, CURLOPT_UPLOAD, 1L);
      curl_easy_setopt(easy_, CURLOPT_UPLOAD_BUFFERSIZE,
                       std::min(static_cast<long>(request.body.size()), kTransferBufferBytes));
      curl_easy_setopt(easy_, CURLOPT_INFILESIZE_LARGE,
                       static_cast<curl_off_t>(request.body.size()));
    }
    if (request.method == "HEAD") curl_easy_setopt(easy_, CURLOPT_NOBODY, 1L);
    curl_easy_setopt(easy_, CURLOPT_CUSTOMREQUEST, request.method.c_str());
  }

  void SetCallbacks(HttpTransfer* transfer) {
    curl_easy_setopt(easy_, CURLOPT_ERRORBUFFER, error_);
    curl_easy_setopt(easy_, CURLOPT_READFUNCTION, ReadUpload);
    curl_easy_setopt(easy_, CURLOPT_READDATA, transfer);
    curl_easy_setopt(easy_, CURLOPT_SEEKFUNCTION, SeekUpload);
    curl_easy_setopt(easy_, CURLOPT_SEEKDATA, transfer);
    curl_easy_setopt(easy_, CURLOPT_WRITEFUNCTION, WriteDownload);
    curl_easy_setopt(easy_, CURLOPT_WRITEDATA, transfer);
    curl_easy_setopt(easy_, CURLOPT_HEADERFUNCTION, WriteResponseHeader);
    curl_easy_setopt(easy_, CURLOPT_HEADERDATA, transfer);
  }

  /// Runs the transfer. Unlike curl_easy_perform(), it notices a cancellation at once.
  CURLcode Perform(const std::function<bool()>& cancelled) {
    if (curl_multi_add_handle(multi_, easy_) != CURLM_OK) return CURLE_FAILED_INIT;
    int running = 1;
    while (!cancelled() && curl_multi_perform(multi_, &running) == CURLM_OK && running != 0)
      curl_multi_poll(multi_, nullptr, 0, kCancelCheckMs, nullptr);
    int remaining = 0;
    const CURLMsg* message = curl_multi_info_read(multi_, &remaining);
    CURLcode result = cancelled() ? CURLE_ABORTED_BY_CALLBACK : CURLE_FAILED_INIT;
    if (message != nullptr) result = message->data.result;
    curl_multi_remove_handle(multi_, easy_);
    return result;
  }

  CURLM* const multi_;
  CURL* const easy_;
  char error_[CURL_ERROR_SIZE] = {};
};

HttpClient::HttpClient(HttpOptions options) : options_(std::move(options)) {
  static const CURLcode initialized = curl_global_init(CURL_GLOBAL_DEFAULT);
  CHECK(initialized == CURLE_OK);
}

HttpClient::~HttpClient() = default;

StatusOr<HttpResponse> HttpClient::Send(const HttpRequest& request) {
  if (IsCancelled(request)) return RequestCancelled();
  RETURN_IF_ERROR(CheckRequestHeaders(request));
  std::unique_ptr<Connection> connection = TakeConnection();
  StatusOr<HttpResponse> response =
      connection->Send(request, options_, [&] { return IsCancelled(request); });
  if (!response.ok()) return response;
  ReturnConnection(std::move(connection));
  if (IsUnexpectedWebPage(request, *response)) {
    return Unavailable(
        "{}: the server answered with an HTML page instead of a result; check the URL and any "
        "proxy on the way",
        request.origin);
  }
  return response;
}

StatusOr<HttpResponse> HttpClient::SendWithRetries(const RequestBuilder& build,
                                                   const RetryCondition& is_temporary) {
  const SystemClock clock;
  const uint64_t last_start_ms = clock.MonotonicMillis() + options_.retry_period_ms;
  for (int attempt = 1;; ++attempt) {
    ASSIGN_OR_RETURN(const HttpRequest request, build());
    StatusOr<HttpResponse> response = Send(request);
    if (response.ok()) response->retried = attempt > 1;
    const bool failed = response.ok()
                            ? is_temporary(*response)
                            : request.idempotent && absl::IsUnavailable(response.status());
    const uint64_t delay_ms = SystemRandom().Uniform(options_.first_delay_ms << (attempt - 1));
    if (!failed || attempt >= options_.max_attempts ||
        clock.MonotonicMillis() + delay_ms > last_start_ms ||
        static_cast<int64_t>(delay_ms) + kCancelCheckMs >= RemainingMillis(request.limits))
      return response;
    SleepUnlessCancelled(request, delay_ms);
  }
}

bool HttpClient::IsCancelled(const HttpRequest& request) const {
  return cancelled_ || (request.limits.cancelled && request.limits.cancelled());
}

void HttpClient::SleepUnlessCancelled(const HttpRequest& request, uint64_t delay_ms) const {
  while (delay_ms > 0 && !IsCancelled(request)) {
    const uint64_t step_ms = std::min<uint64_t>(delay_ms, kCancelCheckMs);
    std::this_thread::sleep_for(std::chrono::milliseconds(step_ms));
    delay_ms -= step_ms;
  }
}

std::unique_ptr<HttpClient::Connection> HttpClient::TakeConnection() {
  MutexLock lock(mutex_);
  if (idle_.empty()) return std::make_unique<Connection>();
  std::unique_ptr<Connection> connection = std::move(idle_.back());
  idle_.pop_back();
  return connection;
}

void HttpClient::ReturnConnection(std::unique_ptr<Connection> connection) {
  MutexLock lock(mutex_);
  if (idle_.size() < kMaxIdleConnections) idle_.push_back(std::move(connection));
}

StatusOr<HttpResponse> SendOnSocket(const std::string& path, HttpRequest request) {
  // The path of a descriptor always fits into a socket address.
  const UniqueFd file(::open(path.c_str(), O_PATH | O_CLOEXEC));
  if (!file.valid()) return Unavailable("{}", std::strerror(errno));
  request.origin = "http://sixfold";
  request.headers["connection"] = "close";
  return HttpClient({.stall_timeout_s = 0,
                     .attempt_timeout_ms = 0,
                     .is_internal = true,
                     .unix_socket = fmt::format("/proc/self/fd/{}", file.get())})
      .Send(request);
}

}  // namespace sixfold::cloud
