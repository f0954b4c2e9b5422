// Calls the APIs of AWS or compatible services on behalf of a cluster.
//
// 1. A request goes only to an endpoint that the configuration names: `aws.endpoints.<service>`,
//    else `aws.endpoint`, else Amazon's endpoint for `aws.region`. Without any of them, calls fail.
// 2. Every call has a time limit, which includes its retries, and can be cancelled.
// 3. An error message names the service and the cause, and contains no credential.
//
// The client is thread-safe. Each call blocks its thread.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "core/aws/cloud/aws_settings.h"
#include "core/aws/cloud/http_client.h"

namespace sixfold::cloud {

enum class AwsService {
  kS3,
  kKms,
  kLambda,
  kSageMaker,
  kBedrock,
  kComprehend,
  kLogs,
  kCloudWatch,
  kSns
};
inline constexpr size_t kAwsServiceCount = static_cast<size_t>(AwsService::kSns) + 1;
/// Returns the name of a service for messages, such as "CloudWatch Logs".
std::string_view ToString(AwsService service);
using sixfold::ToString;  // The overload above would otherwise hide the one for Status.

/// Limits one call, including its retries.
struct CallLimits {
  int64_t timeout_ms = 0;  // 0 means `aws.timeout_ms`.
  size_t max_response_bytes = size_t{16} << 20;
  /// If set, it is polled about every 50 ms, and the call fails with Cancelled once it is true.
  std::function<bool()> cancelled;
};

struct AwsCall {
  AwsService service = AwsService::kS3;
  std::string method = "POST";
  std::string path = "/";  // It is percent-encoded. S3 uses `bucket` and `key` instead.
  std::string bucket;
  std::string key;                             // Empty means the bucket itself.
  std::string region;                          // Empty means the configured region.
  std::map<std::string, std::string> query;    // The names and values are not encoded.
  std::map<std::string, std::string> headers;  // The names are in lower case.
  std::string_view body;
  /// If true, temporary failures are retried. Otherwise only a throttled call is retried.
  bool idempotent = false;
  CallLimits limits;
};

/// Counts the calls to one service. A call counts once, however often it is retried.
struct AwsCallCount {
  std::atomic<uint64_t> calls{0}, failures{0};
};
/// Holds a count for each AwsService.
using AwsCallCounters = std::array<AwsCallCount, kAwsServiceCount>;

class AwsClient {
 public:
  /// Creates a client. `counters` may be null, and otherwise must outlive the client's calls.
  explicit AwsClient(AwsConfig config, Environment environment = ProcessEnvironment,
                     AwsCallCounters* counters = nullptr);

  const AwsConfig& config() const { return config_; }

  /// Signs and sends a request, and returns the response if its code is 2xx. Otherwise it fails:
  ///
  ///   Unavailable        No response in time, throttling or a server error. The request may have
  ///                      taken effect.
  ///   NotFound           HTTP 404.
  ///   PermissionDenied   HTTP 401 or 403, or no credentials.
  ///   AlreadyExists      HTTP 412.
  ///   OutOfRange         HTTP 416.
  ///   InvalidArgument    Any other response, one that exceeds the limit, or a malformed name.
  ///   FailedPrecondition The configuration names no endpoint for the service.
  ///   Cancelled          `limits.cancelled` returned true.
  StatusOr<HttpResponse> Call(const AwsCall& call);

  /// Calls an operation of the AWS JSON 1.1 protocol, such as "TrentService.Decrypt", and returns
  /// the body of the response. Temporary failures are retried.
  StatusOr<std::string> CallJson(AwsService service, std::string_view target, std::string_view body,
                                 const CallLimits& limits = {});

  /// Sends `body` once, without a signature, to a URL from the configuration. Fails as Call() does.
  /// Messages show only the URL's host, because its path may be a secret. `headers` may replace the
  /// content type. The call counts as one to `service`.
  StatusOr<HttpResponse> PostJson(std::string_view url, std::string_view body,
                                  std::map<std::string, std::string> headers = {},
                                  const CallLimits& limits = {},
                                  AwsService service = AwsService::kLambda);

  /// Returns the start of text from a response, for a message. It is printable ASCII, and the
  /// credentials that the server may have repeated are masked.
  std::string Quote(std::string_view text) const;

 private:
  StatusOr<HttpResponse> SignAndSend(const AwsCall& call);
  void Count(AwsService service, const Status& status) const;

  const AwsConfig config_;
  const Environment environment_;
  AwsCallCounters* const counters_;
  HttpClient http_;
};

/// Returns the service's name for an error of AwsClient, such as "ResourceNotFoundException" or
/// "NoSuchKey", or an empty string if the service gave none. WithContext() discards the name.
std::string AwsErrorType(const Status& status);

}  // namespace sixfold::cloud
