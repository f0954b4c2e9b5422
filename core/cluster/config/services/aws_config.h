// Describes the section `aws` of a cluster's configuration.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace sixfold {

/// Describes how Sixfold reaches AWS or compatible services. Empty credentials are taken from the
/// AWS environment variables or the shared credentials file.
struct AwsConfig {
  std::string endpoint;  // For example "http://127.0.0.1:9000". Empty means Amazon's endpoints.
  std::string region;
  std::string access_key;
  std::string secret_key;
  /// Overrides `endpoint` for single services. The keys are s3, kms, lambda, sagemaker, bedrock,
  /// comprehend, logs and cloudwatch.
  std::map<std::string, std::string> endpoints;
  /// The buckets that SQL statements and snapshot exports may use. Without a list, they may use any
  /// bucket; with an empty list, none. A backup location is always refused.
  std::optional<std::vector<std::string>> allowed_buckets;
  /// The names of the functions that SQL statements may call, with the same convention.
  std::optional<std::vector<std::string>> allowed_functions;
  /// Maps function names to HTTP URLs, which are called instead of the Lambda API.
  std::map<std::string, std::string> function_urls;
  uint64_t timeout_ms = 30'000;  // The time limit of one call to a service.

  bool operator==(const AwsConfig&) const = default;
};

}  // namespace sixfold
