// AwsError is the exception with which an action fails. The dispatcher renders it in the protocol
// of the request. AWS SDKs retry a request whose HTTP status is 500 or higher.
#pragma once

#include <fmt/format.h>

#include <stdexcept>
#include <string>
#include <string_view>

namespace sixfold::rds {

/// Identifies an error by the code and the HTTP status that the service model gives it.
struct ErrorCode {
  std::string_view name;  // Must refer to static storage.
  int http_status = 400;
};

// The errors that are common to all actions. The dispatcher replaces them with their equivalents in
// the services that spell them differently.
inline constexpr ErrorCode kAccessDenied{"AccessDenied", 403};
inline constexpr ErrorCode kInternalFailure{"InternalFailure", 500};
inline constexpr ErrorCode kInvalidParameterCombination{"InvalidParameterCombination"};
inline constexpr ErrorCode kInvalidParameterValue{"InvalidParameterValue"};
inline constexpr ErrorCode kMissingParameter{"MissingParameter"};
inline constexpr ErrorCode kServiceUnavailable{"ServiceUnavailable", 503};
// The errors of RDS that the actions of several resources return.
inline constexpr ErrorCode kClusterNotFound{"DBClusterNotFoundFault", 404};
inline constexpr ErrorCode kInstanceNotFound{"DBInstanceNotFound", 404};
inline constexpr ErrorCode kInvalidClusterState{"InvalidDBClusterStateFault"};

class AwsError : public std::runtime_error {
 public:
  template <typename... Args>
  AwsError(ErrorCode code, fmt::format_string<Args...> message, Args&&... args)
      : std::runtime_error(fmt::format(message, std::forward<Args>(args)...)), code_(code) {}

  ErrorCode code() const { return code_; }

 private:
  ErrorCode code_;
};

}  // namespace sixfold::rds
