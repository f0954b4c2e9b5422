// Interprets the error responses of AWS, in XML or JSON. They are untrusted input.
#pragma once

#include <string>
#include <string_view>

#include "core/aws/cloud/aws_settings.h"
#include "core/aws/cloud/http_client.h"
#include "core/base/status.h"

namespace sixfold::cloud {

/// Describes an error response. The strings are short and consist of printable ASCII characters.
struct AwsError {
  int http_code = 0;
  std::string type;  // For example "NoSuchKey". It is empty if the service gave none.
  std::string message;

  /// Returns true if the service refused the request because of its rate, without executing it.
  bool throttled() const;
  /// Returns the status code that AwsClient::Call() documents.
  StatusCode status_code() const;
  /// Returns the error as one line, with a remedy if one is known.
  std::string Describe() const;
};

/// Returns the start of untrusted text for a message, with '?' for each unprintable byte.
std::string PrintableExcerpt(std::string_view text, size_t max_bytes);

/// Returns the error in a response, without any of `credentials` that the server repeated.
AwsError ParseAwsError(const HttpResponse& response, const AwsCredentials& credentials);

}  // namespace sixfold::cloud
