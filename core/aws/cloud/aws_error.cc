#include "core/aws/cloud/aws_error.h"

#include <absl/strings/ascii.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/aws/cloud/xml_text.h"
#include "core/base/json_text.h"

namespace sixfold::cloud {
namespace {

constexpr size_t kMaxAwsErrorTypeBytes = 64;
constexpr size_t kMaxAwsErrorMessageBytes = 300;

/// Returns the first of the members `names` that is a string, or an empty string.
std::string FirstJsonString(const nlohmann::json& object,
                            std::initializer_list<const char*> names) {
  for (const char* name : names) {
    const auto member = object.find(name);
    if (member != object.end() && member->is_string()) return member->get<std::string>();
  }
  return "";
}

/// Returns the type and the message as the server sent them. The other parts of the body are left
/// out, because they can repeat the request.
AwsError ReadErrorFields(const HttpResponse& response) {
  AwsError error{.http_code = response.code};
  const std::string body(absl::StripAsciiWhitespace(response.body));
  if (body.starts_with('{')) {
    const auto object = TryParseJsonText(body);
    error.type = FirstJsonString(object, {"__type", "code", "Code", "ErrorCode"});
    error.message =
        FirstJsonString(object, {"message", "Message", "errorMessage", "OriginalMessage"});
  } else if (body.starts_with('<')) {
    error.type = XmlElementText(body, "Code").value_or("");
    error.message = XmlElementText(body, "Message").value_or("");
  } else {
    error.message = body;
  }
  if (const auto header = response.headers.find("x-amzn-errortype");
      header != response.headers.end())
    error.type = header->second;
  return error;
}

/// Reduces a type such as "com.amazonaws#ValidationException:http://host/" to its name.
std::string PlainErrorType(std::string_view type) {
  type = type.substr(0, type.find(':'));
  type.remove_prefix(type.rfind('#') + 1);
  const bool is_name =
      std::ranges::all_of(type, [](char c) { return absl::ascii_isalnum(c) || c == '.'; });
  return is_name && type.size() <= kMaxAwsErrorTypeBytes ? std::string(type) : "";
}

std::string PrintableErrorMessage(std::string message) {
  message.resize(std::min(message.size(), kMaxAwsErrorMessageBytes));
  for (char& c : message) {
    if (!absl::ascii_isgraph(c)) c = absl::ascii_isspace(c) ? ' ' : '?';
  }
  if (message.ends_with('.')) message.pop_back();
  return message;
}

std::string_view RemedyForAwsError(const AwsError& error) {
  if (error.type == "RequestTimeTooSkewed") return "; correct the clock of this host";
  if (error.type == "PermanentRedirect" || error.type == "AuthorizationHeaderMalformed")
    return "; use the region of the bucket";
  if (error.http_code / 100 == 3) return "; redirects are not followed, so correct the endpoint";
  if (error.status_code() == StatusCode::kPermissionDenied)
    return "; check the credentials and their permissions";
  return "";
}

}  // namespace

bool AwsError::throttled() const {
  return http_code == 429 || type.starts_with("Throttl") || type == "SlowDown" ||
         type == "TooManyRequestsException" || type == "RequestLimitExceeded";
}

StatusCode AwsError::status_code() const {
  if (throttled() || http_code >= 500 || http_code == 408 || type == "RequestTimeout")
    return StatusCode::kUnavailable;
  if (http_code == 404) return StatusCode::kNotFound;
  if (http_code == 401 || http_code == 403) return StatusCode::kPermissionDenied;
  if (http_code == 412) return StatusCode::kAlreadyExists;
  if (http_code == 416) return StatusCode::kOutOfRange;
  return StatusCode::kInvalidArgument;
}

std::string AwsError::Describe() const {
  const std::string summary = type.empty() ? fmt::format("the server answered HTTP {}", http_code)
                                           : fmt::format("{} (HTTP {})", type, http_code);
  return fmt::format("{}{}{}{}", summary, message.empty() ? "" : ": ", message,
                     RemedyForAwsError(*this));
}

std::string PrintableExcerpt(std::string_view text, size_t max_bytes) {
  std::string excerpt(text.substr(0, max_bytes));
  for (char& c : excerpt) {
    if (!absl::ascii_isprint(c)) c = '?';
  }
  return text.size() > max_bytes ? excerpt + "..." : excerpt;
}

AwsError ParseAwsError(const HttpResponse& response, const AwsCredentials& credentials) {
  AwsError error = ReadErrorFields(response);
  // Redaction comes first, because truncation could leave a part of a credential.
  error.type = PlainErrorType(WithoutCredentials(error.type, credentials));
  error.message = PrintableErrorMessage(WithoutCredentials(error.message, credentials));
  return error;
}

}  // namespace sixfold::cloud
