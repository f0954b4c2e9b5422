#include "core/cloud/http_client.h"

#include <curl/curl.h>

#include <algorithm>
#include <cctype>
#include <chrono>
#include <cstdio>
#include <cstring>
#include <thread>

#include "core/base/check.h"
#include "core/base/clock.h"
#include "core/base/random.h"
#include "core/base/version.h"

namespace sixfold::cloud {
namespace {

constexpr int kCancelCheckMs = 50;
constexpr long kStallBytesPerSecond = 1024;
constexpr long kTransferBufferBytes = 512 << 10;
constexpr size_t kMinBytesForExpect = 1 << 20;
constexpr size_t kMaxIdleConnections = 16;

/// Holds the data that libcurl's callbacks use during one attempt.
struct HttpTransfer {
  std::string_view upload;
  size_t uploaded_bytes = 0;
  std::string download;
  size_t max_download_bytes = 0;
};

size_t ReadUpload(char* buffer, size_t size, size_t count, void* argument) {
  auto* transfer = static_cast<HttpTransfer*>(argument);
  const size_t copied = transfer->upload.copy(buffer, size * count, transfer->uploaded_bytes);
  transfer->uploaded_bytes += copied;
  return copied;
}

/// Rewinds the upload, which libcurl requests when it finds that a reused connection is closed.
int SeekUpload(void* argument, curl_off_t offset, int origin) {
  auto* transfer = static_cast<HttpTransfer*>(argument);
  if (origin != SEEK_SET || static_cast<size_t>(offset) > transfer->upload.size())
    return CURL_SEEKFUNC_FAIL;
  transfer->uploaded_bytes = static_cast<size_t>(offset);
  return CURL_SEEKFUNC_OK;
}

size_t WriteDownload(char* bytes, size_t size, size_t count, void* argument) {
  auto* transfer = static_cast<HttpTransfer*>(argument);
  if (transfer->download.size() + size * count > transfer->max_download_bytes) return 0;
  transfer->download.append(bytes, size * count);
  return size * count;
}

using CurlHeaders = std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)>;

CurlHeaders MakeCurlHeaders(const HttpRequest& request) {
  curl_slist* list = nullptr;
  for (const auto& [name, value] : request.headers) {
    list = curl_slist_append(list, fmt::format("{}: {}", name, value).c_str());
    CHECK(list != nullptr);
  }
  // Asking the server's permission to send costs a round trip, which only a large body justifies.
  if (request.body.size() < kMinBytesForExpect) list = curl_slist_append(list, "Expect:");
  return {list, curl_slist_free_all};
}

Status RequestCancelled() { return MakeStatus(StatusCode::kCancelled, "the call was cancelled"); }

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
                              const std::atomic<bool>& cancelled) {
    HttpTransfer transfer{.upload = request.body, .max_download_bytes = options.max_response_bytes};
    const CurlHeaders headers = MakeCurlHeaders(request);
    curl_easy_reset(easy_);
    error_[0] = '\0';
    SetLimits(options);
    SetRequest(request, headers.get());
    SetCallbacks(&transfer);
    const CURLcode result = Perform(cancelled);
    if (result == CURLE_ABORTED_BY_CALLBACK) return RequestCancelled();
    if (result == CURLE_WRITE_ERROR)
      return Unavailable("the response of {} is too large", request.origin);
    if (result != CURLE_OK)
      return Unavailable("the request to {} failed: {}{}", request.origin,
                         error_[0] != '\0' ? error_ : curl_easy_strerror(result),
                         result == CURLE_PEER_FAILED_VERIFICATION
                             ? "; to trust a private certificate authority, set AWS_CA_BUNDLE"
                             : "");
    long code = 0;
    curl_easy_getinfo(easy_, CURLINFO_RESPONSE_CODE, &code);
    return HttpResponse{.code = static_cast<int>(code), .body = std::move(transfer.download)};
  }

 private:
  void SetLimits(const HttpOptions& options) {
    curl_easy_setopt(easy_, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(easy_, CURLOPT_TCP_KEEPALIVE, 1L);
    curl_easy_setopt(easy_, CURLOPT_CONNECTTIMEOUT_MS, long{options.connect_timeout_ms});
    curl_easy_setopt(easy_, CURLOPT_TIMEOUT_MS, long{options.attempt_timeout_ms});
    curl_easy_setopt(easy_, CURLOPT_LOW_SPEED_LIMIT, kStallBytesPerSecond);
    curl_easy_setopt(easy_, CURLOPT_LOW_SPEED_TIME, long{options.stall_timeout_s});
    curl_easy_setopt(easy_, CURLOPT_BUFFERSIZE, kTransferBufferBytes);
    curl_easy_setopt(easy_, CURLOPT_UPLOAD_BUFFERSIZE, kTransferBufferBytes);
    if (!options.ca_file.empty()) curl_easy_setopt(easy_, CURLOPT_CAINFO, options.ca_file.c_str());
  }

  void SetRequest(const HttpRequest& request, curl_slist* headers) {
    const std::string url =
        request.origin + request.path + (request.query.empty() ? "" : "?" + request.query);
    curl_easy_setopt(easy_, CURLOPT_URL, url.c_str());
    curl_easy_setopt(easy_, CURLOPT_USERAGENT, fmt::format("sixfold/{}", kVersion).c_str());
    curl_easy_setopt(easy_, CURLOPT_HTTPHEADER, headers);
    if (request.method == "PUT" || request.method == "POST") {
      curl_easy_setopt(easy_, CURLOPT_UPLOAD, 1L);
      curl_easy_setopt(easy_, CURLOPT_INFILESIZE_LARGE,
                       static_cast<curl_off_t>(request.body.size()));
    }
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
  }

  /// Runs the transfer. Unlike curl_easy_perform(), it notices a cancellation at once.
  CURLcode Perform(const std::atomic<bool>& cancelled) {
    if (curl_multi_add_handle(multi_, easy_) != CURLM_OK) return CURLE_FAILED_INIT;
    int running = 1;
    while (!cancelled && curl_multi_perform(multi_, &running) == CURLM_OK && running != 0)
      curl_multi_poll(multi_, nullptr, 0, kCancelCheckMs, nullptr);
    int remaining = 0;
    const CURLMsg* message = curl_multi_info_read(multi_, &remaining);
    CURLcode result = cancelled ? CURLE_ABORTED_BY_CALLBACK : CURLE_FAILED_INIT;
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
  if (cancelled_) return RequestCancelled();
  std::unique_ptr<Connection> connection = TakeConnection();
  StatusOr<HttpResponse> response = connection->Send(request, options_, cancelled_);
  if (response.ok()) ReturnConnection(std::move(connection));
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
    const bool failed =
        response.ok() ? is_temporary(*response) : absl::IsUnavailable(response.status());
    const uint64_t delay_ms = SystemRandom().Uniform(options_.first_delay_ms << (attempt - 1));
    if (!failed || attempt >= options_.max_attempts ||
        clock.MonotonicMillis() + delay_ms > last_start_ms)
      return response;
    SleepUnlessCancelled(delay_ms);
  }
}

void HttpClient::SleepUnlessCancelled(uint64_t delay_ms) const {
  while (delay_ms > 0 && !cancelled_) {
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

}  // namespace sixfold::cloud
