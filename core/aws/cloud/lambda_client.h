// Invokes functions through the Lambda Invoke API, or at the URLs in `aws.function_urls`.
//
// A caller names a function, never a URL. Every part of the name is validated, so that it cannot
// change the host or the path of a request.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "core/aws/cloud/aws_client.h"

namespace sixfold::cloud {

/// Holds the parts of a function's name or ARN. Only `name` is always present.
struct LambdaFunction {
  std::string partition;  // For example "aws".
  std::string region;
  std::string account;
  std::string name;
  std::string qualifier;  // A version or an alias.

  /// Parses NAME, ACCOUNT:function:NAME or arn:PARTITION:lambda:REGION:ACCOUNT:function:NAME, each
  /// with an optional :QUALIFIER. Returns InvalidArgument for anything else.
  static StatusOr<LambdaFunction> Parse(std::string_view text);
};

/// Returns PermissionDenied if `aws.allowed_functions` excludes the function. An entry of that list
/// allows the functions that have the same value in each part that the entry specifies.
Status CheckFunctionAllowed(const AwsConfig& config, const LambdaFunction& function);

/// Selects whether Lambda responds with the function's result, or once it has queued the event.
enum class InvocationType { kRequestResponse, kEvent };

/// Returns Lambda's limit on the size of a payload, which also applies to function URLs.
constexpr size_t MaxPayloadBytes(InvocationType type) {
  return size_t{type == InvocationType::kEvent ? 1u : 6u} << 20;
}

struct LambdaInvocation {
  InvocationType type = InvocationType::kEvent;
  std::string_view payload;  // JSON text.
  std::string_view call_id;  // If not empty, a function URL receives it as Idempotency-Key.
  CallLimits limits;
};

/// Invokes the function and returns the body of the response. A request that may have taken effect
/// is not repeated. Fails as AwsClient::Call() does, or with Aborted if the function reports an
/// error. It does not consult `aws.allowed_functions`.
StatusOr<std::string> InvokeFunction(AwsClient& aws, const LambdaFunction& function,
                                     const LambdaInvocation& invocation);

}  // namespace sixfold::cloud
