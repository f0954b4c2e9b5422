// Defines RemoteFunctions, the interface through which lambda_sync and lambda_async call functions
// outside the database. core/server/services implements it for a session.
#pragma once

#include <string>
#include <string_view>

namespace sixfold::plan {

/// Calls functions within the session's running statement. `function` is a name or an ARN, and
/// `payload` is valid JSON text. Both methods throw ER_SPECIFIC_ACCESS_DENIED_ERROR (1227) without
/// the role AWS_LAMBDA_ACCESS, and error 63996 if the call is not allowed or fails.
class RemoteFunctions {
 public:
  virtual ~RemoteFunctions() = default;

  /// Waits for the function and returns its response as utf8mb4 text.
  virtual std::string CallSync(std::string_view function, std::string_view payload) = 0;
  /// Sends an event to the function and returns an empty string. In durable mode, adds the call to
  /// the transaction instead and returns the call's ID.
  virtual std::string CallAsync(std::string_view function, std::string_view payload) = 0;
};

}  // namespace sixfold::plan
