#include "core/aws/cloud/aws_client.h"

#include <absl/strings/ascii.h>
#include <absl/strings/cord.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <ctime>
#include <vector>

#include "core/aws/cloud/aws_error.h"
#include "core/aws/cloud/aws_signature.h"
#include "core/aws/cloud/s3_store.h"
#include "core/aws/signature/signature_v4.h"
#include "core/base/clock.h"

namespace sixfold::cloud {
namespace {

constexpr char kErrorTypePayload[] = "sixfold/aws-error-type";

struct AwsServiceNames {
  std::string_view title;
  const char* key;  // The key in `aws.endpoints`.
  std::string_view signing_name;
  std::string_view host_prefix;
};
constexpr AwsServiceNames kAwsServiceNames[kAwsServiceCount] = {
    {"S3", "s3", "s3", "s3"},
    {"KMS", "kms", "kms", "kms"},
    {"Lambda", "lambda", "lambda", "lambda"},
    {"SageMaker", "sagemaker", "sagemaker", "runtime.sagemaker"},
    {"Bedrock", "bedrock", "bedrock", "bedrock-runtime"},
    {"Comprehend", "comprehend", "comprehend", "comprehend"},
    {"CloudWatch Logs", "logs", "logs", "logs"},
    {"CloudWatch", "cloudwatch", "monitoring", "monitoring"},
    {"SNS", "sns", "sns", "sns"},
};

const AwsServiceNames& NamesOf(AwsService service) {
  return kAwsServiceNames[static_cast<size_t>(service)];
}

/// Returns true for a name such as "us-gov-west-1". Any other label, such as "s3", could turn the
/// host name into one that a customer of AWS controls.
bool IsAmazonRegion(const std::string& region) {
  const std::vector<std::string> parts = absl::StrSplit(region, '-');
  const auto is_word = [](const std::string& part) {
    return !part.empty() && std::ranges::all_of(part, absl::ascii_islower);
  };
  return parts.size() >= 3 && std::all_of(parts.begin(), parts.end() - 1, is_word) &&
         !parts.back().empty() && std::ranges::all_of(parts.back(), absl::ascii_isdigit);
}

/// Returns true if a server that normalizes paths could take `path` for another.
bool HasDotSegment(const std::string& path) {
  const std::string enclosed = "/" + path + "/";
  return enclosed.find("/./") != path.npos || enclosed.find("/../") != path.npos;
}

Status CheckCallTarget(const AwsCall& call) {
  if (call.service == AwsService::kS3 && !IsBucketName(call.bucket))
    return InvalidArgument("the name of the bucket is not valid");
  if (HasDotSegment(call.key) || HasDotSegment(call.path) || !call.path.starts_with('/'))
    return InvalidArgument("a name or a part of its path must not be '.' or '..'");
  return OkStatus();
}

/// Returns the settings for one call. Its endpoint never comes from the environment.
StatusOr<AwsSettings> SettingsForCall(const AwsConfig& config, const Environment& environment,
                                      const AwsCall& call) {
  const char* const key = NamesOf(call.service).key;
  const auto own = config.endpoints.find(key);
  std::string endpoint = own != config.endpoints.end() ? own->second : config.endpoint;
  if (endpoint.empty() && config.region.empty())
    return FailedPrecondition(
        "the cluster's configuration names no endpoint; set aws.region, aws.endpoint or "
        "aws.endpoints.{}",
        key);
  while (endpoint.ends_with('/')) endpoint.pop_back();
  const AwsConfig selected{.endpoint = endpoint,
                           .region = call.region.empty() ? config.region : call.region,
                           .access_key = config.access_key,
                           .secret_key = config.secret_key};
  ASSIGN_OR_RETURN(AwsSettings settings, ResolveAwsSettings(selected, environment));
  settings.endpoint = std::move(endpoint);
  if (settings.endpoint.empty() && !IsAmazonRegion(settings.region))
    return InvalidArgument("'{}' is not a region of AWS", settings.region);
  return settings;
}

/// Splits an HTTP URL into the origin, the path and the query of a request.
HttpRequest AddressUrl(std::string_view url) {
  const size_t query = std::min(url.find('?'), url.size());
  const size_t path = std::min(url.find('/', url.find("//") + 2), query);
  return {.origin = std::string(url.substr(0, path)),
          .path = std::string(url.substr(path, query - path)),
          .query = std::string(url.substr(std::min(query + 1, url.size())))};
}

HttpRequest AddressCall(const AwsSettings& settings, const AwsCall& call) {
  if (call.service == AwsService::kS3) return AddressS3Object(settings, call.bucket, call.key);
  HttpRequest request =
      AddressUrl(settings.endpoint.empty()
                     ? "https://" + AmazonHost(NamesOf(call.service).host_prefix, settings.region)
                     : settings.endpoint);
  request.path += call.path;
  return request;
}

HttpRequest UnsignedRequest(const AwsSettings& settings, const AwsCall& call) {
  HttpRequest request = AddressCall(settings, call);
  request.method = call.method;
  request.query = signature::CanonicalQuery(call.query);
  request.body = call.body;
  request.idempotent = call.idempotent;
  for (auto [name, value] : call.headers) {
    // The signature covers this form. HttpClient refuses a value with a control character.
    if (std::ranges::none_of(value, absl::ascii_iscntrl)) absl::RemoveExtraAsciiWhitespace(&value);
    if (!value.empty()) request.headers[name] = std::move(value);
  }
  return request;
}

HttpLimits HttpLimitsOf(const CallLimits& limits, const AwsConfig& config) {
  const uint64_t timeout_ms =
      limits.timeout_ms > 0 ? static_cast<uint64_t>(limits.timeout_ms) : config.timeout_ms;
  return {.started_ms = SystemClock().MonotonicMillis(),
          .timeout_ms = timeout_ms,
          .max_response_bytes = limits.max_response_bytes,
          .cancelled = limits.cancelled};
}

Status StatusOfAwsError(const AwsError& error, std::string_view source) {
  Status status = MakeStatus(error.status_code(), "{}: {}", source, error.Describe());
  if (!error.type.empty()) status.SetPayload(kErrorTypePayload, absl::Cord(error.type));
  return status;
}

}  // namespace

std::string_view ToString(AwsService service) { return NamesOf(service).title; }

// A function or a model sends nothing while it computes, so stalls are not detected.
AwsClient::AwsClient(AwsConfig config, Environment environment, AwsCallCounters* counters)
    : config_(std::move(config)),
      environment_(std::move(environment)),
      counters_(counters),
      http_({.stall_timeout_s = 0, .ca_file = environment_("AWS_CA_BUNDLE")}) {}

StatusOr<HttpResponse> AwsClient::Call(const AwsCall& call) {
  StatusOr<HttpResponse> response = SignAndSend(call);
  // A HEAD request asks whether an object exists, so either answer is a success.
  const bool is_answer = call.method == "HEAD" && absl::IsNotFound(response.status());
  Count(call.service, is_answer ? OkStatus() : response.status());
  return response;
}

StatusOr<HttpResponse> AwsClient::SignAndSend(const AwsCall& call) {
  const AwsServiceNames& names = NamesOf(call.service);
  RETURN_IF_ERROR(WithContext(CheckCallTarget(call), names.title));
  const StatusOr<AwsSettings> settings = SettingsForCall(config_, environment_, call);
  RETURN_IF_ERROR(WithContext(settings.status(), names.title));
  const HttpLimits limits = HttpLimitsOf(call.limits, config_);
  const auto build = [&] {
    HttpRequest request = UnsignedRequest(*settings, call);
    request.limits = limits;
    SignAwsRequest(*settings, names.signing_name, std::time(nullptr), &request);
    return request;
  };
  const auto is_temporary = [&](const HttpResponse& response) {
    if (response.succeeded()) return false;
    const AwsError error = ParseAwsError(response, settings->credentials);
    return call.idempotent ? error.status_code() == StatusCode::kUnavailable : error.throttled();
  };
  StatusOr<HttpResponse> response = http_.SendWithRetries(build, is_temporary);
  RETURN_IF_ERROR(WithContext(response.status(), names.title));
  if (response->succeeded()) return response;
  return StatusOfAwsError(ParseAwsError(*response, settings->credentials), names.title);
}

StatusOr<std::string> AwsClient::CallJson(AwsService service, std::string_view target,
                                          std::string_view body, const CallLimits& limits) {
  const AwsCall call{.service = service,
                     .headers = {{"content-type", "application/x-amz-json-1.1"},
                                 {"x-amz-target", std::string(target)}},
                     .body = body,
                     .idempotent = true,
                     .limits = limits};
  ASSIGN_OR_RETURN(HttpResponse response, Call(call));
  return std::move(response.body);
}

StatusOr<HttpResponse> AwsClient::PostJson(std::string_view url, std::string_view body,
                                           std::map<std::string, std::string> headers,
                                           const CallLimits& limits, AwsService service) {
  HttpRequest request = AddressUrl(url);
  if (request.origin.contains('@') || (!url.starts_with("http://") && !url.starts_with("https://")))
    return FailedPrecondition("the URL must have the form https://host[:port]/path");
  if (request.path.empty()) request.path = "/";
  request.method = "POST";
  request.headers = std::move(headers);
  request.headers.try_emplace("content-type", "application/json");
  request.body = body;
  request.idempotent = false;
  request.limits = HttpLimitsOf(limits, config_);
  StatusOr<HttpResponse> response = http_.Send(request);
  // The body of an error is not shown, because error pages often repeat the path.
  if (response.ok() && !response->succeeded())
    response = StatusOfAwsError({.http_code = response->code}, request.origin);
  Count(service, response.status());
  return response;
}

std::string AwsClient::Quote(std::string_view text) const {
  constexpr size_t kMaxQuotedBytes = 200;
  const StatusOr<AwsSettings> settings = ResolveAwsSettings(
      {.access_key = config_.access_key, .secret_key = config_.secret_key}, environment_);
  if (absl::IsPermissionDenied(settings.status())) return PrintableExcerpt(text, kMaxQuotedBytes);
  if (!settings.ok()) return "***";  // There are credentials, but they are not known here.
  // Masking comes first, because truncation could leave a part of a credential.
  return PrintableExcerpt(WithoutCredentials(text, settings->credentials), kMaxQuotedBytes);
}

void AwsClient::Count(AwsService service, const Status& status) const {
  if (counters_ == nullptr) return;
  AwsCallCount& count = (*counters_)[static_cast<size_t>(service)];
  ++count.calls;
  if (!status.ok() && !absl::IsCancelled(status)) ++count.failures;
}

std::string AwsErrorType(const Status& status) {
  return std::string(status.GetPayload(kErrorTypePayload).value_or(absl::Cord()));
}

}  // namespace sixfold::cloud
