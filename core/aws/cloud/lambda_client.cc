#include "core/aws/cloud/lambda_client.h"

#include <absl/strings/ascii.h>

#include <algorithm>
#include <span>
#include <vector>

#include "core/aws/cloud/aws_error.h"
#include "core/aws/signature/signature_v4.h"

namespace sixfold::cloud {
namespace {

constexpr size_t kMaxFunctionNameLength = 64;
constexpr size_t kMaxQualifierLength = 128;
constexpr size_t kMaxArnLength = 300;
constexpr size_t kAccountDigits = 12;

std::vector<std::string_view> SplitAtColons(std::string_view text) {
  std::vector<std::string_view> parts;
  for (size_t colon; (colon = text.find(':')) != text.npos; text.remove_prefix(colon + 1))
    parts.push_back(text.substr(0, colon));
  parts.push_back(text);
  return parts;
}

bool IsLambdaIdentifier(std::string_view text, size_t max_length) {
  const auto is_allowed = [](char c) { return absl::ascii_isalnum(c) || c == '-' || c == '_'; };
  return !text.empty() && text.size() <= max_length && std::ranges::all_of(text, is_allowed);
}

/// Returns true for names such as "us-east-1". A region becomes part of Amazon's host name, where
/// a name such as "s3" would select another service.
bool IsRegionOfArn(std::string_view text) {
  if (text.size() < 6 || !absl::ascii_isdigit(text.back())) return false;
  text.remove_suffix(1);
  const auto is_allowed = [](char c) { return absl::ascii_islower(c) || c == '-'; };
  return text.back() == '-' && std::ranges::all_of(text, is_allowed);
}

bool IsAccountOfArn(std::string_view text) {
  return text.size() == kAccountDigits && std::ranges::all_of(text, absl::ascii_isdigit);
}

bool ParseFunctionParts(std::span<const std::string_view> parts, LambdaFunction* function) {
  if (parts.size() >= 7) {
    if (parts[0] != "arn" || !parts[1].starts_with("aws") || parts[2] != "lambda") return false;
    if (!IsLambdaIdentifier(parts[1], kMaxFunctionNameLength) || !IsRegionOfArn(parts[3]))
      return false;
    function->partition = parts[1];
    function->region = parts[3];
    parts = parts.subspan(4);
  }
  if (parts.size() >= 3) {
    if (!IsAccountOfArn(parts[0]) || parts[1] != "function") return false;
    function->account = parts[0];
    parts = parts.subspan(2);
  }
  if (parts.size() > 2 || !IsLambdaIdentifier(parts[0], kMaxFunctionNameLength)) return false;
  function->name = parts[0];
  if (parts.size() == 1) return true;
  function->qualifier = parts[1];
  return parts[1] == "$LATEST" || IsLambdaIdentifier(parts[1], kMaxQualifierLength);
}

std::string UnqualifiedName(const LambdaFunction& function) {
  if (function.account.empty()) return function.name;
  std::string partial = function.account + ":function:" + function.name;
  if (function.region.empty()) return partial;
  return fmt::format("arn:{}:lambda:{}:{}", function.partition, function.region, partial);
}

/// Returns true if `function` has every part that `entry` specifies.
bool EntryAllows(const LambdaFunction& entry, const LambdaFunction& function) {
  using Function = LambdaFunction;
  for (const auto part : {&Function::partition, &Function::region, &Function::account,
                          &Function::name, &Function::qualifier}) {
    if (!(entry.*part).empty() && entry.*part != function.*part) return false;
  }
  return true;
}

/// Returns the most specific URL that the configuration has for the function, or null.
const std::string* FindFunctionUrl(const AwsConfig& config, const LambdaFunction& function) {
  for (const std::string& name : {UnqualifiedName(function), function.name}) {
    for (const std::string& key : {name + ":" + function.qualifier, name}) {
      const auto found = config.function_urls.find(key);
      if (found != config.function_urls.end()) return &found->second;
    }
  }
  return nullptr;
}

StatusOr<HttpResponse> SendInvocation(AwsClient& aws, const LambdaFunction& function,
                                      const LambdaInvocation& invocation) {
  const bool is_event = invocation.type == InvocationType::kEvent;
  AwsCall call;
  call.headers["x-amz-invocation-type"] = is_event ? "Event" : "RequestResponse";
  call.limits = invocation.limits;
  call.limits.max_response_bytes = MaxPayloadBytes(InvocationType::kRequestResponse);
  if (const std::string* url = FindFunctionUrl(aws.config(), function)) {
    if (!invocation.call_id.empty()) call.headers["idempotency-key"] = invocation.call_id;
    return aws.PostJson(*url, invocation.payload, call.headers, call.limits);
  }
  call.service = AwsService::kLambda;
  call.region = function.region;
  call.path = fmt::format("/2015-03-31/functions/{}/invocations",
                          signature::PercentEncode(UnqualifiedName(function), false));
  if (!function.qualifier.empty()) call.query["Qualifier"] = function.qualifier;
  call.headers["content-type"] = "application/json";
  call.body = invocation.payload;
  ASSIGN_OR_RETURN(HttpResponse response, aws.Call(call));
  // The Invoke API has one successful code for each type. Any other comes from a different server.
  if (const int expected = is_event ? 202 : 200; response.code != expected) {
    return Unavailable(
        "the server answered HTTP {}, but Lambda confirms this call with {}; check aws.endpoint, "
        "aws.endpoints.lambda and any proxy on the way",
        response.code, expected);
  }
  return response;
}

}  // namespace

StatusOr<LambdaFunction> LambdaFunction::Parse(std::string_view text) {
  LambdaFunction function;
  if (text.size() <= kMaxArnLength && ParseFunctionParts(SplitAtColons(text), &function))
    return function;
  return InvalidArgument(
      "'{}' is not the name or ARN of a Lambda function. To call a URL, give it a name in "
      "aws.function_urls",
      PrintableExcerpt(text, kMaxArnLength));
}

Status CheckFunctionAllowed(const AwsConfig& config, const LambdaFunction& function) {
  if (!config.allowed_functions) return OkStatus();
  for (const std::string& text : *config.allowed_functions) {
    const StatusOr<LambdaFunction> entry = LambdaFunction::Parse(text);
    if (entry.ok() && EntryAllows(*entry, function)) return OkStatus();
  }
  return MakeStatus(StatusCode::kPermissionDenied,
                    "Lambda function '{}' is not allowed; add it to aws.allowed_functions in the "
                    "cluster's configuration",
                    UnqualifiedName(function));
}

StatusOr<std::string> InvokeFunction(AwsClient& aws, const LambdaFunction& function,
                                     const LambdaInvocation& invocation) {
  StatusOr<HttpResponse> response = SendInvocation(aws, function, invocation);
  if (!response.ok()) {
    std::string_view cause = MessageOf(response.status());
    if (constexpr std::string_view kService = "Lambda: "; cause.starts_with(kService))
      cause.remove_prefix(kService.size());
    return MakeStatus(response.status().code(), "cannot invoke function '{}': {}", function.name,
                      cause);
  }
  if (!response->headers.contains("x-amz-function-error")) return std::move(response->body);
  // The response of a URL is not shown, because it may repeat the path, which can be a secret.
  if (FindFunctionUrl(aws.config(), function) != nullptr)
    return Aborted("function '{}' failed; see the log of its server", function.name);
  return Aborted("function '{}' failed: {}", function.name, aws.Quote(response->body));
}

}  // namespace sixfold::cloud
