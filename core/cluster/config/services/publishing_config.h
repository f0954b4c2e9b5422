// Describes the sections `cloudwatch` and `event_subscriptions` of a cluster's configuration.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace sixfold {

/// Selects the logs and metrics that are published to CloudWatch.
struct CloudWatchConfig {
  std::vector<std::string> logs;  // Any of error, slowquery, general and audit.
  bool os_metrics = false;        // If true, the enhanced monitoring samples are published.
  bool metrics = false;
  /// The namespace of the metrics. Amazon reserves the names that start with "AWS/".
  std::string metrics_namespace = "Sixfold/RDS";
  uint64_t interval_ms = 5'000;  // The longest time between uploads.

  bool enabled() const { return !logs.empty() || os_metrics || metrics; }
  bool operator==(const CloudWatchConfig&) const = default;
};

/// Describes a destination of cluster events. Exactly one of `function` and `url` is set.
struct EventSubscriptionConfig {
  std::string name;
  std::string function;                 // The name or ARN of a Lambda function.
  std::string url;                      // The URL of a webhook.
  std::vector<std::string> categories;  // Empty means all categories.
  bool enabled = true;

  bool operator==(const EventSubscriptionConfig&) const = default;
};

}  // namespace sixfold
