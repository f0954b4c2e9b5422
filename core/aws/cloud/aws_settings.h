// Determines the endpoint, the region and the credentials for calls to AWS-compatible services.
// Each value comes from the first of these sources that provides it:
//
//   1. The `aws` section of the configuration, in which `endpoints.s3` precedes `endpoint`.
//   2. The environment: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN, AWS_REGION,
//      AWS_DEFAULT_REGION, AWS_ENDPOINT_URL_S3 and AWS_ENDPOINT_URL.
//   3. The profile AWS_PROFILE (default: "default") in the shared credentials file
//      (AWS_SHARED_CREDENTIALS_FILE or ~/.aws/credentials), and then in the shared configuration
//      file (AWS_CONFIG_FILE or ~/.aws/config).
//
// The parts of a credential always come from the same source. No error message contains them.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "core/base/status.h"
#include "core/cluster/config/services/aws_config.h"

namespace sixfold::cloud {

struct AwsCredentials {
  std::string access_key;
  std::string secret_key;
  std::string session_token;  // Only temporary credentials have one.
};

struct AwsSettings {
  std::string endpoint;  // It has no trailing "/". Empty means Amazon's endpoint for the region.
  std::string region;
  AwsCredentials credentials;
};

/// Returns the value of an environment variable, or an empty string if it is not set.
using Environment = std::function<std::string(const char* name)>;

/// Reads the environment of this process.
std::string ProcessEnvironment(const char* name);

/// Returns the current settings. The shared files are read on every call, so rotated credentials
/// take effect without a restart. Fails with PermissionDenied if there are no usable credentials,
/// and with FailedPrecondition if the endpoint or the region is malformed.
StatusOr<AwsSettings> ResolveAwsSettings(const AwsConfig& config, const Environment& environment);

/// Returns the host name of a service of Amazon, such as "kms.us-east-1.amazonaws.com".
std::string AmazonHost(std::string_view prefix, std::string_view region);

/// Returns the text of a response with the credentials masked, in case the server repeats them.
std::string WithoutCredentials(std::string_view text, const AwsCredentials& credentials);

}  // namespace sixfold::cloud
